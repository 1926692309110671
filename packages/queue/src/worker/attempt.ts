/**
 * Runs one job that a worker has claimed: it reads the job, calls the handler, and turns the result into an outcome,
 * such as done or retried. `WorkerCore` decides when each of these happens, and holds the job's state. A timeout or a
 * cancellation may end the attempt during any wait, so the code here asks the core again after each one.
 *
 * SPEC.md has the invariants QA1 to QA3.
 */
import type { Compare, KeyValueEntry, TransactionOperation } from "@aspenjs/kv";
import { stampOf } from "@aspenjs/kv/internal";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { noLongerAwaited, type Suspension } from "@aspenjs/steps/internal";
import { backOff, retryInOutage, transaction } from "@aspenjs/store-kit/internal/primitives";
import type { Draft } from "../transactions/draft.ts";
import { hasStaleReads } from "../transactions/stale-reads.ts";
import { infoOf, workerOf } from "../jobs/find.ts";
import { retentionOf } from "../jobs/retention.ts";
import type { QueueSettings } from "../jobs/settings.ts";
import { isNearlyTooLarge } from "../jobs/staged-ids.ts";
import { exists, NO_BYTES } from "../queue-keys.ts";
import { ClaimedJob } from "./claimed-job.ts";
import type { WorkerCore } from "./core/worker-core.ts";
import { CrashRecords } from "./crash-records.ts";
import { HandlerRun, type RunEnd, type RunHost } from "./handler-run.ts";
import { HandlerSlot } from "./handler-slot.ts";
import { JobData } from "./job-data.ts";
import { readLargeJob } from "./large-job.ts";
import { type Claim, committed, completed, failed, movedBack, type Outcome, returned, snoozed } from "./outcomes.ts";
import { Pauses, type PausesHost } from "./pauses.ts";
import { plannedOutcome } from "./planned-outcome.ts";
import { observerOf, type RunObserver } from "./run-observer.ts";
import type { DeadlockDetector } from "./deadlock-detector.ts";
import type { WorkerParts, WorkerSignals } from "./worker-parts.ts";
import type { WorkerPool } from "./worker-pool.ts";

/**
 * If completed jobs are kept, a job's start time is stored once it has run for this long. Shorter jobs save that write.
 */
const STATUS_DELAY_MS = 100;
/** If this worker still runs a handler for the same id, the job goes back to the queue with this delay. */
const OVERLAP_DELAY_MS = 1_000;

export interface AttemptHost<Job> extends PausesHost<Job, Attempt<Job>> {
  readonly signals: WorkerSignals;
  readonly pool: WorkerPool;
  readonly core: Pick<WorkerCore<Attempt<Job>>, "stateOf" | "hasRoomToSuspend">;
  readonly deadlocks: DeadlockDetector<Attempt<Job>>;
  readonly transactions: {
    readonly prefix: string;
    readonly logTimeMs: number;
    readonly logTimeMsMax: number;
    readonly settings: QueueSettings;
    untilResumed(): Promise<void>;
  };
  /** The ids of the jobs whose handlers are running. A handler may outlast its attempt, for example after a timeout. */
  readonly runningIds: Set<string>;
  /**
   * Returns a promise if the worker may have lost its jobs, for example because its lease is overdue. It resolves when
   * the worker knows again which jobs it has. Returns `undefined` if there is no need to wait.
   */
  untilOwnershipConfirmed(): Promise<void> | undefined;
  /** The attempts whose jobs are being taken back, by the mark in the job's header. */
  readonly selfWoken: Map<string | undefined, Attempt<Job>>;
  readonly fail: (error: unknown) => void;
}

/** The state of an attempt that lasts while the handler is called again after conflicts of its transaction. */
interface Run {
  readonly startedAt: number;
  readonly deadlineMs: number;
  conflictCount: number;
}

export class Attempt<Job> implements RunHost {
  readonly claimed: ClaimedJob;
  /** The latest call of the handler. */
  handler: HandlerRun<Job> | undefined;
  observer: RunObserver<Job> | undefined;
  readonly #host: AttemptHost<Job>;
  readonly #claimedAtLogMs: number | undefined;
  #run: Run | undefined;
  #lastStartedAt: number | undefined;
  #pauses: Pauses<Job, Attempt<Job>> | undefined;
  #slot: HandlerSlot | undefined;
  #crashRecords: CrashRecords<Attempt<Job>> | undefined;
  #data: JobData | undefined;
  #controller: AbortController | undefined;
  #timers: CancelTimer[] = [];
  /** Tells the clock of a test that it need not wait for the handler any more. */
  #endWork: (() => void) | undefined;

  constructor(host: AttemptHost<Job>, entry: KeyValueEntry, logTimeMs: number | undefined) {
    this.#host = host;
    this.claimed = new ClaimedJob(host.parts.queue, host.transactions.prefix, entry);
    this.#claimedAtLogMs = logTimeMs;
  }

  get signal(): AbortSignal {
    return (this.#controller ??= new AbortController()).signal;
  }

  /** Use these parts for each hook and report about this job, so that it runs in the job's trace. */
  get parts(): WorkerParts<Job> {
    return this.observer?.parts ?? this.#host.parts;
  }

  get startedAt(): number | undefined {
    return this.#run?.startedAt;
  }

  get data(): JobData {
    return (this.#data ??= new JobData(this.parts, this));
  }

  get pauses(): Pauses<Job, Attempt<Job>> {
    return (this.#pauses ??= new Pauses<Job, Attempt<Job>>(this.#host, this));
  }

  get slot(): HandlerSlot {
    return (this.#slot ??= new HandlerSlot((kind) => this.#host.tell({ kind, job: this })));
  }

  get mayHaveJournal(): boolean {
    return this.#data !== undefined || this.claimed.origin !== undefined;
  }

  get deadlocks(): DeadlockDetector<Attempt<Job>> {
    return this.#host.deadlocks;
  }

  get logTimeMs(): number {
    return this.#host.transactions.logTimeMs;
  }

  get logTimeMsMax(): number {
    return this.#host.transactions.logTimeMsMax;
  }

  prepare(): void {
    if (this.claimed.job.payload === NO_BYTES) this.continueAfter(this.#readLarge(), () => this.#examine());
    else this.#examine();
  }

  awaitIsolatedRun(): void {
    this.#crashes.awaitIsolatedRun();
  }

  start(): void {
    if (this.handler?.isSuspended === true) this.pauses.resume(() => this.#scheduleStart());
    else if (this.claimed.past === "clean" || this.#run !== undefined) this.#scheduleStart();
    else this.continueAfter(this.#crashes.record(), () => this.#scheduleStart());
  }

  /**
   * Waits before the handler is called again after a conflict of its transaction. A conflict is not a failure of the
   * job, so the attempt and its time limit go on.
   */
  pause(): void {
    const count = this.#run === undefined ? 0 : this.#run.conflictCount++;
    const resume = (): void => this.#host.tell({ kind: "paused", job: this });
    this.#limitTime();
    if (count === 0) resume();
    else this.continueAfter(backOff(this.#host.parts.queue.context, count - 1, this.signal), resume);
  }

  park(outcome: Outcome): void {
    if (outcome.kind === "retried") this.claimed.noteUnrecordedFailure();
    if (this.handler?.isSuspended !== true) this.#controller = undefined;
    this.#leaveRun();
    this.pauses.park(outcome);
  }

  /** Ends the attempt without counting it, and aborts the handler's signal. The job keeps its place in the queue. */
  giveBack(reason: unknown): void {
    if (this.isOver) return;
    const isAsleep = this.#pauses?.suspension?.kind === "asleep";
    const outcome = this.#pauses?.closingOutcome();
    if (outcome === undefined) this.#return();
    else this.end(outcome);
    if (!isAsleep) this.#abort(reason);
  }

  /** Fails the attempt because the cluster has rejected the handler's transaction or result. */
  failRejected(error: unknown): void {
    this.#fail(this.handler?.draft?.explain(error) ?? error);
  }

  release(isCutShort: boolean): void {
    this.#crashRecords?.leaveIsolatedRuns();
    if (this.handler?.isSuspended === true) this.#host.deadlocks.noteHandlerLeft();
    this.#pauses?.noteReleased();
    if (!isCutShort) return;
    this.#clearTimers();
    this.#abort(attemptOver());
  }

  stepsOf(outcome: Outcome): readonly TransactionOperation[] {
    return this.#pauses === undefined && !this.claimed.wasMovedBack ? outcome.steps : this.pauses.stepsOf(outcome);
  }

  onHandlerEnded(end: RunEnd): void {
    const host = this.#host;
    const draft = this.handler?.draft;
    this.#noteHandlerEnded();
    if (this.isOver) host.pool.noteHandlerEnded();
    else if (end.kind !== "done") this.#endUnfinished(end, draft).catch(host.fail);
    else if (
      draft?.jobs[0] !== undefined &&
      (draft.needsPlan || isNearlyTooLarge(end.changes, draft.compares.length))
    ) {
      this.#completePlanned(end.result, draft).catch(host.fail);
    } else {
      const outcome = completed(this.parts, this.claim, end.result, host.transactions);
      const changes = { removals: [], steps: end.changes, compares: [] };
      this.end(draft === undefined ? outcome : committed(outcome, changes, draft.compares));
      host.pool.noteHandlerEnded();
    }
  }

  onSuspended(suspension: Suspension): void {
    this.#noteHandlerEnded();
    if (!this.isOver) this.observer?.end("suspended");
    if (!this.pauses.suspend(suspension)) return;
    if (this.claimed.crashCount > 0 && this.pauses.hasRecord) this.#crashes.clear();
    this.#leaveRun();
    this.#host.tell({ kind: "suspended", job: this, keepsSlot: suspension.keepsSlot });
  }

  onSelfWoken(): void {
    this.pauses.noteSelfWoken();
  }

  abortLosers(): void {
    if (this.isOver) return;
    this.#abort(noLongerAwaited());
    this.#controller = undefined;
  }

  /**
   * Sends steps with the worker's next transaction. They take effect only if the worker still has the job.
   * @returns whether the conditions have held
   */
  write(steps: readonly TransactionOperation[], compares: readonly Compare[] = []): Promise<boolean> {
    const conditions = this.#pauses?.hasRecord === true ? [...compares, exists(this.claimed.key)] : compares;
    return new Promise((resolve, reject) => {
      // The steps are nested in a transaction of their own, because the job's outcome may change the same keys in the
      // same write.
      this.#host.tell({
        kind: "write",
        job: this,
        write: { steps: [transaction(steps, conditions)], resolve, reject },
      });
    });
  }

  /** Each step awaits this before it starts, so no step starts while the handler has given up its slot. */
  async untilOwnershipConfirmed(): Promise<void> {
    if (this.#slot?.isHeld === false) await this.#slot.regain();
    await this.#host.untilOwnershipConfirmed();
  }

  #examine(): void {
    const { claimed } = this;
    const earlier = this.#host.selfWoken.get(claimed.job.header.mark);
    if (earlier !== undefined && this.#claimedAtLogMs === undefined) {
      // The job was suspended while its handler still ran (see `take-back.ts`). This attempt continues that handler, and
      // reuses its abort controller, because the handler already holds the signal.
      this.#host.selfWoken.delete(claimed.job.header.mark);
      this.handler = earlier.handler;
      this.observer = earlier.observer;
      this.#controller = earlier.#controller;
    }
    this.#observe();
    if (claimed.isUnsorted) this.#sortIn();
    else if (claimed.hasCrashedAlone) {
      this.#fail(timeoutOf("its worker crashed or lost its lease during the last attempt"));
    } else this.#host.tell({ kind: "prepared", job: this, past: claimed.past });
  }

  #observe(): void {
    this.observer ??= observerOf(this.#host.parts, this.claimed.job.header, this.#host.signals.stopping);
  }

  /**
   * Files a job that was released into the lane for unsorted jobs under its own priority and due time. Its delay counts
   * from when it was added. If the cluster's time of the claim is unknown, the whole delay applies.
   */
  #sortIn(): void {
    const { delayMs = 0, runAt } = this.claimed.job.header;
    const nowMs = this.#claimedAtLogMs;
    const waitedMs = nowMs === undefined ? 0 : nowMs - (stampOf(this.claimed.key)?.dueMs ?? nowMs);
    this.end(snoozed(this.#host.parts.queue, this.claim, { delayMs: Math.max(0, delayMs - waitedMs), runAt, used: 0 }));
  }

  async #readLarge(): Promise<void> {
    const { claimed, signal } = this;
    const { queue } = this.#host.parts;
    const large = await retryInOutage(queue.context, signal, () => readLargeJob(queue, claimed.entry, signal));
    const forget = { kind: "delete", key: queue.keys.returns(claimed.key) } as const;
    if (large.kind === "lost") {
      claimed.job = { header: { ...large.header, at: 0 }, payload: NO_BYTES };
      this.#observe();
      const { fallbacks = [], ...outcome } = failed(queue, this.claim, large.error, true);
      return this.end({ ...outcome, steps: [forget, ...(fallbacks.at(-1) ?? [])] });
    }
    claimed.job = large.job;
    if (large.returnCount === 0) return;
    claimed.noteCleanReturns(large.returnCount);
    this.end({ kind: "returned", steps: [forget, ...returned(queue, this.claim).steps] });
  }

  get #crashes(): CrashRecords<Attempt<Job>> {
    return (this.#crashRecords ??= new CrashRecords<Attempt<Job>>(this.#host, this));
  }

  #scheduleStart(): void {
    const host = this.#host;
    host.pool.scheduleStart(() => {
      if (this.isOver) return;
      const wait = host.untilOwnershipConfirmed();
      if (wait !== undefined) void wait.then(() => this.#scheduleStart());
      // A worker never runs two handlers for one id (QA2), so the job is postponed while an earlier one still runs.
      else if (host.runningIds.has(this.claimed.id)) {
        this.end(snoozed(host.parts.queue, this.claim, { delayMs: OVERLAP_DELAY_MS }));
      } else host.parts.inContext(() => this.#runHandler()).catch(host.fail);
    });
  }

  #runHandler(): Promise<void> {
    const host = this.#host;
    host.tell({ kind: "handlerStarted", job: this });
    if (this.#run === undefined) this.#noteStart();
    host.runningIds.add(this.claimed.id);
    this.#endWork = host.parts.queue.context.clock.still?.beginWork();
    if (this.handler?.isSuspended === true) return this.handler.resume(this);
    const handler = (this.handler = new HandlerRun(this.parts, this));
    return this.observer?.trace?.within(() => handler.start()) ?? handler.start();
  }

  #noteHandlerEnded(): void {
    this.#host.runningIds.delete(this.claimed.id);
    this.#endWork?.();
    this.#host.tell({ kind: "handlerEnded", job: this });
  }

  /**
   * Ends the time limit and the isolated run of a job that will wait in the worker's memory. Both restart when the job
   * continues.
   */
  #leaveRun(): void {
    this.#clearTimers();
    this.#crashRecords?.leaveIsolatedRuns();
    this.#lastStartedAt = this.startedAt ?? this.#lastStartedAt;
    this.#run = undefined;
  }

  async #endUnfinished(end: Exclude<RunEnd, { kind: "done" }>, draft: Draft | undefined): Promise<void> {
    const { parts, signals } = this.#host;
    if (end.kind === "repeat" || (draft !== undefined && (await hasStaleReads(draft, this.signal)))) {
      return this.#host.tell({ kind: "conflicted", job: this });
    }
    if (end.kind === "snooze") {
      return this.end(snoozed(parts.queue, this.claim, { delayMs: end.delayMs, isSnoozed: true }));
    }
    // A handler that fails because the worker or its client is closing uses no attempt, and its job is returned (QA3).
    const isCutShort = signals.stopping.aborted && AspenError.isCode(end.error, "shutting_down");
    if (isCutShort || (signals.closing.aborted && end.kind === "thrown")) return this.#return();
    if (end.kind === "fail" && end.changes !== undefined) this.data.changeWithOutcome(end.changes);
    this.#fail(end.error, end.kind === "fail");
  }

  async #completePlanned(result: unknown, draft: Draft): Promise<void> {
    const { parts, transactions } = this.#host;
    // The handler has returned in time, so its time limit does not apply to the plan.
    this.#clearTimers();
    const done = completed(this.parts, this.claim, result, transactions);
    const failedWith = (error: unknown) => failed(parts.queue, this.claim, error, this.claimed.isLast);
    const parent = { queue: parts.queue, key: this.claimed.key };
    const completion = { parent, draft, changes: draft.keySteps(), done, failedWith };
    this.end(await plannedOutcome(completion, this.signal, this.parts.report));
  }

  #noteStart(): void {
    const { queue, timeoutMs = Infinity } = this.#host.parts;
    const { clock } = queue.context;
    const { id, key, number } = this.claimed;
    this.#run = { startedAt: Math.floor(clock.wallMs()), deadlineMs: clock.nowMs() + timeoutMs, conflictCount: 0 };
    this.#limitTime();
    if (this.#isKept) {
      this.#timers.push(clock.setTimer(STATUS_DELAY_MS, () => void this.data.report(this.data.progress)));
    }
    this.observer?.start(number, () => ({
      ...infoOf(queue, id, "active", this.claim),
      attempts: number,
      worker: workerOf(queue.keys, key),
    }));
  }

  #limitTime(): void {
    const { timeoutMs, queue } = this.#host.parts;
    if (timeoutMs === undefined || this.#run === undefined) return;
    const { clock } = queue.context;
    const expire = (): void => {
      const error = timeoutOf(`the job took longer than ${timeoutMs} ms`);
      this.#fail(error);
      this.#abort(error, true);
    };
    const leftMs = this.#run.deadlineMs - clock.nowMs();
    if (leftMs <= 0) expire();
    else this.#timers.push(clock.setTimer(leftMs, expire));
  }

  /**
   * Calls `goOn` when the work is done. If the attempt has ended meanwhile, it is not called, and an error is ignored.
   */
  continueAfter<Value>(work: Promise<Value>, goOn: (value: Value) => void): void {
    work.then((value) => this.isOver || goOn(value)).catch((error: unknown) => this.isOver || this.#host.fail(error));
  }

  #fail(error: unknown, isFinal = false): void {
    if (!this.isOver) this.end(failed(this.#host.parts.queue, this.claim, error, isFinal || this.claimed.isLast));
  }

  #return(): void {
    const isRead = this.claimed.job.payload !== NO_BYTES;
    this.end((isRead ? returned : movedBack)(this.#host.parts.queue, this.claim));
  }

  end(outcome: Outcome): void {
    this.#clearTimers();
    this.#host.tell({ kind: "ended", job: this, outcome: this.#pauses?.noteEnded(outcome) ?? outcome });
  }

  #clearTimers(): void {
    for (const cancel of this.#timers) cancel();
    this.#timers = [];
  }

  #abort(reason: unknown, isFailure = false): void {
    if (!isFailure) this.observer?.trace?.interrupt(reason);
    this.parts.inContext(() => (this.#controller ??= new AbortController()).abort(reason));
    this.#slot?.noteOver(reason);
    this.handler?.noteOver();
  }

  get #isKept(): boolean {
    return retentionOf(this.#host.transactions.settings, this.claimed.job.header, "completed") !== undefined;
  }

  get isOver(): boolean {
    return (this.#host.core.stateOf(this)?.kind ?? "ended") === "ended";
  }

  get claim(): Claim {
    const { header } = this.claimed.job;
    const startedAt = this.startedAt ?? this.#lastStartedAt ?? header.startedAt;
    if (this.#data === undefined) return this.claimed.claimWith({ startedAt });
    const { origin, progress = header.progress, unstored, asleep } = this.#data;
    return { ...this.claimed.claimWith({ startedAt, origin, progress, asleep }), unstored };
  }
}

export function attemptOver(): AspenError {
  return new AspenError("conflict", "the job was cancelled, or this worker has it no longer");
}

/** Returns a timeout error without stack frames, because those would show only the worker's timers. */
function timeoutOf(message: string): AspenError {
  return Object.assign(new AspenError("timeout", message), { stack: `AspenError: ${message}` });
}
