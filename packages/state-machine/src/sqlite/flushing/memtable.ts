/**
 * Changes of keys that the table below does not have yet. Reads see both as one table.
 *
 * Invariants
 * MM1  A key has a row here exactly when its entry differs from the one below, or was set or deleted since.
 * MM2  `#added` has the keys that exist here and not below, and `#deleted` those that exist below and not here. Counts
 *      and scans rely on it, so no key may be added or deleted below while this table is in front of it.
 * MM3  The entry below a row is never read: it may be damaged, and is about to be replaced.
 */
import { assert, compareKeys, type KeyValueEntry, type LeaseId } from "@aspenjs/api";
import { SortedKeys, type EntryOrder, type KeyBounds, type KeyValueTable } from "@aspenjs/api/rules";
import type { EntryCache } from "../entry-memory/entry-cache.ts";
import { ChangedRows, savedRowsIn, type SavedRow } from "./changed-rows.ts";
import type { RowMemoryPool, RowPiece } from "./row-memory.ts";

export interface TableOrder extends EntryOrder {
  /** Entries of these keys come without their values, unchecked. */
  readonly isReplaced?: (key: string) => boolean;
}

/** What a memtable reads of the table below. */
export interface TableBelow extends Pick<KeyValueTable, "get" | "count" | "leaseKeys"> {
  peek(key: string): KeyValueEntry | undefined;
  entriesIn(bounds: KeyBounds, order: TableOrder, entriesMax: number): Iterable<KeyValueEntry>;
  /** Where the state file has the entry that was returned last by its key. Zero when that is not known. */
  readonly readRowId: number;
}

const EMPTY = new Uint8Array();

export class Memtable implements KeyValueTable, TableBelow {
  #below: TableBelow;
  /** Of the lowest table. Its entries for keys that have a row here are not read. */
  readonly #cache: EntryCache | undefined;
  readonly #rows: ChangedRows;
  readonly #added = new SortedKeys();
  readonly #deleted = new SortedKeys();
  readonly #keysByLease = new Map<LeaseId, Set<string>>();
  /** While saved changes are adopted: keys that were added and deleted, and have no row. */
  readonly #absentBelow = new Set<string>();
  /**
   * The last key that was read, with its row. Without a row, the row id of its entry below, or `undefined` when there is
   * none. Commands read a key before they change it.
   */
  #readKey: string | undefined;
  #readRow = 0;
  #readBelow: number | undefined;

  /** @param expectedCount about how many keys will change */
  constructor(below: TableBelow, cache?: EntryCache, expectedCount?: number, pool?: RowMemoryPool) {
    this.#rows = new ChangedRows(expectedCount, pool);
    this.#below = below;
    this.#cache = cache;
  }

  get rowCount(): number {
    return this.#rows.count;
  }

  /** How many keys were added or deleted. */
  get keyChangeCount(): number {
    return this.#added.size + this.#deleted.size;
  }

  /** The keys that are bound to each lease here. */
  get keysByLease(): ReadonlyMap<LeaseId, ReadonlySet<string>> {
    return this.#keysByLease;
  }

  /** About what the rows take in memory. */
  get byteLength(): number {
    return this.#rows.byteLength;
  }

  /** Of the rows that the next flush saves. */
  get unsavedByteLength(): number {
    return this.#rows.unsavedByteLength;
  }

  get readRowId(): number {
    return this.#readRow === 0 ? (this.#readBelow ?? 0) : this.#rows.rowIdAt(this.#readRow);
  }

  /** @param below has the same entries as the present table below */
  moveTo(below: TableBelow): void {
    this.#below = below;
  }

  get(key: string): KeyValueEntry | undefined {
    const row = this.#rows.find(key);
    const entry = row === 0 ? this.#below.get(key) : this.#rows.entryAt(row, key);
    this.#noteRead(key, row, entry !== undefined);
    return entry;
  }

  peek(key: string): KeyValueEntry | undefined {
    const row = this.#rows.find(key);
    const entry = row === 0 ? this.#below.peek(key) : this.#rows.viewAt(row, key);
    this.#noteRead(key, row, entry !== undefined);
    return entry;
  }

  put(entry: KeyValueEntry): void {
    const { key } = entry;
    if (this.#readKey !== key) this.peek(key);
    const row = this.#readRow;
    if (row === 0) {
      this.#readRow = this.#rows.add(entry, this.#readBelow, true);
      if (this.#readBelow === undefined) this.#added.add(key);
      // Its memory was just read. Later that would take longer.
      this.#cache?.put(entry, this.#readBelow ?? 0);
    } else {
      if (this.#rows.isDeletedAt(row)) this.#deleted.delete(key);
      else this.#unbind(key, row);
      this.#readRow = this.#rows.replace(row, entry);
    }
    this.#bind(key, entry.leaseId);
  }

  delete(key: string): void {
    if (this.#readKey !== key) this.peek(key);
    this.#deleteRow(key);
    // After the read, which may have put it there.
    this.#cache?.delete(key);
  }

  #noteRead(key: string, row: number, exists: boolean): void {
    this.#readKey = key;
    this.#readRow = row;
    this.#readBelow = row === 0 && exists ? this.#below.readRowId : undefined;
  }

  #deleteRow(key: string): void {
    const row = this.#readRow;
    if (row === 0) {
      if (this.#readBelow === undefined) return;
      this.#readRow = this.#rows.addDeleted(key, this.#readBelow);
      this.#deleted.add(key);
      return;
    }
    if (this.#rows.isDeletedAt(row)) return;
    this.#unbind(key, row);
    if (this.#rows.isBelowAt(row)) {
      this.#readRow = this.#rows.delete(row, key);
      this.#deleted.add(key);
      return;
    }
    this.#rows.remove(row, key);
    this.#added.delete(key);
    this.#readRow = 0;
    this.#readBelow = undefined;
  }

  has(key: string): boolean {
    return this.#rows.find(key) !== 0;
  }

  count(bounds: KeyBounds): number {
    return this.#below.count(bounds) + this.countChange(bounds);
  }

  /** How many more keys the range has than below. */
  countChange(bounds: KeyBounds): number {
    return this.#added.count(bounds) - this.#deleted.count(bounds);
  }

  *entriesIn(bounds: KeyBounds, order: TableOrder, entriesMax: number): Generator<KeyValueEntry> {
    let left = entriesMax;
    if (left === 0) return;
    const { reverse, keysOnly, isReplaced } = order;
    const added = reverse ? this.#added.descending(bounds) : this.#added.ascending(bounds);
    let next = added.next();
    const orderBelow = {
      reverse,
      keysOnly,
      isReplaced: (key: string) => this.has(key) || isReplaced?.(key) === true,
    };
    const belowMax = Math.min(Number.MAX_SAFE_INTEGER, entriesMax + this.#deleted.count(bounds));
    for (const below of this.#below.entriesIn(bounds, orderBelow, belowMax)) {
      while (next.done !== true && compareKeys(next.value, below.key) < 0 !== reverse) {
        yield this.#held(next.value, keysOnly);
        left -= 1;
        if (left === 0) return;
        next = added.next();
      }
      const row = this.#rows.find(below.key);
      if (row !== 0 && this.#rows.isDeletedAt(row)) continue;
      yield row === 0 ? below : this.#held(below.key, keysOnly);
      left -= 1;
      if (left === 0) return;
    }
    for (; next.done !== true && left > 0; next = added.next()) {
      yield this.#held(next.value, keysOnly);
      left -= 1;
    }
  }

  leaseKeys(leaseId: LeaseId, keysMax: number): readonly string[] {
    if (keysMax === 0) return [];
    const below = this.#below.leaseKeys(leaseId, keysMax + this.#rows.count).filter((key) => !this.has(key));
    const held = this.#keysByLease.get(leaseId);
    if (held === undefined) return below.slice(0, keysMax);
    return [...below, ...held].sort(compareKeys).slice(0, keysMax);
  }

  /** The memory of all rows, for the thread that stores them. No row may change any more. */
  pieces(): readonly RowPiece[] {
    return this.#rows.pieces();
  }

  /** The rows for the thread that saves what has changed, until `endFlush`. */
  get rows(): Pick<
    ChangedRows,
    | "beginFlush"
    | "beginWholeFlush"
    | "endFlush"
    | "isSavingAgain"
    | "beginSavingAgain"
    | "isSavedAgain"
    | "endSavingAgain"
  > {
    return this.#rows;
  }

  /** Gives the memory back. Neither this nor the pieces may be used any more. */
  release(): void {
    this.#rows.release();
  }

  /**
   * Repeats the changes that a flush of an earlier process has saved. Nothing below is read.
   * @param saved a piece that `copiesOf` returned
   */
  adopt(saved: Uint8Array): void {
    for (const row of savedRowsIn(saved)) this.#adoptRow(row);
    this.#readKey = undefined;
    // They are not saved again.
    this.#rows.beginFlush();
    this.#rows.endFlush();
  }

  /** After all changes that earlier processes have saved. */
  endAdoption(): void {
    this.#absentBelow.clear();
  }

  #adoptRow({ key, entry, isBelow }: SavedRow): void {
    const row = this.#rows.find(key);
    if (row !== 0) return this.#adoptChange(row, key, entry);
    // A row that was saved during a merge says what was below then: the table with the changes that were to be merged.
    const isStillBelow = isBelow && !this.#absentBelow.has(key);
    if (entry === undefined) {
      if (!isStillBelow) return;
      this.#rows.addDeleted(key, 0);
      this.#deleted.add(key);
      return;
    }
    this.#rows.add(entry, isStillBelow ? 0 : undefined, false);
    if (!isStillBelow) this.#added.add(key);
    this.#bind(key, entry.leaseId);
  }

  /** Of a key that has a row. */
  #adoptChange(row: number, key: string, entry: KeyValueEntry | undefined): void {
    const wasDeleted = this.#rows.isDeletedAt(row);
    if (!wasDeleted) this.#unbind(key, row);
    if (entry !== undefined) {
      if (wasDeleted) this.#deleted.delete(key);
      this.#rows.replace(row, entry);
      this.#bind(key, entry.leaseId);
    } else if (this.#rows.isBelowAt(row)) {
      this.#rows.delete(row, key);
      if (!wasDeleted) this.#deleted.add(key);
    } else {
      this.#rows.remove(row, key);
      this.#added.delete(key);
      this.#absentBelow.add(key);
    }
  }

  /**
   * Gives the cache what it does not have yet, after all rows were stored. It yields the number of rows after each group,
   * because all of them together would hold up the event loop.
   * Until it ends, this table must stay in front of the file.
   * @param rowIds where the file has each entry, in the order of the pieces
   * @param next is in front of this table
   */
  *takeOver(rowIds: Float64Array, next: Pick<Memtable, "has">): Generator<number> {
    let order = 0;
    for (const group of this.#rows.positionGroups()) {
      const keys = this.#rows.keysAt(group);
      for (let index = 0; index < group.length; index += 1, order += 1) {
        this.#takeRowOver(group[index] as number, keys[index] as string, rowIds[order] as number, next);
      }
      yield group.length;
    }
  }

  #takeRowOver(row: number, key: string, rowId: number, next: Pick<Memtable, "has">): void {
    const isCached = this.#rows.isCachedAt(row);
    if (isCached && this.#rows.rowIdAt(row) === rowId) return;
    if (isCached) return this.#cache?.setRowId(key, rowId);
    const entry = this.#rows.entryAt(row, key);
    if (entry !== undefined && !next.has(key)) this.#cache?.put(entry, rowId);
  }

  #held(key: string, keysOnly: boolean): KeyValueEntry {
    const entry = this.#rows.entryAt(this.#rows.find(key), key);
    assert(entry !== undefined, "MM2: an added key has an entry");
    return keysOnly ? { ...entry, value: EMPTY } : entry;
  }

  #bind(key: string, leaseId: LeaseId | undefined): void {
    if (leaseId === undefined) return;
    const keys = this.#keysByLease.get(leaseId);
    if (keys === undefined) this.#keysByLease.set(leaseId, new Set([key]));
    else keys.add(key);
  }

  #unbind(key: string, row: number): void {
    const leaseId = this.#rows.leaseAt(row);
    if (leaseId === undefined) return;
    const keys = this.#keysByLease.get(leaseId);
    keys?.delete(key);
    if (keys?.size === 0) this.#keysByLease.delete(leaseId);
  }
}
