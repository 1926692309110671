/**
 * One attempt at a claimed job, from its entry to its outcome.
 *
 * Invariants
 * QA1  A job dies of a crash only if the store shows that its last attempt has started apart from the other suspects.
 * QA2  A worker never runs two handlers for one id.
 */
import type { KeyValueEntry, TransactionOperation } from "@aspenjs/api";
import { stampOf } from "@aspenjs/api/internal";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { backOff, isFull, retryInOutage } from "../../retry.ts";
import type { Draft } from "../../transactions/draft.ts";
import { hasStaleReads } from "../../transactions/transact.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import { infoOf, workerOf } from "../jobs/find.ts";
import { retentionOf } from "../jobs/retention.ts";
import { generatedId, moveOne, NO_BYTES, stampIn, UNSORTED_LANE } from "../queue-keys.ts";
import type { QueueParts } from "../queue-parts.ts";
import { jobOf } from "../read-job.ts";
import type { StoredJob } from "../stored-job.ts";
import type { WorkerPool } from "./worker-pool.ts";
import { HandlerRun } from "./handler-run.ts";
import { JobData } from "./job-data.ts";
import { readLargeJob } from "./large-job.ts";
import { completed, failed, returned, snoozed, type Claim, type Outcome } from "./outcomes.ts";
import type { WorkerParts } from "./worker-parts.ts";

const ATTEMPTS_DEFAULT = 3;
/** A job that is kept stores its start once it has run for so long. */
const STATUS_DELAY_MS = 100;
/** A job whose last handler still runs here is offered to all workers again after this time. */
const OVERLAP_DELAY_MS = 1_000;
/** The version of a key that was written and then claimed once. */
const CLAIMED_VERSION = 2;

export interface AttemptHost<Job> {
  readonly parts: WorkerParts<Job>;
  readonly pool: WorkerPool;
  /** Where the worker's keys of jobs start. */
  readonly prefix: string;
  /** The ids whose handlers run, which may be longer than their attempts. */
  readonly runningIds: Set<string>;
  /** An estimate. */
  readonly logTimeMs: number;
  /** `undefined` if the worker has no reason to doubt that it has its jobs. */
  untilSure(): Promise<void> | undefined;
  write(attempt: Attempt<Job>, steps: readonly TransactionOperation[]): Promise<void>;
  onEnded(attempt: Attempt<Job>): void;
  onHandlerEnded(attempt: Attempt<Job>): void;
  readonly fail: (error: unknown) => void;
}

export class Attempt<Job> {
  readonly key: string;
  /** The key that the job had before it was claimed. */
  readonly place: string;
  /** As it is stored. It has no content while a large job is being read. */
  job: StoredJob;
  /** The highest version that this worker may have given its key. */
  version: number;
  /** Set once the attempt has ended. */
  outcome: Outcome | undefined;
  startedAt: number | undefined;
  isRunning = false;
  readonly #host: AttemptHost<Job>;
  readonly #queue: QueueParts<Job>;
  readonly #entry: KeyValueEntry;
  /** Attempts that its header does not count. */
  #extraCount: number;
  /** The revisions of the last wake-up, and of the last one that has ended a wait in this worker. */
  #wokenRevision = 0;
  #usedRevision = 0;
  #endParking: (() => void) | undefined;
  #data: JobData | undefined;
  #controller: AbortController | undefined;
  #timers: CancelTimer[] = [];
  /** Counts from the first call of the handler, through all conflicts. */
  #deadlineMs: number | undefined;
  #conflictCount = 0;
  #onSettled: (() => void) | undefined;

  constructor(host: AttemptHost<Job>, entry: KeyValueEntry) {
    this.key = entry.key;
    this.version = entry.version;
    this.#host = host;
    this.#queue = host.parts.queue;
    this.#entry = entry;
    this.#extraCount = Number(this.#isSuspect);
    this.place = this.#queue.keys.waiting + entry.key.slice(host.prefix.length);
    this.job = jobOf(entry.blob === undefined ? entry.value : NO_BYTES);
  }

  get id(): string {
    return this.job.header.id ?? generatedId(this.key);
  }

  get number(): number {
    return Math.min(this.#attemptsMax, (this.job.header.used ?? 0) + this.#extraCount + 1);
  }

  get signal(): AbortSignal {
    return (this.#controller ??= new AbortController()).signal;
  }

  get data(): JobData {
    return (this.#data ??= new JobData(
      this.#host.parts,
      this,
      this.#origin ?? stampIn(this.key),
      this.#origin === undefined,
    ));
  }

  /** The steps that record the outcome. */
  get steps(): readonly TransactionOperation[] {
    assert(this.outcome !== undefined, "only attempts that have ended are recorded");
    const { kind, steps } = this.outcome;
    if (this.#wokenRevision === 0 && this.#entry.version <= CLAIMED_VERSION) return steps;
    const own =
      this.#wokenRevision > this.#usedRevision && kind === "snoozed"
        ? snoozed(this.#queue, this.#claim, { delayMs: 0 }).steps
        : steps;
    return [...own, { kind: "delete", key: this.#queue.keys.wakes + stampIn(this.key) }];
  }

  /** @throws AspenError if the cluster refuses to give out a large job */
  async start(logTimeMs: number | undefined): Promise<void> {
    try {
      if (this.job.payload === NO_BYTES) await this.#readLarge();
      if (this.#isUnsorted) return this.#sortIn(logTimeMs);
      if (this.#isSuspect && this.outcome === undefined) await this.#beginTrial();
      this.#runInTurn();
    } catch (error) {
      if (this.outcome === undefined) throw error;
    }
  }

  /** The handler's transaction had a conflict. That is no failure of the job, so the attempt starts again. */
  async repeat(): Promise<void> {
    this.outcome = undefined;
    this.#limitTime();
    if (this.#conflictCount > 0) await backOff(this.#queue.context, this.#conflictCount - 1, this.signal);
    this.#conflictCount += 1;
    this.#runInTurn();
  }

  /** The cluster has no room to put the job in line again, so it waits in this worker. */
  park(onDue: () => void): void {
    const { kind, job } = this.outcome ?? {};
    if (kind === "retried") this.#extraCount += 1;
    this.outcome = this.startedAt = this.#deadlineMs = undefined;
    this.#onSettled?.();
    this.#endParking = () => {
      [this.#endParking, this.#usedRevision] = [undefined, this.#wokenRevision];
      this.#clearTimers();
      onDue();
    };
    this.#timers.push(this.#queue.context.clock.setTimer(job?.header.delayMs ?? 0, this.#endParking));
    this.noteWoken(this.#wokenRevision);
  }

  resume(): void {
    this.#controller = undefined;
    this.#runInTurn();
  }

  /** The cluster has refused the handler's transaction or result. */
  refuse(error: unknown): void {
    this.outcome = this.#failed(error);
  }

  noteWoken(revision = 0): void {
    this.#wokenRevision = Math.max(this.#wokenRevision, revision);
    if (revision > this.#usedRevision) this.#endParking?.();
  }

  /** Ends the attempt without counting it. The job keeps its place in line. */
  abandon(reason: unknown): void {
    if (this.outcome !== undefined) return;
    const noteReturn = { kind: "add", key: this.#queue.keys.returns(this.key), amount: 1 } as const;
    const isRead = this.job.payload !== NO_BYTES;
    this.#end(
      isRead
        ? returned(this.#queue, this.#claim)
        : { kind: "returned", steps: [moveOne(this.key, this.place), noteReturn] },
    );
    this.#abort(reason);
  }

  /** The worker has the job no longer. */
  settle(): void {
    this.#onSettled?.();
    if (this.outcome !== undefined) return;
    this.outcome = { kind: "returned", steps: [] };
    this.#clearTimers();
    this.#abort(attemptOver());
  }

  write(steps: readonly TransactionOperation[]): Promise<void> {
    return this.outcome === undefined ? this.#host.write(this, steps) : Promise.reject(attemptOver());
  }

  async untilSure(): Promise<void> {
    await this.#host.untilSure();
  }

  /** (QA1) */
  async #beginTrial(): Promise<void> {
    const { used = 0, trial } = this.job.header;
    if (trial === used + 1 && trial >= this.#attemptsMax) {
      return this.#end(this.#failed(timeoutOf("its worker crashed or lost its lease during the last attempt")));
    }
    const settled = new Promise<void>((resolve) => (this.#onSettled = resolve));
    await this.#host.pool.untilTrial(settled, this.#host.parts.ttlMs, this.#isLast);
    const { steps, job } = returned(this.#queue, this.#claim, this.number);
    try {
      await this.write([...steps, moveOne(this.place, this.key)]);
      [this.job, this.version, this.#extraCount] = [job, CLAIMED_VERSION, 0];
    } catch (error) {
      // The job may be what frees space.
      if (!isFull(error)) throw error;
    }
  }

  #runInTurn(): void {
    const host = this.#host;
    host.pool.inTurn(() => {
      if (this.outcome !== undefined) return;
      const wait = host.untilSure() ?? (this.#isSuspect ? undefined : host.pool.quiet);
      if (wait !== undefined) void wait.then(() => this.#runInTurn());
      // QA2
      else if (host.runningIds.has(this.id)) {
        this.#end(snoozed(this.#queue, this.#claim, { delayMs: OVERLAP_DELAY_MS }));
      } else this.#runJobHandler().catch(host.fail);
    });
  }

  /** `reasonOf` cuts stacks at this name. */
  async #runJobHandler(): Promise<void> {
    const { parts, pool, runningIds } = this.#host;
    const { queue, handler } = parts;
    const { id, number: attempt } = this;
    const { at, addedAt: addedAtMs = at, group, scheduledAt: scheduledAtMs } = this.job.header;
    if (this.startedAt === undefined) this.#noteStart();
    const run = new HandlerRun(
      queue.context,
      { id, attempt, isLastAttempt: this.#isLast, addedAtMs, group, scheduledAtMs },
      this,
    );
    this.isRunning = true;
    runningIds.add(id);
    pool.noteHandler(1);
    let result: unknown;
    let thrown: { readonly error: unknown } | undefined;
    try {
      // A job that cannot be decoded fails like any other: its next attempt may reach a worker with a newer codec.
      result = await handler(queue.decode(this.job.payload, id), run.jobContext);
    } catch (error) {
      thrown = { error };
    }
    const changes = run.end();
    // When one of several steps fails, the others still store their results.
    if (run.steps !== undefined) await Promise.allSettled(run.steps.values());
    this.isRunning = false;
    runningIds.delete(id);
    pool.noteHandler(-1);
    this.#host.onHandlerEnded(this);
    if (this.outcome !== undefined) return;
    const { draft, decision } = run;
    if (thrown === undefined && decision === undefined) return this.#complete(result, draft, changes);
    const isStale = draft !== undefined && (await hasStaleReads(draft, this.signal));
    if (isStale && this.outcome === undefined) return this.repeat();
    if (decision?.kind === "snooze") this.#end(snoozed(queue, this.#claim, { delayMs: decision.delayMs }));
    else this.#end(this.#failed((decision ?? thrown)?.error, decision !== undefined));
  }

  #complete(result: unknown, draft: Draft | undefined, changes: readonly TransactionOperation[]): void {
    const { parts } = this.#host;
    const { keys } = this.#queue;
    const steps = [...keys.finish(this.key, this.job.header), ...keys.dropData(this.#origin)];
    const isNeeded = (parts.hooks.onComplete ?? retentionOf(this.#queue, this.job.header, "completed")) !== undefined;
    const outcome: Outcome = isNeeded
      ? completed(parts, this.#claim, { steps, result }, this.#host.logTimeMs)
      : { kind: "done", steps };
    if (draft === undefined) return this.#end(outcome);
    // The job ends first, so that the handler can add the next one with the same id.
    const commit = (own: Outcome["steps"]) => [transaction([...own, ...changes], draft.compares)];
    this.#end({
      ...outcome,
      kind: "committed",
      steps: commit(outcome.steps),
      leanSteps: outcome.leanSteps && commit(outcome.leanSteps),
    });
  }

  #noteStart(): void {
    const queue = this.#queue;
    const { clock } = queue.context;
    this.startedAt = Math.floor(clock.wallMs());
    this.#limitTime();
    if (retentionOf(queue, this.job.header, "completed") !== undefined) {
      this.#timers.push(clock.setTimer(STATUS_DELAY_MS, () => void this.data.report(this.data.progress)));
    }
    this.#host.parts.hooks.onStart?.({
      ...infoOf(queue, this.id, "active", this.#claim),
      attempts: this.number,
      worker: workerOf(queue.keys, this.key),
    });
  }

  #limitTime(): void {
    const { timeoutMs } = this.#host.parts;
    if (timeoutMs === undefined) return;
    const { clock } = this.#queue.context;
    const expire = (): void => {
      const error = timeoutOf(`the job took longer than ${timeoutMs} ms`);
      this.#end(this.#failed(error));
      this.#abort(error);
    };
    const nowMs = clock.nowMs();
    const leftMs = (this.#deadlineMs ??= nowMs + timeoutMs) - nowMs;
    if (leftMs <= 0) expire();
    else this.#timers.push(clock.setTimer(leftMs, expire));
  }

  async #readLarge(): Promise<void> {
    const queue = this.#queue;
    const large = await retryInOutage(queue.context, this.signal, () => readLargeJob(queue, this.#entry, this.signal));
    const forget = { kind: "delete", key: queue.keys.returns(this.key) } as const;
    if (large.kind === "lost") {
      this.job = { header: { ...large.header, at: 0 }, payload: NO_BYTES };
      const { leanSteps = [], ...outcome } = this.#failed(large.error, true);
      return this.#end({ ...outcome, steps: [forget, ...leanSteps] });
    }
    this.job = large.job;
    if (large.returnCount === 0) return;
    // A return and the next claim have each raised the version by one.
    if (this.version - 2 * large.returnCount <= CLAIMED_VERSION) this.#extraCount = 0;
    this.#end({ kind: "returned", steps: [forget, ...returned(queue, this.#claim).steps] });
  }

  /** The delay of a job in a group counts from when it was added. Without the log time, all of it is left. */
  #sortIn(logTimeMs: number | undefined): void {
    const { delayMs = 0, runAt } = this.job.header;
    const waitedMs = logTimeMs === undefined ? 0 : logTimeMs - (stampOf(this.key)?.dueMs ?? logTimeMs);
    this.#end(snoozed(this.#queue, this.#claim, { delayMs: Math.max(0, delayMs - waitedMs), runAt, used: 0 }));
  }

  #failed(error: unknown, isFinal = false): Outcome {
    return failed(this.#queue, this.#claim, error, isFinal || this.#isLast);
  }

  #end(outcome: Outcome): void {
    if (this.outcome !== undefined) return;
    this.outcome = outcome;
    this.#clearTimers();
    this.#host.onEnded(this);
  }

  #clearTimers(): void {
    for (const cancel of this.#timers) cancel();
    this.#timers = [];
  }

  #abort(reason: unknown): void {
    (this.#controller ??= new AbortController()).abort(reason);
  }

  get #claim(): Claim {
    const { id, key, place, number, job, startedAt = job.header.startedAt } = this;
    const header = {
      ...job.header,
      startedAt,
      origin: this.#origin,
      progress: this.#data?.progress ?? job.header.progress,
    };
    return { id, key, place, number, header, payload: job.payload };
  }

  get #origin(): string | undefined {
    return this.job.header.origin ?? (this.#isSuspect || this.#data !== undefined ? stampIn(this.key) : undefined);
  }

  get #isUnsorted(): boolean {
    return this.key.startsWith(UNSORTED_LANE, this.#host.prefix.length);
  }

  /** It has come back from a worker that has crashed. */
  get #isSuspect(): boolean {
    return this.#entry.version > CLAIMED_VERSION && !this.#isUnsorted;
  }

  get #isLast(): boolean {
    return this.number >= this.#attemptsMax;
  }

  get #attemptsMax(): number {
    return this.job.header.attempts ?? this.#queue.defaults.attempts ?? ATTEMPTS_DEFAULT;
  }
}

export function attemptOver(): AspenError {
  return new AspenError("conflict", "the job was cancelled, or this worker has it no longer");
}

/** Its frames would show only the worker's timers. */
function timeoutOf(message: string): AspenError {
  return Object.assign(new AspenError("timeout", message), { stack: `AspenError: ${message}` });
}
