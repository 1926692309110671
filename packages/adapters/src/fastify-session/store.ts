import type { ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { answer, sessionsOf, type Callback, type Sessions, type SessionStoreOptions } from "../sessions.ts";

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
    void answer(
      this.#sessions.use((sessions) => sessions.read(id)).then((found) => (found?.session ?? null) as Session | null),
      callback,
    );
  }

  set(id: string, session: object, callback: Callback): void {
    void answer(
      this.#sessions.use((sessions) => sessions.write(id, session)),
      callback,
    );
  }

  /** Fails with `ENOENT` if the session was destroyed or regenerated. */
  compareAndSet(id: string, generation: string, session: object, callback: Callback): void {
    const check = (stored: WithGeneration | undefined): void => {
      if (stored !== undefined && (stored["__fastifySessionMetadata"]?.generation ?? id) === generation) return;
      throw Object.assign(new Error("the session has ended or was regenerated"), { code: "ENOENT" });
    };
    void answer(
      this.#sessions.use((sessions) => sessions.replaceChecked(id, session, check)),
      callback,
    );
  }

  destroy(id: string, callback: Callback): void {
    void answer(
      this.#sessions.use((sessions) => sessions.destroy(id)),
      callback,
    );
  }
}
