import type { Clock } from "@aspenjs/runtime";

/**
 * An interruptible pause for one loop. If `ring` is called while the loop is working, its next pause ends at once, so
 * that no event is missed.
 */
export class Alarm {
  readonly #clock: Clock;
  #rung = Promise.withResolvers<boolean>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  ring(): void {
    this.#rung.resolve(true);
  }

  /** Waits for the delay, or until `ring` is called. @returns whether `ring` ended the wait */
  async pause(delayMs: number): Promise<boolean> {
    const { promise, resolve } = this.#rung;
    const cancel = this.#clock.setTimer(delayMs, () => resolve(false));
    const hasRung = await promise;
    cancel();
    this.#rung = Promise.withResolvers();
    return hasRung;
  }
}
