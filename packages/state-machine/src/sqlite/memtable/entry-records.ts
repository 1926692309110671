/** The layout of an entry in the cache and in a memtable. It is never stored in a file. */
import type { KeyValueEntry } from "@aspenjs/api";
import { SlabAllocator } from "@aspenjs/codec/internal";
import { stateMachineLimits } from "../../limits.ts";
import { HashIndex, type NewWords } from "./hash-index.ts";
import { wordCountOf, wordsOf, type KeyWords } from "./key-hash.ts";
import { HEAD_WORDS, type RecordMemory } from "./record-memory.ts";

/** In words of four bytes. */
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
 * V8's `set` copies to and from shared memory byte by byte, 20 times as slowly as `memcpy`. `fill` and `copy` of a `Buffer` call
 * that function, which pays for `fill` from this length on.
 */
const FILLED_BYTES_MIN = 128;

/** The record can be found. Others are not used any more. */
export const IS_LINKED = 1;
export const HAS_LEASE = 2;
/** The key has characters outside ASCII, and is in UTF-16. */
export const IS_WIDE = 4;
/** In a memtable: the table below has the key. */
export const IS_BELOW = 8;
/** In a memtable: the record is a tombstone. */
export const IS_DELETED = 16;

/** Entries are read from it, and found by their keys. */
export class EntryRecords<Memory extends RecordMemory> {
  readonly memory: Memory;
  readonly index: HashIndex;
  readonly #values = new SlabAllocator(stateMachineLimits.valueSlabBytes);

  constructor(memory: Memory, expectedCount?: number, newWords?: NewWords) {
    this.memory = memory;
    this.index = new HashIndex(expectedCount, newWords);
  }

  /** Zero when there is none. */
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

  /** The value is the caller's own. */
  read(position: number, key: string): KeyValueEntry {
    const value = this.#values.take(this.memory.word(position, VALUE_LENGTH));
    const start = this.#valueStartAt(position);
    this.memory.bytesOf(position).copy(value, 0, start, start + value.byteLength);
    return this.#entryWith(position, key, value);
  }

  /** The value is not copied, and changes with the record. */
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

  /** Fills a record that has room for it, and links it. @param flags of a row in a memtable */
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

  /** Another entry of the same key, for which the record has room. */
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

  /** The record is not found any more. */
  unlink(position: number): void {
    this.index.remove(this.memory.hashAt(position), position);
  }

  /** The record is of no more use. */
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
