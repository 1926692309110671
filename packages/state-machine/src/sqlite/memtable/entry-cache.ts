/**
 * The newest entries of keys that were read or written. Reading one here costs a tenth of what SQLite needs.
 *
 * Invariants
 * MY1  An entry that is returned is the last one that was put for its key. From `get`, its value is the caller's own.
 * MY2  The memory stays below the bound for entries of any size. Those that were neither read nor written for the
 *      longest time make room. It grows only while at least half of it holds live entries.
 * MY3  While it is whole, it has every entry of the state file whose key has no row in a table in front of the file.
 */
import type { KeyValueEntry } from "@aspenjs/api";
import { CacheMemory } from "./cache-memory.ts";
import { EntryRecords, IS_LINKED, recordBytes } from "./entry-records.ts";
import { hashOf } from "./key-hash.ts";

/**
 * Few large pieces are faster than many: what names them stays in the CPU caches. But a piece is emptied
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
  #isWhole = false;

  constructor(bytesMax: number, pieceBytes = pieceBytesFor(bytesMax)) {
    const memory: CacheMemory = new CacheMemory(bytesMax, pieceBytes, {
      isLive: (position) => this.#records.hasFlag(position, IS_LINKED),
      onDropped: (position) => {
        this.#records.unlink(position);
        this.#isWhole = false;
      },
      onMoved: (from, to) => {
        this.#records.index.remove(memory.hashAt(to), from);
        this.#records.index.add(memory.hashAt(to), to);
      },
    });
    this.#records = new EntryRecords(memory);
    this.#recordBytesMax = Math.min(RECORD_BYTES_MAX, pieceBytes / 8);
  }

  get byteLength(): number {
    return this.#records.memory.byteLength;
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
    return this.#records.view(position, key);
  }

  put(entry: KeyValueEntry): void {
    const position = this.#records.find(entry.key);
    if (position === 0) return this.#add(entry);
    const { memory } = this.#records;
    if (this.#records.canHold(position, entry) && !memory.isAging(position)) {
      return this.#records.replace(position, entry);
    }
    this.#remove(position);
    this.#add(entry);
  }

  delete(key: string): void {
    const position = this.#records.find(key);
    if (position !== 0) this.#remove(position);
  }

  clear(): void {
    this.#isWhole = false;
    this.#records.memory.clear();
    this.#records.index.clear();
  }

  #read(position: number, key: string): KeyValueEntry {
    const { memory } = this.#records;
    const entry = this.#records.read(position, key);
    if (memory.isAging(position)) {
      this.#remove(position);
      this.#add(entry);
    }
    return entry;
  }

  #remove(position: number): void {
    this.#records.remove(position);
    this.#records.memory.free(position);
  }

  #add(entry: KeyValueEntry): void {
    const byteLength = recordBytes(entry);
    if (byteLength > this.#recordBytesMax) {
      this.#isWhole = false;
      return;
    }
    this.#records.add(this.#records.memory.take(byteLength, hashOf(entry.key)), entry);
  }
}

/** A power of two. */
function pieceBytesFor(bytesMax: number): number {
  const wanted = 2 ** Math.floor(Math.log2(bytesMax / PIECES_MIN));
  return Math.min(PIECE_BYTES_MAX, Math.max(PIECE_BYTES_MIN, wanted));
}
