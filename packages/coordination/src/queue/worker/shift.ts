/**
 * The work of a worker under one lease. One transaction records the attempts that have ended and claims jobs for all
 * free slots.
 *
 * Invariants
 * QS1  Each transaction requires the worker's key and the key of its turn, and renames that to the next turn. So it
 *      takes effect at most once, however often it is sent, and never after the lease has ended.
 * QS2  Only this shift changes the keys of its active jobs. After a transaction whose result it did not get, they tell
 *      what has happened.
 */
import type { KeyValueEntry, OperationResult, TransactionOperation, TransactionResult } from "@aspenjs/api";
import { scanAll, type Lease } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { isFull, persist, waitForSpace } from "../../retry.ts";
import { AnySignal, onAbort, throwIfAborted } from "../../signals.ts";
import { countFitting, transaction } from "../../transactions/write-batcher.ts";
import { prefixRange } from "../queue-keys.ts";
import { Attempt, type AttemptHost, type WorkerParts } from "./attempt.ts";
import { Doorbell } from "./doorbell.ts";
import { WorkerKeys } from "./worker-keys.ts";

/** The compares and steps of a transaction besides those of the attempts. */
const OWN_ITEMS = 4;
const CLAIM_MAX = 1_000;

export interface ShiftSignals {
  /** Take no more jobs, and end when those that run have ended. */
  readonly stopping: AbortSignal;
  /** Return the jobs that run. */
  readonly abandoning: AbortSignal;
  /** End at once. */
  readonly ending: AbortSignal;
}

export class Shift<Job> implements AttemptHost<Job> {
  readonly parts: WorkerParts<Job>;
  readonly prefix: string;
  readonly stopping: AbortSignal;
  readonly #signals: ShiftSignals;
  readonly #own: WorkerKeys;
  readonly #doorbell: Doorbell;
  /** By key, until their outcomes are recorded. */
  readonly #attempts = new Map<string, Attempt<Job>>();
  #ended: Attempt<Job>[] = [];
  /** Outcomes that a full cluster has refused. They wait, so that the others can free space. */
  readonly #postponed: Attempt<Job>[] = [];
  #hasReportedFull = false;
  /** After a refusal, this many outcomes are sent one by one, to find the one that caused it. */
  #singleCount = 0;
  #wake: (() => void) | undefined;
  #failure: { readonly error: unknown } | undefined;
  #handlerCount = 0;
  #onNoHandlers: (() => void) | undefined;

  constructor(parts: WorkerParts<Job>, signals: ShiftSignals) {
    const { context, keys } = parts.queue;
    this.parts = parts;
    this.#signals = signals;
    this.stopping = signals.stopping;
    this.#own = new WorkerKeys(context, keys, this.#fail);
    this.prefix = `${keys.active}${this.#own.id}/`;
    this.#doorbell = new Doorbell(context, keys.waiting, () => this.#wake?.(), this.#fail);
  }

  /** Resolves when the worker has stopped or has lost its keys. */
  async run(): Promise<void> {
    const { stopping, abandoning, ending } = this.#signals;
    const { session } = this.parts.queue.context;
    const lease = await session.withLease({ signal: stopping }, async (current) => {
      const any = new AnySignal(current.signal, ending);
      await this.#own.register(current, this.parts.concurrency, any.signal).finally(() => any.detach());
      return current;
    });
    const release = session.retain(lease);
    const any = new AnySignal(lease.signal, ending);
    const removers = [
      onAbort(stopping, () => this.#wake?.()),
      onAbort(abandoning, () => this.#abandonAll(abandoning.reason)),
      onAbort(any.signal, () => this.#abandonAll(any.signal.reason)),
    ];
    try {
      await this.#work(lease, any.signal);
    } catch (error) {
      if (!any.signal.aborted) throw error;
    } finally {
      for (const remove of removers) remove();
      this.#doorbell.close();
      this.#abandonAll(new AspenError("not_found", "the worker has lost its jobs"));
      if (this.#handlerCount === 0) release();
      else this.#onNoHandlers = release;
      await this.#own.deregister(any.signal).finally(() => any.abort());
    }
  }

  onEnded(attempt: Attempt<Job>): void {
    this.#ended.push(attempt);
    this.#wake?.();
  }

  onHandler(change: 1 | -1): void {
    this.#handlerCount += change;
    if (this.#handlerCount === 0) this.#onNoHandlers?.();
  }

  async #work(lease: Lease, signal: AbortSignal): Promise<void> {
    const { retryClock } = this.parts.queue.context;
    for (;;) {
      // Handlers that end in the same turn of the event loop share the transaction.
      await new Promise<void>((resolve) => retryClock.defer(resolve));
      throwIfAborted(signal);
      if (this.#failure !== undefined) throw this.#failure.error;
      if (!lease.isAlive || (this.#signals.stopping.aborted && this.#attempts.size === 0)) return;
      if (this.#ended.length === 0 && this.#claimLimit(0) === 0) {
        await new Promise<void>((resolve) => (this.#wake = resolve));
        this.#wake = undefined;
      } else if (!(await this.#exchange(lease, signal))) return;
    }
  }

  /** A transaction that frees slots always claims: it may have put jobs in line itself. */
  #claimLimit(freedCount: number): number {
    if (this.#signals.stopping.aborted || (!this.#doorbell.hasWork && freedCount === 0)) return 0;
    return Math.max(0, Math.min(CLAIM_MAX, this.parts.concurrency - this.#attempts.size + freedCount));
  }

  /** @returns `false` if the worker's keys are gone */
  async #exchange(lease: Lease, signal: AbortSignal): Promise<boolean> {
    const { context, keys } = this.parts.queue;
    const batch = this.#ended.splice(0, this.#singleCount > 0 ? 1 : countFitting(this.#ended, stepsOf, OWN_ITEMS));
    this.#singleCount = Math.max(0, this.#singleCount - 1);
    // An attempt whose reads may conflict keeps its slot, because it may run again.
    const limit = this.#claimLimit(batch.filter((attempt) => !mayConflict(attempt)).length);
    const claim = { kind: "move", from: keys.waiting, to: this.prefix, limit, isDueOnly: true } as const;
    const command = transaction(
      [...batch.flatMap(stepsOf), this.#own.turnStep, ...(limit > 0 ? [claim] : [])],
      this.#own.guard,
    );
    if (limit > 0) this.#doorbell.noteClaimSent();
    let result: TransactionResult;
    try {
      result = await persist(context, signal, () => context.store.write(command, { signal }));
    } catch (error) {
      throwIfAborted(signal);
      this.#noteRefusal(batch, error, signal);
      return true;
    }
    if (!result.succeeded) return this.#catchUp(batch, lease, signal);
    this.#own.noteTurnTaken();
    let position = 0;
    for (const attempt of batch) {
      const own = result.results[position];
      position += stepsOf(attempt).length;
      if (isConflict(attempt, own)) this.#repeat(attempt);
      else this.#noteRecorded(attempt, lease);
    }
    const claimed = result.results.at(-1);
    if (limit > 0 && claimed?.kind === "move") {
      this.#doorbell.noteClaim(claimed, result.revision);
      this.#start(claimed.entries, claimed.logTimeMs, lease);
    }
    return true;
  }

  #noteRefusal(batch: readonly Attempt<Job>[], error: unknown, signal: AbortSignal): void {
    const [first] = batch;
    if (batch.length > 1) this.#singleCount = batch.length;
    else if (first !== undefined && isFull(error) && !this.#signals.abandoning.aborted) {
      return this.#postpone(first, error, signal);
    } else if (first?.outcome?.kind === "committed") first.refuse(error);
    else throw error;
    this.#ended.unshift(...batch);
    this.#doorbell.ring();
  }

  #postpone(attempt: Attempt<Job>, error: unknown, signal: AbortSignal): void {
    if (!this.#hasReportedFull) this.parts.report(error);
    this.#hasReportedFull = true;
    this.#doorbell.ring();
    if (this.#postponed.push(attempt) > 1) return;
    const any = new AnySignal(signal, this.#signals.abandoning);
    void waitForSpace(this.parts.queue.context, any.signal).then(() => {
      any.detach();
      this.#ended = [...this.#ended, ...this.#postponed.splice(0)];
      this.#wake?.();
    });
  }

  /** An earlier copy of a transaction has taken effect, or the keys are gone (QS2). */
  async #catchUp(batch: readonly Attempt<Job>[], lease: Lease, signal: AbortSignal): Promise<boolean> {
    const { context } = this.parts.queue;
    const entries = await persist(context, signal, async () => {
      const active: KeyValueEntry[] = [];
      for await (const entry of scanAll(context.store, { range: prefixRange(this.prefix) }, { signal })) {
        active.push(entry);
      }
      // Read last: if the keys still exist, no other worker had taken a job before.
      return (await this.#own.wasTurnTaken(signal)) ? active : undefined;
    });
    if (entries === undefined) return false;
    this.#own.noteTurnTaken();
    const activeKeys = new Set(entries.map(({ key }) => key));
    const ended = [...batch, ...this.#ended, ...this.#postponed.splice(0)];
    this.#ended = ended.filter(({ key }) => activeKeys.has(key));
    for (const attempt of ended) if (!activeKeys.has(attempt.key)) this.#noteRecorded(attempt, lease);
    this.#doorbell.ring();
    this.#start(
      entries.filter(({ key }) => !this.#attempts.has(key)),
      undefined,
      lease,
    );
    return true;
  }

  #start(entries: readonly KeyValueEntry[], logTimeMs: number | undefined, lease: Lease): void {
    // The process may have been paused while the answer was on its way.
    if (!lease.isAlive) return;
    for (const entry of entries) {
      const attempt = new Attempt(this, entry);
      this.#attempts.set(attempt.key, attempt);
      attempt.start(logTimeMs).catch(this.#fail);
    }
  }

  #repeat(attempt: Attempt<Job>): void {
    const { abandoning } = this.#signals;
    if (abandoning.aborted) {
      attempt.outcome = undefined;
      attempt.abandon(abandoning.reason);
    } else attempt.repeat().catch(this.#fail);
  }

  #noteRecorded({ key, outcome }: Attempt<Job>, lease: Lease): void {
    this.#attempts.delete(key);
    if (outcome?.kind === "failed") this.parts.report(outcome.error, outcome.failure);
    if (outcome?.kind !== "returned") this.#own.count(outcome?.kind === "failed" ? "failed" : "completed", lease);
  }

  #abandonAll(reason: unknown): void {
    for (const attempt of this.#attempts.values()) attempt.abandon(reason);
    this.#wake?.();
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= { error };
    this.#wake?.();
  };
}

function stepsOf<Job>({ outcome }: Attempt<Job>): readonly TransactionOperation[] {
  assert(outcome !== undefined, "only attempts that have ended are recorded");
  return outcome.steps;
}

function mayConflict<Job>({ outcome }: Attempt<Job>): boolean {
  const step = outcome?.steps[0];
  return outcome?.kind === "committed" && step?.kind === "transaction" && step.compares.length > 0;
}

function isConflict<Job>({ outcome }: Attempt<Job>, result: OperationResult | undefined): boolean {
  return outcome?.kind === "committed" && result?.kind === "transaction" && !result.succeeded;
}
