import type { CancelTimer, Clock } from "@aspenjs/runtime";

/** Runs a task again and again, with a pause before each run. Once it is stopped, it does not start again. */
export class RepeatingTask {
  isStopped = false;
  #cancelTimer: CancelTimer | undefined;
  #running: Promise<unknown> = Promise.resolve();

  start(timers: Pick<Clock, "setTimer">, pauseMs: number, task: () => Promise<unknown>): void {
    if (this.isStopped) return;
    this.#cancelTimer = timers.setTimer(pauseMs, () => {
      this.#running = task().finally(() => this.start(timers, pauseMs, task));
    });
  }

  /** Stops repeating. @returns the promise of the last run, which may still be running */
  stop(): Promise<unknown> {
    this.isStopped = true;
    this.#cancelTimer?.();
    return this.#running;
  }
}
