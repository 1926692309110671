import { joinBytes } from "@aspenjs/runtime/internal";
import { compareBytes, nameOfBytes } from "../rows/byte-order.ts";
import { NUMBER_BYTES, numberAt, numberBytes } from "../rows/table.ts";
import { HASH_BYTES, type SignedEntry } from "./entry.ts";

/** The metadata of an entry, which the index holds so that entries can be compared without reading them. */
export interface EntryHead {
  readonly hash: Uint8Array;
  readonly timeUs: number;
  /** The arrival number of the entry in this replica. Each added entry gets a higher one. */
  readonly position: number;
}

/** What decides which of two entries is newer. */
export type EntryAge = Pick<EntryHead, "hash" | "timeUs">;

export function ageOf({ entry, hash }: SignedEntry): EntryAge {
  return { hash, timeUs: entry.timeUs };
}

export function headBytes({ hash, timeUs, position }: EntryHead): Uint8Array {
  return joinBytes([hash, numberBytes(timeUs, position)]);
}

export function headOf(value: Uint8Array): EntryHead {
  return {
    hash: value.subarray(0, HASH_BYTES),
    timeUs: numberAt(value, HASH_BYTES),
    position: numberAt(value, HASH_BYTES + NUMBER_BYTES),
  };
}

/** Messages identify an entry by the first bytes of its hash. This many bytes make a collision infeasible. */
export const SHORT_HASH_BYTES = 20;

export function shortName(hash: Uint8Array): string {
  return nameOfBytes(hash.subarray(0, SHORT_HASH_BYTES));
}

/**
 * Orders entries for "last writer wins": by time, then by hash (DE3 of SPEC.md). The result is positive if `left` is
 * newer, and 0 only for the same entry.
 */
export function compareAge(left: EntryAge, right: EntryAge): number {
  return left.timeUs - right.timeUs || compareBytes(left.hash, right.hash);
}
