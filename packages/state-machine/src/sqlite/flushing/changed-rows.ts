/**
 * Changed keys in memory, each with its entry or the fact that it was deleted. The thread that stores them reads the same
 * memory.
 *
 * Each flush saves the rows that have changed since the one before it. The saved rows of all flushes, read in their order,
 * give the present rows. A row that a flush is saving stays as it is: a later change of its key makes a new row.
 *
 * Most of what old flushes have saved was replaced by later ones. So that their files can go, each flush may also save a
 * part of the older rows again.
 */
import { assert, type KeyValueEntry, type LeaseId } from "@aspenjs/api";
import {
  EntryRecords,
  HAS_LEASE,
  IS_BELOW,
  IS_CACHED,
  IS_DELETED,
  IS_LINKED,
  LEASE_ID,
  recordBytes,
  ROW_ID,
} from "../entry-memory/entry-records.ts";
import { UNIT_BYTES } from "../entry-memory/record-memory.ts";
import { hashOf } from "../entry-memory/key-hash.ts";
import { RowMemory, type RowMemoryPool, type RowPiece } from "./row-memory.ts";
import type { RowsToSave } from "./rows-to-save.ts";

/** A value that grows often does not need a new record each time. */
const SPARE_SHARE = 1 / 4;
const EMPTY = new Uint8Array();

/** Rows that are saved again, a range of pieces at a time. */
interface SavingAgain {
  /** The last flush that may have saved them. */
  readonly flushMax: number;
  /** The pieces that are left. */
  next: number;
  readonly end: number;
  /** The positions that the running flush reads. */
  from: number;
  to: number;
  /** How many flushes have ended since the one with the last pieces. */
  flushesSince: number;
}

/** A row is named by its position, which is greater than zero and may change with the row. */
export class ChangedRows {
  readonly #records: EntryRecords<RowMemory>;
  #count = 0;
  /** Those that the next flush saves, in the order in which they changed. */
  #unsaved: number[] = [];
  #unsavedByteLength = 0;
  #nextFlush = 1;
  /** Zero when there is none. */
  #runningFlush = 0;
  #savingAgain: SavingAgain | undefined;
  /** Records that are not used any more. A flush may still read them. */
  #dropped: number[] = [];

  constructor(expectedCount?: number, pool?: RowMemoryPool) {
    this.#records = new EntryRecords(new RowMemory(pool), expectedCount);
  }

  get count(): number {
    return this.#count;
  }

  /** What the rows take in memory. */
  get byteLength(): number {
    return this.#records.memory.byteLength;
  }

  /** Of what the next flush saves. */
  get unsavedByteLength(): number {
    return this.#unsavedByteLength;
  }

  /** Zero when the key has no row. */
  find(key: string): number {
    return this.#records.find(key);
  }

  /** `undefined`: the key was deleted. The value is the caller's own. */
  entryAt(position: number, key: string): KeyValueEntry | undefined {
    return this.isDeletedAt(position) ? undefined : this.#records.read(position, key);
  }

  /** As `entryAt`, but the value changes with the row. */
  viewAt(position: number, key: string): KeyValueEntry | undefined {
    return this.isDeletedAt(position) ? undefined : this.#records.view(position, key);
  }

  isDeletedAt(position: number): boolean {
    return this.#records.hasFlag(position, IS_DELETED);
  }

  /** Whether the key exists below. */
  isBelowAt(position: number): boolean {
    return this.#records.hasFlag(position, IS_BELOW);
  }

  leaseAt(position: number): LeaseId | undefined {
    return this.#records.hasFlag(position, HAS_LEASE) ? this.#records.memory.number(position, LEASE_ID) : undefined;
  }

  /** Whether the cache got the same entry. */
  isCachedAt(position: number): boolean {
    return this.#records.hasFlag(position, IS_CACHED);
  }

  keysAt(positions: readonly number[]): readonly string[] {
    return this.#records.keysAt(positions);
  }

  /** Where the state file has the key. Zero when that is not known. */
  rowIdAt(position: number): number {
    return this.#records.memory.number(position, ROW_ID);
  }

  /**
   * For a key without a row.
   * @param rowIdBelow `undefined` when the key does not exist below
   * @param isCached whether the cache gets the same entry
   */
  add(entry: KeyValueEntry, rowIdBelow: number | undefined, isCached: boolean): number {
    this.#count += 1;
    const flags = (isCached ? IS_CACHED : 0) | (rowIdBelow === undefined ? 0 : IS_BELOW);
    return this.#addRecord(entry, recordBytes(entry), rowIdBelow ?? 0, flags);
  }

  addDeleted(key: string, rowIdBelow: number): number {
    const position = this.add(noEntry(key), rowIdBelow, false);
    this.#records.setFlag(position, IS_DELETED);
    return position;
  }

  replace(position: number, entry: KeyValueEntry): number {
    const hasRoom = this.#records.canHold(position, entry);
    const isBeingSaved = this.#isBeingSaved(position);
    if (hasRoom && !isBeingSaved) {
      this.#records.replace(position, entry);
      this.#noteUnsaved(position);
      return position;
    }
    const flags = this.isBelowAt(position) ? IS_BELOW : 0;
    const rowId = this.rowIdAt(position);
    if (isBeingSaved) this.#records.hide(position);
    else this.#records.remove(position);
    this.#dropped.push(position);
    return this.#addRecord(entry, recordBytes(entry) * (hasRoom ? 1 : 1 + SPARE_SHARE), rowId, flags);
  }

  /** The row stays, for a key that exists below. */
  delete(position: number, key: string): number {
    const next = this.#isBeingSaved(position) ? this.replace(position, noEntry(key)) : position;
    this.#noteUnsaved(next);
    this.#records.setFlag(next, IS_DELETED);
    return next;
  }

  /** As if the key had never changed. What is left of the row replaces an earlier one that was saved. */
  remove(position: number, key: string): void {
    this.#count -= 1;
    const last = this.delete(position, key);
    this.#records.hide(last);
    this.#dropped.push(last);
  }

  #addRecord(entry: KeyValueEntry, byteLength: number, rowId: number, flags: number): number {
    // The thread that saves a range would take a record that is just being filled for an older one.
    const mayReuse = this.#savingAgain === undefined || this.#savingAgain.from === this.#savingAgain.to;
    const position = this.#records.memory.take(byteLength, hashOf(entry.key), mayReuse);
    this.#records.memory.setFlush(position, 0);
    this.#records.add(position, entry, rowId, flags);
    this.#noteUnsaved(position);
    return position;
  }

  #isBeingSaved(position: number): boolean {
    if (this.#runningFlush === 0) return false;
    const flush = this.#records.memory.flushAt(position);
    if (flush === this.#runningFlush) return true;
    const again = this.#savingAgain;
    return again !== undefined && flush <= again.flushMax && position >= again.from && position < again.to;
  }

  #noteUnsaved(position: number): void {
    const { memory } = this.#records;
    if (memory.flushAt(position) === this.#nextFlush) return;
    memory.setFlush(position, this.#nextFlush);
    this.#unsaved.push(position);
    this.#unsavedByteLength += memory.capacityAt(position);
  }

  /** Of all rows. */
  *positionGroups(): Generator<readonly number[]> {
    for (const group of this.#records.memory.positionGroups()) {
      yield group.filter((position) => this.#records.hasFlag(position, IS_LINKED));
    }
  }

  /** The memory that has all rows, in the order of `positionGroups`. */
  pieces(): readonly RowPiece[] {
    return this.#records.memory.all();
  }

  /**
   * What has changed since the last call, to be saved. Until `endFlush`, later changes leave the content of these rows, but
   * for links and flags that a reader does not need.
   * @param againBytesMax about how much may be saved again
   */
  beginFlush(againBytesMax = 0): RowsToSave {
    const pieces = this.pieces();
    const positions = Uint32Array.from(this.#unsaved);
    const changed = { pieces, positions, byteLength: this.#unsavedByteLength };
    this.#unsaved = [];
    this.#unsavedByteLength = 0;
    this.#runningFlush = this.#nextFlush;
    this.#nextFlush += 1;
    const again = this.#savingAgain;
    if (again === undefined) return { changed, again: [], flushMax: 0 };
    const from = again.next;
    for (let left = againBytesMax; left > 0 && again.next < again.end; again.next += 1) {
      left -= (pieces[again.next] as RowPiece).end * UNIT_BYTES;
    }
    again.from = this.#records.memory.firstPositionOf(from);
    again.to = this.#records.memory.firstPositionOf(again.next);
    return { changed, again: pieces.slice(from, again.next), flushMax: again.flushMax };
  }

  endFlush(): void {
    const ended = this.#runningFlush;
    this.#runningFlush = 0;
    const { memory } = this.#records;
    const dropped = this.#dropped;
    this.#dropped = [];
    for (const position of dropped) {
      // The next flush saves some of them, because they replace rows that were saved.
      if (memory.flushAt(position) > ended) this.#dropped.push(position);
      else memory.giveBack(position);
    }
    const again = this.#savingAgain;
    if (again === undefined) return;
    if (again.from === again.to && again.next === again.end) again.flushesSince += 1;
    again.from = again.to;
  }

  /** As `beginFlush`, with every row. So none has to be saved again. */
  beginWholeFlush(): RowsToSave {
    this.#savingAgain = undefined;
    for (const group of this.positionGroups()) for (const position of group) this.#noteUnsaved(position);
    return this.beginFlush();
  }

  get isSavingAgain(): boolean {
    return this.#savingAgain !== undefined;
  }

  /** During a flush: from the next one on, the rows that were saved up to now are saved again. */
  beginSavingAgain(): void {
    const flushMax = this.#runningFlush;
    this.#savingAgain = { flushMax, next: 0, end: this.#records.memory.pieceCount, from: 0, to: 0, flushesSince: 0 };
  }

  /**
   * Whether all of them were saved again. One more flush must follow the last of them: it has the keys that changed while
   * their rows were read.
   */
  get isSavedAgain(): boolean {
    const again = this.#savingAgain;
    return again !== undefined && again.next === again.end && again.flushesSince > 0;
  }

  endSavingAgain(): void {
    this.#savingAgain = undefined;
  }

  /** Gives the memory back. Neither this nor the pieces may be used any more. */
  release(): void {
    this.#records.memory.release();
  }
}

/** A row as a flush has saved it. */
export interface SavedRow {
  readonly key: string;
  /** `undefined`: the key was deleted. */
  readonly entry: KeyValueEntry | undefined;
  /** Whether the key existed below. */
  readonly isBelow: boolean;
}

/**
 * In the order in which they changed. Their values are not copied.
 * @param saved a piece that `copiesOf` returned, at the start of its memory
 */
export function* savedRowsIn(saved: Uint8Array): Generator<SavedRow> {
  assert(saved.byteOffset === 0, "numbers in a row are aligned");
  const records = new EntryRecords(new RowMemory());
  records.memory.append({ memory: saved.buffer, end: saved.byteLength / UNIT_BYTES });
  for (const position of records.memory.positions()) {
    if (records.isEmptyAt(position)) continue;
    const key = records.keyAt(position);
    const entry = records.hasFlag(position, IS_DELETED) ? undefined : records.view(position, key);
    yield { key, entry, isBelow: records.hasFlag(position, IS_BELOW) };
  }
}

function noEntry(key: string): KeyValueEntry {
  return { key, value: EMPTY, createRevision: 0, modRevision: 0, version: 0 };
}
