import type { Clock } from "@aspenjs/api";

/** Ends the pause of one loop. A ring while the loop works ends its next pause, so that no event is missed. */
export class Alarm {
  readonly #clock: Clock;
  #rung = Promise.withResolvers<boolean>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  ring(): void {
    this.#rung.resolve(true);
  }

  /** @returns whether the alarm has rung */
  async pause(delayMs: number): Promise<boolean> {
    const { promise, resolve } = this.#rung;
    const cancel = this.#clock.setTimer(delayMs, () => resolve(false));
    const hasRung = await promise;
    cancel();
    this.#rung = Promise.withResolvers();
    return hasRung;
  }
}
