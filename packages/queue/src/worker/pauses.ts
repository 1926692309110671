/**
 * What happens to a claimed job between two calls of its handler, and how `wake` ends that.
 *
 * A suspended job usually goes back into the line. It rests in the worker instead, without a slot, if its handler must
 * stay in memory, or if replaying its journal after each short sleep would cost the square of its length (QW7). A job
 * also rests there if a full store has no room for its retry or snooze.
 */
import type { TransactionOperation } from "@aspenjs/api";
import { retryInOutage } from "@aspenjs/coordination-core/internal";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { isPaused } from "../jobs/inspection.ts";
import { stampIn, WOKEN_WAITS } from "../queue-keys.ts";
import type { Suspension } from "../steps/durable-run.ts";
import { TIMER_MS_MAX } from "../steps/sequencer.ts";
import type { WorkerEvent } from "./core/messages.ts";
import type { RunHost } from "./handler-run.ts";
import { type Claim, type Outcome, snoozed, suspended } from "./outcomes.ts";
import type { WorkerParts, WorkerSignals } from "./worker-parts.ts";

/** A job with a journal of this size rests in the worker during sleeps of up to `REST_MS_MAX`. */
const LONG_JOURNAL_MIN = 50;
const REST_MS_MAX = 60_000;

type State =
  | { readonly kind: "none" }
  /** The job rests in the worker. `parked` is for a retry or a snooze, and `resting` for a suspension. */
  | { readonly kind: "parked" | "resting"; readonly cancelTimer: CancelTimer }
  /** The suspension is on its way into the store. `isStirred` means that the handler has meanwhile gone on. */
  | { readonly kind: "leaving"; readonly mark: string; readonly isStirred: boolean }
  | { readonly kind: "left"; readonly mark: string };

/** What a pause needs of its attempt. */
interface PausedAttempt extends Pick<RunHost, "claimed" | "data" | "signal"> {
  readonly claim: Claim;
  readonly handler: { noteWoken(): void } | undefined;
  continueAfter<Value>(work: Promise<Value>, goOn: (value: Value) => void): void;
  giveBack(reason: unknown): void;
}

/** What a pause needs of its worker. */
interface PausesHost<Job, Attempt> {
  readonly parts: WorkerParts<Job>;
  readonly signals: WorkerSignals;
  tell(event: WorkerEvent<Attempt>): void;
  takeBack(attempt: Attempt, mark: string): void;
}

export class Pauses<Job, Attempt extends PausedAttempt> {
  readonly #host: PausesHost<Job, Attempt>;
  readonly #attempt: Attempt;
  /**
   * The revision of the last `wake` for this job, and of the last one that has had its effect in this worker. One pair is
   * for snoozes, and one for the waits in the journal.
   */
  readonly #snoozeWakes = { latest: 0, used: 0 };
  readonly #waitWakes = { latest: 0, used: 0 };
  #state: State = { kind: "none" };

  constructor(host: PausesHost<Job, Attempt>, attempt: Attempt) {
    this.#host = host;
    this.#attempt = attempt;
  }

  /** Whether a snooze of this run would end at once. */
  get isWoken(): boolean {
    return this.#snoozeWakes.latest > this.#snoozeWakes.used;
  }

  /** @returns the outcome that puts the job back in the line, or `undefined` if it rests in the worker */
  suspend(suspension: Suspension): Outcome | undefined {
    const { parts, signals } = this.#host;
    const { claimed, claim, data } = this.#attempt;
    const { delayMs, isPinned, journalSize } = suspension;
    // A job from a crash goes back in the line, because only an outcome resets its count of crashes.
    const mayRest = claimed.crashCount === 0 && !signals.stopping.aborted;
    if (
      isPinned ||
      data.unstored.length > 0 ||
      (mayRest && journalSize >= LONG_JOURNAL_MIN && delayMs <= REST_MS_MAX)
    ) {
      this.#rest("resting", delayMs);
      return undefined;
    }
    const mark = parts.queue.context.uniqueId();
    this.#state = { kind: "leaving", mark, isStirred: false };
    return suspended(parts.queue, claim, suspension, mark);
  }

  /** Lets the job wait in the worker, because a full store has refused this outcome. */
  park({ job }: Outcome): void {
    const state = this.#state;
    const isDue = state.kind === "leaving" ? state.isStirred || this.#hasWokenWaits : this.isWoken;
    this.#rest(state.kind === "leaving" ? "resting" : "parked", isDue ? 0 : (job?.header.delayMs ?? 0));
  }

  /** The suspended handler has something to do, because its other work has ended or a result has come. */
  noteStirred(): void {
    const state = this.#state;
    if (state.kind === "resting") this.#endRest();
    else if (state.kind === "leaving") this.#state = { ...state, isStirred: true };
    else if (state.kind === "left") this.#host.takeBack(this.#attempt, state.mark);
  }

  /** The worker no longer has the job. */
  noteReleased(): void {
    const state = this.#state;
    if (state.kind !== "leaving") return this.cancelRest();
    this.#state = { kind: "left", mark: state.mark };
    if (state.isStirred) this.noteStirred();
  }

  cancelRest(): void {
    if (!("cancelTimer" in this.#state)) return;
    this.#state.cancelTimer();
    this.#state = { kind: "none" };
  }

  /** @param wakes the revisions of the keys below `wakes/` */
  noteWoken(wakes: ReadonlyMap<string, number>): void {
    const stamp = stampIn(this.#attempt.claimed.key);
    const ofWaits = wakes.get(stamp + WOKEN_WAITS) ?? 0;
    this.#snoozeWakes.latest = Math.max(this.#snoozeWakes.latest, wakes.get(stamp) ?? 0);
    if (this.#state.kind === "parked" && this.isWoken) this.#endRest();
    if (ofWaits <= this.#waitWakes.latest) return;
    this.#waitWakes.latest = ofWaits;
    this.#attempt.continueAfter(this.#attempt.data.readWakes(), () => {
      this.#waitWakes.used = Math.max(this.#waitWakes.used, ofWaits);
      this.#attempt.handler?.noteWoken();
      if (this.#state.kind === "resting") this.#endRest();
    });
  }

  /** Returns the transaction steps of an outcome. A snooze or a suspension that has been woken meanwhile loses its delay. */
  stepsOf({ kind, steps }: Outcome): readonly TransactionOperation[] {
    const { queue } = this.#host.parts;
    const { claimed, claim } = this.#attempt;
    if (this.#snoozeWakes.latest + this.#waitWakes.latest === 0 && !claimed.wasMovedBack) return steps;
    const isWoken = this.#state.kind === "leaving" ? this.#hasWokenWaits : this.isWoken && kind === "snoozed";
    const own = isWoken ? snoozed(queue, claim, { delayMs: 0 }).steps : steps;
    return [...own, ...queue.keys.wakesOf(claimed.key).map((key) => ({ kind: "delete", key }) as const)];
  }

  get #hasWokenWaits(): boolean {
    return this.#waitWakes.latest > this.#waitWakes.used;
  }

  #rest(kind: "parked" | "resting", delayMs: number): void {
    const { clock } = this.#host.parts.queue.context;
    const cancelTimer =
      kind === "parked"
        ? clock.setTimer(delayMs, () => this.#endRest())
        : clock.setTimer(Math.min(delayMs, TIMER_MS_MAX), () => this.#endRestUnlessPaused());
    this.#state = { kind, cancelTimer };
  }

  /** A paused queue would not hand out a job whose sleep is over, so a job that has rested here does not go on either. */
  #endRestUnlessPaused(): void {
    const { queue } = this.#host.parts;
    const { signal } = this.#attempt;
    const state = this.#state;
    this.#attempt.continueAfter(
      retryInOutage(queue.context, signal, () => isPaused(queue, { signal })),
      (hasPause) => {
        if (this.#state !== state) return;
        if (hasPause) this.#attempt.giveBack(new AspenError("conflict", "the queue is paused"));
        else this.#endRest();
      },
    );
  }

  #endRest(): void {
    if (this.#state.kind === "parked") this.#snoozeWakes.used = this.#snoozeWakes.latest;
    this.cancelRest();
    this.#host.tell({ kind: "rested", job: this.#attempt });
  }
}
