/**
 * The work of a worker. One transaction records steps and the attempts that have ended, and claims jobs for all free slots.
 *
 * Invariants
 * QS1  Each transaction requires the worker's key as it was last read and the key of its turn, and renames that to the next
 *      turn. So it takes effect at most once, however often it is sent, and never after the lease has ended.
 * QS2  Others change its active jobs only while they change its key (QO1), or while that is gone (QR1). After a transaction
 *      whose guard has failed, the keys of the jobs tell what has happened.
 * QS3  A slot is taken from a claim until the outcome is recorded and the handler has returned.
 */
import type { KeyValueEntry, TransactionOperation, TransactionResult } from "@aspenjs/api";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { onAbort, throwIfAborted } from "@aspenjs/runtime/internal";
import type { Context } from "../../context.ts";
import { backOff, isFull, retryInOutage, retryUntilStored, waitForSpace } from "../../retry.ts";
import { AnySignal } from "../../signals.ts";
import { countFitting, transaction } from "../../transactions/write-batcher.ts";
import { follow } from "../follow.ts";
import type { JobState } from "../job-info.ts";
import { infoOf } from "../jobs/find.ts";
import { asError } from "../problems.ts";
import { readLogTime } from "../queue-counts.ts";
import { isAbsent, stampIn, UNSORTED_LANE } from "../queue-keys.ts";
import { Attempt, attemptOver, type AttemptHost } from "./attempt.ts";
import { JobNotifier } from "./job-notifier.ts";
import { rescueJobs } from "./rescue.ts";
import { Sweeper } from "./sweeper.ts";
import { Throttle } from "./throttle.ts";
import { readWorkerJobs } from "./worker-jobs.ts";
import { WorkerKeys } from "./worker-keys.ts";
import type { WorkerParts } from "./worker-parts.ts";
import { poolOf, type WorkerPool } from "./worker-pool.ts";

/** The compares and steps of a transaction besides those of the attempts. */
const OWN_ITEMS = 5;
const FULL_REPORT_INTERVAL_MS = 60_000;
const CLAIM_MAX = 1_000;
/** How long an outcome waits for handlers that are about to start, and may end at once. */
const GATHER_MS = 25;
/** Jobs that wait in the worker for their retry, because the cluster is full. */
const PARKED_MAX = 10_000;

export interface WorkerLoopSignals {
  /** Take no more jobs, and end when those that run have ended. */
  readonly stopping: AbortSignal;
  /** Return the jobs that run. */
  readonly abandoning: AbortSignal;
  /** End at once. */
  readonly ending: AbortSignal;
}

/** The outcome of an attempt, or a write during it, which is safe to repeat. */
interface Item<Job> {
  readonly attempt: Attempt<Job>;
  readonly write?: PromiseWithResolvers<void> & { readonly steps: readonly TransactionOperation[] };
  sentInTurn?: number;
}

export class WorkerLoop<Job> implements AttemptHost<Job> {
  readonly parts: WorkerParts<Job>;
  readonly pool: WorkerPool;
  readonly prefix: string;
  readonly runningIds: Set<string> = new Set();
  readonly #context: Context;
  readonly #signals: WorkerLoopSignals;
  /** Ends all calls. */
  readonly #ending: AnySignal;
  /** Ends the work in the background. */
  readonly #leaving = new AnySignal();
  readonly #own: WorkerKeys;
  readonly #notifier: JobNotifier;
  readonly #sweeper: Sweeper;
  readonly #throttle: Throttle | undefined;
  /** By key, until their outcomes are recorded. */
  readonly #attempts = new Map<string, Attempt<Job>>();
  /** (QS3) */
  readonly #slots = new Set<Attempt<Job>>();
  /** Parked attempts that are due, and wait for a slot. */
  readonly #due: Attempt<Job>[] = [];
  #items: Item<Job>[] = [];
  /** Outcomes that a full cluster has refused. They wait, so that the others can free space. */
  readonly #postponed: Item<Job>[] = [];
  #reportedFullAtMs = -Infinity;
  /** After a refusal, this many items are sent one by one, to find the one that caused it. */
  #singleCount = 0;
  #isBehind = true;
  #isPaused = false;
  #logOffsetMs = -Infinity;
  #doubt: Promise<void> | undefined;
  #cancelGivingUp: CancelTimer | undefined;
  #cancelStuck: CancelTimer | undefined;
  #wake: (() => void) | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(parts: WorkerParts<Job>, signals: WorkerLoopSignals) {
    const { context, keys } = parts.queue;
    const wake = (): void => this.#wake?.();
    this.parts = parts;
    this.pool = poolOf(context);
    this.#context = context;
    this.#signals = signals;
    this.#ending = new AnySignal(signals.ending);
    this.#own = new WorkerKeys(parts, (error) => (error === undefined ? wake() : this.fail(error)));
    this.prefix = `${keys.active}${this.#own.id}/`;
    this.#notifier = new JobNotifier(context, keys.waiting, wake, this.fail);
    this.#sweeper = new Sweeper(parts.queue, parts.report);
    this.#throttle = parts.rate && new Throttle(context, parts.rate, wake);
  }

  get logTimeMs(): number {
    return this.#context.clock.nowMs() + this.#logOffsetMs;
  }

  /** Resolves when the worker has stopped. @throws AspenError if the cluster refuses it for good */
  async run(): Promise<void> {
    const { stopping, abandoning } = this.#signals;
    const { signal } = this.#ending;
    onAbort(stopping, () => this.#abandon(stopping.reason, ({ startedAt }) => startedAt === undefined));
    for (const each of [abandoning, signal]) onAbort(each, () => this.#abandon(each.reason));
    let sweeping: Promise<void> | undefined;
    try {
      await this.#catchUp(stopping);
      rescueJobs(this.parts.queue, this.#own, this.#leaving.signal).catch(this.fail);
      sweeping = this.#sweeper.run(this.#leaving.signal, signal).catch(this.fail);
      await this.#work(signal);
    } catch (error) {
      if (signal.aborted) return;
      this.#abandon(error);
      throw error;
    } finally {
      this.#leaving.abort();
      this.#notifier.close();
      this.#throttle?.close();
      for (const attempt of this.#attempts.values()) this.#release(attempt);
      this.#dropItems();
      this.#limitClosing();
      await sweeping;
      await this.#own.deregister(signal).finally(() => {
        this.#ending.abort();
        this.#cancelGivingUp?.();
        this.#cancelStuck?.();
      });
    }
  }

  untilSure(): Promise<void> | undefined {
    const { signal } = this.#leaving;
    const isSure = (): boolean => signal.aborted || (!this.#isBehind && this.#own.checkFresh());
    if (this.#doubt !== undefined || isSure()) return this.#doubt;
    return (this.#doubt = (async () => {
      for (let count = 0; count === 0 || !isSure(); count += 1) await backOff(this.#context, count, signal);
      this.#doubt = undefined;
    })());
  }

  write(attempt: Attempt<Job>, steps: readonly TransactionOperation[]): Promise<void> {
    // Nested, because the outcome may change the same keys in the same write.
    const write = { ...Promise.withResolvers<void>(), steps: [transaction(steps)] };
    this.#items.push({ attempt, write });
    this.#wake?.();
    return write.promise;
  }

  onEnded(attempt: Attempt<Job>): void {
    this.#items.push({ attempt });
    this.#limitClosing();
    this.#wake?.();
  }

  onHandlerEnded(attempt: Attempt<Job>): void {
    if (this.#has(attempt)) return;
    this.#slots.delete(attempt);
    this.#cancelStuck?.();
    this.#wake?.();
  }

  readonly fail = (error: unknown): void => {
    // A closing client ends its watches before its workers have returned their jobs.
    if (!this.#context.closing.aborted) this.#failure ??= { error };
    this.#wake?.();
  };

  async #work(signal: AbortSignal): Promise<void> {
    const { retryClock } = this.#context;
    for (;;) {
      const untilMs = retryClock.nowMs() + GATHER_MS;
      do await new Promise<void>((resolve) => retryClock.defer(resolve));
      while (this.pool.isStarting && retryClock.nowMs() < untilMs);
      throwIfAborted(signal);
      if (this.#failure !== undefined) throw this.#failure.error;
      if (this.#signals.stopping.aborted && this.#attempts.size === 0 && !this.#isBehind) return;
      for (const attempt of this.#due.splice(0, this.parts.concurrency - this.#slots.size)) {
        if (attempt.outcome !== undefined) continue;
        this.#slots.add(attempt);
        attempt.resume();
      }
      if (this.#isBehind || this.#own.isStale) await this.#catchUp(signal);
      else if (this.#items.length > 0 || this.#claimLimit(0) > 0) await this.#exchange(signal);
      else {
        await new Promise<void>((resolve) => (this.#wake = resolve));
        this.#wake = undefined;
      }
    }
  }

  /** A transaction that frees slots always claims: it may have put jobs in line itself. */
  #claimLimit(freedCount: number): number {
    if (this.#signals.stopping.aborted || this.#isPaused || this.#throttle?.isOpen === false) return 0;
    if (!this.#notifier.hasWork && (freedCount === 0 || this.#throttle !== undefined)) return 0;
    return Math.max(0, Math.min(CLAIM_MAX, this.parts.concurrency - this.#slots.size - this.#due.length + freedCount));
  }

  async #exchange(signal: AbortSignal): Promise<void> {
    const { context, keys } = this.parts.queue;
    const isSingle = this.#singleCount > 0;
    if (isSingle) this.#singleCount -= 1;
    // They stay in `#items` until their fate is known.
    const batch = this.#items.slice(0, isSingle ? 1 : countFitting(this.#items, stepsOf, OWN_ITEMS));
    const steps = batch.map(stepsOf);
    let limit = isSingle
      ? 0
      : this.#claimLimit(batch.filter((item) => this.#slots.has(item.attempt) && freesSlot(item)).length);
    const sentMs = context.clock.nowMs();
    let result: TransactionResult;
    try {
      if (limit > 0 && this.#throttle !== undefined) limit = await this.#throttle.take(limit, signal);
      if (limit === 0 && batch.length === 0) return;
      const claim = { kind: "move", from: keys.waiting, to: this.prefix, limit, isDueOnly: true } as const;
      const command = transaction(
        [...steps.flat(), this.#own.turnStep, ...(limit > 0 ? [claim] : [])],
        [...this.#own.guard, ...(limit > 0 ? [isAbsent(keys.paused)] : [])],
      );
      if (limit > 0) this.#notifier.noteClaimSent();
      for (const item of batch) item.sentInTurn = this.#own.turn;
      result = await retryInOutage(context, signal, () => context.store.write(command, { signal }));
    } catch (error) {
      throwIfAborted(signal);
      this.#notifier.notify();
      if (batch.length + Math.sign(limit) > 1) this.#singleCount = batch.length;
      else await this.#noteRefusal(batch[0] && this.#items.shift(), error);
      return;
    }
    const last = result.results.at(-1);
    this.#isBehind = !result.succeeded;
    if (last?.kind !== "move") return;
    this.#own.turn += 1;
    this.#noteLogTime(last.logTimeMs, sentMs);
    this.#noteResults(steps, result);
    if (limit === 0) return;
    this.#notifier.noteClaim(last, result.revision);
    this.#start(last.entries, last.logTimeMs);
    if (this.#throttle === undefined) return;
    // A job of a group is claimed once more, after it has been sorted in.
    const starting = last.entries.filter(({ key }) => !key.startsWith(UNSORTED_LANE, this.prefix.length));
    await this.#throttle.refund(limit - starting.length, signal);
  }

  /** The estimate stays as long as it fits the call, so an answer that is read late does not set it back. */
  #noteLogTime(logTimeMs: number, sentMs: number): void {
    const leastMs = logTimeMs - this.#context.clock.nowMs();
    this.#logOffsetMs = Math.max(leastMs, Math.min(this.#logOffsetMs, logTimeMs + 1 - sentMs));
  }

  /** @param steps those of the first items */
  #noteResults(steps: readonly (readonly unknown[])[], { results, revision }: TransactionResult): void {
    const { abandoning } = this.#signals;
    let position = 0;
    for (const [index, { attempt, write }] of this.#items.splice(0, steps.length).entries()) {
      const own = results[position];
      position += steps[index]?.length ?? 0;
      const isConflict = attempt.outcome?.kind === "committed" && own?.kind === "transaction" && !own.succeeded;
      if (write !== undefined) write.resolve();
      else if (!isConflict) this.#noteRecorded(attempt, revision);
      else if (abandoning.aborted) {
        attempt.outcome = undefined;
        attempt.abandon(abandoning.reason);
      } else attempt.repeat().catch(this.fail);
    }
    this.#limitClosing();
  }

  /** @param item `undefined` if the cluster has refused a claim */
  async #noteRefusal(item: Item<Job> | undefined, error: unknown): Promise<void> {
    const { stopping, abandoning } = this.#signals;
    if (item?.write !== undefined) return item.write.reject(error);
    if (isFull(error)) this.#reportFull(error);
    const outcome = item?.attempt.outcome;
    if (item === undefined || outcome === undefined) {
      if (!isFull(error)) throw error;
      return waitForSpace(this.#context, stopping);
    }
    const { attempt } = item;
    const { kind, leanSteps } = outcome;
    if (leanSteps !== undefined && (isFull(error) || kind !== "committed")) {
      if (!isFull(error)) this.parts.report(error);
      attempt.outcome = { ...outcome, steps: leanSteps, leanSteps: undefined };
    } else if (isFull(error) && !abandoning.aborted) return this.#postpone(item);
    else if (kind === "committed") attempt.refuse(error);
    else if (isFull(error)) return this.#release(attempt);
    else throw error;
    this.#items.unshift(item);
    this.#singleCount += 1;
  }

  #postpone(item: Item<Job>): void {
    const { stopping, abandoning } = this.#signals;
    const { attempt } = item;
    const runsAgain = attempt.outcome?.kind === "retried" || attempt.outcome?.kind === "snoozed";
    if (runsAgain && !attempt.isRunning && this.#attempts.size - this.#slots.size < PARKED_MAX) {
      this.#announce(attempt);
      this.#slots.delete(attempt);
      attempt.park(() => {
        this.#due.push(attempt);
        this.#wake?.();
      });
      if (stopping.aborted) attempt.abandon(stopping.reason);
    } else if (this.#postponed.push(item) === 1) {
      const any = new AnySignal(this.#leaving.signal, abandoning);
      void waitForSpace(this.#context, any.signal).then(() => {
        any.detach();
        this.#items.push(...this.#postponed.splice(0));
        this.#wake?.();
      });
    }
  }

  readonly #reportFull = (error: unknown): void => {
    const nowMs = this.#context.clock.nowMs();
    if (nowMs < this.#reportedFullAtMs + FULL_REPORT_INTERVAL_MS) return;
    this.#reportedFullAtMs = nowMs;
    this.parts.report(error);
  };

  /** (QS2) */
  async #catchUp(signal: AbortSignal): Promise<void> {
    const { queue } = this.parts;
    const patiently = <Value>(call: () => Promise<Value>) =>
      retryUntilStored(this.#context, signal, this.#reportFull, call);
    const { turn, revision } = this.#own;
    this.#isBehind = true;
    const wasTaken = await patiently(() => this.#own.refresh(signal));
    const sent = [...this.#items, ...this.#postponed].filter(
      ({ write, sentInTurn }) => wasTaken && write === undefined && sentInTurn === turn,
    );
    const recorded = new Set(sent.map(({ attempt }) => attempt));
    const wanted = [...this.#attempts.values()].filter((attempt) => !recorded.has(attempt));
    const { active, woken, isPaused } = await patiently(() => readWorkerJobs(queue, this.#own, wanted, signal));
    if (active.size > 0 && this.#logOffsetMs === -Infinity) {
      this.#noteLogTime(await patiently(() => readLogTime(queue, { signal })), 0);
    }
    // After a conflict, a job may be gone because it was cancelled.
    const isTouched =
      recorded.size > 0 &&
      (await patiently(() => queue.context.store.get({ key: this.#own.key }, { signal }))).entry?.modRevision !==
        revision;
    for (const attempt of this.#attempts.values()) {
      const entry = active.get(attempt.key);
      if (entry !== undefined) attempt.version = entry.version;
      else if (recorded.has(attempt) && !(isTouched && mayConflict(attempt))) this.#noteRecorded(attempt, Infinity);
      else this.#release(attempt);
    }
    this.#dropItems();
    this.#isBehind = false;
    if (isPaused && !this.#isPaused) this.#waitForResume().catch(this.fail);
    this.#notifier.notify();
    this.#start(
      [...active.values()].filter(({ key }) => !this.#attempts.has(key)),
      undefined,
    );
    for (const attempt of this.#attempts.values()) attempt.noteWoken(woken.get(stampIn(attempt.key)));
  }

  async #waitForResume(): Promise<void> {
    const { signal } = this.#leaving;
    const key = this.parts.queue.keys.paused;
    this.#isPaused = true;
    await follow(this.#context, signal, {
      read: async () => {
        const { entry, revision } = await this.#context.store.get({ key }, { signal });
        return entry && { key, revision };
      },
    });
    this.#isPaused = false;
    this.#notifier.notify();
  }

  #start(entries: readonly KeyValueEntry[], logTimeMs: number | undefined): void {
    const { stopping } = this.#signals;
    for (const entry of entries) {
      const attempt = new Attempt(this, entry);
      this.#attempts.set(attempt.key, attempt);
      this.#slots.add(attempt);
      if (stopping.aborted) attempt.abandon(stopping.reason);
      else attempt.start(logTimeMs).catch(this.fail);
    }
  }

  #noteRecorded(attempt: Attempt<Job>, revision: number): void {
    this.#release(attempt);
    const state = this.#announce(attempt);
    if (state === "completed" || state === "dead") this.#sweeper.noteEnded(state, attempt.job.header, revision);
  }

  #announce(attempt: Attempt<Job>): JobState | undefined {
    const { queue, hooks, report } = this.parts;
    const { kind, job = attempt.job, error } = attempt.outcome ?? {};
    if (kind === "done" || kind === "committed") {
      this.#own.count("completed");
      hooks.onComplete?.(infoOf(queue, attempt.id, "completed", job));
      return "completed";
    }
    if (kind !== "dead" && kind !== "retried") return undefined;
    const state = kind === "dead" ? kind : "delayed";
    this.#own.count("failed");
    hooks.onFail?.(infoOf(queue, attempt.id, state, job), asError(error));
    report(error, { id: attempt.id, attempt: attempt.number, isDead: kind === "dead" });
    return state;
  }

  #release(attempt: Attempt<Job>): void {
    const { concurrency, ttlMs, report } = this.parts;
    this.#attempts.delete(attempt.key);
    attempt.settle();
    if (!attempt.isRunning) this.#slots.delete(attempt);
    else if (this.#attempts.size === 0 && this.#slots.size >= concurrency) {
      const message = "the worker takes no jobs, because all its handlers still run after their signals have aborted";
      this.#cancelStuck = this.#context.clock.setTimer(ttlMs, () =>
        report(new AspenError("timeout", `${message}; make them end with the signal`)),
      );
    }
  }

  #has(attempt: Attempt<Job>): boolean {
    return this.#attempts.get(attempt.key) === attempt;
  }

  /** Drops the items of jobs that the worker has no longer. */
  #dropItems(): void {
    const items = [...this.#items, ...this.#postponed.splice(0)];
    this.#items = items.filter(({ attempt }) => this.#has(attempt));
    for (const { attempt, write } of items) if (!this.#has(attempt)) write?.reject(attemptOver());
  }

  #abandon(reason: unknown, isMeant: (attempt: Attempt<Job>) => boolean = () => true): void {
    for (const attempt of this.#attempts.values()) if (isMeant(attempt)) attempt.abandon(reason);
    this.#limitClosing();
    this.#wake?.();
  }

  /** A closing worker that only waits for the cluster gives up when its lease would end. */
  #limitClosing(): void {
    if (this.#ending.signal.aborted || !(this.#signals.stopping.aborted || this.#leaving.signal.aborted)) return;
    this.#cancelGivingUp?.();
    this.#cancelGivingUp = this.#context.retryClock.setTimer(this.parts.ttlMs, () => {
      if ([...this.#attempts.values()].every(({ outcome }) => outcome !== undefined)) this.#ending.abort();
    });
  }
}

function stepsOf<Job>({ attempt, write }: Item<Job>): readonly TransactionOperation[] {
  return (write ?? attempt).steps;
}

/** An attempt whose reads may conflict keeps its slot, because it may run again. */
function freesSlot<Job>({ attempt, write }: Item<Job>): boolean {
  return write === undefined && !attempt.isRunning && !mayConflict(attempt);
}

function mayConflict<Job>({ outcome }: Attempt<Job>): boolean {
  const step = outcome?.steps[0];
  return outcome?.kind === "committed" && step?.kind === "transaction" && step.compares.length > 0;
}
