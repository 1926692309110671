/**
 * A memtable holds the changed keys that were not flushed yet. It lies in front of the "table below", which is an older
 * memtable or the state file. Reads see both as one table.
 *
 * Invariants
 * MM1  A key has a row here exactly when its entry differs from the one below, or was set or deleted since.
 * MM2  The keys of this table are those below, without `hidden` and with `added`. Both sets know the deadlines of their
 *      keys, so a key that is deleted or has a deadline, here or below, is hidden below and added again. Counts and
 *      scans rely on it, so no key may change below while this table is in front of it. A key whose deadline has only
 *      become later joins the sets when a read reaches its deadline below. Until then, both deadlines give the same answer.
 * MM3  The entry below a row is never read: it may be damaged, and is about to be replaced.
 */
import { compareKeys, type KeyDeadline, type KeyValueEntry, type LeaseId } from "@aspenjs/kv";
import { assert, MinHeap } from "@aspenjs/runtime/internal";
import type { EntryOrder, KeyBounds, KeyValueTable } from "@aspenjs/kv-rules";
import { deadlineOf, DeadlineQueue, NEVER, SortedKeys } from "@aspenjs/kv-rules/internal";
import { DeletedRuns, type ScannedTables } from "./deleted-runs.ts";
import type { EntryCache } from "./entry-cache.ts";
import { EntryRecords, HAS_LEASE, IS_BELOW, IS_DELETED, IS_HIDING, LEASE_ID, recordBytes } from "./entry-records.ts";
import { hashOf } from "./key-hash.ts";
import { RowMemory, type RowMemoryPool, type RowPiece } from "./row-memory.ts";

export interface TableOrder extends EntryOrder {
  /**
   * Tells which keys have a newer entry in a memtable. Their older entries are returned without values, and unverified.
   */
  readonly isReplaced?: (key: string) => boolean;
}

/** What a memtable needs of the table that it lies in front of, which is an older memtable or the state file. */
export interface TableBelow extends Pick<KeyValueTable, "get" | "count" | "leaseKeys"> {
  peek(key: string): KeyValueEntry | undefined;
  entriesIn(bounds: KeyBounds, order: TableOrder, entriesMax: number): Iterable<KeyValueEntry>;
  /** @param isReplaced tells which keys to leave out. It must keep doing so for them in later calls. */
  firstDeadlines(countMax: number, byMs: number, isReplaced: (key: string) => boolean): readonly KeyDeadline[];
}

const EMPTY = new Uint8Array();
/** A value that grows gets spare room, so that it does not need a new record each time. */
const GROWTH_FACTOR = 1.25;

export class Memtable implements KeyValueTable, TableBelow {
  #below: TableBelow;
  /** The cache gets every change too, so that it is up to date when this memtable has been flushed. */
  readonly #cache: EntryCache | undefined;
  /** The memtable's rows. A row is identified by its position in this memory, and 0 stands for no row. */
  readonly #rows: EntryRecords<RowMemory>;
  rowCount = 0;
  /** How many of the rows change or delete a key that the table below has. */
  replacedCount = 0;
  readonly #added = new SortedKeys();
  readonly #hidden = new SortedKeys();
  /** The renewed keys that are not in the sets yet, with their deadlines below. Leaving them out makes a renewal much cheaper. */
  readonly #renewed = new Map<string, number>();
  readonly #renewedOrder = new MinHeap<KeyDeadline>((left, right) => left.deadlineMs < right.deadlineMs);
  readonly #deadlines = new DeadlineQueue();
  readonly #deletedRuns = new DeletedRuns();
  /**
   * The keys of this memtable that are bound to each lease. A single key, the usual case, is stored without a `Set`.
   */
  readonly #keysByLease = new Map<LeaseId, string | Set<string>>();
  /**
   * These fields remember the last lookup: the key, its row, and whether and until when the table below has it. That saves a
   * second lookup, because commands read a key before they change it.
   */
  #readKey: string | undefined;
  #readRow = 0;
  #isReadBelow = false;
  #belowDeadlineMs = Infinity;

  /** @param expectedCount about how many keys will change */
  constructor(below: TableBelow, cache?: EntryCache, expectedCount?: number, pool?: RowMemoryPool) {
    this.#rows = new EntryRecords(new RowMemory(pool), expectedCount);
    this.#below = below;
    this.#cache = cache;
  }

  /** No row has an earlier deadline, unless a later memtable has replaced it. */
  get deadlineFloorMs(): number {
    return this.#deadlines.floorMs;
  }

  /** About what the rows take in memory. */
  get byteLength(): number {
    return this.#rows.memory.byteLength;
  }

  /** Replaces the table below this memtable by one with the same entries, such as the file after a flush. */
  moveTo(below: TableBelow): void {
    this.#below = below;
  }

  get(key: string): KeyValueEntry | undefined {
    const row = this.#rows.find(key);
    if (row === 0) return this.#noteBelow(key, this.#below.get(key));
    return this.#noteRow(key, row) ? this.#rows.read(row, key) : undefined;
  }

  peek(key: string): KeyValueEntry | undefined {
    const row = this.#rows.find(key);
    if (row === 0) return this.#noteBelow(key, this.#below.peek(key));
    return this.#noteRow(key, row) ? this.#rows.view(row, key) : undefined;
  }

  put(entry: KeyValueEntry): void {
    const { key } = entry;
    if (this.#readKey !== key) this.peek(key);
    const row = this.#readRow;
    const deadlineMs = deadlineOf(entry);
    const isHeld = row !== 0 && !this.#rows.hasFlag(row, IS_DELETED);
    const wasHiding = row !== 0 && this.#rows.hasFlag(row, IS_HIDING);
    const oldDeadlineMs = isHeld ? this.#rows.deadlineAt(row) : Infinity;
    if (isHeld) this.#unbind(key, row);
    if (row !== 0 && this.#rows.canHold(row, entry)) this.#rows.replace(row, entry);
    else {
      if (row !== 0) this.#removeRow(row);
      this.#addRow(entry, row === 0 ? 1 : GROWTH_FACTOR, wasHiding);
    }
    const renewedFromMs = wasHiding ? this.#renewed.get(key) : undefined;
    if (renewedFromMs !== undefined) {
      if (deadlineMs < renewedFromMs) this.#listRenewed(key);
    } else if (isHeld && (wasHiding || !this.#isReadBelow)) {
      if (deadlineMs !== oldDeadlineMs) this.#added.setDeadline(key, deadlineMs);
    } else if (wasHiding || !this.#isReadBelow) this.#added.add(key, deadlineMs);
    else if (Math.min(deadlineMs, this.#belowDeadlineMs) < Infinity) {
      this.#rows.setFlag(this.#readRow, IS_HIDING);
      this.#renewed.set(key, this.#belowDeadlineMs);
      if (deadlineMs < this.#belowDeadlineMs) this.#listRenewed(key);
      else this.#renewedOrder.add({ key, deadlineMs: this.#belowDeadlineMs });
    }
    if (deadlineMs < Infinity && deadlineMs !== oldDeadlineMs) this.#deadlines.add({ key, deadlineMs });
    this.#bind(key, entry.leaseId);
    this.#cache?.put(entry);
  }

  delete(key: string): void {
    if (this.#readKey !== key) this.peek(key);
    const row = this.#readRow;
    if (row === 0 ? !this.#isReadBelow : this.#rows.hasFlag(row, IS_DELETED)) return;
    this.#cache?.delete(key);
    if (row !== 0) this.#unbind(key, row);
    if (!this.#isReadBelow) {
      this.#removeRow(row);
      return this.#added.delete(key);
    }
    if (row === 0) this.#addRow(nameOf(key), 1, false);
    this.#listRenewed(key);
    if (this.#rows.hasFlag(this.#readRow, IS_HIDING)) this.#added.delete(key);
    else this.#hidden.add(key, this.#belowDeadlineMs);
    this.#rows.setFlag(this.#readRow, IS_HIDING | IS_DELETED);
  }

  /** Moves a key from `renewed` into both sets, if it is there. */
  #listRenewed(key: string): void {
    const belowMs = this.#renewed.get(key);
    if (belowMs === undefined) return;
    this.#renewed.delete(key);
    this.#hidden.add(key, belowMs);
    this.#added.add(key, this.#rows.deadlineAt(this.#rows.find(key)));
  }

  #listRenewedBy(expiredByMs: number): void {
    for (const { key } of this.#renewedOrder.takeWhile(({ deadlineMs }) => deadlineMs <= expiredByMs)) {
      this.#listRenewed(key);
    }
  }

  #noteBelow(key: string, entry: KeyValueEntry | undefined): KeyValueEntry | undefined {
    this.#readKey = key;
    this.#readRow = 0;
    this.#isReadBelow = entry !== undefined;
    this.#belowDeadlineMs = deadlineOf(entry);
    return entry;
  }

  /** Remembers the result of a lookup. Returns whether the row has an entry, and not a tombstone. */
  #noteRow(key: string, row: number): boolean {
    this.#readKey = key;
    this.#readRow = row;
    this.#isReadBelow = this.#rows.hasFlag(row, IS_BELOW);
    // An entry below that has a deadline is hidden already (MM2).
    this.#belowDeadlineMs = Infinity;
    return !this.#rows.hasFlag(row, IS_DELETED);
  }

  #addRow(entry: KeyValueEntry, roomFactor: number, isHiding: boolean): void {
    this.#readRow = this.#rows.memory.take(recordBytes(entry) * roomFactor, hashOf(entry.key));
    this.#rows.add(this.#readRow, entry, (this.#isReadBelow ? IS_BELOW : 0) | (isHiding ? IS_HIDING : 0));
    this.replacedCount += Number(this.#isReadBelow);
    this.rowCount += 1;
  }

  #removeRow(row: number): void {
    this.#rows.remove(row);
    this.#readRow = 0;
    this.replacedCount -= Number(this.#isReadBelow);
    this.rowCount -= 1;
  }

  #isHidden(key: string): boolean {
    const row = this.#rows.find(key);
    return row !== 0 && this.#rows.hasFlag(row, IS_HIDING) && !this.#renewed.has(key);
  }

  #has(key: string): boolean {
    return this.#rows.find(key) !== 0;
  }

  count(bounds: KeyBounds, expiredByMs: number = NEVER): number {
    this.#listRenewedBy(expiredByMs);
    const changeCount = this.#added.count(bounds, expiredByMs) - this.#hidden.count(bounds, expiredByMs);
    return this.#below.count(bounds, expiredByMs) + changeCount;
  }

  firstDeadlines(countMax: number, byMs: number, isReplaced?: (key: string) => boolean): readonly KeyDeadline[] {
    const below = this.#below.firstDeadlines(countMax, byMs, (key) => this.#has(key) || isReplaced?.(key) === true);
    const own = this.#deadlines.first(countMax, byMs, ({ key, deadlineMs }) => {
      const row = this.#rows.find(key);
      const isHeld = row !== 0 && !this.#rows.hasFlag(row, IS_DELETED);
      return isHeld && this.#rows.deadlineAt(row) === deadlineMs && isReplaced?.(key) !== true;
    });
    return [...below, ...own].sort((left, right) => left.deadlineMs - right.deadlineMs).slice(0, countMax);
  }

  *entriesIn(bounds: KeyBounds, order: TableOrder, entriesMax: number): Generator<KeyValueEntry> {
    let left = entriesMax;
    if (left === 0) return;
    const { reverse, keysOnly, namesOnly = false, isReplaced, expiredByMs = NEVER } = order;
    this.#listRenewedBy(expiredByMs);
    const added = reverse ? this.#added.descending(bounds, expiredByMs) : this.#added.ascending(bounds, expiredByMs);
    let next = added.next();
    const orderBelow = {
      reverse,
      keysOnly,
      namesOnly,
      expiredByMs,
      isReplaced: (key: string) => namesOnly || this.#has(key) || isReplaced?.(key) === true,
    };
    const deletedCount = this.#hidden.count(bounds, expiredByMs);
    const belowMax = Math.min(Number.MAX_SAFE_INTEGER, entriesMax + deletedCount);
    const read = (part: KeyBounds) => this.#below.entriesIn(part, orderBelow, belowMax);
    const remaining = deletedCount === 0 ? read(bounds) : this.#withoutHidden(bounds, reverse, expiredByMs, read);
    for (const below of remaining) {
      while (next.done !== true && compareKeys(next.value, below.key) < 0 !== reverse) {
        yield this.#held(next.value, order);
        left -= 1;
        if (left === 0) return;
        next = added.next();
      }
      yield !namesOnly && this.#has(below.key) ? this.#held(below.key, order) : below;
      left -= 1;
      if (left === 0) return;
    }
    for (; next.done !== true && left > 0; next = added.next()) {
      yield this.#held(next.value, order);
      left -= 1;
    }
  }

  #withoutHidden(
    bounds: KeyBounds,
    isReverse: boolean,
    expiredByMs: number,
    read: ScannedTables["read"],
  ): Iterable<KeyValueEntry> {
    return this.#deletedRuns.remaining(bounds, isReverse, {
      expiredByMs,
      read,
      isDeleted: (key) => this.#isHidden(key),
      deletedIn: (part) =>
        isReverse ? this.#hidden.descending(part, expiredByMs) : this.#hidden.ascending(part, expiredByMs),
      countBelow: (part) => this.#below.count(part, expiredByMs),
    });
  }

  leaseKeys(leaseId: LeaseId, keysMax: number): readonly string[] {
    if (keysMax === 0) return [];
    const below = this.#below.leaseKeys(leaseId, keysMax + this.rowCount).filter((key) => !this.#has(key));
    const held = this.#keysByLease.get(leaseId);
    if (held === undefined) return below.slice(0, keysMax);
    return [...below, ...(typeof held === "string" ? [held] : held)].sort(compareKeys).slice(0, keysMax);
  }

  /** Returns the buffers with all rows, for the thread that flushes them. The memtable must not change afterwards. */
  pieces(): readonly RowPiece[] {
    return this.#rows.memory.all();
  }

  /** Returns the rows' memory to its pool. Neither this memtable nor the result of `pieces` may be used afterwards. */
  release(): void {
    this.#rows.memory.release();
  }

  #held(key: string, { keysOnly, namesOnly }: EntryOrder): KeyValueEntry {
    if (namesOnly === true) return nameOf(key);
    const row = this.#rows.find(key);
    assert(row !== 0, "MM2: an added key has a row");
    return keysOnly ? this.#rows.withoutValue(row, key) : this.#rows.read(row, key);
  }

  #bind(key: string, leaseId: LeaseId | undefined): void {
    if (leaseId === undefined) return;
    const keys = this.#keysByLease.get(leaseId);
    if (keys === undefined) this.#keysByLease.set(leaseId, key);
    else if (typeof keys === "string") this.#keysByLease.set(leaseId, new Set([keys, key]));
    else keys.add(key);
  }

  #unbind(key: string, row: number): void {
    if (!this.#rows.hasFlag(row, HAS_LEASE)) return;
    const leaseId = this.#rows.memory.number(row, LEASE_ID);
    const keys = this.#keysByLease.get(leaseId);
    if (typeof keys === "object") keys.delete(key);
    if (typeof keys === "string" || keys?.size === 0) this.#keysByLease.delete(leaseId);
  }
}

function nameOf(key: string): KeyValueEntry {
  return { key, value: EMPTY, createRevision: 0, modRevision: 0, version: 0 };
}
