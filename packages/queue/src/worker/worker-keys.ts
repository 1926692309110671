import type { Compare, TransactionOperation } from "@aspenjs/kv";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { unlessAborted } from "@aspenjs/runtime/internal";
import { isOutage } from "@aspenjs/store-kit/internal";
import { type Context, retryInOutage, transaction } from "@aspenjs/store-kit/internal/primitives";
import { isFull } from "../full-store.ts";
import { exists, isUnchanged, moveOne, prefixRange, type QueueKeys } from "../queue-keys.ts";
import { type AnyQueue, JSON_CODEC } from "../queue-parts.ts";
import { bucketOf } from "./throttle.ts";
import { WorkerLease } from "./worker-lease.ts";
import type { WorkerParts } from "./worker-parts.ts";
import { poolOf } from "./worker-pool.ts";

const TOTALS_DELAY_MS = 1_000;

type Parts = Pick<WorkerParts<unknown>, "ttlMs" | "concurrency" | "rate"> & { readonly queue: AnyQueue };

/**
 * The keys that are bound to a worker's lease. The first shows that the worker is alive. The name of the second
 * contains the sequence number of the worker's next transaction. The third stores the worker's totals of completed and
 * failed jobs.
 */
export class WorkerKeys {
  readonly id: string;
  readonly key: string;
  sequence = 0;
  readonly #parts: Parts;
  readonly #context: Context;
  readonly #keys: QueueKeys;
  readonly #lease: WorkerLease;
  readonly #onChange: (error?: unknown) => void;
  readonly #totals = { completed: 0, failed: 0 };
  #leaseId = 0;
  /**
   * The revision of the worker's key as it was last read. `#changedRevision` is the latest change that the watch has
   * reported.
   */
  revision = 0;
  #changedRevision = 0;
  #cancelTotals: CancelTimer | undefined;

  constructor(parts: Parts, onChange: (error?: unknown) => void) {
    const { context, keys } = parts.queue;
    const { leases, workers } = poolOf(context);
    this.id = context.uniqueId();
    this.key = keys.workers + this.id;
    this.#parts = parts;
    this.#context = context;
    this.#keys = keys;
    this.#onChange = onChange;
    this.#lease = leases.get(parts.ttlMs) ?? new WorkerLease(context, parts.ttlMs);
    this.#lease.users.add(onChange);
    leases.set(parts.ttlMs, this.#lease);
    workers.set(this.id, this);
  }

  /**
   * The conditions of the worker's next transaction: its key is unchanged, and that transaction has not been applied
   * yet (QS1).
   */
  get guard(): Compare[] {
    return [isUnchanged(this.key, this.revision), exists(this.#sequenceKey(0))];
  }

  /**
   * The step that advances the sequence number of the worker's transactions. It is a move, because a full store accepts
   * that.
   */
  get sequenceStep(): TransactionOperation {
    return moveOne(this.#sequenceKey(0), this.#sequenceKey(1));
  }

  /** Whether `guard` is known to fail, because the worker's key has changed or its lease has ended. */
  get isStale(): boolean {
    return this.#changedRevision > this.revision || this.#leaseId !== this.#lease.id;
  }

  checkFresh(): boolean {
    return !this.isStale && this.#lease.checkFresh();
  }

  noteChange(revision: number): void {
    this.#changedRevision = Math.max(this.#changedRevision, revision);
    this.#onChange();
  }

  /**
   * Reads the worker's keys so that `guard` holds again, and writes them under a new lease if the old one has ended.
   * @returns whether the transaction with the current sequence number had taken effect
   */
  async refresh(signal: AbortSignal): Promise<boolean> {
    const { store, owner } = this.#context;
    for (;;) {
      const { entries, revision } = await store.getMulti(
        { keys: [this.key, this.#sequenceKey(0), this.#sequenceKey(1)] },
        { signal },
      );
      const [own, current, next] = entries;
      if (own?.leaseId !== undefined && own.leaseId === this.#lease.id && (current ?? next) !== undefined) {
        this.revision = own.modRevision;
        this.#leaseId = own.leaseId;
        if (this.#changedRevision <= revision) this.#changedRevision = 0;
        if (next !== undefined) this.sequence += 1;
        return next !== undefined;
      }
      const leaseId = await unlessAborted(this.#lease.current(), signal);
      const { concurrency, rate } = this.#parts;
      const value = JSON_CODEC.encode({
        ...owner,
        concurrency,
        // Some clients cancel a running job only if its worker has a level (see "Stored jobs" in SPEC.md).
        level: 2,
        ...(rate && { rate: bucketOf(rate) }),
      });
      this.sequence += 2;
      const steps = [this.key, this.#sequenceKey(0)].map((key) => ({ kind: "set", key, value, leaseId }) as const);
      await store
        .write(transaction(steps, [isUnchanged(this.key, own?.modRevision)]), { signal })
        .catch((error: unknown) => {
          if (!AspenError.isCode(error, "not_found")) throw error;
          this.#lease.noteEnded(leaseId);
        });
    }
  }

  /** Deletes the worker's keys. If the signal aborts first, they remain until the lease ends. */
  async deregister(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { leases, workers } = poolOf(context);
    this.#cancelTotals?.();
    workers.delete(this.id);
    this.#lease.users.delete(this.#onChange);
    const command = transaction([
      { kind: "delete", key: this.key },
      { kind: "delete", key: this.#keys.totals + this.id },
      { kind: "deleteRange", range: prefixRange(`${this.#keys.sequences}${this.id}/`) },
    ]);
    try {
      if (this.#lease.users.size === 0) {
        leases.delete(this.#parts.ttlMs);
        await this.#lease.close(signal);
      } else await retryInOutage(context, signal, () => context.store.write(command, { signal }));
    } catch (error) {
      // The keys could not be deleted. The client's other workers move to a new lease, so that the old one expires with
      // these keys.
      if (this.#leaseId !== 0) this.#lease.noteEnded(this.#leaseId);
      if (!signal.aborted) throw error;
    }
  }

  /**
   * Counts a job for dashboards and metrics, and stores the totals a moment later. If that write fails in an outage or
   * a full cluster, the next one makes up for it.
   */
  count(kind: "completed" | "failed"): void {
    this.#totals[kind] += 1;
    this.#cancelTotals ??= this.#context.clock.setTimer(TOTALS_DELAY_MS, () => {
      this.#cancelTotals = undefined;
      const step = {
        kind: "set",
        key: this.#keys.totals + this.id,
        value: JSON_CODEC.encode(this.#totals),
        leaseId: this.#leaseId,
      } as const;
      const isSameLease = { key: this.key, target: "lease", operator: "=", number: this.#leaseId } as const;
      this.#context.store.write(transaction([step], [isSameLease])).catch((error: unknown) => {
        if (!isOutage(error) && !isFull(error) && !AspenError.isCode(error, "not_found")) this.#onChange(error);
      });
    });
  }

  #sequenceKey(offset: number): string {
    return `${this.#keys.sequences}${this.id}/${this.sequence + offset}/`;
  }
}
