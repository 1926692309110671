/**
 * Decides whether a thread may wait for the disk itself. A write through the thread pool wakes two threads, which takes about
 * as long as a fast disk needs for the sync. But a thread that waits answers nothing else, so it does so only while the disk
 * has shown that it is fast. A disk that is always slow never blocks the thread.
 */

/**
 * A write counts as fast up to this duration. A slower one would gain less than a tenth from avoiding the thread pool.
 */
const FAST_MS_MAX = 1;
/** A disk counts as fast after this many fast writes in a row. */
export const FAST_WRITES_MIN = 8;

export class DiskSpeed {
  #fastWrites = 0;

  get isFast(): boolean {
    return this.#fastWrites >= FAST_WRITES_MIN;
  }

  /** Records how long a write took with its sync, whether or not it went through the thread pool. */
  note(durationMs: number): void {
    this.#fastWrites = durationMs <= FAST_MS_MAX ? this.#fastWrites + 1 : 0;
  }
}
