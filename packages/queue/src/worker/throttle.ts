/**
 * A worker's view of the rate limit of its queue. The limit is a bucket in the store, which each start fills and time
 * drains. The worker claims only as many jobs as the bucket had room for when it last saw it, so that jobs wait in the
 * queue and not in a worker. It then asks for one permit for each job that is about to start (QS4).
 */
import type { AddStep, OperationResult } from "@aspenjs/kv";
import type { CancelTimer } from "@aspenjs/runtime";
import { TIMER_MS_MAX } from "@aspenjs/runtime/internal";
import type { Buckets, Context } from "@aspenjs/store-kit/internal/primitives";
import { timersAcrossSuspend } from "../suspend-timers.ts";

const PERMITS_MAX = 256;

/**
 * The token bucket of a queue's rate limit. Workers store this in their keys, so that `get` can say how long a job has
 * to wait.
 */
export interface Bucket {
  readonly key: string;
  /** `maxUs` is the time in which a full bucket drains, and `startUs` the time that the start of one job adds to it. */
  readonly maxUs: number;
  readonly startUs: number;
}

export function bucketOf({ buckets, max, timeUsOf }: Buckets): Bucket {
  return { key: `${buckets}all`, maxUs: max, startUs: timeUsOf(1) };
}

type View =
  | { readonly kind: "unknown" }
  | { readonly kind: "open"; readonly levelUs: number; readonly atMs: number }
  | { readonly kind: "closed"; readonly cancelTimer: CancelTimer };

export class Throttle {
  readonly #clock: Context["clock"];
  readonly #bucket: Bucket;
  readonly #onOpen: () => void;
  #view: View = { kind: "unknown" };

  constructor({ clock }: Context, rate: Buckets, onOpen: () => void) {
    this.#clock = clock;
    this.#bucket = bucketOf(rate);
    this.#onOpen = onOpen;
  }

  /**
   * An estimate of how many jobs may start now. Other workers may have taken permits since this one last saw the
   * bucket.
   */
  get permitCount(): number {
    const view = this.#view;
    if (view.kind !== "open") return Number(view.kind === "unknown");
    const { maxUs, startUs } = this.#bucket;
    const levelUs = Math.max(0, view.levelUs - (this.#clock.nowMs() - view.atMs) * 1_000);
    return Math.max(1, Math.min(PERMITS_MAX, Math.floor((maxUs - levelUs) / startUs)));
  }

  stepsFor(count: number): AddStep[] {
    const { key, maxUs: max, startUs: amount } = this.#bucket;
    return Array.from({ length: count }, () => ({ kind: "add", key, amount, max, isDraining: true }));
  }

  /**
   * Updates the view of the bucket from the store's response.
   * @param results the results of the steps from `stepsFor`
   * @returns how many permits were granted, counted from the first
   */
  noteResults(results: readonly OperationResult[]): number {
    const answers = results.filter((result) => result.kind === "add");
    const levelUs = answers.at(-1)?.number;
    if (levelUs === undefined) return 0;
    const open = { kind: "open", levelUs, atMs: this.#clock.nowMs() } as const;
    const waitMs = Math.ceil((levelUs + this.#bucket.startUs - this.#bucket.maxUs) / 1_000);
    const reopen = (): void => {
      this.#view = open;
      this.#onOpen();
    };
    const wait = (): CancelTimer => timersAcrossSuspend(this.#clock).setTimer(Math.min(TIMER_MS_MAX, waitMs), reopen);
    this.#view = waitMs > 0 ? { kind: "closed", cancelTimer: wait() } : open;
    return answers.filter(({ isAdded }) => isAdded).length;
  }

  close(): void {
    if (this.#view.kind === "closed") this.#view.cancelTimer();
  }
}
