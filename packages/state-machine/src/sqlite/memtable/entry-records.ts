/** The layout of an entry in the cache and in a memtable. It is never stored in a file. */
import type { KeyValueEntry } from "@aspenjs/api";
import { SlabAllocator } from "@aspenjs/codec/internal";
import { stateMachineLimits } from "../../limits.ts";
import { HashIndex, type NewWords } from "./hash-index.ts";
import { wordCountOf, wordsOf, type KeyWords } from "./key-hash.ts";
import { HEAD_WORDS, type RecordMemory } from "./record-memory.ts";

/** Positions in a record, counted in 32-bit words. */
export const KEY_LENGTH = HEAD_WORDS;
export const VALUE_LENGTH = HEAD_WORDS + 1;
export const FLAGS = HEAD_WORDS + 2;
/** Positions in a record, counted in numbers of eight bytes. */
export const CREATE_REVISION = 3;
export const MOD_REVISION = 4;
export const VERSION = 5;
export const LEASE_ID = 6;
export const KEY_WORDS = 14;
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
    const value = this.#values.take(this.memory.word(position, VALUE_LENGTH));
    const start = this.#valueStartAt(position);
    this.memory.bytesOf(position).copy(value, 0, start, start + value.byteLength);
    return this.#entryWith(position, key, value);
  }

  /**
   * Returns the entry of a record without copying its value, which therefore changes when the record is overwritten.
   */
  view(position: number, key: string): KeyValueEntry {
    return this.#entryWith(position, key, this.#valueAt(position));
  }

  withoutValue(position: number, key: string): KeyValueEntry {
    return this.#entryWith(position, key, EMPTY);
  }

  keyAt(position: number): string {
    const bytes = this.memory.bytesOf(position);
    const start = this.memory.byteOffsetOf(position) + RECORD_HEAD_BYTES;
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
  replace(position: number, { value, createRevision, modRevision, version, leaseId }: KeyValueEntry): void {
    const { memory } = this;
    const flags = memory.word(position, FLAGS) & ~(HAS_LEASE | IS_DELETED);
    memory.setWord(position, VALUE_LENGTH, value.byteLength);
    memory.setWord(position, FLAGS, leaseId === undefined ? flags : flags | HAS_LEASE);
    memory.setNumber(position, CREATE_REVISION, createRevision);
    memory.setNumber(position, MOD_REVISION, modRevision);
    memory.setNumber(position, VERSION, version);
    if (leaseId !== undefined) memory.setNumber(position, LEASE_ID, leaseId);
    const start = this.#valueStartAt(position);
    if (value.byteLength < FILLED_BYTES_MIN) memory.bytesOf(position).set(value, start);
    else memory.bytesOf(position).fill(value, start, start + value.byteLength);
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
    const { memory } = this;
    const createRevision = memory.number(position, CREATE_REVISION);
    const modRevision = memory.number(position, MOD_REVISION);
    const version = memory.number(position, VERSION);
    if (!this.hasFlag(position, HAS_LEASE)) return { key, value, createRevision, modRevision, version };
    return { key, value, createRevision, modRevision, version, leaseId: memory.number(position, LEASE_ID) };
  }

  #valueAt(position: number): Uint8Array {
    return this.memory.viewOf(position, this.#valueStartAt(position), this.memory.word(position, VALUE_LENGTH));
  }

  #valueStartAt(position: number): number {
    const { memory } = this;
    const keyLength = memory.word(position, KEY_LENGTH);
    return valueStart(memory.byteOffsetOf(position), keyLength, this.hasFlag(position, IS_WIDE));
  }

  #hasKey(position: number, keyLength: number, { words, count, isWide }: KeyWords): boolean {
    const { memory } = this;
    if (memory.word(position, KEY_LENGTH) !== keyLength || this.hasFlag(position, IS_WIDE) !== isWide) return false;
    return memory.hasWords(position, KEY_WORDS, words, count);
  }
}

export function recordBytes({ key, value }: KeyValueEntry): number {
  return valueStart(0, key.length, wordsOf(key).isWide) + value.byteLength;
}

export function valueStart(recordStart: number, keyLength: number, isWide: boolean): number {
  return recordStart + RECORD_HEAD_BYTES + 4 * wordCountOf(keyLength, isWide);
}
