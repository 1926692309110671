/**
 * Holds a claimed job while its handler waits, and ends the wait at its deadline or after a `wake`.
 *
 * A suspended job either stays in the worker's memory or goes back into the wait queue. For example, it stays for a
 * sleep of 10 s, and goes back for a sleep of an hour. The specification of `@aspenjs/steps` has the table under
 * "Suspension". A job also stays in memory if a full store has no room for its retry or snooze.
 */
import type { Compare, TransactionOperation } from "@aspenjs/kv";
import type { CancelTimer } from "@aspenjs/runtime";
import { isSleep, IN_MEMORY_MS_MAX, type Suspension, TIMER_MS_MAX } from "@aspenjs/steps/internal";
import { retryInOutage } from "@aspenjs/store-kit/internal/primitives";
import { isPaused } from "../jobs/inspection.ts";
import { moveOne } from "../queue-keys.ts";
import type { WorkerEvent } from "./core/messages.ts";
import type { RunHost } from "./handler-run.ts";
import { type Claim, type Outcome, returned, snoozed, suspended, suspendedHeader } from "./outcomes.ts";
import type { SuspensionRecord, SuspensionRecords } from "./suspension-records.ts";
import type { WorkerParts } from "./worker-parts.ts";

/**
 * After a crash, a job that may have worked beside its sleep is due at once. After this many crashes in a row it waits
 * for its deadline instead, because that work may be causing them (QW4).
 */
const EARLY_RETURNS_MAX = 3;

type State =
  | { readonly kind: "none" }
  /** A full store has rejected the job's retry or snooze. */
  | { readonly kind: "parked"; readonly cancelTimer: CancelTimer }
  /** `isOverdue` means that the wait has ended, perhaps by a wake, and that only a paused queue holds the job. */
  | { readonly kind: "inMemory"; readonly suspension: Suspension; readonly isOverdue?: true; cancelTimer?: CancelTimer }
  /**
   * The wait is over, and the job needs a slot. `isSelfWoken` means that the handler has continued before its deadline,
   * without a `wake`.
   */
  | { readonly kind: "due"; readonly suspension: Suspension; readonly isSelfWoken: boolean }
  /** The outcome that puts the job back into the wait queue is not stored yet. */
  | { readonly kind: "leaving"; readonly suspension: Suspension; readonly mark: string; readonly isSelfWoken: boolean }
  | { readonly kind: "left"; readonly mark: string };

/** What a pause needs of its attempt. */
interface PausedAttempt extends Pick<RunHost, "claimed" | "data" | "signal" | "logTimeMs" | "logTimeMsMax"> {
  readonly claim: Claim;
  readonly handler: { noteWoken(): void; checkPath(): void } | undefined;
  continueAfter<Value>(work: Promise<Value>, goOn: (value: Value) => void): void;
  write(steps: readonly TransactionOperation[], compares?: readonly Compare[]): Promise<boolean>;
  end(outcome: Outcome): void;
}

/** What a pause needs of its worker. */
export interface PausesHost<Job, Attempt> {
  readonly parts: WorkerParts<Job>;
  readonly core: { readonly hasRoomToSuspend: boolean };
  readonly transactions: { untilResumed(): Promise<void> };
  readonly suspensions: SuspensionRecords;
  tell(event: WorkerEvent<Attempt>): void;
  /** Takes a suspended job back from the wait queue, because its handler has continued. */
  takeBack(attempt: Attempt, mark: string): void;
}

export class Pauses<Job, Attempt extends PausedAttempt> {
  readonly #host: PausesHost<Job, Attempt>;
  readonly #attempt: Attempt;
  /**
   * `latest` is the revision of the last `wake` for this job, and `used` is the revision of the last `wake` that this
   * worker has applied. Snoozes and the waits in the journal are tracked separately.
   */
  readonly #snoozeWakes = { latest: 0, used: 0 };
  readonly #waitWakes = { latest: 0, used: 0 };
  #state: State = { kind: "none" };
  #record: SuspensionRecord | undefined;

  constructor(host: PausesHost<Job, Attempt>, attempt: Attempt) {
    this.#host = host;
    this.#attempt = attempt;
  }

  /** Whether a snooze of this run would end at once. */
  get isWoken(): boolean {
    return this.#snoozeWakes.latest > this.#snoozeWakes.used;
  }

  /** Whether other clients may take the job away without changing the worker's key. */
  get hasRecord(): boolean {
    return this.#record !== undefined;
  }

  /** What the handler waits for, while it is suspended and the worker has its job. */
  get suspension(): Suspension | undefined {
    return "suspension" in this.#state ? this.#state.suspension : undefined;
  }

  /** Suspends the job. @returns whether the job stays in the worker's memory. Otherwise its attempt has ended. */
  suspend(suspension: Suspension): boolean {
    const { core, suspensions } = this.#host;
    const { claimed, data, logTimeMsMax } = this.#attempt;
    const byteLength = claimed.job.payload.byteLength + data.byteLength;
    const isShort = suspension.keepsSlot || suspension.dueMs - logTimeMsMax <= IN_MEMORY_MS_MAX;
    const hasRoom = suspension.keepsSlot || (core.hasRoomToSuspend && suspensions.hasRoomFor(byteLength));
    if (suspension.kind === "pinned" || data.unstored.length > 0) this.#stayUntilDue({ ...suspension, kind: "pinned" });
    else if (hasRoom && (isShort || suspension.kind === "possiblyBusy")) {
      const state: State = (this.#state = { kind: "inMemory", suspension });
      this.#attempt.continueAfter(this.#storeRecord(suspension, byteLength), () => {
        if (this.#state !== state) return;
        if (isShort) this.#stayUntilDue(suspension);
        else state.cancelTimer = this.#setTimer(IN_MEMORY_MS_MAX, () => this.#leave(suspension));
      });
    } else this.#leave(suspension);
    return this.#state.kind === "inMemory";
  }

  /**
   * Ends the suspension of a job that has got a slot, and calls `goOn`. If the queue is paused, the job stays suspended
   * until `queue.resume`.
   */
  resume(goOn: () => void): void {
    const state = this.#state;
    if (state.kind !== "due") return goOn();
    const { suspension, isSelfWoken } = state;
    this.#attempt.continueAfter(this.#record?.end(!isSelfWoken) ?? this.#checkPause(isSelfWoken), (result) => {
      if (result === "ended") {
        this.#forgetRecord();
        this.#state = { kind: "none" };
        return goOn();
      }
      const inMemory: State = (this.#state = { kind: "inMemory", suspension, isOverdue: true });
      this.#host.tell({ kind: "suspended", job: this.#attempt, keepsSlot: suspension.keepsSlot });
      this.#attempt.continueAfter(
        this.#host.transactions.untilResumed(),
        () => this.#state === inMemory && this.#endWait(),
      );
    });
  }

  /**
   * Returns the outcome for a job that is suspended in the memory of a closing worker, or `undefined` if the job is
   * returned like a running job.
   */
  closingOutcome(): Outcome | undefined {
    const state = this.#state;
    if (state.kind !== "inMemory" || this.#record === undefined) return undefined;
    const { queue, ttlMs } = this.#host.parts;
    const asleepMsMax = state.isOverdue ? 0 : Infinity;
    // The handler may be working instead of sleeping. Its job then becomes due after `ttlMs`, which gives that work
    // time to stop, and does not make the job wait for a sleep that has lost a race.
    const outcome = this.#leaving(
      state.suspension,
      state.suspension.kind === "asleep" ? asleepMsMax : Math.min(ttlMs, IN_MEMORY_MS_MAX),
    );
    const { steps, fallbacks = [] } = returned(queue, this.#attempt.claim);
    return { ...outcome, fallbacks: [steps, ...fallbacks] };
  }

  /** Lets the job wait in the worker, because a full store has rejected this outcome. */
  park({ job }: Outcome): void {
    const state = this.#state;
    if (state.kind === "leaving") return this.#stayUntilDue(state.suspension, state.isSelfWoken || this.#hasWokenWaits);
    const delayMs = this.isWoken ? 0 : (job?.header.delayMs ?? 0);
    this.#state = { kind: "parked", cancelTimer: this.#setTimer(delayMs, () => this.#endWait()) };
  }

  /**
   * Call it when a suspended handler needs a slot before its deadline, because its untracked work has ended or an
   * awaited result has arrived.
   */
  noteSelfWoken(): void {
    const state = this.#state;
    if (state.kind === "inMemory") this.#endWait(true);
    else if ("isSelfWoken" in state) this.#state = { ...state, isSelfWoken: true };
    else if (state.kind === "left") this.#host.takeBack(this.#attempt, state.mark);
  }

  /** The attempt ends with this outcome. @returns the outcome to send */
  noteEnded(outcome: Outcome): Outcome {
    const record = this.#record;
    this.#cancelWait();
    if (record === undefined) return outcome;
    const replan = async (): Promise<Outcome> => {
      if (!(await record.read()).isLost) return { ...outcome, replan };
      this.#forgetRecord();
      this.#state = { kind: "none" };
      // The move does nothing, unless the job was only rescued and the worker takes it back before its next transaction
      // (QS2).
      const { key, place } = this.#attempt.claimed;
      return { kind: "returned", steps: [moveOne(key, place)] };
    };
    return { ...outcome, replan };
  }

  /** The worker no longer has the job. */
  noteReleased(): void {
    const state = this.#state;
    this.#forgetRecord();
    if (state.kind !== "leaving") return this.#cancelWait();
    this.#state = { kind: "left", mark: state.mark };
    if (state.isSelfWoken) this.noteSelfWoken();
  }

  /** Receives the revisions of the job's two keys below `wakes/`. */
  noteWoken(ofSnooze: number, ofWaits: number): void {
    this.#snoozeWakes.latest = Math.max(this.#snoozeWakes.latest, ofSnooze);
    if (this.#state.kind === "parked" && this.isWoken) this.#endWait();
    if (ofWaits <= this.#waitWakes.latest) return;
    this.#waitWakes.latest = ofWaits;
    this.#attempt.continueAfter(this.#attempt.data.readWakes(), () => {
      this.#waitWakes.used = Math.max(this.#waitWakes.used, ofWaits);
      this.#attempt.handler?.noteWoken();
      if (this.#state.kind === "inMemory") this.#endWait();
    });
  }

  /** Returns the transaction steps of an outcome. A snooze or a suspension that has been woken meanwhile loses its delay. */
  stepsOf(outcome: Outcome): readonly TransactionOperation[] {
    const steps = this.#withWakes(outcome);
    return this.#record?.endingWith(steps) ?? steps;
  }

  #withWakes({ kind, steps }: Outcome): readonly TransactionOperation[] {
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

  #storeRecord(suspension: Suspension, byteLength: number): Promise<void> {
    const attempt = this.#attempt;
    const { claim } = attempt;
    const { earlyReturns } = claim.header;
    const isEarly = suspension.kind === "possiblyBusy" && (earlyReturns ?? 0) < EARLY_RETURNS_MAX;
    const header = suspendedHeader(this.#host.parts.queue, claim, suspension, this.#delayMsOf(suspension));
    this.#record = this.#host.suspensions.add({
      key: claim.key,
      byteLength,
      write: (steps, compares) => attempt.write(steps, compares),
      onWakes: (ofSnooze, ofWaits) => this.noteWoken(ofSnooze, ofWaits),
      onLost: () => this.#host.tell({ kind: "lost", job: attempt }),
    });
    return this.#record.store(isEarly ? { header: { ...header, earlyReturns } } : { header, dueMs: suspension.dueMs });
  }

  #forgetRecord(): void {
    if (this.#record !== undefined) this.#host.suspensions.delete(this.#record);
    this.#record = undefined;
  }

  async #checkPause(isSelfWoken: boolean): Promise<"ended" | "paused"> {
    const { queue } = this.#host.parts;
    const { signal } = this.#attempt;
    return !isSelfWoken && (await retryInOutage(queue.context, signal, () => isPaused(queue, { signal })))
      ? "paused"
      : "ended";
  }

  #leave(suspension: Suspension): void {
    if (suspension.waits.every(isSleep)) this.#attempt.handler?.checkPath();
    this.#attempt.end(this.#leaving(suspension, Infinity));
  }

  #leaving(suspension: Suspension, delayMsMax: number): Outcome {
    const { queue } = this.#host.parts;
    const mark = queue.context.uniqueId();
    const delayMs = this.#delayMsOf(suspension);
    const early = delayMs > delayMsMax && { delayMs: delayMsMax, asleep: undefined };
    this.#cancelWait();
    this.#state = { kind: "leaving", suspension, mark, isSelfWoken: false };
    return suspended(queue, this.#attempt.claim, suspension, { delayMs, mark, ...early });
  }

  #delayMsOf({ dueMs }: Suspension): number {
    return Math.max(0, Math.ceil(dueMs - this.#attempt.logTimeMs));
  }

  #stayUntilDue(suspension: Suspension, isDue = false): void {
    const delayMs = isDue ? 0 : Math.min(this.#delayMsOf(suspension), TIMER_MS_MAX);
    this.#state = { kind: "inMemory", suspension, cancelTimer: this.#setTimer(delayMs, () => this.#endWait()) };
  }

  #setTimer(delayMs: number, onDue: () => void): CancelTimer {
    return this.#host.parts.queue.context.clock.setTimer(delayMs, onDue);
  }

  #cancelWait(): void {
    if (this.#state.kind !== "parked" && this.#state.kind !== "inMemory") return;
    this.#state.cancelTimer?.();
    this.#state = { kind: "none" };
  }

  #endWait(isSelfWoken = false): void {
    const { suspension } = this;
    this.#cancelWait();
    if (suspension === undefined) this.#snoozeWakes.used = this.#snoozeWakes.latest;
    else this.#state = { kind: "due", suspension, isSelfWoken };
    this.#host.tell({ kind: "waitEnded", job: this.#attempt });
  }
}
