import { AspenError } from "@aspenjs/runtime";

/**
 * Lets a node that stops end the writes of clients to documents, so that its last backup has all that it has
 * acknowledged.
 */
export class ClientWrites {
  readonly #running = new Set<Promise<void>>();
  #isClosed = false;

  /** @throws AspenError `shutting_down`, which makes the client ask another node; as the write */
  async run(write: () => Promise<void>): Promise<void> {
    if (this.#isClosed) {
      throw new AspenError("shutting_down", "the node is stopping", { details: { outcome: "not_applied" } });
    }
    const running = write();
    this.#running.add(running);
    await running.finally(() => this.#running.delete(running));
  }

  /** Rejects further writes, and resolves when the running ones have ended. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#running);
  }
}
