import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";

/** Calls `onStall` when a transfer makes no progress for `stallMs`. Each `touch` restarts the time. */
export class StallGuard {
  readonly #clock: Clock;
  readonly #stallMs: number;
  readonly #onStall: (error: AspenError) => void;
  #cancel: CancelTimer;

  constructor(clock: Clock, stallMs: number, onStall: (error: AspenError) => void) {
    this.#clock = clock;
    this.#stallMs = stallMs;
    this.#onStall = onStall;
    this.#cancel = this.#arm();
  }

  touch(): void {
    this.#cancel();
    this.#cancel = this.#arm();
  }

  end(): void {
    this.#cancel();
  }

  #arm(): CancelTimer {
    return this.#clock.setTimer(this.#stallMs, () => {
      this.#onStall(new AspenError("timeout", `no progress for ${this.#stallMs} ms`));
    });
  }
}
