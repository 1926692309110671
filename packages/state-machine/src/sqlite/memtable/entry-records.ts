/** The layout of an entry in the cache and in a memtable. It is never stored in a file. */
import { SlabAllocator } from "@aspenjs/codec/internal";
import type { KeyValueEntry } from "@aspenjs/kv";
import { stateMachineLimits } from "../../limits.ts";
import { HashIndex, type NewWords } from "./hash-index.ts";
import { wordCountOf, wordsOf, type KeyWords } from "./key-hash.ts";
import { HEAD_WORDS, UNIT_BYTES, WORDS_PER_UNIT, type RecordMemory } from "./record-memory.ts";

/** Positions in a record, counted in 32-bit words. */
export const KEY_LENGTH = HEAD_WORDS;
export const VALUE_LENGTH = HEAD_WORDS + 1;
export const FLAGS = HEAD_WORDS + 2;
/** Positions in a record, counted in numbers of eight bytes. */
export const CREATE_REVISION = 3;
export const MOD_REVISION = 4;
export const VERSION = 5;
export const LEASE_ID = 6;
export const TTL_MS = 7;
export const DEADLINE_MS = 8;
export const KEY_WORDS = 18;
const RECORD_HEAD_BYTES = 4 * KEY_WORDS;
const EMPTY = new Uint8Array();
/**
 * Values from this length on are copied with `Buffer.fill`, which calls `memcpy`. V8's `set` has less overhead, but
 * copies to and from shared memory byte by byte, which is 20 times as slow.
 */
const FILLED_BYTES_MIN = 128;

/** The flag of a record that is in the hash index. Records without it are garbage. */
export const IS_LINKED = 1;
export const HAS_LEASE = 2;
/** The flag of a record whose key has characters outside ASCII, and is stored as UTF-16. */
export const IS_WIDE = 4;
/** The flag of a memtable's record whose key also exists in the table below it: an older memtable, or the file. */
export const IS_BELOW = 8;
/** The flag of a memtable's record that is a tombstone for a deleted key. */
export const IS_DELETED = 16;
export const HAS_EXPIRY = 32;
/** Marks a record that deletes a stored key or changes its deadline, so a flush must update the key's block (MM2). */
export const IS_HIDING = 64;

/** Stores entries as records in large buffers, and finds them by key through a hash index. */
export class EntryRecords<Memory extends RecordMemory> {
  readonly memory: Memory;
  readonly index: HashIndex;
  readonly #values = new SlabAllocator(stateMachineLimits.valueSlabBytes);

  constructor(memory: Memory, expectedCount?: number, newWords?: NewWords) {
    this.memory = memory;
    this.index = new HashIndex(expectedCount, newWords);
  }

  /** Returns the position of the key's record, or 0 if there is none. */
  find(key: string): number {
    const keyWords = wordsOf(key);
    const { hash } = keyWords;
    let position = this.index.first(hash);
    while (position !== 0) {
      if (this.#hasKey(position, key.length, keyWords)) return position;
      position = this.index.next(hash);
    }
    return 0;
  }

  hasFlag(position: number, flag: number): boolean {
    return (this.memory.word(position, FLAGS) & flag) !== 0;
  }

  setFlag(position: number, flag: number): void {
    this.memory.setWord(position, FLAGS, this.memory.word(position, FLAGS) | flag);
  }

  /** Returns the entry of a record with a copy of its value, which the caller may keep. */
  read(position: number, key: string): KeyValueEntry {
    const { words, bytes } = this.memory.pieceOf(position);
    const unit = this.memory.unitOf(position);
    const value = this.#values.take(words[unit * WORDS_PER_UNIT + VALUE_LENGTH] as number);
    const start = valueStartIn(words, unit);
    bytes.copy(value, 0, start, start + value.byteLength);
    return this.#entryWith(position, key, value);
  }

  /**
   * Returns the entry of a record without copying its value, which therefore changes when the record is overwritten.
   */
  view(position: number, key: string): KeyValueEntry {
    const { words, memory } = this.memory.pieceOf(position);
    const unit = this.memory.unitOf(position);
    const value = new Uint8Array(memory, valueStartIn(words, unit), words[unit * WORDS_PER_UNIT + VALUE_LENGTH]);
    return this.#entryWith(position, key, value);
  }

  withoutValue(position: number, key: string): KeyValueEntry {
    return this.#entryWith(position, key, EMPTY);
  }

  /** Returns the deadline of a record's entry, or `Infinity`. */
  deadlineAt(position: number): number {
    return this.hasFlag(position, HAS_EXPIRY) ? this.memory.number(position, DEADLINE_MS) : Infinity;
  }

  keyAt(position: number): string {
    const { bytes } = this.memory.pieceOf(position);
    const start = this.memory.unitOf(position) * UNIT_BYTES + RECORD_HEAD_BYTES;
    const keyLength = this.memory.word(position, KEY_LENGTH);
    return this.hasFlag(position, IS_WIDE)
      ? bytes.toString("utf16le", start, start + 2 * keyLength)
      : bytes.toString("latin1", start, start + keyLength);
  }

  canHold(position: number, { key, value }: KeyValueEntry): boolean {
    return (
      this.memory.capacityAt(position) >= valueStart(0, key.length, this.hasFlag(position, IS_WIDE)) + value.byteLength
    );
  }

  /**
   * Writes an entry into a newly allocated record, and adds it to the index. `flags` are further flags for a memtable.
   */
  add(position: number, entry: KeyValueEntry, flags = 0): void {
    const { memory } = this;
    const { key } = entry;
    const { words, count, isWide } = wordsOf(key);
    memory.setWord(position, KEY_LENGTH, key.length);
    memory.setWord(position, FLAGS, IS_LINKED | (isWide ? IS_WIDE : 0));
    memory.setWords(position, KEY_WORDS, words, count);
    this.replace(position, entry);
    if (flags !== 0) this.setFlag(position, flags);
    this.index.add(memory.hashAt(position), position);
  }

  /** Overwrites a record with another entry of the same key. The record must have room for the new value. */
  replace(position: number, { value, createRevision, modRevision, version, leaseId, expiry }: KeyValueEntry): void {
    const { words, numbers, bytes } = this.memory.pieceOf(position);
    const unit = this.memory.unitOf(position);
    const word = unit * WORDS_PER_UNIT;
    const flags = (words[word + FLAGS] as number) & ~(HAS_LEASE | HAS_EXPIRY | IS_DELETED);
    words[word + VALUE_LENGTH] = value.byteLength;
    words[word + FLAGS] = flags | (leaseId === undefined ? 0 : HAS_LEASE) | (expiry === undefined ? 0 : HAS_EXPIRY);
    numbers[unit + CREATE_REVISION] = createRevision;
    numbers[unit + MOD_REVISION] = modRevision;
    numbers[unit + VERSION] = version;
    if (leaseId !== undefined) numbers[unit + LEASE_ID] = leaseId;
    if (expiry !== undefined) {
      numbers[unit + TTL_MS] = expiry.ttlMs;
      numbers[unit + DEADLINE_MS] = expiry.deadlineMs;
    }
    const start = valueStartIn(words, unit);
    if (value.byteLength < FILLED_BYTES_MIN) bytes.set(value, start);
    else bytes.fill(value, start, start + value.byteLength);
  }

  /** Removes a record from the index, so that `find` no longer returns it. */
  unlink(position: number): void {
    this.index.remove(this.memory.hashAt(position), position);
  }

  /** Removes a record from the index, and marks it as garbage. */
  remove(position: number): void {
    this.unlink(position);
    this.memory.setWord(position, FLAGS, 0);
  }

  #entryWith(position: number, key: string, value: Uint8Array): KeyValueEntry {
    return entryOfRecord(this.memory.pieceOf(position), this.memory.unitOf(position), key, value);
  }

  #hasKey(position: number, keyLength: number, key: KeyWords): boolean {
    const { words } = this.memory.pieceOf(position);
    const word = this.memory.unitOf(position) * WORDS_PER_UNIT;
    if (words[word + KEY_LENGTH] !== keyLength || isWideAt(words, word) !== key.isWide) return false;
    for (let at = 0; at < key.count; at += 1) if (words[word + KEY_WORDS + at] !== key.words[at]) return false;
    return true;
  }
}

/** Returns the entry of the record that begins at this unit. */
function entryOfRecord(
  { words, numbers }: { readonly words: Uint32Array; readonly numbers: Float64Array },
  unit: number,
  key: string,
  value: Uint8Array,
): KeyValueEntry {
  const flags = words[unit * WORDS_PER_UNIT + FLAGS] as number;
  const createRevision = numbers[unit + CREATE_REVISION] as number;
  const modRevision = numbers[unit + MOD_REVISION] as number;
  const version = numbers[unit + VERSION] as number;
  if ((flags & (HAS_LEASE | HAS_EXPIRY)) === 0) return { key, value, createRevision, modRevision, version };
  const leaseId = numbers[unit + LEASE_ID] as number;
  if ((flags & HAS_EXPIRY) === 0) return { key, value, createRevision, modRevision, version, leaseId };
  const expiry = { ttlMs: numbers[unit + TTL_MS] as number, deadlineMs: numbers[unit + DEADLINE_MS] as number };
  if ((flags & HAS_LEASE) === 0) return { key, value, createRevision, modRevision, version, expiry };
  return { key, value, createRevision, modRevision, version, leaseId, expiry };
}

function isWideAt(words: Uint32Array, word: number): boolean {
  return ((words[word + FLAGS] as number) & IS_WIDE) !== 0;
}

/** Returns the byte offset of the value of the record that begins at this unit. */
function valueStartIn(words: Uint32Array, unit: number): number {
  const word = unit * WORDS_PER_UNIT;
  return valueStart(unit * UNIT_BYTES, words[word + KEY_LENGTH] as number, isWideAt(words, word));
}

export function recordBytes({ key, value }: KeyValueEntry): number {
  return valueStart(0, key.length, wordsOf(key).isWide) + value.byteLength;
}

export function valueStart(recordStart: number, keyLength: number, isWide: boolean): number {
  return recordStart + RECORD_HEAD_BYTES + 4 * wordCountOf(keyLength, isWide);
}
