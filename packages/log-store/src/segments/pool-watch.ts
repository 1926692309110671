import { stat } from "node:fs";
import { isMainThread } from "node:worker_threads";

/** When a write has taken this long, the watch checks whether the thread pool is full. */
const CHECK_AFTER_MS = 10;

/**
 * Detects that a write is stuck in a full thread pool (see `pool-bypass.ts`). The pool counts as full if a trivial `stat`
 * call, which needs no disk, does not complete either. All writes share one timer, because nearly all writes complete
 * long before it fires.
 */
export class PoolWatch {
  #timer: NodeJS.Timeout | undefined;
  #write: { readonly resolve: (hasEnded: boolean) => void; isAsking: boolean; hasEnded: boolean } | undefined;

  /** Resolves with `true` when the write ends, or earlier with `false` if the pool is full. It takes one write at a time. */
  endsInPool(writing: Promise<void>): Promise<boolean> {
    if (isMainThread) return writing.then(() => true);
    this.#timer = this.#timer?.refresh() ?? setTimeout(() => this.#check(), CHECK_AFTER_MS);
    return new Promise((resolve, reject) => {
      const write = { resolve, isAsking: false, hasEnded: false };
      this.#write = write;
      writing.then(
        () => {
          write.hasEnded = true;
          resolve(true);
        },
        (error: unknown) => {
          write.hasEnded = true;
          reject(error);
        },
      );
    });
  }

  #check(): void {
    const write = this.#write;
    if (write === undefined || write.hasEnded) return;
    this.#timer?.refresh();
    // Wait for one more iteration of the event loop: if only this thread was busy, `stat` completes in that iteration.
    if (write.isAsking) return void setImmediate(() => write.isAsking && write.resolve(false));
    write.isAsking = true;
    stat("", () => (write.isAsking = false));
  }
}
