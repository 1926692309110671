/**
 * Decides what a worker does. It is a state machine with no clock, no store and no promises, so that any order of
 * events can be tested. `WorkerLoop` passes it events, and carries out the effects that it returns. In between, the
 * loop asks for a plan, which is usually one transaction. That transaction records the outcomes of attempts, asks the
 * rate limit for the jobs that are about to start, and claims jobs for all free slots, so a busy worker needs no
 * separate write for each job.
 *
 * SPEC.md has the states and the invariants QS1 to QS4.
 */
import { assert, unreachable } from "@aspenjs/runtime/internal";
import { mayConflict, type Outcome } from "../outcomes.ts";
import { HeldJobs, SUSPENDED_MAX, type HeldState } from "./held-jobs.ts";
import type {
  Item,
  JobEvent,
  CrashHistory,
  Plan,
  QueueStatus,
  WorkerTransaction,
  WorkerEffect,
  WorkerEvent,
} from "./messages.ts";
import { Outbox } from "./outbox.ts";

const CLAIM_MAX = 1_000;
/** After this many due jobs have got a slot, a new job gets one, so that loops of short sleeps cannot starve it. */
const DUE_IN_A_ROW_MAX = 8;

/** A worker passes through these modes in this order, and never goes back. */
export type Mode = "working" | "stopping" | "abandoning";

/**
 * Whether a transaction is under way. `behind` means that the worker does not know which jobs it has, and must read
 * that from the store before its next transaction (QS2).
 */
type SendState<Job> =
  | { readonly kind: "behind" | "idle" }
  | { readonly kind: "sending"; readonly transaction: WorkerTransaction<Job> };

type EventOf<Job, Kind> = Extract<WorkerEvent<Job>, { readonly kind: Kind }>;

export class WorkerCore<Job> {
  readonly #jobs: HeldJobs<Job>;
  readonly #outbox = new Outbox<Job>();
  readonly #hasRateLimit: boolean;
  /** The jobs that keep their slots for a step's backoff, until their handlers go on. */
  readonly #retrying = new Set<Job>();
  /** A new job that gets the next free slot, ahead of the other due jobs. */
  #newcomer: Job | undefined;
  #dueInARow = 0;
  #mode: Mode = "working";
  #sendState: SendState<Job> = { kind: "behind" };
  #effects: WorkerEffect<Job>[] = [];

  constructor(concurrency: number, hasRateLimit: boolean) {
    this.#jobs = new HeldJobs(concurrency);
    this.#hasRateLimit = hasRateLimit;
  }

  get isBehind(): boolean {
    return this.#sendState.kind === "behind";
  }

  /** Whether all attempts have ended, so that the worker only has their outcomes left to store. */
  get isOnlyRecording(): boolean {
    return this.#jobs.entries().every(([, { kind }]) => kind === "ended");
  }

  /** Whether the worker wants another job, and can take none until a held one moves on. */
  get isOutOfSlots(): boolean {
    return this.#mode === "working" && (this.#jobs.freeSlots <= 0 || this.#jobs.room <= 0);
  }

  get hasRoomToSuspend(): boolean {
    return this.#jobs.countWithoutSlot < SUSPENDED_MAX;
  }

  get slotHolders(): Job[] {
    return this.#jobs.slotHolders;
  }

  get dueJobs(): ReadonlySet<Job> {
    return this.#jobs.due;
  }

  hasHandler(job: Job): boolean {
    return this.#jobs.hasHandler(job);
  }

  stateOf(job: Job): HeldState | undefined {
    return this.#jobs.stateOf(job);
  }

  outcomeOf(job: Job): Outcome {
    const state = this.#jobs.stateOf(job);
    assert(state?.kind === "ended", "only attempts that have ended are recorded");
    return state.outcome;
  }

  outcomesSentIn(sequence: number): Job[] {
    return this.#outbox.outcomesSentIn(sequence);
  }

  step(event: WorkerEvent<Job>): readonly WorkerEffect<Job>[] {
    if ("job" in event) this.#onJobEvent(event);
    else this.#onWorkerEvent(event);
    if (this.#mode === "working") this.#admitDue();
    else this.#giveBackRetrying();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Chooses the next action. The caller must report the result of each but `wait` before it calls this again. */
  plan(status: QueueStatus<Job>): Plan<Job> {
    assert(this.#sendState.kind !== "sending", "QS1: one transaction is in flight at a time");
    if (this.#mode !== "working" && this.#jobs.size === 0 && !this.isBehind) return { kind: "exit" };
    if (status.isStale) this.#sendState = { kind: "behind" };
    if (this.isBehind) return { kind: "catchUp" };
    // Stale outcomes are planned again one at a time, each just before it is sent, so that their plans do not
    // invalidate each other again.
    const [first] = this.#outbox.items;
    if (first?.isStale === true) return { kind: "replan", job: first.job };
    const transaction = this.#nextTransaction(status);
    if (partCount(transaction) === 0) return { kind: "wait" };
    if (transaction.claimLimit > 0) this.#dueInARow = 0;
    this.#outbox.noteSent(transaction.items, status.sequence);
    this.#sendState = { kind: "sending", transaction };
    return { kind: "send", transaction };
  }

  #admitDue(): void {
    const { due } = this.#jobs;
    if (this.#newcomer !== undefined && !due.has(this.#newcomer)) this.#newcomer = undefined;
    while (due.size > 0 && this.#jobs.freeSlots > 0) {
      const [first] = due;
      assert(first !== undefined, "a set that is not empty has a first member");
      const job = this.#newcomer ?? first;
      if (this.#isAwaiting(job)) this.#goOn(job);
      else this.#admit(job, false);
      this.#newcomer = undefined;
      this.#dueInARow += 1;
    }
  }

  /** Whether the job's handler has given up its slot to await a result, and has not got a slot again (QS5). */
  #isAwaiting(job: Job): boolean {
    const kind = this.#jobs.stateOf(job)?.kind;
    return kind === "awaitingResult" || (kind === "due" && this.#jobs.hasHandler(job));
  }

  /** The handler is not called again, so it needs no permit of the rate limit. */
  #goOn(job: Job): void {
    this.#jobs.move(job, { kind: "running" });
    this.#emit({ kind: "goOn", job });
  }

  /**
   * Returns the jobs that are in a step's backoff to the queue, because a stopping worker does not wait for a backoff.
   * It keeps them while another handler runs, because that handler may wait for a limiter which these jobs hold (QW13).
   */
  #giveBackRetrying(): void {
    if (this.#retrying.size === 0 || this.#askedPermits.length > 0 || this.#jobs.isAnyRunning) return;
    for (const job of this.#retrying) this.#emit({ kind: "giveBack", job });
    this.#retrying.clear();
  }

  /** The jobs for which the transaction in flight requests permits of the rate limit. */
  get #askedPermits(): readonly Job[] {
    return this.#sendState.kind === "sending" ? this.#sendState.transaction.permits : [];
  }

  /** Whether the job's handler may still start or go on. While the worker stops, only one that retries a step may. */
  #mayStart(job: Job): boolean {
    return this.#mode === "working" || (this.#mode === "stopping" && this.#retrying.has(job));
  }

  #nextTransaction(status: QueueStatus<Job>): WorkerTransaction<Job> {
    const { isSingle, items: waiting } = this.#outbox;
    const { needingPermits, freeSlots, due, room } = this.#jobs;
    const items = waiting.slice(0, isSingle ? 1 : status.countFitting(waiting));
    const stalePosition = items.findIndex(({ isStale }) => isStale);
    if (stalePosition >= 0) items.length = stalePosition;
    if (isSingle && items.length > 0) return { items, permits: [], claimLimit: 0 };
    const permits = [...needingPermits].slice(0, status.permitCount);
    const freedCount = items.filter((item) => this.#freesSlot(item)).length;
    // A transaction that frees slots claims even if no job is known to be due, because its own outcomes may queue jobs.
    const mayClaim = this.#mode === "working" && !status.isPaused && (status.hasWork || freedCount > 0);
    if (!mayClaim || (isSingle && permits.length > 0)) return { items, permits, claimLimit: 0 };
    const startsMax = status.permitCount - needingPermits.size;
    const isNewJobNext = due.size > 0 && this.#dueInARow >= DUE_IN_A_ROW_MAX && this.#newcomer === undefined;
    const wanted = Math.max(Number(isNewJobNext), freeSlots - due.size + freedCount);
    return { items, permits, claimLimit: Math.max(0, Math.min(CLAIM_MAX, wanted, startsMax, room + freedCount)) };
  }

  /**
   * Whether storing this item frees a slot. An outcome that may conflict does not, because its handler may run again.
   */
  #freesSlot({ job, write }: Item<Job>): boolean {
    return write === undefined && this.#jobs.holdsOnlyItsSlot(job) && !mayConflict(this.outcomeOf(job));
  }

  /** An event comes too late if the job has moved on meanwhile, for example through a timeout. It is ignored then. */
  #onJobEvent(event: JobEvent<Job>): void {
    const { job } = event;
    const jobs = this.#jobs;
    const kind = jobs.stateOf(job)?.kind;
    const isLive = kind !== undefined && kind !== "ended";
    switch (event.kind) {
      case "claimed":
        jobs.add(job);
        return this.#emit({ kind: this.#mode === "working" ? "prepare" : "giveBack", job });
      case "prepared":
        return kind === "preparing" ? this.#onPrepared(job, event.past) : undefined;
      case "waitEnded":
        if (kind === "backingOff") return this.#admit(job, false);
        return kind === "suspended" || kind === "awaitingResult" ? jobs.move(job, { kind: "due" }) : undefined;
      case "awaitsResult":
        if (kind !== "running" || !jobs.hasHandler(job)) return;
        jobs.move(job, { kind: "awaitingResult" });
        return this.#mode === "working" ? undefined : this.#emit({ kind: "giveBack", job });
      case "lost":
        return isLive ? this.#release(job) : undefined;
      case "handlerStarted":
        this.#retrying.delete(job);
        if (kind === "starting") jobs.move(job, { kind: "running" });
        return jobs.noteHandlerStarted(job);
      case "handlerEnded":
        // A handler may end without its result, for example if that has lost a race against a timer.
        if (this.#isAwaiting(job)) this.#goOn(job);
        jobs.noteHandlerEnded(job);
        return kind === undefined ? this.#emit({ kind: "unstuck" }) : undefined;
      case "suspended":
        return kind === "running" || kind === "starting" ? this.#onSuspended(job, event.keepsSlot) : undefined;
      case "conflicted":
        return kind === "running" ? this.#repeat(job) : undefined;
      case "paused":
        return kind === "repeating" ? this.#admit(job, false) : undefined;
      case "write":
        if (isLive) return this.#outbox.add({ job, write: event.write });
        return this.#emit({ kind: "writeDropped", write: event.write });
      case "ended":
        if (!isLive) return;
        jobs.move(job, { kind: "ended", outcome: event.outcome });
        return this.#outbox.add({ job });
      case "replanned":
        jobs.move(job, { kind: "ended", outcome: event.outcome });
        return this.#outbox.replaceFirst({ job });
      default:
        return unreachable(event);
    }
  }

  #onWorkerEvent(event: Exclude<WorkerEvent<Job>, JobEvent<Job>>): void {
    switch (event.kind) {
      case "stop":
      case "abandon":
        if (this.#mode !== "abandoning") this.#mode = event.kind === "stop" ? "stopping" : "abandoning";
        return this.#giveBackIdle();
      case "exit":
        for (const [job] of this.#jobs.entries()) this.#release(job);
        return this.#dropItems();
      case "spaceAwaited":
        return this.#outbox.resumePostponed();
      case "guardFailed":
        this.#sendState = { kind: "behind" };
        return this.#giveBackIdle();
      case "responded":
        return this.#onResponse(event);
      case "rejected":
        return this.#onRejected(event);
      case "caughtUp":
        return this.#onCaughtUp(event);
      default:
        return unreachable(event);
    }
  }

  #onPrepared(job: Job, past: CrashHistory): void {
    // If the rate limit denies a permit, only a job that was in no crash may go back to the queue, because returning a
    // job erases the evidence of its crash.
    if (past !== "possiblePoison" && this.#jobs.freeSlots >= 0) return this.#admit(job, past === "clean");
    this.#jobs.move(job, { kind: "suspended" });
    if (past === "possiblePoison") return this.#emit({ kind: "awaitIsolatedRun", job });
    // No slot is free, because a waiting job has taken it during the claim. So this job waits for the next one (QS3).
    this.#jobs.move(job, { kind: "due" });
    this.#newcomer ??= job;
  }

  /**
   * Starts the job's handler, or first asks the rate limit. Every call of a handler passes here, so each has a permit
   * (QS4).
   */
  #admit(job: Job, mayReturn: boolean): void {
    if (this.#hasRateLimit) {
      this.#jobs.move(job, { kind: "needsPermit", mayReturn });
      if (!this.#mayStart(job)) this.#emit({ kind: "giveBack", job });
      return;
    }
    this.#jobs.move(job, { kind: this.#jobs.stateOf(job)?.kind === "repeating" ? "running" : "starting" });
    this.#emit({ kind: "start", job });
  }

  #onSuspended(job: Job, keepsSlot: boolean): void {
    this.#jobs.move(job, { kind: keepsSlot ? "backingOff" : "suspended" });
    if (keepsSlot) this.#retrying.add(job);
    if (!this.#mayStart(job)) this.#emit({ kind: "giveBack", job });
  }

  #repeat(job: Job): void {
    this.#jobs.move(job, { kind: "repeating" });
    this.#emit({ kind: this.#mode === "abandoning" ? "giveBack" : "pause", job });
  }

  /**
   * Returns jobs to the queue while the worker stops. It keeps only those whose handlers run or retry a step, and
   * those for which a permit of the rate limit may have been taken, so that no permit is wasted (QS4).
   */
  #giveBackIdle(): void {
    if (this.#mode === "working") return;
    const asked = new Set(this.#askedPermits);
    for (const [job, { kind }] of this.#jobs.entries()) {
      const isCharged = asked.has(job) || (kind === "starting" && this.#hasRateLimit);
      const isKept = this.#mode === "stopping" && (kind === "running" || kind === "repeating" || isCharged);
      if (kind !== "ended" && !isKept && !this.#mayStart(job)) this.#emit({ kind: "giveBack", job });
    }
  }

  #endTransaction(): WorkerTransaction<Job> {
    assert(this.#sendState.kind === "sending", "a response belongs to a transaction");
    const { transaction } = this.#sendState;
    this.#sendState = { kind: "idle" };
    return transaction;
  }

  #onResponse({ revision, verdicts, grantedCount }: EventOf<Job, "responded">): void {
    const { items, permits } = this.#endTransaction();
    this.#outbox.removeFirst(items.length);
    for (const [position, { job, write }] of items.entries()) {
      if (write !== undefined) this.#emit({ kind: "writeDone", write, isApplied: verdicts[position] !== "conflict" });
      else if (this.outcomeOf(job).kind === "committed" && verdicts[position] === "conflict") this.#repeat(job);
      else if (verdicts[position] === "stalePlan") this.#outbox.add({ job, isStale: true });
      else this.#noteRecorded(job, revision);
    }
    for (const job of permits.slice(0, grantedCount)) {
      if (!this.#jobs.needingPermits.has(job)) continue;
      this.#jobs.move(job, { kind: "starting" });
      this.#emit({ kind: "start", job });
    }
    if (grantedCount === permits.length) return;
    for (const job of this.#jobs.needingPermits) {
      const state = this.#jobs.stateOf(job);
      const mayReturn = state?.kind === "needsPermit" && state.mayReturn;
      if (mayReturn || !this.#mayStart(job)) this.#emit({ kind: "giveBack", job });
    }
  }

  #onRejected({ error, isFull }: EventOf<Job, "rejected">): void {
    const transaction = this.#endTransaction();
    const [item] = transaction.items;
    if (transaction.permits.length > 0) this.#giveBackIdle();
    if (partCount(transaction) > 1) return this.#outbox.sendSingly(partCount(transaction));
    this.#outbox.removeFirst(transaction.items.length);
    if (item?.write !== undefined) return this.#emit({ kind: "writeRejected", write: item.write, error });
    if (isFull) this.#emit({ kind: "reportFull", error });
    if (item !== undefined) return this.#onOutcomeRejected(item, error, isFull);
    this.#emit(isFull ? { kind: "holdTransactions" } : { kind: "crash", error });
  }

  #onOutcomeRejected(item: Item<Job>, error: unknown, isFull: boolean): void {
    const { job } = item;
    const outcome = this.outcomeOf(job);
    const { kind, fallbacks: [steps, ...fallbacks] = [] } = outcome;
    if (steps !== undefined && (isFull || kind !== "committed")) {
      if (!isFull) this.#emit({ kind: "report", job, error });
      this.#jobs.move(job, { kind: "ended", outcome: { ...outcome, steps, fallbacks } });
      this.#outbox.repeat(item);
    } else if (isFull && this.#mode !== "abandoning") this.#postpone(item, outcome);
    else if (kind === "committed") {
      this.#jobs.move(job, { kind: "repeating" });
      // The store is full while the worker closes. The job is returned instead of failed, so that a deploy costs no
      // attempt.
      this.#emit(isFull ? { kind: "giveBack", job } : { kind: "fail", job, error });
    } else if (isFull) this.#release(job);
    else this.#emit({ kind: "crash", error });
  }

  #postpone(item: Item<Job>, outcome: Outcome): void {
    const { job } = item;
    const runsAgain = outcome.kind === "retried" || outcome.kind === "snoozed";
    if (runsAgain && !this.#jobs.hasHandler(job)) {
      this.#jobs.move(job, { kind: "suspended" });
      this.#emit({ kind: "announce", job, outcome, revision: Infinity });
      this.#emit({ kind: "park", job, outcome });
      if (this.#mode !== "working") this.#emit({ kind: "giveBack", job });
    } else if (this.#outbox.postpone(item)) this.#emit({ kind: "awaitSpace" });
  }

  /**
   * Drops the jobs that the store no longer lists for this worker, with their unsent writes and outcomes (QS2). If a
   * job is gone because the worker's own transaction has ended it, its outcome is announced.
   */
  #onCaughtUp({ present, sent, isTouched }: EventOf<Job, "caughtUp">): void {
    for (const [job] of this.#jobs.entries()) {
      if (present.has(job)) continue;
      // If another client has changed the worker's key and the outcome could conflict, the job may be gone because it
      // was cancelled. It is then not announced as done.
      if (sent.has(job) && !(isTouched && mayConflict(this.outcomeOf(job)))) this.#noteRecorded(job, Infinity);
      else this.#release(job);
    }
    this.#dropItems();
    this.#sendState = { kind: "idle" };
  }

  #noteRecorded(job: Job, revision: number): void {
    const outcome = this.outcomeOf(job);
    this.#release(job, true);
    this.#emit({ kind: "announce", job, outcome, revision });
  }

  /** @param isRecorded whether the store has the outcome, which is then announced next */
  #release(job: Job, isRecorded = false): void {
    const jobs = this.#jobs;
    this.#emit({ kind: "release", job, isRecorded, isCutShort: jobs.stateOf(job)?.kind !== "ended" });
    jobs.remove(job);
    this.#retrying.delete(job);
    if (jobs.hasHandler(job) && jobs.size === 0 && jobs.freeSlots <= 0) this.#emit({ kind: "stuck" });
  }

  #dropItems(): void {
    for (const { write } of this.#outbox.keepOnly((job) => this.#jobs.stateOf(job) !== undefined)) {
      if (write !== undefined) this.#emit({ kind: "writeDropped", write });
    }
  }

  #emit(effect: WorkerEffect<Job>): void {
    this.#effects.push(effect);
  }
}

function partCount({ items, permits, claimLimit }: WorkerTransaction<unknown>): number {
  return items.length + Math.sign(permits.length) + Math.sign(claimLimit);
}
