import { passToCallback, type Callback } from "../callback.ts";
import type { ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { sessionsOf, type Sessions, type SessionStoreOptions } from "../sessions.ts";

interface WithGeneration {
  readonly ["__fastifySessionMetadata"]?: { readonly generation?: string };
}

/**
 * Keeps the sessions of `@fastify/session`.
 * @example
 * await app.register(fastifySession, { store: new AspenStore(aspen), secret });
 */
export class AspenStore {
  readonly #sessions: Lazy<Sessions>;

  constructor(client: ClientSource, options: SessionStoreOptions = {}) {
    this.#sessions = sessionsOf(client, options);
  }

  get<Session>(id: string, callback: Callback<Session | null>): void {
    this.#runWithCallback(callback, async (sessions) => ((await sessions.read(id))?.session ?? null) as Session | null);
  }

  set(id: string, session: object, callback: Callback): void {
    this.#runWithCallback(callback, (sessions) => sessions.write(id, session));
  }

  /** Saves the session if it still has this generation. Fails with `ENOENT` if it was destroyed or regenerated. */
  compareAndSet(id: string, generation: string, session: object, callback: Callback): void {
    const check = (stored: WithGeneration | undefined): void => {
      if (stored !== undefined && (stored["__fastifySessionMetadata"]?.generation ?? id) === generation) return;
      throw Object.assign(new Error("the session has ended or was regenerated"), { code: "ENOENT" });
    };
    this.#runWithCallback(callback, (sessions) => sessions.replaceChecked(id, session, check));
  }

  destroy(id: string, callback: Callback): void {
    this.#runWithCallback(callback, (sessions) => sessions.destroy(id));
  }

  #runWithCallback<Result>(callback: Callback<Result>, call: (sessions: Sessions) => Promise<Result>): void {
    void passToCallback(this.#sessions.use(call), callback);
  }
}
