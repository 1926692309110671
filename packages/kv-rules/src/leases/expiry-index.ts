/**
 * The expiry index holds the leases of keys with a time to live, as system entries in the table of keys
 * (`expiry-block.ts`). A backend keeps them wherever it keeps keys, so millions of them take no memory on SQLite, and
 * checksums and snapshots cover them.
 *
 * Invariants
 * AX1  A lease of the index has exactly one key, and a number below the next free one. Each block is listed under its
 *      earliest deadline.
 * AX2  These entries take no revision, and the history does not have them.
 * AX3  The table has all of these entries, except during `batch`.
 */
import type { LeaseId, StoredLease } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { NAMES_ASCENDING, type KeyValueTable } from "../keys/key-value-table.ts";
import {
  blockIn,
  BlockMemory,
  blockKey,
  blockOf,
  deadlineIn,
  deadlineKey,
  earliestIn,
  EXPIRY_LAYOUT,
  findRecord,
  firstDeadlineIn,
  leasesIn,
  NEXT_NUMBER_KEY,
  nextNumberEntry,
  nextNumberIn,
  systemEntry,
  withRecord,
} from "./expiry-block.ts";

const { blocks, deadlines } = EXPIRY_LAYOUT;
const NO_VALUE = new Uint8Array();

/**
 * What the expiry index caches during a batch of commands: the system entries that every new lease reads or changes.
 */
interface Batch {
  /** Whether a command of the batch has found that the write level enables the index. That level never falls. */
  isInUse: boolean;
  nextNumber: LeaseId | undefined;
  block: number | undefined;
  records: Uint8Array;
}

type ReadTable = Pick<KeyValueTable, "get" | "peek" | "entriesIn">;

/**
 * Reads and changes the leases of keys with a time to live. All replicated state is in the table that the methods get.
 */
export class ExpiryIndex {
  /**
   * A lower bound on the index's deadline keys, at which `dueBy` begins. A search from the very start would have to
   * skip all entries that were deleted lately.
   */
  #lowerBoundKey = deadlines.lower;
  #lowerBoundMs = 0;
  #batch: Batch | undefined;
  /** The memory of the batch's block, and that in which any other block is changed. */
  readonly #batchMemory = new BlockMemory();
  readonly #scratch = new BlockMemory();

  /** No lease of the index is due before this log time. Searches for due leases raise it to the earliest deadline. */
  get lowerBoundMs(): number {
    return this.#lowerBoundMs;
  }

  /**
   * Runs a batch of commands, and saves repeated writes of the newest block of leases and of the next free number. Each
   * is written for the first command that changes it, so that a damaged file fails that command, and again at the end.
   * If `work` throws, the table is unusable.
   */
  batch<Result>(table: KeyValueTable, work: () => Result): Result {
    const batch: Batch = { isInUse: false, nextNumber: undefined, block: undefined, records: NO_VALUE };
    this.#batch = batch;
    try {
      const result = work();
      if (batch.block !== undefined) storeBlock(table, batch.block, batch.records);
      if (batch.nextNumber !== undefined) table.put(nextNumberEntry(batch.nextNumber));
      return result;
    } finally {
      this.#batch = undefined;
    }
  }

  /** Whether the cluster's write level is high enough for new leases to go into the expiry index. */
  isInUse(table: ReadTable): boolean {
    if (this.#batch?.isInUse === true) return true;
    const get = (key: string) => (table.peek === undefined ? table.get(key) : table.peek(key));
    const isInUse = writeLevelIn({ get }) >= WRITE_LEVELS.expiryIndex;
    if (this.#batch !== undefined) this.#batch.isInUse = isInUse;
    return isInUse;
  }

  find(table: ReadTable, leaseId: LeaseId): StoredLease | undefined {
    return findRecord(this.#recordsOf(table, blockOf(leaseId)), leaseId);
  }

  /** Returns up to `leasesMax` leases with numbers above `after`, in the order of their numbers. */
  page(table: ReadTable, after: LeaseId, leasesMax: number): StoredLease[] {
    assert(this.#batch === undefined, "AX3: no command lists the leases");
    const page: StoredLease[] = [];
    const bounds = { lower: blockKey(blockOf(after)), upper: blocks.upper };
    for (const { key, value } of table.entriesIn(
      bounds,
      { reverse: false, keysOnly: false },
      Number.MAX_SAFE_INTEGER,
    )) {
      if (page.length >= leasesMax) break;
      page.push(...leasesIn(blockIn(key), value).filter(({ leaseId }) => leaseId > after));
    }
    return page.slice(0, leasesMax);
  }

  /**
   * Returns leases that are due by this log time: the earliest first, and the others roughly in the order of their
   * deadlines.
   */
  dueBy(table: ReadTable, logTimeMs: number, leasesMax: number): LeaseId[] {
    const due: LeaseId[] = [];
    if (leasesMax === 0 || this.#lowerBoundKey === deadlines.upper || this.#lowerBoundMs > logTimeMs) return due;
    const bounds = { lower: this.#lowerBoundKey, upper: deadlines.upper };
    let first: string | undefined;
    for (const { key } of table.entriesIn(bounds, { reverse: false, keysOnly: true }, leasesMax)) {
      first ??= key;
      if (due.length >= leasesMax || deadlineIn(key) > logTimeMs) break;
      const leases = leasesIn(blockIn(key), this.#recordsOf(table, blockIn(key)));
      leases.sort((left, right) => left.deadlineMs - right.deadlineMs);
      for (const { leaseId, deadlineMs } of leases) if (deadlineMs <= logTimeMs) due.push(leaseId);
    }
    this.#setLowerBound(first);
    return due.slice(0, leasesMax);
  }

  /**
   * Returns the due leases of one block, and where to go on. Leases may end between two calls: their block is then listed
   * under a later deadline, so no due lease is missed, but one may be returned twice.
   */
  dueAfter(table: ReadTable, logTimeMs: number, after?: string): { leaseIds: LeaseId[]; next: string | undefined } {
    const isFirst = after === undefined || after < this.#lowerBoundKey;
    const bounds = { lower: isFirst ? this.#lowerBoundKey : `${after}\u0000`, upper: deadlines.upper };
    const [listed] = bounds.lower === bounds.upper ? [] : table.entriesIn(bounds, NAMES_ASCENDING, 1);
    if (isFirst) this.#setLowerBound(listed?.key);
    if (listed === undefined || deadlineIn(listed.key) > logTimeMs) return { leaseIds: [], next: undefined };
    const leases = leasesIn(blockIn(listed.key), this.#recordsOf(table, blockIn(listed.key)));
    const leaseIds = leases.filter(({ deadlineMs }) => deadlineMs <= logTimeMs).map(({ leaseId }) => leaseId);
    return { leaseIds, next: listed.key };
  }

  /** Adds the lease, or replaces its times. */
  put(table: KeyValueTable, lease: StoredLease): void {
    this.#change(table, lease.leaseId, lease);
  }

  /** Removes a lease, and returns it if the index had it. */
  remove(table: KeyValueTable, leaseId: LeaseId): StoredLease | undefined {
    return this.#change(table, leaseId, undefined);
  }

  nextNumber(table: ReadTable): LeaseId {
    if (this.#batch?.nextNumber !== undefined) return this.#batch.nextNumber;
    const value = peek(table, NEXT_NUMBER_KEY);
    return value.length === 0 ? 1 : nextNumberIn(value);
  }

  setNextNumber(table: KeyValueTable, leaseId: LeaseId): void {
    if (this.#batch?.nextNumber === undefined) table.put(nextNumberEntry(leaseId));
    if (this.#batch !== undefined) this.#batch.nextNumber = leaseId;
  }

  /** @param listed a deadline key, or `undefined` if the index is empty */
  #setLowerBound(listed: string | undefined): void {
    this.#lowerBoundKey = listed ?? deadlines.upper;
    this.#lowerBoundMs = listed === undefined ? Infinity : deadlineIn(listed);
  }

  #recordsOf(table: ReadTable, block: number): Uint8Array {
    return this.#batch?.block === block ? this.#batch.records : peek(table, blockKey(block));
  }

  /** Stores a block. The batch keeps the block to which a lease was added last, because the next lease goes there too. */
  #store(table: KeyValueTable, block: number, records: Uint8Array, isAdded: boolean): void {
    const batch = this.#batch;
    if (batch?.block === block) return void (batch.records = records);
    storeBlock(table, block, records);
    if (batch === undefined || !isAdded) return;
    if (batch.block !== undefined) storeBlock(table, batch.block, batch.records);
    this.#batchMemory.bytes.set(records);
    batch.block = block;
    batch.records = this.#batchMemory.viewOf(records.length);
  }

  #change(table: KeyValueTable, leaseId: LeaseId, lease: StoredLease | undefined): StoredLease | undefined {
    const block = blockOf(leaseId);
    const before = this.#recordsOf(table, block);
    const previous = findRecord(before, leaseId);
    // This shortcut avoids searching the block for its earliest deadline. If the first record's deadline is before the
    // lease's old deadline and not after its new deadline, the block's earliest deadline cannot change. That is usual,
    // as deadlines mostly rise with lease numbers.
    const firstMs = firstDeadlineIn(before);
    const isEarliestKept = firstMs < (previous?.deadlineMs ?? Infinity) && firstMs <= (lease?.deadlineMs ?? Infinity);
    const othersMs = isEarliestKept ? 0 : earliestIn(before, leaseId);
    const beforeMs = Math.min(othersMs, previous?.deadlineMs ?? Infinity);
    const afterMs = Math.min(othersMs, lease?.deadlineMs ?? Infinity);
    const memory = this.#batch?.block === block ? this.#batchMemory : this.#scratch;
    this.#store(table, block, withRecord(before, leaseId, lease, memory), previous === undefined);
    if (afterMs === beforeMs) return previous;
    if (beforeMs < Infinity) table.delete(deadlineKey(block, beforeMs));
    if (afterMs === Infinity) return previous;
    const listed = deadlineKey(block, afterMs);
    table.put(systemEntry(listed));
    if (listed < this.#lowerBoundKey) this.#setLowerBound(listed);
    return previous;
  }
}

function storeBlock(table: KeyValueTable, block: number, records: Uint8Array): void {
  if (records.length === 0) table.delete(blockKey(block));
  // The records are in reused memory. Only a table with `peek` copies what it stores.
  else table.put(systemEntry(blockKey(block), table.peek === undefined ? records.slice() : records));
}

/** Returns a key's value, or an empty one if the key is absent. The next call of the table may overwrite the value. */
function peek(table: ReadTable, key: string): Uint8Array {
  return (table.peek === undefined ? table.get(key) : table.peek(key))?.value ?? NO_VALUE;
}
