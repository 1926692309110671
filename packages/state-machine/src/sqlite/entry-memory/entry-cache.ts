/**
 * Entries as they are in the state file. Reading one here costs a tenth of what SQLite needs.
 *
 * Invariants
 * MY1  An entry that is returned is the last one that was put for its key. From `get`, its value is the caller's own.
 * MY2  The memory stays below the bound for entries of any size. Those that were neither read nor written for the
 *      longest time make room.
 * MY3  While it is whole, it has every entry of the state file whose key has no row in a table in front of the file.
 */
import type { KeyValueEntry } from "@aspenjs/api";
import { CacheMemory } from "./cache-memory.ts";
import { EntryRecords, IS_LINKED, recordBytes, ROW_ID } from "./entry-records.ts";
import { hashOf } from "./key-hash.ts";

/**
 * Few large pieces are faster than many: what names them stays in the caches of the processor. But a piece is emptied
 * without a pause.
 */
const PIECE_BYTES_MAX = 8_388_608;
const PIECE_BYTES_MIN = 1_048_576;
const PIECES_MIN = 64;
/** Reading a larger entry from the file costs little more than copying it. An eighth of a piece, if that is less. */
const RECORD_BYTES_MAX = 131_072;

export class EntryCache {
  readonly #records: EntryRecords<CacheMemory>;
  readonly #recordBytesMax: number;
  /** Of the entry that was returned last. */
  #readRowId = 0;
  #isWhole = false;
  /** The record whose row id was set last. Zero when its memory may have other records by now. */
  #lastNumbered = 0;
  readonly #drop = (position: number): void => {
    this.#lastNumbered = 0;
    if (!this.#records.hasFlag(position, IS_LINKED)) return;
    this.#records.unlink(position);
    this.#isWhole = false;
  };

  constructor(bytesMax: number, pieceBytes = pieceBytesFor(bytesMax)) {
    this.#records = new EntryRecords(new CacheMemory(bytesMax, pieceBytes));
    this.#recordBytesMax = Math.min(RECORD_BYTES_MAX, pieceBytes / 8);
  }

  /** Where the state file has the entry that was returned last. */
  get readRowId(): number {
    return this.#readRowId;
  }

  /** A key that it does not have is not in the state file either. */
  get isWhole(): boolean {
    return this.#isWhole;
  }

  /** Nothing was put, and the state file has no entries yet. */
  beginWhole(): void {
    this.#isWhole = true;
  }

  get(key: string): KeyValueEntry | undefined {
    const position = this.#records.find(key);
    return position === 0 ? undefined : this.#read(position, key);
  }

  /** The value may change with the next call of any method. */
  peek(key: string): KeyValueEntry | undefined {
    const position = this.#records.find(key);
    if (position === 0) return undefined;
    // Its memory may be used for others when it is moved.
    if (this.#records.memory.isAging(position)) return this.#read(position, key);
    this.#readRowId = this.#records.memory.number(position, ROW_ID);
    return this.#records.view(position, key);
  }

  put(entry: KeyValueEntry, rowId: number): void {
    const position = this.#records.find(entry.key);
    if (position === 0) return this.#add(entry, rowId);
    const { memory } = this.#records;
    if (this.#records.canHold(position, entry) && !memory.isAging(position)) {
      memory.setNumber(position, ROW_ID, rowId);
      return this.#records.replace(position, entry);
    }
    this.#records.remove(position);
    this.#add(entry, rowId);
  }

  /** For an entry that was put before the state file had it. Fastest in the order in which the entries were put. */
  setRowId(key: string, rowId: number): void {
    const position = this.#records.findAfter(this.#lastNumbered, key);
    this.#lastNumbered = position;
    if (position !== 0) this.#records.memory.setNumber(position, ROW_ID, rowId);
  }

  delete(key: string): void {
    const position = this.#records.find(key);
    if (position !== 0) this.#records.remove(position);
  }

  clear(): void {
    this.#isWhole = false;
    this.#lastNumbered = 0;
    this.#records.memory.clear();
    this.#records.index.clear();
  }

  #read(position: number, key: string): KeyValueEntry {
    const { memory } = this.#records;
    const entry = this.#records.read(position, key);
    this.#readRowId = memory.number(position, ROW_ID);
    if (memory.isAging(position)) {
      this.#records.remove(position);
      this.#add(entry, this.#readRowId);
    }
    return entry;
  }

  #add(entry: KeyValueEntry, rowId: number): void {
    const byteLength = recordBytes(entry);
    if (byteLength > this.#recordBytesMax) {
      this.#isWhole = false;
      return;
    }
    this.#records.add(this.#records.memory.take(byteLength, hashOf(entry.key), this.#drop), entry, rowId);
  }
}

/** A power of two. */
function pieceBytesFor(bytesMax: number): number {
  const wanted = 2 ** Math.floor(Math.log2(bytesMax / PIECES_MIN));
  return Math.min(PIECE_BYTES_MAX, Math.max(PIECE_BYTES_MIN, wanted));
}
