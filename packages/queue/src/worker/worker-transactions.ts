/**
 * Sends a worker's transactions, each of which is one batch of outcomes, permits and claims. If the conditions of a
 * transaction fail, it reads which jobs the worker still has.
 */
import type { KeyValueEntry, OperationResult, TransactionOperation, TransactionResult } from "@aspenjs/kv";
import { assert, throwIfAborted } from "@aspenjs/runtime/internal";
import { type Wait, WAITS } from "@aspenjs/steps/internal";
import { countFitting, jsonOrNothing, retryInOutage, transaction } from "@aspenjs/store-kit/internal/primitives";
import { isFull, retryUntilStored } from "../full-store.ts";
import { follow } from "../follow.ts";
import { dataPrefix, emptyMove } from "../jobs/job-steps.ts";
import { QueueSettings } from "../jobs/settings.ts";
import { readLogTime } from "../queue-counts.ts";
import { exists, isAbsent, stampIn, WOKEN_WAITS } from "../queue-keys.ts";
import type { Attempt } from "./attempt.ts";
import type { Item, QueueStatus, WorkerTransaction, Verdict, WorkerEvent, Write } from "./core/messages.ts";
import type { WorkerCore } from "./core/worker-core.ts";
import { JobNotifier } from "./job-notifier.ts";
import { Throttle } from "./throttle.ts";
import { readWorkerJobs } from "./worker-jobs.ts";
import { WorkerKeys } from "./worker-keys.ts";
import type { WorkerParts } from "./worker-parts.ts";

/** The compares and steps that every transaction of a worker needs, besides those for outcomes, writes and permits. */
const OWN_ITEMS = 6;

export interface TransactionsHost<Job> {
  readonly parts: WorkerParts<Job>;
  readonly core: WorkerCore<Attempt<Job>>;
  /** The claimed jobs, by their keys. */
  readonly attempts: ReadonlyMap<string, Attempt<Job>>;
  readonly suspensions: { has(jobKey: string): boolean };
  /** Aborts when the worker's loop has ended, and stops its background work. */
  readonly leaving: AbortSignal;
  tell(event: WorkerEvent<Attempt<Job>>): void;
  /**
   * Receives each job that the worker has claimed.
   * @param logTimeMs the cluster's time of the claim, if that is known
   */
  onClaimed(entry: KeyValueEntry, logTimeMs: number | undefined): void;
  /** Wakes the worker's loop, because something has changed that its next action depends on. */
  readonly wake: () => void;
  readonly fail: (error: unknown) => void;
  readonly reportFull: (error: unknown) => void;
}

export class WorkerTransactions<Job> {
  readonly own: WorkerKeys;
  readonly settings: QueueSettings;
  /** The prefix of the keys of this worker's active jobs. */
  readonly prefix: string;
  readonly #host: TransactionsHost<Job>;
  readonly #notifier: JobNotifier;
  readonly #throttle: Throttle | undefined;
  /** The writes that may have taken effect without a response, and so will be repeated. */
  readonly #unacknowledged = new Map<Write, Attempt<Job>>();
  /** The unacknowledged writes that must not be repeated, because that would undo a wake. */
  readonly #overtaken = new WeakSet<Write>();
  /** Is set while the queue is known to be paused. */
  #resumed: Promise<void> | undefined;
  #logOffsetMs = -Infinity;
  #logOffsetMsMax = Infinity;

  constructor(host: TransactionsHost<Job>) {
    const { parts, wake, fail } = host;
    const { context, keys } = parts.queue;
    this.#host = host;
    this.own = new WorkerKeys(parts, (error) => (error === undefined ? wake() : fail(error)));
    this.settings = new QueueSettings(parts.queue);
    this.prefix = `${keys.active}${this.own.id}/`;
    this.#notifier = new JobNotifier(context, keys.waiting, wake, fail);
    this.#throttle = parts.rate && new Throttle(context, parts.rate, wake);
  }

  /** An estimate of the cluster's current log time. */
  get logTimeMs(): number {
    return this.#host.parts.queue.context.clock.nowMs() + this.#logOffsetMs;
  }

  /** The latest that the cluster's log time can be now. It differs from the estimate by about one round trip. */
  get logTimeMsMax(): number {
    return this.#host.parts.queue.context.clock.nowMs() + this.#logOffsetMsMax;
  }

  get queueStatus(): QueueStatus<Attempt<Job>> {
    const { sequence, isStale } = this.own;
    const { hasWork } = this.#notifier;
    const permitCount = this.#throttle?.permitCount ?? Infinity;
    return {
      sequence,
      isStale,
      isPaused: this.#resumed !== undefined,
      hasWork,
      permitCount,
      countFitting: this.#countFitting,
    };
  }

  /**
   * Sends one transaction, and tells the core the result. The transaction requires the worker's key to be unchanged and
   * advances its sequence number, so it takes effect at most once, and never after the lease has ended (QS1).
   */
  async send({ items, permits, claimLimit }: WorkerTransaction<Attempt<Job>>, signal: AbortSignal): Promise<void> {
    const host = this.#host;
    const { context, keys } = host.parts.queue;
    const steps = items.map(this.#stepsOf);
    const asking = this.#throttle?.stepsFor(permits.length) ?? [];
    const claim = { kind: "move", from: keys.waiting, to: this.prefix, limit: claimLimit, isDueOnly: true } as const;
    const command = transaction(
      [...steps.flat(), ...asking, this.own.sequenceStep, ...(claimLimit > 0 ? [claim] : [])],
      [...this.own.guard, this.settings.guard, ...(claimLimit > 0 ? [isAbsent(keys.paused)] : [])],
    );
    if (claimLimit > 0) this.#notifier.noteClaimSent();
    const sentMs = context.clock.nowMs();
    let result: TransactionResult;
    try {
      result = await retryInOutage(context, signal, () => context.store.write(command, { signal }));
    } catch (error) {
      throwIfAborted(signal);
      this.#notifier.notify();
      return host.tell({ kind: "rejected", error, isFull: isFull(error) });
    }
    const { results, revision, succeeded } = result;
    for (const { job, write } of items) {
      if (write === undefined) continue;
      if (succeeded) this.#unacknowledged.delete(write);
      else this.#unacknowledged.set(write, job);
    }
    if (!succeeded) return host.tell({ kind: "guardFailed" });
    const last = results.at(-1);
    assert(last?.kind === "move", "a transaction of a worker ends with a move");
    this.own.sequence += 1;
    this.#noteLogTime(last.logTimeMs, sentMs);
    let position = 0;
    const verdicts = items.map((item, index) => {
      const first = results[position];
      position += steps[index]?.length ?? 0;
      return this.#verdictOf(item, first);
    });
    const grantedCount = this.#throttle?.noteResults(results.slice(position, position + asking.length)) ?? 0;
    host.tell({ kind: "responded", revision, verdicts, grantedCount });
    if (claimLimit === 0) return;
    this.#notifier.noteClaim(last, revision);
    for (const entry of last.entries) host.onClaimed(entry, last.logTimeMs);
  }

  /**
   * Reads which jobs the worker has, at its start and after a transaction's conditions have failed, and tells the core
   * (QS2). It registers the worker if necessary, and finds out whether the last transaction has taken effect after all.
   */
  async catchUp(signal: AbortSignal): Promise<void> {
    const host = this.#host;
    const { own } = this;
    const { queue } = host.parts;
    const withRetries = <Value>(call: () => Promise<Value>) =>
      retryUntilStored(queue.context, signal, host.reportFull, call);
    const { sequence, revision } = own;
    await withRetries(() => this.settings.define({ signal }));
    const sent = new Set((await withRetries(() => own.refresh(signal))) ? host.core.outcomesSentIn(sequence) : []);
    const wanted = [...host.attempts.values()].flatMap((attempt) => (sent.has(attempt) ? [] : attempt.claimed));
    const { active, woken, isPaused } = await withRetries(() => readWorkerJobs(queue, own, wanted, signal));
    if (active.size > 0 && this.#logOffsetMs === -Infinity) {
      const sentMs = queue.context.clock.nowMs();
      this.#noteLogTime(await withRetries(() => readLogTime(queue, { signal })), sentMs);
    }
    const readOwn = () => queue.context.store.get({ key: own.key }, { signal });
    const isTouched = sent.size > 0 && (await withRetries(readOwn)).entry?.modRevision !== revision;
    await withRetries(() => this.#findOvertaken(woken, signal));
    const present = new Set<Attempt<Job>>();
    for (const [key, attempt] of host.attempts) {
      const entry = active.get(key);
      if (entry === undefined) continue;
      attempt.claimed.version = entry.version;
      present.add(attempt);
    }
    for (const [write, job] of this.#unacknowledged) if (!present.has(job)) this.#unacknowledged.delete(write);
    host.tell({ kind: "caughtUp", present, sent, isTouched });
    if (isPaused) this.untilResumed().catch(host.fail);
    this.#notifier.notify();
    const known = new Set(wanted.map(({ key }) => key));
    for (const [key, entry] of active) {
      if (host.attempts.has(key)) continue;
      // A suspended job was removed while the jobs were read. Only another read shows whether the job exists now.
      if (known.has(key)) host.tell({ kind: "guardFailed" });
      else host.onClaimed(entry, undefined);
    }
    if (woken.size === 0) return;
    for (const [key, attempt] of host.attempts) {
      attempt.pauses.noteWoken(woken.get(stampIn(key)) ?? 0, woken.get(stampIn(key) + WOKEN_WAITS) ?? 0);
    }
  }

  /** Makes the plan of a job's outcome again, because a job that it replaces has changed (QT7). */
  async replan(job: Attempt<Job>, signal: AbortSignal): Promise<void> {
    const outcome = await this.#host.core.outcomeOf(job).replan?.(signal);
    assert(outcome !== undefined, "only an outcome with a plan can be stale");
    throwIfAborted(signal);
    this.#host.tell({ kind: "replanned", job, outcome });
  }

  untilResumed(): Promise<void> {
    return (this.#resumed ??= this.#waitForResume());
  }

  close(): void {
    this.#notifier.close();
    this.#throttle?.close();
  }

  /** @param result the result of the item's first step, which `committed` has built if the handler has used `tx` */
  #verdictOf({ job, write }: Item<Attempt<Job>>, result: OperationResult | undefined): Verdict {
    if (result?.kind !== "transaction") return "stored";
    if (!result.succeeded) return "conflict";
    const [planned] = result.results;
    const hasPlan = write === undefined && this.#host.core.outcomeOf(job).replan !== undefined;
    return hasPlan && planned?.kind === "transaction" && !planned.succeeded ? "stalePlan" : "stored";
  }

  readonly #stepsOf = ({ job, write }: Item<Attempt<Job>>): readonly TransactionOperation[] => {
    const { core, parts, suspensions } = this.#host;
    if (write === undefined) return job.stepsOf(core.outcomeOf(job));
    if (this.#overtaken.has(write)) return [transaction([emptyMove(parts.queue.keys)])];
    const { key } = job.claimed;
    if (!this.#unacknowledged.has(write) || !suspensions.has(key)) return write.steps;
    // The write may be older than the job's suspension, during which a call can remove the job without failing the
    // worker's guard (QW7). So the repeated write checks that the job exists.
    return write.steps.map((step) =>
      step.kind === "transaction" ? { ...step, compares: [...step.compares, exists(key)] } : step,
    );
  };

  /**
   * Finds writes of waits that got no response but were stored, and whose wait a `wake` has marked since (QW5).
   * Repeating such a write would undo the wake. A later wake fails the worker's guard and leads here again, because a
   * job is not suspended before its waits are known to be stored.
   */
  async #findOvertaken(woken: ReadonlyMap<string, number>, signal: AbortSignal): Promise<void> {
    const { context, keys } = this.#host.parts.queue;
    for (const [write, job] of this.#unacknowledged) {
      if (!woken.has(stampIn(job.claimed.key) + WOKEN_WAITS)) continue;
      const [step] = write.steps.flatMap((each) => (each.kind === "transaction" ? each.success : []));
      if (step?.kind !== "set" || !step.key.startsWith(dataPrefix(keys, job.data.origin) + WAITS)) continue;
      const { entry } = await context.store.get({ key: step.key }, { signal });
      const [sent, stored] = [step, entry].map((each) => each && (jsonOrNothing(each.value) as Wait | undefined));
      if (stored?.wokenMs !== undefined && stored.dueMs === sent?.dueMs) this.#overtaken.add(write);
    }
  }

  readonly #countFitting = (items: readonly Item<Attempt<Job>>[]): number => {
    const count = countFitting(items, this.#stepsOf, OWN_ITEMS + (this.#throttle?.permitCount ?? 0));
    const { core } = this.#host;
    const last = items
      .slice(0, count)
      .findIndex(({ job, write }) => !write && core.outcomeOf(job).endsTransaction === true);
    return last < 0 ? count : last + 1;
  };

  /**
   * Updates the estimated offset between the local clock and the cluster's time. The old estimate stays if it fits some
   * moment between the request and the response, so that a response which is read late does not set the estimate back.
   */
  #noteLogTime(logTimeMs: number, sentMs: number): void {
    const leastMs = logTimeMs - this.#host.parts.queue.context.clock.nowMs();
    this.#logOffsetMs = Math.max(leastMs, Math.min(this.#logOffsetMs, logTimeMs + 1 - sentMs));
    const mostMs = logTimeMs - sentMs;
    this.#logOffsetMsMax = leastMs > this.#logOffsetMsMax ? mostMs : Math.min(this.#logOffsetMsMax, mostMs);
  }

  async #waitForResume(): Promise<void> {
    const { leaving: signal, parts } = this.#host;
    const { context, keys } = parts.queue;
    await follow(context, signal, {
      read: async () => {
        const { entry, revision } = await context.store.get({ key: keys.paused }, { signal });
        return entry && { key: keys.paused, revision };
      },
    });
    this.#resumed = undefined;
    this.#notifier.notify();
  }
}
