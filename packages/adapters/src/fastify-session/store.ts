import type { AdapterClient } from "../client.ts";
import { answer, Sessions, type Callback, type SessionStoreOptions } from "../sessions.ts";

interface WithGeneration {
  readonly ["__fastifySessionMetadata"]?: { readonly generation?: string };
}

/**
 * Keeps the sessions of `@fastify/session`.
 * @example
 * await app.register(fastifySession, { store: new AspenStore(aspen), secret });
 */
export class AspenStore {
  readonly #sessions: Sessions;

  constructor(client: AdapterClient, options: SessionStoreOptions = {}) {
    this.#sessions = new Sessions(client, options);
  }

  get<Session>(id: string, callback: Callback<Session | null>): void {
    void answer(
      this.#sessions.read(id).then((found) => (found?.session ?? null) as Session | null),
      callback,
    );
  }

  set(id: string, session: object, callback: Callback): void {
    void answer(this.#sessions.write(id, session), callback);
  }

  /** Fails with `ENOENT` if the session was destroyed or regenerated. */
  compareAndSet(id: string, generation: string, session: object, callback: Callback): void {
    const check = (stored: WithGeneration | undefined): void => {
      if (stored !== undefined && (stored["__fastifySessionMetadata"]?.generation ?? id) === generation) return;
      throw Object.assign(new Error("the session has ended or was regenerated"), { code: "ENOENT" });
    };
    void answer(this.#sessions.replaceChecked(id, session, check), callback);
  }

  destroy(id: string, callback: Callback): void {
    void answer(this.#sessions.destroy(id), callback);
  }
}
