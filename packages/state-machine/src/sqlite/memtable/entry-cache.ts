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
import { CacheMemory, type RecordOwner } from "./cache-memory.ts";
import { EntryRecords, IS_LINKED, recordBytes } from "./entry-records.ts";
import { hashOf } from "./key-hash.ts";
import type { SharedCache } from "./shared-cache.ts";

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
  readonly pieceBytes: number;
  readonly #bytesMax: number;
  readonly #recordBytesMax: number;
  #records: EntryRecords<CacheMemory>;
  #shared: SharedCache | undefined;
  #isWhole = false;

  constructor(bytesMax: number, pieceBytes = pieceBytesFor(bytesMax)) {
    this.pieceBytes = pieceBytes;
    this.#bytesMax = bytesMax;
    this.#recordBytesMax = Math.min(RECORD_BYTES_MAX, pieceBytes / 8);
    this.#records = this.#newRecords();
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
    this.#shared?.beginChange();
    this.#isWhole = true;
    this.#endChange();
  }

  /** Drops the entries, and keeps later ones where another thread can read them. An earlier cache must not use that memory any more. */
  moveTo(shared: SharedCache): void {
    shared.beginChange();
    this.#shared = shared;
    this.#isWhole &&= this.byteLength === 0;
    this.#records = this.#newRecords();
    this.#endChange();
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
    this.#shared?.beginChange();
    if (position !== 0 && this.#records.canHold(position, entry) && !this.#records.memory.isAging(position)) {
      this.#records.replace(position, entry);
    } else {
      if (position !== 0) this.#remove(position);
      this.#add(entry);
    }
    this.#endChange();
  }

  delete(key: string): void {
    const position = this.#records.find(key);
    if (position === 0) return;
    this.#shared?.beginChange();
    this.#remove(position);
    this.#endChange();
  }

  clear(): void {
    this.#shared?.beginChange();
    this.#isWhole = false;
    this.#records.memory.clear();
    this.#records.index.clear();
    this.#endChange();
  }

  #newRecords(): EntryRecords<CacheMemory> {
    const owner: RecordOwner = {
      isLive: (position) => this.#records.hasFlag(position, IS_LINKED),
      onDropped: (position) => {
        this.#records.unlink(position);
        this.#isWhole = false;
      },
      onMoved: (from, to) => {
        this.#records.index.remove(memory.hashAt(to), from);
        this.#records.index.add(memory.hashAt(to), to);
      },
    };
    const memory = new CacheMemory(this.#bytesMax, this.pieceBytes, owner, this.#shared?.newPiece);
    return new EntryRecords(memory, 0, this.#shared?.newWords);
  }

  /** (MSC1) A change that throws does not get here, so readers never see what it has left. */
  #endChange(): void {
    this.#shared?.describe(this.#records.index, this.#isWhole);
    this.#shared?.endChange();
  }

  #read(position: number, key: string): KeyValueEntry {
    const entry = this.#records.read(position, key);
    if (this.#records.memory.isAging(position)) this.put(entry);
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
