/**
 * What one run of a transaction's function has read and wants to change.
 *
 * Invariants
 * QT1  `compares` hold only if every read, a scan included, would still return the same entries.
 * QT2  After `end`, the draft rejects every call: a change that came too late must not be lost silently.
 */
import {
  compareKeys,
  type KeyRange,
  type KeyValueEntry,
  type LeaseBinding,
  limits,
  type ReadLabel,
  type TransactionCommand,
  type TransactionOperation,
} from "@aspenjs/kv";
import { assertLeaseBinding, assertUserKey, blobReaderOf, integerOf, withWholeValues } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Context } from "@aspenjs/store-kit/internal/primitives";
import type { AddOptions } from "../job-options.ts";
import { type JobHashes, nameOf, needsPlan, type NewJob, type QueueParts } from "../queue-parts.ts";

interface Change {
  /** The last `set` or `delete` of the key. */
  readonly step: Extract<TransactionOperation, { readonly kind: "set" | "delete" }> | undefined;
  /** The sum of the `tx.add` calls for the key since that `set` or `delete`. */
  readonly amount: number | undefined;
}

type Pair = [key: string, value: Uint8Array];

const encoder = new TextEncoder();

export class Draft {
  readonly context: Context;
  readonly compares: TransactionCommand["compares"][number][] = [];
  /** Is called before each change, and may reject it by throwing. */
  onChange: (() => void) | undefined;
  /** Is called before each read, with its key or prefix, and may reject it by throwing. */
  onRead: ((name: string) => void) | undefined;
  /** In a handler's transaction, this is the id prefix of the job that ends with the commit. */
  ending: string | undefined;
  readonly jobs: NewJob[] = [];
  readonly #signal: () => AbortSignal;
  readonly #reads = new Map<string, Promise<Uint8Array | undefined>>();
  readonly #revisions = new Set<number>();
  readonly #changes = new Map<string, Change>();
  /** The latest log time of a read, and the earliest deadline of a key that a read has returned. */
  #logTimeMs = 0;
  #deadlineMs = Infinity;
  #scanned: Set<string> | undefined;
  #hasForgotten = false;
  #isEnded = false;

  /** @param signal returns the signal that aborts the transaction's reads */
  constructor(context: Context, signal: () => AbortSignal) {
    this.context = context;
    this.#signal = signal;
  }

  /** Whether all reads saw the store at one moment. One revision does not prove that, because a key expires without one. */
  get isConsistent(): boolean {
    return this.#revisions.size <= 1 && this.#logTimeMs < this.#deadlineMs;
  }

  /** Whether adding the jobs needs a read first, as with `replace`. `planJobs` then builds their writes. */
  get needsPlan(): boolean {
    return this.jobs.some((job) => needsPlan(job) || (this.ending !== undefined && nameOf(job) === this.ending));
  }

  /**
   * Returns the keys that the run has both read and changed, and the prefixes that it has scanned and changed a key in.
   * Two runs that share one of these conflict if they overlap, unlike two that only read it.
   */
  contested(): string[] {
    const keys = [...this.#changes.keys()];
    const prefixes = [...(this.#scanned ?? [])].filter((prefix) => keys.some((key) => key.startsWith(prefix)));
    return [...prefixes, ...keys.filter((key) => this.#reads.has(key))];
  }

  /**
   * Adds advice to a `batch_too_large` error if the transaction adds jobs. The store's own message does not say that
   * each job takes several of a transaction's items.
   */
  explain(error: unknown): unknown {
    if (this.jobs.length === 0 || !AspenError.isCode(error, "batch_too_large")) return error;
    const room =
      "It has room for about 1,000 jobs, 250 with an id, 110 with a group or 80 that replace others; use addMany";
    const message = `the transaction is too large with its ${this.jobs.length} jobs (${error.message}). ${room}`;
    return new AspenError(error.code, message, { details: error.details, cause: error });
  }

  /**
   * Ends the draft, which then rejects all calls.
   * @returns the operations that apply its changes
   */
  end(): TransactionOperation[] {
    this.#isEnded = true;
    const steps = this.keySteps();
    return this.needsPlan ? steps : [...steps, ...this.jobs.flatMap((job) => job.steps)];
  }

  /** Returns the operations that apply the changes of keys, without the jobs. */
  keySteps(): TransactionOperation[] {
    const steps: TransactionOperation[] = [];
    for (const [key, { step, amount }] of this.#changes) {
      if (step !== undefined) steps.push(step);
      if (amount !== undefined) steps.push({ kind: "add", key, amount });
    }
    return steps;
  }

  /**
   * Clears the cache of `get`, so that a handler sees current values after a sleep. The commit still fails if a key has
   * changed since it was first read.
   */
  forgetValues(): void {
    this.#hasForgotten = true;
    this.#reads.clear();
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    this.#assertOpen();
    this.onRead?.(key);
    const change = this.#changes.get(key);
    return changed(key, change?.step === undefined ? await this.#stored(key) : undefined, change);
  }

  async scan(prefix: string, limit: number): Promise<Pair[]> {
    this.#assertOpen();
    this.onRead?.(prefix);
    (this.#scanned ??= new Set()).add(prefix);
    const changes = [...this.#changes].filter(([key]) => key.startsWith(prefix));
    // One more key is read for each pending change, because each may delete one of the keys that the scan returns.
    const { stored, revision } = await this.#readRange(prefix, limit + changes.length);
    const values = new Map(stored);
    let lastKey: string | undefined;
    try {
      for (const [key, change] of changes) {
        const value = changed(key, values.get(key), change);
        if (value === undefined) values.delete(key);
        else values.set(key, value);
      }
      const pairs = [...values].sort(([left], [right]) => compareKeys(left, right)).slice(0, limit);
      // A scan that has reached its limit says nothing of later keys, so their changes are no conflict (QT7).
      lastKey = pairs[limit - 1]?.[0];
      return pairs;
    } catch (error) {
      // The error depends on what was read, which ends with the last stored key unless the read has reached the end.
      lastKey = stored[limit + changes.length - 1]?.[0];
      throw error;
    } finally {
      this.#noteRange(prefix, lastKey, stored, revision);
    }
  }

  put(key: string, value: Uint8Array, binding: LeaseBinding): void {
    assertLeaseBinding(binding);
    this.#change(key, { step: { kind: "set", key, value, ...binding }, amount: undefined });
  }

  delete(key: string): void {
    this.#change(key, { step: { kind: "delete", key }, amount: undefined });
  }

  add(key: string, amount: number): void {
    const before = this.#changes.get(key);
    this.#change(key, { step: before?.step, amount: (before?.amount ?? 0) + amount });
  }

  addJob<Job>(queue: QueueParts<Job>, data: Job, options: AddOptions | undefined, hashes?: JobHashes): void {
    const job = queue.newJob(data, options, hashes);
    this.#assertOpen();
    this.onChange?.();
    this.jobs.push(job);
  }

  #change(key: string, change: Change): void {
    this.#assertOpen();
    this.onChange?.();
    assertUserKey(key);
    this.#changes.set(key, change);
  }

  #stored(key: string): Promise<Uint8Array | undefined> {
    const read = this.#reads.get(key) ?? this.#read(key);
    this.#reads.set(key, read);
    return read;
  }

  async #read(key: string): Promise<Uint8Array | undefined> {
    const result = await this.context.store.get({ key }, { signal: this.#signal() });
    const { entry, revision } = result;
    this.#noteTime(result, [entry]);
    const compare = { key, target: "modRevision", operator: "=", number: entry?.modRevision ?? 0 } as const;
    // The condition of the first read suffices, and a loop that polls a key must not fill the transaction.
    const isRepeated = this.#hasForgotten && this.compares.some((each) => "key" in each && each.key === key);
    this.#noteRead(revision, ...(isRepeated ? [] : [compare]));
    return entry?.value;
  }

  /** Reads the first keys with the prefix, and returns them with the revision of the first page. */
  async #readRange(prefix: string, limit: number): Promise<{ stored: Pair[]; revision: number }> {
    const { store } = this.context;
    const options = { signal: this.#signal() };
    const all = { kind: "prefix", prefix } as const;
    const entries: KeyValueEntry[] = [];
    let firstRevision: number | undefined;
    let continuation: string | undefined;
    do {
      const request = { range: all, limit: Math.min(limits.scanLimitMax, limit - entries.length) };
      const page = await store.scan(continuation === undefined ? request : { ...request, continuation }, options);
      this.#noteRead(page.revision);
      this.#noteTime(page, page.entries);
      firstRevision ??= page.revision;
      entries.push(...(await this.#withValues(page.entries)));
      assertScanSize(entries.length);
      ({ continuation } = page);
    } while (continuation !== undefined && entries.length < limit);
    return { stored: entries.map(({ key, value }) => [key, value]), revision: firstRevision };
  }

  /**
   * Records two conditions that hold only while the keys with the prefix, up to `lastKey`, are unchanged (QT1). None may
   * be newer than the read, which detects changed and added keys, and the count must be the same, which detects
   * deletions.
   */
  #noteRange(prefix: string, lastKey: string | undefined, stored: readonly Pair[], revision: number): void {
    const entries = lastKey === undefined ? stored : stored.filter(([key]) => compareKeys(key, lastKey) <= 0);
    const range: KeyRange =
      lastKey === undefined ? { kind: "prefix", prefix } : { kind: "range", start: prefix, end: `${lastKey}\u0000` };
    this.#noteRead(
      revision,
      { range, target: "newestModRevision", operator: "<", number: revision + 1 },
      { range, target: "count", operator: "=", number: entries.length },
    );
  }

  /**
   * Fills in large values, of which a scan returns only a reference. A store without `readBlob` is asked with `get`.
   */
  async #withValues(entries: readonly KeyValueEntry[]): Promise<readonly KeyValueEntry[]> {
    const readBlob = blobReaderOf(this.context.store);
    if (readBlob !== undefined) return withWholeValues(entries, readBlob, { signal: this.#signal() });
    const whole: KeyValueEntry[] = [];
    for (const entry of entries) {
      const value = entry.blob === undefined ? entry.value : await this.#stored(entry.key);
      // If the key was deleted since the scan, any value will do, because the commit fails with a conflict.
      whole.push({ ...entry, value: value ?? entry.value });
    }
    return whole;
  }

  /**
   * Records the conditions of a read, unless the draft has ended: a read that was not awaited must not change the
   * commit.
   */
  #noteRead(revision: number, ...compares: TransactionCommand["compares"]): void {
    if (this.#isEnded) return;
    this.#revisions.add(revision);
    this.compares.push(...compares);
  }

  /** A read that does not tell its log time counts as later than every deadline. */
  #noteTime({ logTimeMs = Number.MAX_SAFE_INTEGER }: ReadLabel, entries: readonly (KeyValueEntry | undefined)[]): void {
    if (this.#isEnded) return;
    this.#logTimeMs = Math.max(this.#logTimeMs, logTimeMs);
    for (const entry of entries) this.#deadlineMs = Math.min(this.#deadlineMs, entry?.expiry?.deadlineMs ?? Infinity);
  }

  #assertOpen(): void {
    if (!this.#isEnded) return;
    throw new AspenError("invalid_request", "the transaction has ended; await all work before its function returns");
  }
}

function changed(key: string, stored: Uint8Array | undefined, change: Change | undefined): Uint8Array | undefined {
  if (change === undefined) return stored;
  const { step, amount } = change;
  let value = stored;
  if (step !== undefined) value = step.kind === "set" ? step.value : undefined;
  if (amount === undefined) return value;
  const number = value === undefined ? 0 : integerOf(value);
  if (number !== undefined) return encoder.encode(String(number + amount));
  throw new AspenError("conflict", "the value to add to is not an integer in decimal digits", { details: { key } });
}

/** Limits the size of a scan in a transaction, because the commit has to check each of its keys again. */
function assertScanSize(count: number): void {
  const max = limits.comparedKeysMax;
  if (count <= max) return;
  throw new AspenError("batch_too_large", `a transaction scans at most ${max} keys; pass a limit`, {
    details: { max },
  });
}
