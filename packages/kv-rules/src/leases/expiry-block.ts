/**
 * The entries of the expiry index. Leases with neighbouring numbers share a block, so that a key with a time to live adds
 * a record to an entry, and seldom an entry to the table.
 *
 * | key after U+0000                      | value                   |
 * | ------------------------------------- | ----------------------- |
 * | `ttl/b`, block                        | its records, by number  |
 * | `ttl/d`, its earliest deadline, block | empty                   |
 * | `ttl/n`                               | the next free number    |
 *
 * A record is a letter for its place in the block, the time to live and the deadline. All numbers are decimal digits of a
 * fixed width, which sort as numbers do and which SQL can read.
 */
import type { KeyValueEntry, LeaseId, StoredLease } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";

const START = `${SYSTEM_KEY_PREFIX}ttl/`;
const BLOCK_LEASES = 32;
const FIRST_LETTER = 0x41;
const DIGITS = 16;
const TTL_DIGITS = 12;
const RECORD_BYTES = 1 + TTL_DIGITS + DIGITS;
const ZERO = 0x30;
const PART_DIGITS = 8;
const PART_RANGE = 10 ** PART_DIGITS;
const NO_VALUE = new Uint8Array();

interface Bounds {
  readonly lower: string;
  readonly upper: string;
}

type Widths = "blockLeases" | "firstLetter" | "digits" | "ttlDigits" | "recordBytes";

export const EXPIRY_LAYOUT: Readonly<Record<"all" | "blocks" | "deadlines", Bounds> & Record<Widths, number>> = {
  all: { lower: START, upper: `${SYSTEM_KEY_PREFIX}ttl0` },
  blocks: { lower: `${START}b`, upper: `${START}c` },
  deadlines: { lower: `${START}d`, upper: `${START}e` },
  blockLeases: BLOCK_LEASES,
  firstLetter: FIRST_LETTER,
  digits: DIGITS,
  ttlDigits: TTL_DIGITS,
  recordBytes: RECORD_BYTES,
};

export const NEXT_NUMBER_KEY = `${START}n`;

/** The texts that go before a number, by the count of its digits. `padStart` would take longer than a lookup of the key. */
const ZEROS = /* @__PURE__ */ startsOf("");
const BLOCK_STARTS = /* @__PURE__ */ startsOf(`${START}b`);
const DEADLINE_STARTS = /* @__PURE__ */ startsOf(`${START}d`);

export function blockOf(leaseId: LeaseId): number {
  return Math.floor(leaseId / BLOCK_LEASES);
}

/** The last result of `blockKey`. It is cached because 32 new leases in a row fall into the same block. */
let last = { block: -1, key: "" };

export function blockKey(block: number): string {
  if (block !== last.block) last = { block, key: padded(BLOCK_STARTS, block) };
  return last.key;
}

export function deadlineKey(block: number, deadlineMs: number): string {
  return padded(DEADLINE_STARTS, deadlineMs) + padded(ZEROS, block);
}

/** The block number in a block key or a deadline key. */
export function blockIn(key: string): number {
  return Number(key.slice(-DIGITS));
}

export function deadlineIn(key: string): number {
  const { length } = EXPIRY_LAYOUT.deadlines.lower;
  return Number(key.slice(length, length + DIGITS));
}

export function leasesIn(block: number, records: Uint8Array): StoredLease[] {
  const leases: StoredLease[] = [];
  for (let at = 0; at < records.length; at += RECORD_BYTES) leases.push(leaseAt(block, records, at));
  return leases;
}

export function findRecord(records: Uint8Array, leaseId: LeaseId): StoredLease | undefined {
  const at = placeOf(records, leaseId);
  return records[at] === letterOf(leaseId) ? leaseAt(blockOf(leaseId), records, at) : undefined;
}

/** Returns the earliest deadline among a block's records, apart from that of one lease, or `Infinity` if there is none. */
export function earliestIn(records: Uint8Array, exceptId?: LeaseId): number {
  const skipped = exceptId === undefined ? undefined : letterOf(exceptId);
  let earliestMs = Infinity;
  for (let at = 0; at < records.length; at += RECORD_BYTES) {
    if (records[at] !== skipped) earliestMs = Math.min(earliestMs, readNumber(records, at + 1 + TTL_DIGITS, DIGITS));
  }
  return earliestMs;
}

/** Returns the deadline of a block's first record, or `Infinity` if it has none. */
export function firstDeadlineIn(records: Uint8Array): number {
  return records.length === 0 ? Infinity : readNumber(records, 1 + TTL_DIGITS, DIGITS);
}

/**
 * Returns a block's records with this lease added or replaced, or removed if `times` is `undefined`.
 * @param memory the memory for the result. It may hold `records` already, which are then changed in place. By default
 * the result is a copy.
 */
export function withRecord(
  records: Uint8Array,
  leaseId: LeaseId,
  times: Omit<StoredLease, "leaseId"> | undefined,
  memory?: BlockMemory,
): Uint8Array {
  const at = placeOf(records, leaseId);
  const rest = records[at] === letterOf(leaseId) ? at + RECORD_BYTES : at;
  const end = times === undefined ? at : at + RECORD_BYTES;
  const length = end + records.length - rest;
  const bytes = memory?.bytes ?? new Uint8Array(Math.max(length, records.length));
  if (memory?.viewOf(records.length) !== records) bytes.set(records);
  if (end !== rest && rest < records.length) bytes.copyWithin(end, rest, records.length);
  if (times !== undefined) {
    bytes[at] = letterOf(leaseId);
    writeNumber(bytes, at + 1, TTL_DIGITS, times.ttlMs);
    writeNumber(bytes, at + 1 + TTL_DIGITS, DIGITS, times.deadlineMs);
  }
  return memory?.viewOf(length) ?? (length === bytes.length ? bytes : bytes.slice(0, length));
}

/** Reusable memory for the records of one block. It keeps a view of each length, because making one is slow. */
export class BlockMemory {
  readonly bytes: Uint8Array = new Uint8Array(BLOCK_LEASES * RECORD_BYTES);
  readonly #views: Uint8Array[] = [];

  viewOf(length: number): Uint8Array {
    return (this.#views[length / RECORD_BYTES] ??= this.bytes.subarray(0, length));
  }
}

/** Yields the system entries of an expiry index with these leases, which must be sorted by number. */
export function* expiryEntries(leases: Iterable<StoredLease>): Generator<KeyValueEntry> {
  let lastId: LeaseId = 0;
  let records: Uint8Array = NO_VALUE;
  const entriesOfBlock = (block: number): KeyValueEntry[] =>
    records.length === 0
      ? []
      : [systemEntry(blockKey(block), records), systemEntry(deadlineKey(block, earliestIn(records)))];
  for (const lease of leases) {
    if (blockOf(lease.leaseId) !== blockOf(lastId)) {
      yield* entriesOfBlock(blockOf(lastId));
      records = NO_VALUE;
    }
    lastId = lease.leaseId;
    records = withRecord(records, lease.leaseId, lease);
  }
  if (lastId > 0) yield* [...entriesOfBlock(blockOf(lastId)), nextNumberEntry(lastId + 1)];
}

export function nextNumberEntry(leaseId: LeaseId): KeyValueEntry {
  const value = new Uint8Array(DIGITS);
  writeNumber(value, 0, DIGITS, leaseId);
  return systemEntry(NEXT_NUMBER_KEY, value);
}

export function nextNumberIn(value: Uint8Array): LeaseId {
  return readNumber(value, 0, DIGITS);
}

/**
 * Creates an entry of the system. It takes no revision, so it has the lowest revisions and version that are allowed.
 */
export function systemEntry(key: string, value: Uint8Array = NO_VALUE): KeyValueEntry {
  return { key, value, createRevision: 1, modRevision: 1, version: 1 };
}

function letterOf(leaseId: LeaseId): number {
  return FIRST_LETTER + (leaseId % BLOCK_LEASES);
}

/** Returns the offset in a block at which the lease's record is, or would be inserted. */
function placeOf(records: Uint8Array, leaseId: LeaseId): number {
  const letter = letterOf(leaseId);
  let at = 0;
  while (at < records.length && (records[at] ?? 0) < letter) at += RECORD_BYTES;
  return at;
}

function leaseAt(block: number, records: Uint8Array, at: number): StoredLease {
  return {
    leaseId: block * BLOCK_LEASES + ((records[at] ?? 0) - FIRST_LETTER),
    ttlMs: readNumber(records, at + 1, TTL_DIGITS),
    deadlineMs: readNumber(records, at + 1 + TTL_DIGITS, DIGITS),
  };
}

function startsOf(prefix: string): readonly string[] {
  return Array.from({ length: DIGITS + 1 }, (_, digitCount) => prefix + "0".repeat(DIGITS - digitCount));
}

function padded(starts: readonly string[], number: number): string {
  const digits = String(number);
  return (starts[Math.min(digits.length, DIGITS)] as string) + digits;
}

function writeNumber(bytes: Uint8Array, start: number, digits: number, number: number): void {
  let at = start + digits - 1;
  // A remainder of a number beyond 32 bits is slow, so such a number is divided into parts first.
  for (let high = number; high > 0 && at >= start; high = Math.floor(high / PART_RANGE)) {
    let part = (high < PART_RANGE ? high : high % PART_RANGE) | 0;
    for (const end = Math.max(start - 1, at - PART_DIGITS); at > end; at -= 1) {
      const rest = (part / 10) | 0;
      bytes[at] = ZERO + part - 10 * rest;
      part = rest;
    }
  }
  for (; at >= start; at -= 1) bytes[at] = ZERO;
}

function readNumber(bytes: Uint8Array, start: number, digits: number): number {
  let number = 0;
  for (let at = start; at < start + digits; at += 1) number = number * 10 + ((bytes[at] ?? Number.NaN) - ZERO);
  return number;
}
