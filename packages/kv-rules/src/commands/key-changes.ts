import {
  compareKeys,
  limits,
  type KeyChange,
  type KeyDeadline,
  type KeyValueEntry,
  type KeyValuePair,
  type LeaseBinding,
  type Revision,
  type WriteRefusal,
} from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { deadlineOf, entryAt, LiveKeys, NEVER } from "../expiry/live-keys.ts";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import { expiryAfter, KeyLeases } from "../leases/key-leases.ts";
import type { LeaseTable, SavedLease } from "../leases/lease-table.ts";

/** Receives the changes of each revision, to keep them as the history for watches. */
export interface ChangeRecorder {
  /**
   * If the previous entries of a revision have more bytes of keys and values than this, the recorder keeps none of
   * them.
   */
  readonly previousBytesMax?: number;
  /** Whether `record` copies the values, so that the caller may pass views of memory that it reuses. @internal */
  readonly copiesChanges?: boolean;
  /**
   * @param changes what is different after the revision: each key once, in key order
   * @param touches the other keys that have only got a later deadline, in key order. Watches do not hear of them.
   */
  record(revision: Revision, logTimeMs: number, changes: readonly KeyChange[], touches?: readonly KeyDeadline[]): void;
}

/** The state that a command runs on, and where the command stands in the log. */
export interface ChangeContext {
  readonly table: KeyValueTable;
  readonly leases: LeaseTable;
  readonly history: ChangeRecorder;
  /** The store's revision before the command. */
  readonly revision: Revision;
  /** The index of the entry that holds the command. New leases take their numbers from it. */
  readonly index: LogIndex;
  readonly logTimeMs: number;
  /** Whether the table is known to have write level 7, which saves reading that. @internal */
  readonly hasDeadlines?: boolean;
  /**
   * Compares values by their bytes, as `Buffer.compare` does. This package imports no module of Node.js, so without
   * this function it uses a loop, which takes 50 times as long for a value of 1 MiB.
   */
  readonly compareBytes?: (left: Uint8Array, right: Uint8Array) => number;
}

export interface Refused {
  readonly kind: "refused";
  readonly reason: WriteRefusal;
}

type SetOutcome = { readonly kind: "set"; readonly previous: KeyValueEntry | undefined } | Refused;
type Lifetime = { readonly [Name in "leaseId" | "expiry"]?: KeyValueEntry[Name] | undefined };

/** One change of one key. A command may change a key several times. */
export interface KeyStep {
  readonly key: string;
  readonly previous: KeyValueEntry | undefined;
  readonly entry: KeyValueEntry | undefined;
  /** Whether the step is a `touch`, which changes only the deadline, and which watches do not report. */
  readonly isTouch?: boolean;
}

interface UndoableStep extends KeyStep {
  /** The lease of the key's earlier time to live, if this change has ended one. Undoing the change restores it. */
  readonly ended?: SavedLease | undefined;
  /** Whether this change has given the key a time to live. Undoing the change ends a lease that was granted for it. */
  readonly isGranted?: boolean;
}

const NO_VALUE = new Uint8Array();

/**
 * Makes the changes of one command, and counts them and its results against the limits. Changes take effect at once, so
 * that later operations of the command see them; all of them have the same revision. In the end the caller keeps them
 * all, or undoes them all when the command is refused.
 */
export class KeyChanges {
  /** How many keys the command has deleted or moved by ranges. */
  rangedKeyCount = 0;
  /** How many keys the command's range compares have read. */
  comparedKeyCount = 0;
  /** How many keys the command's `append` steps have created. */
  appendedCount = 0;
  /**
   * How many "lines" (keys that differ only in their timestamp suffix) the command's `move` steps have skipped, because
   * the first key of the line was not due yet.
   */
  passedLineCount = 0;
  /** The keys as the command sees them. */
  readonly keys: LiveKeys;
  readonly leases: KeyLeases;
  /** The expired entries that the command has overwritten. Its changes must then be undone (AX2). */
  readonly overwritten: KeyValueEntry[] = [];
  readonly #context: ChangeContext;
  readonly #steps: UndoableStep[] = [];
  readonly #isUndoable: boolean;
  #returnedCount = 0;
  #returnedBytes = 0;
  #previousBytes = 0;

  /** @param isUndoable whether the command may have to be undone after its first change */
  constructor(context: ChangeContext, isUndoable: boolean) {
    this.#context = context;
    this.keys = new LiveKeys(context.table, context.logTimeMs, context.hasDeadlines);
    this.leases = new KeyLeases(context);
    this.#isUndoable = isUndoable;
  }

  /** The store's revision after the changes so far. */
  get revision(): Revision {
    return this.#steps.length === 0 ? this.#context.revision : this.#context.revision + 1;
  }

  get count(): number {
    return this.#steps.length;
  }

  /**
   * Counts an entry into the result of the command. Every replica keeps results in its session table, so they are
   * bounded.
   * @returns `false`, and counts nothing, if the result has no room for it
   */
  addToResult({ key, value }: KeyValuePair): boolean {
    const byteLength = this.#returnedBytes + utf8ByteLength(key) + value.byteLength;
    if (this.#returnedCount >= limits.resultEntriesMax || byteLength > limits.resultBytesMax) return false;
    this.#returnedCount += 1;
    this.#returnedBytes = byteLength;
    return true;
  }

  /** Moves an entry to another key, and returns the new entry. It keeps its lease or its deadline. */
  rename(previous: KeyValueEntry, key: string): KeyValueEntry {
    const { table, revision } = this.#context;
    const entry = entryOf(key, previous.value, revision + 1, revision + 1, previous.version + 1, previous);
    table.delete(previous.key);
    this.#steps.push({ key: previous.key, previous, entry: undefined });
    if (this.#toOverwrite(key) !== undefined) this.delete(key);
    table.put(entry);
    this.#steps.push({ key, previous: undefined, entry });
    return entry;
  }

  set(key: string, value: Uint8Array, binding: LeaseBinding = {}): SetOutcome {
    const { table, revision } = this.#context;
    const own = binding.ttlMs === undefined ? undefined : this.#ownLifetime(binding.ttlMs);
    const previous = this.#toOverwrite(key);
    const isKept = binding.keepLifetime === true;
    const ended = isKept ? undefined : this.leases.release(previous);
    const lifetime = isKept ? previous : (own ?? this.#bind(binding));
    if (lifetime !== undefined && "reason" in lifetime) {
      this.leases.rebind(previous, ended);
      return lifetime;
    }
    const createRevision = previous?.createRevision ?? revision + 1;
    const entry = entryOf(key, value, createRevision, revision + 1, (previous?.version ?? 0) + 1, lifetime);
    table.put(entry);
    this.#steps.push({ key, previous: this.#needed(previous), entry, ended, isGranted: binding.ttlMs !== undefined });
    return { kind: "set", previous };
  }

  /** Starts the key's own time to live again if that is `ttlMs`, and returns whether it is. */
  touch(key: string, ttlMs: number): boolean {
    const previous = this.keys.get(key);
    if (previous?.expiry?.ttlMs !== ttlMs || this.keys.expiredByMs === NEVER) return false;
    const entry = { ...previous, expiry: expiryAfter(ttlMs, this.#context.logTimeMs) };
    this.#context.table.put(entry);
    this.#steps.push({ key, previous, entry, isTouch: true });
    return true;
  }

  /** Returns the deleted entry, if there was one. */
  delete(key: string): KeyValueEntry | undefined {
    const previous = this.keys.get(key);
    if (previous === undefined) return undefined;
    this.#context.table.delete(key);
    const ended = this.leases.release(previous);
    this.#steps.push({ key, previous: this.#needed(previous), entry: undefined, ended });
    return previous;
  }

  /** Commits the command's changes: stores the next free lease number, and records the changes in the history. */
  keep(): void {
    const { history, logTimeMs } = this.#context;
    this.leases.keep();
    if (this.#steps.length === 0) return;
    const { changes, touches } = netChanges(this.#steps);
    history.record(this.revision, logTimeMs, changes, touches);
  }

  /**
   * Restores the keys and leases that the command has changed. The history needs no undoing, because only `keep` writes
   * to it.
   */
  undo(): void {
    assert(
      this.#isUndoable || this.#steps.length === 0,
      "a command that cannot be undone is refused before it changes",
    );
    const { table } = this.#context;
    for (const { key, previous, entry, ended, isGranted = false } of this.#steps.splice(0).reverse()) {
      this.leases.unbind(entry, isGranted);
      if (previous === undefined) table.delete(key);
      else table.put(previous);
      this.leases.rebind(previous, ended);
    }
    for (const entry of this.overwritten) table.put(entry);
  }

  /** Reads a key that the command is about to set. */
  #toOverwrite(key: string): KeyValueEntry | undefined {
    const stored = this.#context.table.get(key);
    const entry = entryAt(stored, this.keys.expiredByMs);
    if (stored !== undefined && entry === undefined) this.overwritten.push(stored);
    return entry;
  }

  /** Returns what an entry gets for a time to live, or `undefined` below write level 2, where `#bind` grants a lease. */
  #ownLifetime(durationMs: number): Lifetime | undefined {
    const expiry = expiryAfter(durationMs, this.#context.logTimeMs);
    if (this.keys.expiredByMs !== NEVER) return { expiry };
    const leaseId = this.leases.takeNumber();
    return leaseId === undefined ? undefined : { leaseId, expiry };
  }

  /**
   * Returns the previous entry to remember, without its value if neither `undo` nor the history will need that. The
   * values of a whole range may not fit in memory together. Values are dropped only beyond the history's limit, so the
   * history still sees that it must drop all previous entries.
   */
  #needed(previous: KeyValueEntry | undefined): KeyValueEntry | undefined {
    const { history, revision } = this.#context;
    if (this.#isUndoable || previous === undefined || previous.modRevision > revision) return previous;
    if (this.#previousBytes > (history.previousBytesMax ?? Infinity)) return { ...previous, value: NO_VALUE };
    this.#previousBytes += utf8ByteLength(previous.key) + previous.value.byteLength;
    return previous;
  }

  /** Binds a key to the lease that the command names or, for a time to live, to a new lease in the lease table. */
  #bind({ leaseId: named, ttlMs }: LeaseBinding): Lifetime | Refused {
    const { leases } = this.#context;
    let leaseId = named;
    if (ttlMs !== undefined) {
      const outcome = this.leases.grant(undefined, Math.max(ttlMs, limits.leaseTtlMsMin), true);
      if (outcome.kind === "refused") return outcome;
      leaseId = outcome.leaseId;
    } else if (leaseId !== undefined) {
      // No command may bind a key to the lease of another key's time to live, which belongs to that key alone (AL4).
      if (leases.find(leaseId)?.isOwnedByKey !== false) return { kind: "refused", reason: "leaseNotFound" };
      if (leases.keyCount(leaseId) >= limits.changedKeysMax) return { kind: "refused", reason: "tooManyKeys" };
    }
    if (leaseId !== undefined) leases.bind(leaseId);
    return { leaseId };
  }
}

export function entryOf(
  key: string,
  value: Uint8Array,
  createRevision: Revision,
  modRevision: Revision,
  version: number,
  lifetime: Lifetime | undefined,
): KeyValueEntry {
  const leaseId = lifetime?.leaseId;
  const expiry = lifetime?.expiry;
  if (leaseId !== undefined) {
    return { key, value, createRevision, modRevision, version, leaseId, ...(expiry && { expiry }) };
  }
  if (expiry === undefined) return { key, value, createRevision, modRevision, version };
  return { key, value, createRevision, modRevision, version, expiry };
}

/** The difference that all steps make together: each key once, in key order. */
export function netChanges(steps: readonly KeyStep[]): { changes: KeyChange[]; touches: KeyDeadline[] } {
  // The sort is stable, so the steps of one key stay in their order.
  const sorted = steps.length === 1 ? steps : steps.toSorted((left, right) => compareKeys(left.key, right.key));
  const changes: KeyChange[] = [];
  const touches: KeyDeadline[] = [];
  for (let position = 0; position < sorted.length; position += 1) {
    const { key, previous } = sorted[position] as KeyStep;
    let isTouch = sorted[position]?.isTouch === true;
    for (; sorted[position + 1]?.key === key; position += 1) isTouch &&= sorted[position + 1]?.isTouch === true;
    const { entry } = sorted[position] as KeyStep;
    if (isTouch) touches.push({ key, deadlineMs: deadlineOf(entry) });
    else if (entry !== undefined) {
      changes.push(previous === undefined ? { kind: "put", entry } : { kind: "put", entry, previous });
    } else if (previous !== undefined) changes.push({ kind: "delete", key, previous });
  }
  return { changes, touches };
}
