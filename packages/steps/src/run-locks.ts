import { AspenError } from "@aspenjs/runtime";
import { AnySignal, type HandlerLock } from "@aspenjs/store-kit/internal/primitives";

/** The locks and permits that a handler has, or is about to get. */
export class RunLocks {
  readonly #locks = new Set<Promise<HandlerLock | undefined>>();
  readonly #released = new AnySignal();

  get size(): number {
    return this.#locks.size;
  }

  /** Aborts when `release` frees the locks and permits on behalf of the handler. */
  get released(): AbortSignal {
    return this.#released.signal;
  }

  add(acquiring: Promise<HandlerLock | undefined>, onGone: () => void): void {
    const forget = (): void => {
      this.#locks.delete(acquiring);
      onGone();
    };
    this.#locks.add(acquiring);
    acquiring.then((lock) => (lock === undefined ? forget() : (lock.onReleased = forget)), forget);
  }

  /**
   * Releases the locks and permits of a handler that was abandoned during a sleep, and so never releases them itself.
   */
  release(report: (error: unknown) => void): void {
    this.#released.abort();
    const release = (lock: HandlerLock | undefined): void => {
      // Other work may still run under the lock, so the release is reported to it as an ordinary loss of the lock.
      const message = "the lock or permit was lost: the run of the job that held it has ended during a sleep";
      lock?.lose(new AspenError("conflict", message, { details: { isLost: true } }));
      lock?.release().catch(report);
    };
    // A failure to acquire is ignored here, because the handler's own call rejects with it.
    for (const acquiring of this.#locks) acquiring.then(release, () => undefined);
    this.#locks.clear();
  }
}
