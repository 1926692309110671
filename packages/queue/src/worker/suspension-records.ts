/**
 * Writes and watches the suspension records of one worker, which `jobs/suspensions.ts` describes.
 *
 * A call that wakes or removes a job that is suspended in memory does not change the worker's key, because the worker
 * would then have to read thousands of jobs again. Instead, each transaction that ends a suspension requires that the
 * job still exists, and that its record is as the worker last read it (QW7). A watch of the records only makes the
 * worker notice such calls sooner.
 */
import type { Compare, KeyChange, TransactionOperation } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { heapBytesMax } from "@aspenjs/runtime/internal";
import { retryInOutage, transaction } from "@aspenjs/store-kit/internal/primitives";
import { follow } from "../follow.ts";
import { isFull } from "../full-store.ts";
import { lastUnder } from "../jobs/find.ts";
import { emptyMove } from "../jobs/job-steps.ts";
import { jobKeyOf, readSuspensions, type StoredSuspension, suspensionKeyOf } from "../jobs/suspensions.ts";
import { exists, isAbsent, prefixRange } from "../queue-keys.ts";
import { type AnyQueue, JSON_CODEC } from "../queue-parts.ts";

/**
 * The jobs that are suspended in the workers of one client take at most this share of the heap, and at most this many
 * bytes (QW11).
 */
const HEAP_SHARE = 1 / 8;
const SUSPENDED_BYTES_MAX = 256 * 2 ** 20;
/** The measured memory of a suspended job, without its payload and its journal. */
const OVERHEAD_BYTES = 12 * 1_024;

interface SuspendedJob {
  readonly key: string;
  readonly byteLength: number;
  /** Sends steps with the worker's next transaction. @returns whether the job was there, and the conditions held */
  write(steps: readonly TransactionOperation[], compares: readonly Compare[]): Promise<boolean>;
  /** Receives the revisions of the job's keys below `wakes/`. */
  onWakes(ofSnooze: number, ofWaits: number): void;
  onLost(): void;
}

interface Host {
  readonly parts: { readonly queue: AnyQueue };
  readonly transactions: { readonly prefix: string };
  readonly pool: { suspendedBytes: number };
  readonly leaving: AbortSignal;
  readonly fail: (error: unknown) => void;
}

export class SuspensionRecords {
  readonly #host: Host;
  readonly #records = new Map<string, SuspensionRecord>();
  #bytesMax: number | undefined;
  #isWatching = false;

  constructor(host: Host) {
    this.#host = host;
  }

  hasRoomFor(byteLength: number): boolean {
    this.#bytesMax ??= Math.min(SUSPENDED_BYTES_MAX, HEAP_SHARE * heapBytesMax());
    return this.#host.pool.suspendedBytes + byteLength <= this.#bytesMax;
  }

  has(jobKey: string): boolean {
    return this.#records.has(jobKey);
  }

  add(job: SuspendedJob): SuspensionRecord {
    const record = new SuspensionRecord(this.#host, job);
    this.#records.set(job.key, record);
    this.#host.pool.suspendedBytes += OVERHEAD_BYTES + job.byteLength;
    if (!this.#isWatching) this.#watch().catch(this.#host.fail);
    this.#isWatching = true;
    return record;
  }

  delete({ job }: SuspensionRecord): void {
    if (this.#records.delete(job.key)) this.#host.pool.suspendedBytes -= OVERHEAD_BYTES + job.byteLength;
  }

  #watch(): Promise<void> {
    const { parts, transactions, leaving: signal } = this.#host;
    const { context, keys } = parts.queue;
    const key = suspensionKeyOf(keys, transactions.prefix);
    const noteVersion = (jobKey: string, version = 0) => this.#records.get(jobKey)?.noteVersion(version);
    return follow(context, signal, {
      read: async () => {
        const { revision } = await context.store.scan({ range: prefixRange(key), limit: 0 }, { signal });
        const known = [...this.#records.keys()];
        const stored = await readSuspensions(parts.queue, transactions.prefix, { signal });
        for (const jobKey of known) await noteVersion(jobKey, stored.get(jobKey)?.version);
        return { key, revision };
      },
      onChanges: async (changes: readonly KeyChange[]) => {
        const versionOf = (change: KeyChange): number => (change.kind === "put" ? change.entry.version : 0);
        await Promise.all(
          changes.flatMap((change) => noteVersion(jobKeyOf(keys, changedKey(change)), versionOf(change)) ?? []),
        );
      },
    });
  }
}

/** The stored record of one suspension of one job. */
export class SuspensionRecord {
  readonly job: SuspendedJob;
  readonly #host: Host;
  readonly #key: string;
  #version = 1;
  /** Whether the worker itself is deleting the record, so that the watch can ignore the deletion. */
  #isEnding = false;

  constructor(host: Host, job: SuspendedJob) {
    this.job = job;
    this.#host = host;
    this.#key = suspensionKeyOf(host.parts.queue.keys, job.key);
  }

  async store(stored: StoredSuspension): Promise<void> {
    const key = this.#key;
    await this.job
      .write([{ kind: "set", key, value: JSON_CODEC.encode(stored) }], [isAbsent(key)])
      .catch((error: unknown) => {
        if (!isFull(error)) throw error;
        // In a full store the job is suspended without a record, and so counts as active.
        this.#version = 0;
      });
  }

  /** Deletes the record, so that the handler may go on. */
  async end(obeysPause: boolean): Promise<"ended" | "paused" | "lost"> {
    const unlessPaused = obeysPause ? [isAbsent(this.#host.parts.queue.keys.paused)] : [];
    this.#isEnding = true;
    for (;;) {
      if (await this.job.write([{ kind: "delete", key: this.#key }], [this.#isAsRead, ...unlessPaused])) return "ended";
      this.#isEnding = false;
      const { isLost, isPaused } = await this.read();
      if (isLost && (await this.#confirmLoss())) return "lost";
      if (isPaused && obeysPause) return "paused";
    }
  }

  /** Wraps the steps of an outcome that ends the suspension, in the form that `Outcome.replan` needs. */
  endingWith(steps: readonly TransactionOperation[]): TransactionOperation[] {
    this.#isEnding = true;
    const own = transaction([...steps, { kind: "delete", key: this.#key }], [exists(this.job.key), this.#isAsRead]);
    return [transaction([own])];
  }

  noteVersion(version: number): Promise<unknown> | undefined {
    if (version === this.#version || (this.#isEnding && version === 0)) return undefined;
    // The watch does not wait for the confirmation, so that one transaction can confirm the loss of many jobs.
    return this.read().then(({ isLost }) => isLost && void this.#confirmLoss().catch(this.#host.fail));
  }

  /** Reads what other clients have done to the job, and tells the job of its wakes. */
  async read(): Promise<{ readonly isLost: boolean; readonly isPaused: boolean }> {
    const { parts, leaving: signal } = this.#host;
    const { context, keys } = parts.queue;
    const [{ entries }, job] = await retryInOutage(context, signal, () =>
      Promise.all([
        context.store.getMulti({ keys: [this.#key, keys.paused, ...keys.wakesOf(this.job.key)] }, { signal }),
        lastUnder(parts.queue, this.job.key, { signal }),
      ]),
    );
    const [record, paused, ofSnooze, ofWaits] = entries;
    if (job !== undefined) this.job.onWakes(ofSnooze?.modRevision ?? 0, ofWaits?.modRevision ?? 0);
    this.#version = record?.version ?? 0;
    return { isLost: job === undefined, isPaused: paused !== undefined };
  }

  /**
   * Gives the job up if a transaction of the worker finds it gone. A read does not prove the loss: a job that is
   * rescued while it has no record is only moved, and the worker takes it back before its next transaction (QS2).
   */
  async #confirmLoss(): Promise<boolean> {
    const { job } = this;
    try {
      if (await job.write([emptyMove(this.#host.parts.queue.keys)], [exists(job.key)])) return false;
      job.onLost();
    } catch (error) {
      // A conflict means that the attempt is already over.
      if (!AspenError.isCode(error, "conflict")) throw error;
    }
    return true;
  }

  get #isAsRead(): Compare {
    return { key: this.#key, target: "version", operator: "=", number: this.#version };
  }
}
