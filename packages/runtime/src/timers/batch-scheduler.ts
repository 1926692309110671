import type { Clock } from "../ports/clock.ts";

/**
 * After this many runs in a row with at most one item, the scheduler stops waiting for the end of the event loop's
 * turn.
 */
const SPARSE_RUNS_MIN = 8;
/**
 * Even while items come singly, two of every 32 runs wait for the end of the turn, to detect when batches are
 * worthwhile again. It takes two, because the first may start with the last item of its turn, and only the second sees
 * a whole turn.
 */
const PROBE_INTERVAL_RUNS = 32;
const PROBE_RUNS = 2;

/**
 * Runs a task once for all items that arrive in a turn of the event loop. While items come one by one, the task runs as soon
 * as the current callback has ended instead: waiting for the end of each turn makes a single request a tenth slower.
 */
export class BatchScheduler {
  readonly #clock: Pick<Clock, "defer" | "soon">;
  readonly #task: () => void;
  #isScheduled = false;
  #itemCount = 0;
  #sparseRuns = 0;

  constructor(clock: Pick<Clock, "defer" | "soon">, task: () => void) {
    this.#clock = clock;
    this.#task = task;
  }

  /** Schedules a run unless one is pending. @param itemCount zero for work that does not become cheaper in a batch */
  schedule(itemCount = 1): void {
    this.#itemCount += itemCount;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const isSparse = this.#sparseRuns >= SPARSE_RUNS_MIN && this.#sparseRuns % PROBE_INTERVAL_RUNS >= PROBE_RUNS;
    if (isSparse && this.#clock.soon !== undefined) this.#clock.soon(this.#run);
    else this.#clock.defer(this.#run);
  }

  /** Runs the task after the other work of this turn, unless it is scheduled already. */
  scheduleDeferred(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#run);
  }

  readonly #run = (): void => {
    this.#sparseRuns = this.#itemCount > 1 ? 0 : this.#sparseRuns + 1;
    this.#itemCount = 0;
    this.#isScheduled = false;
    this.#task();
  };
}
