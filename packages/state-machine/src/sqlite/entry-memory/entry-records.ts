/**
 * How an entry is laid out in a record: in the cache, among the changes that are not merged into the state file yet, and in
 * the files of saved changes. Another layout needs another format of the state file.
 */
import { Buffer } from "node:buffer";
import type { KeyValueEntry } from "@aspenjs/api";
import { SlabAllocator } from "@aspenjs/codec";
import { stateMachineLimits } from "../../limits.ts";
import { HashIndex } from "./hash-index.ts";
import { hashOf } from "./key-hash.ts";
import { HEAD_WORDS, type RecordMemory } from "./record-memory.ts";

/** In words of four bytes. */
const KEY_LENGTH = HEAD_WORDS;
const VALUE_LENGTH = HEAD_WORDS + 1;
const FLAGS = HEAD_WORDS + 2;
/** In numbers of eight bytes. */
const CREATE_REVISION = 3;
const MOD_REVISION = 4;
const VERSION = 5;
export const LEASE_ID = 6;
export const ROW_ID = 7;
const RECORD_HEAD_BYTES = 64;

/** The record can be found. Others are not used any more. */
export const IS_LINKED = 1;
export const HAS_LEASE = 2;
/** The key has other characters than those of ASCII, and is in UTF-16. */
const IS_WIDE = 4;
/** Of changes: the state file has the key. */
export const IS_BELOW = 8;
/** Of changes: the key was deleted. Its record has no entry. */
export const IS_DELETED = 16;
/** Of changes: the cache has the same entry. */
export const IS_CACHED = 32;
/** Of saved changes: a later record has the key. */
const IS_REPLACED = 64;

const JOINED_KEY_BYTES_MAX = 48;
const joinedKeys = Buffer.alloc(65_536);

/** Entries are read from it, and found by their keys. */
export class EntryRecords<Memory extends RecordMemory> {
  readonly memory: Memory;
  readonly index: HashIndex;
  readonly #values = new SlabAllocator(stateMachineLimits.valueSlabBytes);

  constructor(memory: Memory, expectedCount?: number) {
    this.memory = memory;
    this.index = new HashIndex(expectedCount);
  }

  /** Zero when there is none. */
  find(key: string): number {
    const hash = hashOf(key);
    let position = this.index.first(hash);
    while (position !== 0) {
      if (this.#hasKey(position, key)) return position;
      position = this.index.next(hash);
    }
    return 0;
  }

  /** As `find`, and faster if the key is in the record after `previous`. */
  findAfter(previous: number, key: string): number {
    const next = previous === 0 ? 0 : this.memory.after(previous);
    return next !== 0 && this.hasFlag(next, IS_LINKED) && this.#hasKey(next, key) ? next : this.find(key);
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
    value.set(this.#valueAt(position));
    return this.#entryWith(position, key, value);
  }

  /** The value is not copied, and changes with the record. */
  view(position: number, key: string): KeyValueEntry {
    return this.#entryWith(position, key, this.#valueAt(position));
  }

  keyAt(position: number): string {
    const bytes = this.memory.bytesOf(position);
    const start = this.memory.byteOffsetOf(position) + RECORD_HEAD_BYTES;
    const keyLength = this.memory.word(position, KEY_LENGTH);
    return this.hasFlag(position, IS_WIDE)
      ? bytes.toString("utf16le", start, start + 2 * keyLength)
      : bytes.toString("latin1", start, start + keyLength);
  }

  /** As `keyAt` for each. Short keys are decoded together, because a call of the decoder costs more than copying them. */
  keysAt(positions: readonly number[]): string[] {
    const { memory } = this;
    let end = 0;
    const ends = positions.map((position) => {
      const keyLength = memory.word(position, KEY_LENGTH);
      const fits = keyLength <= JOINED_KEY_BYTES_MAX && end + keyLength <= joinedKeys.byteLength;
      if (!fits || this.hasFlag(position, IS_WIDE)) return end;
      const bytes = memory.bytesOf(position);
      const start = memory.byteOffsetOf(position) + RECORD_HEAD_BYTES;
      for (let offset = 0; offset < keyLength; offset += 1) joinedKeys[end + offset] = bytes[start + offset] as number;
      end += keyLength;
      return end;
    });
    const joined = joinedKeys.toString("latin1", 0, end);
    return positions.map((position, index) => {
      const start = index === 0 ? 0 : ends[index - 1];
      return start === ends[index] ? this.keyAt(position) : joined.slice(start, ends[index]);
    });
  }

  /** Hands over the key in UTF-8. For most keys that creates no object. */
  addKeyTo(position: number, keys: { add(source: Uint8Array, start: number, byteLength: number): void }): void {
    if (this.hasFlag(position, IS_WIDE)) {
      const key = Buffer.from(this.keyAt(position));
      return keys.add(key, 0, key.byteLength);
    }
    const { memory } = this;
    const start = memory.byteOffsetOf(position) + RECORD_HEAD_BYTES;
    keys.add(memory.bytesOf(position), start, memory.word(position, KEY_LENGTH));
  }

  /** The key in UTF-8 and the value after it, not copied. `undefined` when the key is stored in another encoding. */
  keyAndValueAt(position: number): Uint8Array | undefined {
    if (this.hasFlag(position, IS_WIDE)) return undefined;
    const { memory } = this;
    const byteLength = memory.word(position, KEY_LENGTH) + memory.word(position, VALUE_LENGTH);
    return memory.viewOf(position, memory.byteOffsetOf(position) + RECORD_HEAD_BYTES, byteLength);
  }

  canHold(position: number, { key, value }: KeyValueEntry): boolean {
    return (
      this.memory.capacityAt(position) >= valueStart(0, key.length, this.hasFlag(position, IS_WIDE)) + value.byteLength
    );
  }

  /** Fills a record that has room for it, and links it. @param flags of a change */
  add(position: number, entry: KeyValueEntry, rowId: number, flags = 0): void {
    const { memory } = this;
    const { key } = entry;
    const isWide = !isNarrow(key);
    memory.setWord(position, KEY_LENGTH, key.length);
    memory.setWord(position, FLAGS, IS_LINKED | (isWide ? IS_WIDE : 0));
    memory.setNumber(position, ROW_ID, rowId);
    const start = memory.byteOffsetOf(position) + RECORD_HEAD_BYTES;
    memory.bytesOf(position).write(key, start, isWide ? "utf16le" : "latin1");
    this.replace(position, entry);
    if (flags !== 0) this.setFlag(position, flags);
    this.index.add(memory.hashAt(position), position);
  }

  /** Another entry of the same key, for which the record has room. */
  replace(position: number, { value, createRevision, modRevision, version, leaseId }: KeyValueEntry): void {
    const { memory } = this;
    const flags = memory.word(position, FLAGS) & ~(HAS_LEASE | IS_DELETED | IS_CACHED);
    memory.setWord(position, VALUE_LENGTH, value.byteLength);
    memory.setWord(position, FLAGS, leaseId === undefined ? flags : flags | HAS_LEASE);
    memory.setNumber(position, CREATE_REVISION, createRevision);
    memory.setNumber(position, MOD_REVISION, modRevision);
    memory.setNumber(position, VERSION, version);
    if (leaseId !== undefined) memory.setNumber(position, LEASE_ID, leaseId);
    memory.bytesOf(position).set(value, this.#valueStartAt(position));
  }

  /** The record is not found any more. */
  unlink(position: number): void {
    this.index.remove(this.memory.hashAt(position), position);
  }

  /** The record is of no more use. */
  remove(position: number): void {
    this.unlink(position);
    this.clear(position);
  }

  /** For a record that is not linked, or a copy. */
  clear(position: number): void {
    this.memory.setWord(position, FLAGS, 0);
  }

  /** The record is not found any more, and keeps what it has. */
  hide(position: number): void {
    this.unlink(position);
    this.memory.setWord(position, FLAGS, (this.memory.word(position, FLAGS) & ~IS_LINKED) | IS_REPLACED);
  }

  /** Whether the record was removed. */
  isEmptyAt(position: number): boolean {
    return this.memory.word(position, FLAGS) === 0;
  }

  #entryWith(position: number, key: string, value: Uint8Array): KeyValueEntry {
    const { memory } = this;
    const entry = {
      key,
      value,
      createRevision: memory.number(position, CREATE_REVISION),
      modRevision: memory.number(position, MOD_REVISION),
      version: memory.number(position, VERSION),
    };
    return this.hasFlag(position, HAS_LEASE) ? { ...entry, leaseId: memory.number(position, LEASE_ID) } : entry;
  }

  #valueAt(position: number): Uint8Array {
    return this.memory.viewOf(position, this.#valueStartAt(position), this.memory.word(position, VALUE_LENGTH));
  }

  #valueStartAt(position: number): number {
    const { memory } = this;
    const keyLength = memory.word(position, KEY_LENGTH);
    return valueStart(memory.byteOffsetOf(position), keyLength, this.hasFlag(position, IS_WIDE));
  }

  #hasKey(position: number, key: string): boolean {
    const { memory } = this;
    if (memory.word(position, KEY_LENGTH) !== key.length) return false;
    const bytes = memory.bytesOf(position);
    const start = memory.byteOffsetOf(position) + RECORD_HEAD_BYTES;
    if (this.hasFlag(position, IS_WIDE)) return hasWideKey(bytes, start, key);
    for (let index = 0; index < key.length; index += 1) {
      if (bytes[start + index] !== key.charCodeAt(index)) return false;
    }
    return true;
  }
}

function hasWideKey(bytes: Buffer, start: number, key: string): boolean {
  return bytes.toString("utf16le", start, start + 2 * key.length) === key;
}

export function recordBytes({ key, value }: KeyValueEntry): number {
  return valueStart(0, key.length, !isNarrow(key)) + value.byteLength;
}

function valueStart(recordStart: number, keyLength: number, isWide: boolean): number {
  return recordStart + RECORD_HEAD_BYTES + (isWide ? 2 : 1) * keyLength;
}

function isNarrow(key: string): boolean {
  for (let index = 0; index < key.length; index += 1) if (key.charCodeAt(index) > 0x7f) return false;
  return true;
}
