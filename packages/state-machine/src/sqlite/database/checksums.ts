/** SQLite does not detect a flipped bit in a row, so every row has a checksum. */
import { crc32 } from "node:zlib";
import type { KeyExpiry, KeyValueEntry } from "@aspenjs/kv";
import { undoFlippedBit } from "@aspenjs/runtime/internal";
import type { ChangeChunk } from "../../history/change-chunk.ts";
import type { SavedChanges } from "../../history/change-row.ts";
import { OLD_EMPTY_VALUE_CRC } from "../migrations/empty-value-crc.ts";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { VERIFIED_FORMAT, type StateFormat } from "./state-schema.ts";

export const CRC32_RANGE: number = 2 ** 32;
/**
 * The modulus of `numbersChecksum`. It is a prime, so that every flipped bit changes the remainder, and small enough
 * that SQLite stores an entry's whole checksum in six bytes.
 */
export const PRIME = 32_749;

/**
 * The checksum of an entry's revisions, version, lease id and expiry. A scan of keys can verify it without reading the value.
 */
export function numbersChecksum({ createRevision, modRevision, version, leaseId = -1, expiry }: KeyValueEntry): number {
  const sum = (createRevision % PRIME) * 3 + (modRevision % PRIME) * 257 + (version % PRIME) * 4_099;
  return (sum + ((leaseId + 1) % PRIME) + (expiry === undefined ? 0 : expiryChecksum(expiry))) % PRIME;
}

/** What an expiry adds to `numbersChecksum`. */
export function expiryChecksum({ ttlMs, deadlineMs }: KeyExpiry): number {
  return (ttlMs % PRIME) * 17 + (deadlineMs % PRIME) * 1_031;
}

/** The SQL expression that computes `numbersChecksum` for a row of the table `entries` that has no expiry. */
export const NUMBERS_CHECKSUM: string =
  `(create_revision % ${PRIME} * 3 + mod_revision % ${PRIME} * 257 + version % ${PRIME} * 4099` +
  ` + ifnull(lease_id + 1, 0) % ${PRIME}) % ${PRIME}`;

/** A CRC-32 of key, value, `modRevision` and lease, with `numbersChecksum` in the bits above it. */
export function entryChecksum(entry: KeyValueEntry): number {
  return entryCrc(entry) + CRC32_RANGE * numbersChecksum(entry);
}

function entryCrc(entry: KeyValueEntry): number {
  const start = (folded(entry.modRevision) ^ folded(entry.leaseId ?? 0)) >>> 0;
  const ofKey = crc32(entry.key, start);
  // An empty value is not passed to `crc32`. On some runtimes, `crc32` of an empty array returns 0 instead of its start
  // value, so the checksum would no longer cover the key.
  return entry.value.byteLength === 0 ? ofKey : crc32(entry.value, ofKey);
}

/**
 * Whether an entry matches its stored checksum. A file of an earlier format has no `numbersChecksum`, except in the rows
 * that an interrupted migration has converted.
 */
export function matchesEntryChecksum(entry: KeyValueEntry, format: StateFormat, checksum: number): boolean {
  const hasNumbers = format >= VERIFIED_FORMAT || checksum >= CRC32_RANGE;
  const crc = hasNumbers ? checksum - CRC32_RANGE * numbersChecksum(entry) : checksum;
  return crc === entryCrc(entry) || (entry.value.byteLength === 0 && crc === OLD_EMPTY_VALUE_CRC);
}

/**
 * A flipped bit is corrected only in values up to this length. There, the chance of mistaking other damage for one
 * flipped bit is at most 1 in 8,192.
 */
const CORRECTED_BYTES_MAX = 65_536;

/** Changes the value in place if one flipped bit explains the checksum. @returns whether the entry matches it now */
export function correctValue(entry: KeyValueEntry, format: StateFormat, checksum: number): boolean {
  if (entry.value.byteLength > CORRECTED_BYTES_MAX) return false;
  undoFlippedBit(entry.value, entryCrc(entry) ^ checksum);
  return matchesEntryChecksum(entry, format, checksum);
}

export function changesCrc({ revision, logTimeMs, content }: SavedChanges): number {
  return crc32(content, (folded(revision) ^ folded(logTimeMs)) >>> 0);
}

export function chunkCrc({ lastRevision, content }: ChangeChunk): number {
  return crc32(content, folded(lastRevision));
}

/** Folds an integer of up to 53 bits into 32 bits, by XOR of its high and low part. */
function folded(number: number): number {
  return ((number % CRC32_RANGE) ^ Math.floor(number / CRC32_RANGE)) >>> 0;
}

export function contentCrc(content: Uint8Array | string): number {
  return crc32(content);
}

/**
 * The applied position and each lease are rows of numbers. The checksum of such a row is computed over its numbers as
 * text.
 */
export type AppliedRow = [
  term: number,
  index: number,
  revision: number,
  logTimeMs: number,
  leasesExtendedAtMs: number,
  crc: number,
];
export type LeaseRow = [leaseId: number, ttlMs: number, deadlineMs: number, isOwnedByKey: number, crc: number];

export const APPLIED_COLUMNS = "log_term, log_index, revision, log_time_ms, leases_extended_at_ms, crc32";
export const LEASE_COLUMNS = "lease_id, ttl_ms, deadline_ms, is_owned_by_key, crc32";

export function withChecksum<Numbers extends number[]>(...numbers: Numbers): [...Numbers, number] {
  return [...numbers, contentCrc(numbers.join(" "))];
}

export function matchesChecksum(row: AppliedRow | LeaseRow): boolean {
  return withChecksum(...row.slice(0, -1)).at(-1) === row.at(-1);
}

/**
 * Returns a BLOB from SQLite as a plain `Uint8Array` instead of a `Buffer`. It checks the type, because a flipped bit
 * in the file can give a column any other type.
 */
export function plainBytes(cell: unknown): Uint8Array {
  if (!(cell instanceof Uint8Array)) throw new DamagedEntryError("a stored value has the wrong type");
  return new Uint8Array(cell.buffer, cell.byteOffset, cell.byteLength);
}
