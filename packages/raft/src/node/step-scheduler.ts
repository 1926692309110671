import type { Clock } from "@aspenjs/runtime";
import { BatchScheduler } from "@aspenjs/runtime/internal";
import type { NodeTicks } from "./node-ticks.ts";

/** Decides when the core takes its next step. */
export class StepScheduler {
  readonly #clock: Clock;
  readonly #ticks: Pick<NodeTicks, "isLate">;
  readonly #step: () => void;
  readonly #batches: BatchScheduler;
  #isReadingAfterPause = false;

  constructor(clock: Clock, ticks: Pick<NodeTicks, "isLate">, step: () => void) {
    this.#clock = clock;
    this.#ticks = ticks;
    this.#step = step;
    this.#batches = new BatchScheduler(clock, () => this.#run());
  }

  /**
   * Schedules a step. `requestCount` is the number of new commands, reads and appends, which are cheaper in a batch.
   */
  schedule(requestCount: number): void {
    if (!this.#isReadingAfterPause) this.#batches.schedule(requestCount);
  }

  /** Schedules a step after the event loop has read its input. Timers use it, because they fire before that. */
  scheduleAfterInput(): void {
    if (!this.#isReadingAfterPause) this.#batches.scheduleDeferred();
  }

  #run(): void {
    if (!this.#ticks.isLate) return this.#step();
    // After a pause of this process, the messages that have arrived meanwhile are read before the step, because they
    // may show that the other nodes are alive (RS5). The current turn may have looked for input before the pause, so
    // the step waits for the end of the next one.
    this.#isReadingAfterPause = true;
    this.#clock.defer(() => this.#clock.defer(this.#stepAfterPause));
  }

  readonly #stepAfterPause = (): void => {
    this.#isReadingAfterPause = false;
    this.#step();
  };
}
