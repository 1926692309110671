/** One attempt at a claimed job, from its entry to the steps that record how it ended. */
import type { KeyValueEntry, TransactionOperation } from "@aspenjs/api";
import { STAMP_LENGTH, stampOf } from "@aspenjs/api/internal";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { backOff, persist } from "../../retry.ts";
import { hasStaleReads } from "../../transactions/transact.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import { messageOf } from "../problems.ts";
import { generatedId, UNSORTED_LANE } from "../queue-keys.ts";
import type { QueueParts } from "../queue-parts.ts";
import type { JobContext, JobFailure } from "../queue.ts";
import { jobOf, storedValue, type JobHeader, type StoredJob } from "../stored-job.ts";
import { HandlerRun } from "./handler-run.ts";
import { readLargeJob } from "./large-job.ts";

const ATTEMPTS_DEFAULT = 3;
const BACKOFF_MS_DEFAULT = 1_000;
const BACKOFF_MS_MAX_DEFAULT = 3_600_000;

export interface WorkerParts<Job> {
  readonly queue: QueueParts<Job>;
  readonly handler: (job: Job, context: JobContext) => unknown;
  readonly concurrency: number;
  readonly timeoutMs: number | undefined;
  readonly report: (error: unknown, failure?: JobFailure) => void;
}

/** `committed` has the handler's transaction as its only step. */
export type Outcome = { readonly steps: readonly TransactionOperation[] } & (
  | { readonly kind: "done" | "committed" | "returned" }
  | { readonly kind: "failed"; readonly error: unknown; readonly failure: JobFailure }
);

export interface AttemptHost<Job> {
  readonly parts: WorkerParts<Job>;
  /** Where the worker's keys of jobs start. */
  readonly prefix: string;
  /** Aborts when no further handler may start. */
  readonly stopping: AbortSignal;
  onEnded(attempt: Attempt<Job>): void;
  /** Counts the handlers that run, which may be longer than their attempts. */
  onHandler(change: 1 | -1): void;
}

export class Attempt<Job> {
  readonly key: string;
  /** Set once the attempt has ended. */
  outcome: Outcome | undefined;
  readonly #host: AttemptHost<Job>;
  readonly #entry: KeyValueEntry;
  /** `undefined` while a large job is being read. */
  #job: StoredJob | undefined;
  #controller: AbortController | undefined;
  #cancelTimer: CancelTimer | undefined;
  /** Counts from the first call of the handler, through all conflicts. */
  #deadlineMs: number | undefined;
  #conflictCount = 0;

  constructor(host: AttemptHost<Job>, entry: KeyValueEntry) {
    this.key = entry.key;
    this.#host = host;
    this.#entry = entry;
    if (entry.blob === undefined) this.#job = jobOf(entry.value);
  }

  /** @throws AspenError if the cluster refuses to give out a large job */
  async start(logTimeMs: number | undefined): Promise<void> {
    const { stopping } = this.#host;
    if (!stopping.aborted) this.#job ??= await this.#readLarge();
    if (stopping.aborted) return this.abandon(stopping.reason);
    const job = this.#job;
    if (job === undefined || this.outcome !== undefined) return;
    if (this.key.startsWith(UNSORTED_LANE, this.#host.prefix.length)) return this.#sortIn(job, logTimeMs);
    if (this.#number(job) <= this.#attemptsMax(job)) {
      this.#limitTime(job);
      return this.#run(job);
    }
    const error = new AspenError("timeout", "its worker crashed or lost its lease during the last attempt");
    this.#end(this.#failed(job, error, this.#number(job) - 1));
  }

  /** The handler's transaction had a conflict. That is no failure of the job, so the attempt starts again. */
  async repeat(): Promise<void> {
    const job = this.#job;
    assert(job !== undefined, "a job is read before its handler runs");
    this.outcome = undefined;
    this.#limitTime(job);
    if (this.#conflictCount > 0) await backOff(this.#host.parts.queue.context, this.#conflictCount - 1, this.#signal());
    this.#conflictCount += 1;
    if (this.outcome === undefined) await this.#run(job);
  }

  /** The cluster has refused the handler's transaction. */
  refuse(error: unknown): void {
    if (this.#job !== undefined) this.outcome = this.#failed(this.#job, error, this.#number(this.#job));
  }

  /** Ends the attempt without counting it. The job keeps its place in line. */
  abandon(reason: unknown): void {
    if (this.outcome !== undefined) return;
    const job = this.#job;
    const noteReturn = { kind: "add", key: this.#host.parts.queue.keys.returns(this.key), amount: 1 } as const;
    const steps = job === undefined ? [this.#moveTo(this.#place()), noteReturn] : this.#putBack(job, 1);
    this.#end({ kind: "returned", steps });
    this.#abort(reason);
  }

  async #run(job: StoredJob): Promise<void> {
    const { queue, handler } = this.#host.parts;
    const { group, scheduledAt: scheduledAtMs } = job.header;
    const facts = { id: this.#id(job), attempt: this.#number(job), group, scheduledAtMs };
    const run = new HandlerRun(queue.context, facts, () => this.#signal());
    this.#host.onHandler(1);
    let thrown: { readonly error: unknown } | undefined;
    try {
      // A job that cannot be decoded fails like any other: its next attempt may reach a worker with a newer codec.
      await handler(queue.decode(job.payload, facts.id), run.jobContext);
    } catch (error) {
      thrown = { error };
    }
    this.#host.onHandler(-1);
    const changes = run.end();
    const { draft } = run;
    if (this.outcome !== undefined) return;
    if (thrown === undefined) {
      const steps = queue.keys.finish(this.key, job.header);
      if (draft === undefined) return this.#end({ kind: "done", steps });
      // The job ends first, so that the handler can add the next one with the same id.
      return this.#end({ kind: "committed", steps: [transaction([...steps, ...changes], draft.compares)] });
    }
    const isStale = draft !== undefined && (await hasStaleReads(draft, this.#signal()));
    if (isStale && this.outcome === undefined) return this.repeat();
    this.#end(this.#failed(job, thrown.error, facts.attempt));
  }

  #limitTime(job: StoredJob): void {
    const { queue, timeoutMs } = this.#host.parts;
    if (timeoutMs === undefined) return;
    const { clock } = queue.context;
    const expire = (): void => {
      const error = new AspenError("timeout", `the job took longer than ${timeoutMs} ms`);
      this.#end(this.#failed(job, error, this.#number(job)));
      this.#abort(error);
    };
    const nowMs = clock.nowMs();
    const leftMs = (this.#deadlineMs ??= nowMs + timeoutMs) - nowMs;
    if (leftMs <= 0) expire();
    else this.#cancelTimer ??= clock.setTimer(leftMs, expire);
  }

  /** @returns `undefined` if the attempt has ended */
  async #readLarge(): Promise<StoredJob | undefined> {
    const { queue } = this.#host.parts;
    const signal = this.#signal();
    const large = await persist(queue.context, signal, () => readLargeJob(queue, this.#entry, signal)).catch(
      (error: unknown) => {
        if (this.outcome === undefined) throw error;
      },
    );
    if (large === undefined) return undefined;
    const forget = { kind: "delete", key: queue.keys.returns(this.key) } as const;
    if (large.kind === "lost") {
      const { error, header } = large;
      const id = header.id ?? generatedId(this.key);
      const bury = this.#moveTo(queue.keys.deadPrefix(id) + this.key.slice(-STAMP_LENGTH));
      const steps = [bury, forget, ...queue.keys.finish(this.key, header)];
      this.#end({ kind: "failed", steps, error, failure: { id, attempt: 1, isDead: true } });
    } else if (large.returnCount > 0) {
      this.#end({ kind: "returned", steps: [forget, ...this.#putBack(large.job, 1 + large.returnCount)] });
    } else return large.job;
    return undefined;
  }

  /** The key that the job had before it was claimed. */
  #place(): string {
    return this.#host.parts.queue.keys.waiting + this.key.slice(this.#host.prefix.length);
  }

  /** @param claimCount this many of its claims do not count as attempts */
  #putBack(job: StoredJob, claimCount: number): TransactionOperation[] {
    const value = storedValue({ ...job, header: { ...job.header, used: this.#number(job) - claimCount } });
    return [
      { kind: "delete", key: this.key },
      { kind: "set", key: this.#place(), value },
    ];
  }

  #moveTo(key: string): TransactionOperation {
    return { kind: "move", from: this.key, to: key, limit: 1, keysOnly: true };
  }

  /** The delay of a job in a group counts from when it was added. Without the log time, all of it is left. */
  #sortIn(job: StoredJob, logTimeMs: number | undefined): void {
    const waitedMs = logTimeMs === undefined ? 0 : logTimeMs - (stampOf(this.key)?.dueMs ?? logTimeMs);
    const delayMs = Math.max(0, (job.header.delayMs ?? 0) - waitedMs);
    this.#end({ kind: "returned", steps: this.#putInLine(job, { delayMs, used: 0 }) });
  }

  #failed(job: StoredJob, error: unknown, attempt: number): Outcome {
    const { keys, context, retry } = this.#host.parts.queue;
    const id = this.#id(job);
    const failure = { id, attempt, isDead: attempt >= this.#attemptsMax(job) };
    const change = { used: attempt, error: messageOf(error) };
    if (failure.isDead) {
      const value = storedValue({
        ...job,
        header: { ...job.header, ...change, at: Math.floor(context.clock.wallMs()) },
      });
      const steps = [
        ...keys.finish(this.key, job.header),
        { kind: "append", prefix: keys.deadPrefix(id), value } as const,
      ];
      return { kind: "failed", steps, error, failure };
    }
    const backoff = job.header.backoff ?? retry.backoff;
    const { delayMs: firstMs = BACKOFF_MS_DEFAULT, delayMsMax = Math.max(firstMs, BACKOFF_MS_MAX_DEFAULT) } =
      backoff ?? {};
    const baseMs = Math.min(delayMsMax, firstMs * 2 ** Math.min(attempt - 1, 53));
    const delayMs = Math.min(delayMsMax, baseMs + Math.floor((baseMs * context.random.below(256)) / 1_024));
    return { kind: "failed", steps: this.#putInLine(job, { ...change, delayMs }), error, failure };
  }

  #putInLine(job: StoredJob, change: Partial<JobHeader>): TransactionOperation[] {
    const { keys, context } = this.#host.parts.queue;
    const header = { ...job.header, ...change, id: this.#id(job), at: Math.floor(context.clock.wallMs()) };
    return [...keys.takeOut(this.key, job.header), ...keys.putInLine({ ...job, header })];
  }

  #end(outcome: Outcome): void {
    if (this.outcome !== undefined) return;
    this.outcome = outcome;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#host.onEnded(this);
  }

  #abort(reason: unknown): void {
    (this.#controller ??= new AbortController()).abort(reason);
  }

  #signal(): AbortSignal {
    return (this.#controller ??= new AbortController()).signal;
  }

  #id({ header }: StoredJob): string {
    return header.id ?? generatedId(this.key);
  }

  /** A claim and a return after a crash each raise the version of the key by one. */
  #number({ header }: StoredJob): number {
    return (header.used ?? 0) + Math.ceil(this.#entry.version / 2);
  }

  #attemptsMax({ header }: StoredJob): number {
    return header.attempts ?? this.#host.parts.queue.retry.attempts ?? ATTEMPTS_DEFAULT;
  }
}
