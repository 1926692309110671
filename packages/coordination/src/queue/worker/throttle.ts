import type { AddStep } from "@aspenjs/api";
import { isOutage } from "@aspenjs/api/internal";
import type { CancelTimer } from "@aspenjs/runtime";
import type { Context } from "../../context.ts";
import type { Buckets } from "../../numbers/rate-limit.ts";
import { isFull, retryInOutage } from "../../retry.ts";
import { transaction } from "../../transactions/write-batcher.ts";

const PERMITS_MAX = 256;

/** Takes permits from the queue's bucket before a claim, so that jobs wait in line and not in a worker. */
export class Throttle {
  readonly #context: Context;
  readonly #rate: Buckets;
  readonly #onOpen: () => void;
  #takenAtMs = 0;
  #cancelTimer: CancelTimer | undefined;

  constructor(context: Context, rate: Buckets, onOpen: () => void) {
    this.#context = context;
    this.#rate = rate;
    this.#onOpen = onOpen;
  }

  get isOpen(): boolean {
    return this.#cancelTimer === undefined;
  }

  /** @returns how many jobs may start now */
  async take(wanted: number, signal: AbortSignal): Promise<number> {
    const { clock } = this.#context;
    const { burst, max, timeUsOf } = this.#rate;
    this.#takenAtMs = clock.nowMs();
    const steps = Array.from({ length: Math.min(wanted, burst, PERMITS_MAX) }, () => ({
      ...this.#step(timeUsOf(1)),
      max,
    }));
    const { results } = await retryInOutage(this.#context, signal, () =>
      this.#context.store.write(transaction(steps), { signal }),
    );
    const added = results.filter((result) => result.kind === "add");
    const waitMs = Math.ceil(((added.at(-1)?.number ?? 0) + timeUsOf(1) - max) / 1_000);
    if (waitMs > 0) {
      this.#cancelTimer = clock.setTimer(waitMs, () => {
        this.#cancelTimer = undefined;
        this.#onOpen();
      });
    }
    return added.filter(({ isAdded }) => isAdded).length;
  }

  /** Gives back the permits for which there were no jobs, as far as they have not drained. */
  async refund(count: number, signal: AbortSignal): Promise<void> {
    const amount = this.#rate.timeUsOf(count) - Math.ceil((this.#context.clock.nowMs() - this.#takenAtMs) * 1_000);
    if (amount <= 0) return;
    this.close();
    await this.#context.store.write(transaction([this.#step(-amount)]), { signal }).catch((error: unknown) => {
      // A second copy could exceed the rate, and a lost one only delays jobs.
      if (!isOutage(error) && !isFull(error)) throw error;
    });
  }

  close(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #step(amount: number): AddStep {
    return { kind: "add", key: `${this.#rate.buckets}all`, amount, isDraining: true };
  }
}
