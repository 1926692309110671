import { joinBytes } from "@aspenjs/runtime/internal";
import { compareBytes, nameOfBytes } from "../rows/byte-order.ts";
import { NUMBER_BYTES, numberAt, numberBytes } from "../rows/table.ts";
import { HASH_BYTES } from "./entry.ts";

/** What is known of an entry without reading it. */
export interface EntryHead {
  readonly hash: Uint8Array;
  readonly timeUs: number;
  /** Grows with every change of the replica. */
  readonly position: number;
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

/** How messages name an entry: by the start of its hash. No two entries can be made whose hashes begin alike. */
export const SHORT_HASH_BYTES = 20;

export function shortName(hash: Uint8Array): string {
  return nameOfBytes(hash.subarray(0, SHORT_HASH_BYTES));
}

/** The last writer wins: by time, then by hash. Two entries never have the same hash (DE3 of SPEC.md). */
export function compareAge(
  left: Pick<EntryHead, "hash" | "timeUs">,
  right: Pick<EntryHead, "hash" | "timeUs">,
): number {
  return left.timeUs - right.timeUs || compareBytes(left.hash, right.hash);
}
