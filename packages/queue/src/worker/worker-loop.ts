/**
 * The main loop of a worker, which does the I/O for `WorkerCore`. It asks the core for the next action, passes events
 * to it, and carries out the effects that it returns.
 */
import type { KeyValueEntry } from "@aspenjs/kv";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { onAbort, throwIfAborted, unreachable } from "@aspenjs/runtime/internal";
import { AnySignal, backOff, retryInOutage } from "@aspenjs/store-kit/internal/primitives";
import { waitForSpace } from "../full-store.ts";
import { infoOf } from "../jobs/find.ts";
import { asError } from "../problems.ts";
import { Attempt, type AttemptHost, attemptOver } from "./attempt.ts";
import type { WorkerEffect, WorkerEvent } from "./core/messages.ts";
import { WorkerCore } from "./core/worker-core.ts";
import type { Outcome } from "./outcomes.ts";
import { rescueJobs } from "./rescue.ts";
import { SuspensionRecords } from "./suspension-records.ts";
import { DeadlockDetector } from "./deadlock-detector.ts";
import { Sweeper } from "./sweeper.ts";
import { takeBack } from "./take-back.ts";
import { WorkerTransactions, type TransactionsHost } from "./worker-transactions.ts";
import type { WorkerParts, WorkerSignals } from "./worker-parts.ts";
import { poolOf, type WorkerPool } from "./worker-pool.ts";

const FULL_REPORT_INTERVAL_MS = 60_000;
/**
 * How long the next transaction waits for handlers that are about to start. If they end at once, their outcomes join
 * it.
 */
const GATHER_MS = 25;
const WORKER_CLOSED = new AspenError("shutting_down", "the worker was closed", { retryable: false });

export class WorkerLoop<Job> implements AttemptHost<Job>, TransactionsHost<Job> {
  readonly parts: WorkerParts<Job>;
  readonly signals: WorkerSignals;
  readonly core: WorkerCore<Attempt<Job>>;
  readonly transactions: WorkerTransactions<Job>;
  readonly pool: WorkerPool;
  readonly suspensions: SuspensionRecords = new SuspensionRecords(this);
  readonly deadlocks: DeadlockDetector<Attempt<Job>> = new DeadlockDetector(this);
  readonly attempts: Map<string, Attempt<Job>> = new Map();
  readonly runningIds: Set<string> = new Set();
  readonly selfWoken: Map<string | undefined, Attempt<Job>> = new Map();
  /** Aborts all of the worker's calls to the store. */
  readonly #ending: AnySignal;
  readonly #leaving = new AnySignal();
  readonly #sweeper: Sweeper;
  readonly #timers: Partial<Record<"givingUp" | "stuck", CancelTimer>> = {};
  /** What the loop waits for before it asks the core for the next action. */
  #wait: { readonly until: Promise<void>; readonly wake?: () => void } | undefined;
  #ownershipCheck: Promise<void> | undefined;
  #withoutJobs: PromiseWithResolvers<void> | undefined;
  #failure: { readonly error: unknown } | undefined;
  #reportedFullAtMs = -Infinity;

  constructor(parts: WorkerParts<Job>, signals: WorkerSignals) {
    this.parts = parts;
    this.signals = signals;
    this.core = new WorkerCore(parts.concurrency, parts.rate !== undefined);
    this.pool = poolOf(parts.queue.context);
    this.#ending = new AnySignal(signals.ending);
    this.transactions = new WorkerTransactions(this);
    this.#sweeper = new Sweeper(parts.queue, this.transactions.settings, parts.report);
  }

  get leaving(): AbortSignal {
    return this.#leaving.signal;
  }

  /**
   * Resolves when the worker has stopped.
   * @throws AspenError if the cluster permanently rejects the worker
   */
  async run(): Promise<void> {
    const { stopping, abandoning } = this.signals;
    const { signal } = this.#ending;
    const { transactions } = this;
    onAbort(stopping, () => this.tell({ kind: "stop" }));
    for (const each of [abandoning, signal]) onAbort(each, () => this.tell({ kind: "abandon" }));
    let sweeping: Promise<void> | undefined;
    try {
      await transactions.catchUp(stopping);
      rescueJobs(this.parts.queue, transactions.own, this.leaving).catch(this.fail);
      sweeping = this.#sweeper.run(this.leaving, signal).catch(this.fail);
      await this.#work(signal);
    } catch (error) {
      if (signal.aborted) return;
      this.#failure = { error };
      this.tell({ kind: "abandon" });
      throw error;
    } finally {
      this.#leaving.abort();
      transactions.close();
      this.deadlocks.close();
      this.tell({ kind: "exit" });
      await sweeping;
      await transactions.own.deregister(signal).finally(() => {
        this.#ending.abort();
        for (const cancel of Object.values(this.#timers)) cancel();
      });
    }
  }

  tell(event: WorkerEvent<Attempt<Job>>): void {
    for (const effect of this.core.step(event)) this.#perform(effect);
    const { kind } = event;
    if (kind === "handlerStarted" || kind === "handlerEnded" || kind === "write") this.deadlocks.noteProgress();
    else this.deadlocks.check();
    this.#limitClosing();
    if (this.attempts.size === 0) this.#withoutJobs?.resolve();
    this.wake();
  }

  /** Call it after the worker was told to stop. It resolves when the outcomes of all its jobs are stored. */
  async untilWithoutJobs(): Promise<void> {
    if (this.attempts.size > 0) await (this.#withoutJobs ??= Promise.withResolvers()).promise;
  }

  onClaimed(entry: KeyValueEntry, logTimeMs: number | undefined): void {
    const job = new Attempt(this, entry, logTimeMs);
    this.attempts.set(entry.key, job);
    this.tell({ kind: "claimed", job });
  }

  takeBack(attempt: Attempt<Job>, mark: string): void {
    const { queue, report } = attempt.parts;
    const { closing } = queue.context;
    const worker = () => (this.signals.stopping.aborted || attempt.pauses.isWoken ? undefined : this.transactions.own);
    this.selfWoken.set(mark, attempt);
    void retryInOutage(queue.context, closing, () => takeBack(queue, attempt.claimed.id, mark, worker()))
      .then(() => this.untilOwnershipConfirmed())
      .catch((error: unknown) => closing.aborted || report(error))
      // By now the worker has read its jobs. If no new attempt has taken the handler over, the job has gone elsewhere.
      .finally(() => this.selfWoken.delete(mark) && attempt.handler?.noteOver());
  }

  untilOwnershipConfirmed(): Promise<void> | undefined {
    const { leaving } = this;
    const isConfirmed = (): boolean => leaving.aborted || (!this.core.isBehind && this.transactions.own.checkFresh());
    if (this.#ownershipCheck !== undefined || isConfirmed()) return this.#ownershipCheck;
    return (this.#ownershipCheck = (async () => {
      for (let count = 0; count === 0 || !isConfirmed(); count += 1) {
        await backOff(this.parts.queue.context, count, leaving);
      }
      this.#ownershipCheck = undefined;
    })());
  }

  readonly wake = (): void => this.#wait?.wake?.();

  readonly fail = (error: unknown): void => {
    // Errors are ignored while the client closes, because it ends its watches before its workers have returned their
    // jobs.
    if (!this.parts.queue.context.closing.aborted) this.#failure ??= { error };
    this.wake();
  };

  readonly reportFull = (error: unknown): void => {
    const nowMs = this.parts.queue.context.clock.nowMs();
    if (nowMs < this.#reportedFullAtMs + FULL_REPORT_INTERVAL_MS) return;
    this.#reportedFullAtMs = nowMs;
    this.parts.report(error);
  };

  async #work(signal: AbortSignal): Promise<void> {
    const { retryClock } = this.parts.queue.context;
    for (;;) {
      const untilMs = retryClock.nowMs() + GATHER_MS;
      do await new Promise<void>((resolve) => retryClock.defer(resolve));
      while (this.pool.isStarting && retryClock.nowMs() < untilMs);
      throwIfAborted(signal);
      if (this.#failure !== undefined) throw this.#failure.error;
      const plan = this.core.plan(this.transactions.queueStatus);
      if (plan.kind === "exit") return;
      if (plan.kind === "send") await this.transactions.send(plan.transaction, signal);
      else if (plan.kind === "replan") await this.transactions.replan(plan.job, signal);
      else if (plan.kind === "catchUp") await this.transactions.catchUp(signal);
      else {
        const { promise, resolve } = Promise.withResolvers<void>();
        this.#wait = { until: promise, wake: resolve };
      }
      if (this.#wait !== undefined) await this.#wait.until;
      this.#wait = undefined;
    }
  }

  #perform(effect: WorkerEffect<Attempt<Job>>): void {
    switch (effect.kind) {
      case "prepare":
      case "awaitIsolatedRun":
      case "start":
      case "pause":
        return effect.job[effect.kind]();
      case "goOn":
        return effect.job.slot.noteRegained();
      case "giveBack":
        return effect.job.giveBack(this.#reasonToLeave);
      case "park":
        return effect.job.park(effect.outcome);
      case "fail":
        return effect.job.failRejected(effect.error);
      case "release":
        this.attempts.delete(effect.job.claimed.key);
        if (!effect.isRecorded) effect.job.observer?.end("lost");
        return effect.job.release(effect.isCutShort);
      case "announce":
        return this.#announce(effect.job, effect.outcome, effect.revision);
      case "writeDone":
        return effect.write.resolve(effect.isApplied);
      case "writeDropped":
        return effect.write.reject(attemptOver());
      case "writeRejected":
        return effect.write.reject(effect.error);
      case "report":
        return effect.job.parts.report(effect.error);
      case "reportFull":
        return this.reportFull(effect.error);
      case "crash":
        this.#failure ??= { error: effect.error };
        return;
      case "awaitSpace":
        return void this.#awaitSpace();
      case "holdTransactions":
        this.#wait = { until: waitForSpace(this.parts.queue.context, this.signals.stopping) };
        return;
      case "stuck":
      case "unstuck":
        return this.#reportStuckLater(effect.kind === "stuck");
      default:
        return unreachable(effect);
    }
  }

  /** The abort reason of a handler's signal when the worker returns the job to the queue. */
  get #reasonToLeave(): unknown {
    const { abandoning } = this.signals;
    if (this.#failure !== undefined) return this.#failure.error;
    return abandoning.aborted ? (abandoning.reason as unknown) : WORKER_CLOSED;
  }

  #announce({ claimed, observer, parts }: Attempt<Job>, outcome: Outcome, revision: number): void {
    const { kind, job = claimed.job, error } = outcome;
    const { queue, hooks, report } = parts;
    const { own } = this.transactions;
    if (kind === "done" || kind === "committed") {
      own.count("completed");
      hooks.onComplete?.(infoOf(queue, claimed.id, "completed", job));
      this.#sweeper.noteEnded("completed", claimed.job.header, revision);
    } else if (kind === "dead" || kind === "retried") {
      const isDead = kind === "dead";
      own.count("failed");
      hooks.onFail?.(infoOf(queue, claimed.id, isDead ? kind : "delayed", job), asError(error));
      report(error, { id: claimed.publicId, attempt: claimed.number, isDead });
      if (isDead) this.#sweeper.noteEnded(kind, claimed.job.header, revision);
    }
    observer?.endWith(outcome);
  }

  async #awaitSpace(): Promise<void> {
    const any = new AnySignal(this.leaving, this.signals.abandoning);
    await waitForSpace(this.parts.queue.context, any.signal);
    any.detach();
    this.tell({ kind: "spaceAwaited" });
  }

  #reportStuckLater(isStuck: boolean): void {
    const { queue, ttlMs, report } = this.parts;
    this.#timers.stuck?.();
    if (!isStuck) return;
    const message = "the worker takes no jobs, because all its handlers still run after their signals have aborted";
    this.#timers.stuck = queue.context.clock.setTimer(ttlMs, () =>
      report(new AspenError("timeout", `${message}; make them end with the signal`)),
    );
  }

  /**
   * Restarts the timer after which a closing worker gives up. If it has only outcomes left to store and the cluster
   * does not respond within the lease's time to live, the lease has ended anyway.
   */
  #limitClosing(): void {
    if (this.#ending.signal.aborted || !(this.signals.stopping.aborted || this.leaving.aborted)) return;
    this.#timers.givingUp?.();
    this.#timers.givingUp = this.parts.queue.context.retryClock.setTimer(this.parts.ttlMs, () => {
      if (this.core.isOnlyRecording) this.#ending.abort();
    });
  }
}
