import { Store, type Session, type SessionData } from "express-session";
import { passToCallback, type Callback } from "../callback.ts";
import type { ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import type { SessionHead } from "../session-renewals.ts";
import { sessionsOf, type Sessions, type SessionStoreOptions } from "../sessions.ts";

/**
 * Keeps the sessions of express-session. Each method takes a callback, or else returns a promise.
 * @example
 * app.use(session({ store: new AspenStore(aspen), secret, resave: false, saveUninitialized: false }));
 */
export class AspenStore extends Store {
  readonly #sessions: Lazy<Sessions>;
  /** Remembers, for each session object that was read from this store, under which id and with which lifetime it was stored. */
  readonly #origins = new WeakMap<object, { readonly id: string; readonly head: SessionHead }>();

  constructor(client: ClientSource, options: SessionStoreOptions = {}) {
    super();
    this.#sessions = sessionsOf(client, options);
  }

  get(id: string, callback?: Callback<SessionData | null>): Promise<SessionData | null | undefined> {
    const reading = this.#sessions
      .use((sessions) => sessions.read(id))
      .then((found) => {
        if (found === undefined) return null;
        this.#origins.set(found.session, { id, head: found.head });
        return found.session as SessionData;
      });
    return passToCallback(reading, callback);
  }

  override createSession(request: Parameters<Store["createSession"]>[0], data: SessionData): Session & SessionData {
    const session = super.createSession(request, data);
    const origin = this.#origins.get(data);
    if (origin !== undefined) this.#origins.set(session, origin);
    return session;
  }

  /** A session that has ended since it was read is not saved, so a slow request cannot undo a sign-out. */
  set(id: string, session: SessionData, callback?: Callback): Promise<void> {
    if (this.#origins.get(session)?.id !== id) {
      return this.#runWithCallback(callback, (sessions) => sessions.write(id, session));
    }
    return this.#runWithCallback(callback, (sessions) => sessions.replace(id, session));
  }

  override touch(id: string, session: SessionData, callback?: Callback): Promise<void> {
    const origin = this.#origins.get(session);
    return this.#runWithCallback(callback, (sessions) =>
      sessions.touch(id, session, origin?.id === id ? origin.head : undefined),
    );
  }

  destroy(id: string, callback?: Callback): Promise<void> {
    return this.#runWithCallback(callback, (sessions) => sessions.destroy(id));
  }

  override clear(callback?: Callback): Promise<void> {
    return this.#runWithCallback(callback, (sessions) => sessions.items.clear());
  }

  override length(callback?: Callback<number>): Promise<number | undefined> {
    return this.#runWithCallback(callback, (sessions) => sessions.keys.count());
  }

  ids(callback?: Callback<string[]>): Promise<string[] | undefined> {
    return this.#runWithCallback(callback, (sessions) => sessions.items.names());
  }

  override all(
    callback?: Callback<(SessionData & { id: string })[]>,
  ): Promise<(SessionData & { id: string })[] | undefined> {
    const read = async ({ items }: Sessions): Promise<(SessionData & { id: string })[]> => {
      const all = [];
      for await (const [id, text] of items.texts()) {
        all.push({ ...(JSON.parse(text) as SessionData), id });
      }
      return all;
    };
    return this.#runWithCallback(callback, read);
  }

  #runWithCallback<Result>(
    callback: Callback<Result> | undefined,
    call: (sessions: Sessions) => Promise<Result>,
  ): Promise<Result | undefined> {
    return passToCallback(this.#sessions.use(call), callback);
  }
}
