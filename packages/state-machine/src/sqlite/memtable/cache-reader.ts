/**
 * Reads a cache that another thread changes; `shared-cache.ts` explains the sequence lock. Until the lock's counter has
 * been checked again at the end of a read, every number from the shared memory may be garbage. That is why this code
 * does not use `EntryRecords`.
 *
 * Invariants
 * MSC5  A read ends after a bounded number of steps and never throws, whatever the memory holds. It is not repeated.
 * MSC6  A record that is about to be evicted counts as missing. The node then reads it, which keeps it in the cache
 *       (MY2).
 * MSC7  The reader waits for each change at most once, for a bounded number of steps.
 * MSC8  The reader skips a key only if the applied log time has reached its deadline. A read of the latest state misses if
 *       only the clock has reached it. The node then advances log time before it answers.
 */
import { SlabAllocator } from "@aspenjs/codec/internal";
import type { KeyValueEntry, ReadLabel, Revision } from "@aspenjs/kv";
import { entryAt, NEVER } from "@aspenjs/kv-rules/internal";
import {
  APPLIED_INDEX,
  CLOCK_OFFSET_MS,
  EXPIRED_BY_MS,
  IS_ALONE,
  IS_GROWING,
  IS_WHOLE,
  LOG_TIME_MS,
  READ_COUNT,
  REVISION,
  SEQUENCE,
  TABLE_WORDS,
  type CachePart,
} from "./cache-layout.ts";
import {
  CREATE_REVISION,
  DEADLINE_MS,
  FLAGS,
  HAS_EXPIRY,
  HAS_LEASE,
  IS_WIDE,
  KEY_LENGTH,
  KEY_WORDS,
  LEASE_ID,
  MOD_REVISION,
  TTL_MS,
  VALUE_LENGTH,
  valueStart,
  VERSION,
} from "./entry-records.ts";
import { FREE, REMOVED } from "./hash-index.ts";
import { wordsOf, type HashSecret, type KeyWords } from "./key-hash.ts";
import { IS_AGING, Piece, UNIT_BYTES, WORDS_PER_UNIT } from "./record-memory.ts";

/** The entries of some keys, all at one revision. */
export interface CachedEntries extends Required<Omit<ReadLabel, "consistency">> {
  readonly entries: readonly (KeyValueEntry | undefined)[];
}

/** The result of a lookup in the cache. `unknown` means that the cache cannot tell, so the node must be asked. */
type Found = KeyValueEntry | "absent" | "unknown";

/** The oldest state that a read accepts: a revision and a log time, or the latest state of the cluster. */
type Oldest = { readonly revision: Revision; readonly logTimeMs: number } | "latest";

const UTF8_BYTES_MAX = 3;
const SLAB_BYTES = 16_384;
/** How often a reader checks whether a change has ended. The checks take about as long as applying a batch: 0.3 ms. */
const CHANGE_CHECKS_MAX = 16_384;

export class CacheReader {
  readonly #words: Int32Array;
  readonly #numbers: Float64Array;
  readonly #counts: BigInt64Array;
  readonly #secret: HashSecret;
  readonly #unitsBits: number;
  readonly #pieces: (Piece | undefined)[] = [];
  /** The hash tables that the writer has sent, keyed by their length in words. */
  readonly #tables = new Map<number, Uint32Array>();
  readonly #pool = new SlabAllocator(SLAB_BYTES);
  /** How many more bytes the current read may copy before it gives up. */
  #bytesLeft = 0;
  #isPooled = false;
  /** The lock's counter during the last change that the reader has waited for. */
  #awaitedSequence = 0;

  constructor({ memory, pieceBytes, secret }: Extract<CachePart, { kind: "header" }>) {
    this.#words = new Int32Array(memory);
    this.#numbers = new Float64Array(memory);
    this.#counts = new BigInt64Array(memory);
    this.#secret = secret;
    this.#unitsBits = Math.log2(pieceBytes / UNIT_BYTES);
  }

  /**
   * Takes a further block of the cache's shared memory. Until it has arrived, the reads that need it are cache misses.
   */
  add(part: Exclude<CachePart, { kind: "header" }>): void {
    if (part.kind === "piece") this.#pieces[part.index] = new Piece(part.memory);
    else this.#tables.set(part.memory.byteLength / Uint32Array.BYTES_PER_ELEMENT, new Uint32Array(part.memory));
  }

  /** Whether a read could succeed at this moment. */
  isReadable(oldest: Oldest = "latest"): boolean {
    return (Atomics.load(this.#words, SEQUENCE) & 1) === 0 && this.#hasReached(oldest);
  }

  /**
   * Spins briefly while the writer changes the cache, and returns whether a read could succeed afterwards (MSC7).
   * Without the wait, every get during a change becomes a request, which costs both threads more than the change does.
   */
  waitUntilReadable(oldest: Oldest = "latest"): boolean {
    const sequence = Atomics.load(this.#words, SEQUENCE);
    if ((sequence & 1) === 1 && sequence !== this.#awaitedSequence && this.#hasReached(oldest)) {
      this.#awaitedSequence = sequence;
      for (let checks = 0; checks < CHANGE_CHECKS_MAX; checks += 1) {
        if (Atomics.load(this.#words, SEQUENCE) !== sequence) break;
      }
    }
    return this.isReadable(oldest);
  }

  /**
   * Reads the entries of some keys from the cache, all at one revision.
   * @param isPooled whether the copies of short values may share an `ArrayBuffer`, which saves a quarter of the time of
   * a get
   * @param nowMs the time of the read, by `performance.now()`
   * @returns `undefined` if the node must be asked. That includes keys and values that may exceed `bytesMax`
   */
  read(
    keys: readonly string[],
    bytesMax: number,
    isPooled = false,
    oldest: Oldest = "latest",
    nowMs = -Infinity,
  ): CachedEntries | undefined {
    const sequence = Atomics.load(this.#words, SEQUENCE);
    if ((sequence & 1) === 1 || !this.#hasReached(oldest)) return undefined;
    this.#bytesLeft = bytesMax;
    this.#isPooled = isPooled;
    const logTimeMs = this.#numbers[LOG_TIME_MS] as number;
    const clockMs = this.#words[IS_ALONE] === 1 ? nowMs + (this.#numbers[CLOCK_OFFSET_MS] as number) : logTimeMs;
    const entries: (KeyValueEntry | undefined)[] = [];
    for (const key of keys) {
      const found = this.#find(key);
      if (found === "unknown") return undefined;
      const entry = found === "absent" ? undefined : entryAt(found, this.#numbers[EXPIRED_BY_MS] as number);
      if (entry?.expiry !== undefined && oldest === "latest" && entry.expiry.deadlineMs <= clockMs) return undefined;
      entries.push(entry);
    }
    const appliedIndex = this.#numbers[APPLIED_INDEX] as number;
    const revision = this.#numbers[REVISION] as number;
    // Check the sequence lock by adding 0 instead of with `Atomics.load`. On ARM, the plain reads above could take
    // place after an atomic load. They cannot pass an operation that also writes: if the writer's next increment comes
    // after this one, JavaScript's memory model orders all of them before the writer's changes.
    if (Atomics.add(this.#words, SEQUENCE, 0) !== sequence) return undefined;
    Atomics.add(this.#counts, READ_COUNT, 1n);
    return { appliedIndex, revision, logTimeMs, lagMs: Math.max(0, Math.floor(clockMs - logTimeMs)), entries };
  }

  #hasReached(oldest: Oldest): boolean {
    if (oldest === "latest") return this.#words[IS_ALONE] === 1;
    return (
      (this.#numbers[REVISION] as number) >= oldest.revision &&
      (this.#numbers[LOG_TIME_MS] as number) >= oldest.logTimeMs
    );
  }

  #find(key: string): Found {
    const keyWords = wordsOf(key, this.#secret);
    const wordCount = this.#words[TABLE_WORDS] as number;
    let found = this.#findIn(wordCount, key, keyWords);
    if (found === "absent" && this.#words[IS_GROWING] === 1) found = this.#findIn(wordCount / 2, key, keyWords);
    // A miss proves that the key is absent only while the cache has every entry of the state (MY3).
    return found === "absent" && this.#words[IS_WHOLE] !== 1 ? "unknown" : found;
  }

  /**
   * Searches a hash table as `HashIndex` does, but in a bounded number of steps, because memory that is being changed
   * may seem to have no free slot (MSC5).
   */
  #findIn(wordCount: number, key: string, keyWords: KeyWords): Found {
    const table = this.#tables.get(wordCount);
    if (table === undefined) return "unknown";
    const { hash } = keyWords;
    for (let searched = 0; searched < wordCount; searched += 2) {
      const at = (2 * hash + searched) & (wordCount - 1);
      const position = table[at + 1] as number;
      if (position === FREE) return "absent";
      if (table[at] !== hash || position === REMOVED) continue;
      const piece = this.#pieces[position >>> this.#unitsBits];
      // A record that is about to be evicted counts as missing, so that the node reads it and keeps it in the cache
      // (MSC6).
      if (piece?.words[IS_AGING] !== 0) return "unknown";
      const unit = position & ((1 << this.#unitsBits) - 1);
      if (hasKey(piece.words, unit * WORDS_PER_UNIT, key, keyWords)) return this.#copy(piece, unit, key, keyWords);
    }
    return "unknown";
  }

  #copy({ words, numbers, bytes }: Piece, unit: number, key: string, { isWide }: KeyWords): Found {
    const head = unit * WORDS_PER_UNIT;
    const start = valueStart(unit * UNIT_BYTES, key.length, isWide);
    const valueLength = words[head + VALUE_LENGTH] as number;
    this.#bytesLeft -= UTF8_BYTES_MAX * key.length + valueLength;
    if (this.#bytesLeft < 0 || start + valueLength > bytes.byteLength) return "unknown";
    const value = this.#isPooled ? this.#pool.take(valueLength) : new Uint8Array(valueLength);
    bytes.copy(value, 0, start, start + valueLength);
    const createRevision = numbers[unit + CREATE_REVISION] as number;
    const modRevision = numbers[unit + MOD_REVISION] as number;
    const version = numbers[unit + VERSION] as number;
    const flags = words[head + FLAGS] as number;
    // Below write level 7, the node responds with the lease of a time to live, and without its expiry.
    if ((flags & HAS_EXPIRY) !== 0 && this.#numbers[EXPIRED_BY_MS] !== NEVER) {
      const expiry = { ttlMs: numbers[unit + TTL_MS] as number, deadlineMs: numbers[unit + DEADLINE_MS] as number };
      return { key, value, createRevision, modRevision, version, expiry };
    }
    if ((flags & HAS_LEASE) === 0) return { key, value, createRevision, modRevision, version };
    return { key, value, createRevision, modRevision, version, leaseId: numbers[unit + LEASE_ID] as number };
  }
}

/**
 * Whether the record at `head` has this key. With a garbage position, words beyond the buffer are `undefined` and do
 * not match.
 */
function hasKey(record: Uint32Array, head: number, key: string, { words, count, isWide }: KeyWords): boolean {
  if (record[head + KEY_LENGTH] !== key.length) return false;
  if ((((record[head + FLAGS] as number) & IS_WIDE) !== 0) !== isWide) return false;
  for (let at = 0; at < count; at += 1) if (record[head + KEY_WORDS + at] !== words[at]) return false;
  return true;
}
