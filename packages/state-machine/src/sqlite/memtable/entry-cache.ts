/**
 * A cache of the current entries of keys that were recently read or written. Reading one here costs a tenth of what
 * SQLite needs.
 *
 * Invariants
 * MY1  An entry that is returned is the last one that was put for its key. From `get`, its value is the caller's own.
 * MY2  The memory stays below the bound for entries of any size. Those that were neither read nor written for the
 *      longest time make room. It grows only while at least half of it holds live entries.
 * MY3  While `isWhole` is true, it has every entry of the state file whose key has no row in a memtable.
 */
import type { KeyValueEntry } from "@aspenjs/kv";
import { CacheMemory, type RecordOwner } from "./cache-memory.ts";
import { EntryRecords, IS_LINKED, recordBytes } from "./entry-records.ts";
import { hashOf } from "./key-hash.ts";
import type { SharedCache } from "./shared-cache.ts";

/**
 * The maximum size of one buffer of the cache. Few large buffers are faster than many small ones, because the list of
 * them stays in the CPU caches. But evicting a buffer blocks the event loop, so it must not be too large.
 */
const PIECE_BYTES_MAX = 8_388_608;
const PIECE_BYTES_MIN = 1_048_576;
const PIECES_MIN = 64;
/**
 * Larger entries are not cached, because reading them from the file costs little more than copying them. With small
 * buffers, the limit is an eighth of a buffer instead.
 */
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

  /** Whether the cache has every entry of the state file, so that a miss proves that the key is absent. */
  get isWhole(): boolean {
    return this.#isWhole;
  }

  /** Declares that the cache has every entry of the state file. Call it only while both are empty. */
  beginWhole(): void {
    this.#shared?.beginChange();
    this.#isWhole = true;
    this.#endChange();
  }

  /**
   * Empties the cache, and keeps later entries in shared memory, where another thread can read them. A cache that used
   * `shared` before must not use it any more.
   */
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

  /** Like `get`, but without copying the value, which the next call of any method may overwrite. */
  peek(key: string): KeyValueEntry | undefined {
    const position = this.#records.find(key);
    if (position === 0) return undefined;
    // An entry that is about to be evicted is copied, because the read moves it and its old memory may be reused.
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

  /**
   * Ends a change, so that the other thread may read again (MSC1). A change that throws never gets here, so that thread
   * never sees a half-finished change.
   */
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

/** Returns the size of each buffer for a cache of this size. It is a power of two. */
function pieceBytesFor(bytesMax: number): number {
  const wanted = 2 ** Math.floor(Math.log2(bytesMax / PIECES_MIN));
  return Math.min(PIECE_BYTES_MAX, Math.max(PIECE_BYTES_MIN, wanted));
}
