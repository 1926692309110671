/** What an import reads: the pairs of a file of any format, with the lines that they come from. */
import type { KeyValuePair } from "@aspenjs/kv";
import { assertLeaseTtl, assertUserKey } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";

export interface DatedPair extends KeyValuePair {
  /** When the key expires, in milliseconds since 1970. Absent if it does not. */
  readonly expiresAt?: number;
}

/** A part of a large value. */
export interface ValuePart extends DatedPair {
  /** The size of the whole value. */
  readonly byteLength: number;
  readonly offset: number;
  /** Set if the value is a directory, as one stream of its index and its files. */
  readonly isDirectory?: true;
}

export type RecordOutcome =
  | { readonly kind: "part"; readonly part: ValuePart }
  /** `hasFlags` marks a key from Consul that has flags. The import drops them. */
  | { readonly kind: "pair"; readonly pair: DatedPair; readonly ttlMs?: number; readonly hasFlags?: true }
  /** The value is not text, and the user has asked with `--other-types skip` to omit such values. */
  | { readonly kind: "skipped" }
  /** The key's time to live has ended. */
  | { readonly kind: "expired" }
  /** The key was bound to a lease of etcd. The dump does not say when that ends, so the key would stay for ever. */
  | { readonly kind: "leased" }
  | { readonly kind: "empty" }
  /** The first or the last line of an export. */
  | { readonly kind: "bound"; readonly bound: "begin" | "end" }
  /**
   * The record is invalid. `isOfOneLine` means that only one line of JSON Lines is, so the lines before it can be
   * imported.
   */
  | { readonly kind: "bad"; readonly reason: string; readonly isOfOneLine?: boolean };

export interface ImportRecord {
  /** The line on which the record starts, counted from 1. */
  readonly line: number;
  /** The line on which the record ends. */
  readonly lastLine: number;
  readonly byteLength: number;
  /** The offset in bytes of the record's end in the source text. */
  readonly endOffset: number;
  readonly outcome: RecordOutcome;
}

/** Where a record is in its file. */
export type RecordPlace = Omit<ImportRecord, "outcome">;

/**
 * Returns the outcome for a pair, which is `bad` if its key or time to live is invalid. The value may have any size.
 */
export function pairOutcome(
  pair: DatedPair,
  extra: { readonly ttlMs?: number; readonly hasFlags?: true } = {},
): RecordOutcome {
  try {
    assertUserKey(pair.key);
    if (extra.ttlMs !== undefined) assertLeaseTtl(extra.ttlMs);
  } catch (error) {
    if (error instanceof AspenError) return badOutcome(error.message);
    throw error;
  }
  return { kind: "pair", pair, ...extra };
}

export function badOutcome(reason: string): RecordOutcome {
  return { kind: "bad", reason };
}

/** Counts the records that are skipped or changed by the import. */
export interface Tally {
  readonly skipped: number;
  readonly expired: number;
  readonly leased: number;
  readonly withoutFlags: number;
}

export const NOTHING_LOST: Tally = { skipped: 0, expired: 0, leased: 0, withoutFlags: 0 };

export function tallied(tally: Tally, outcome: RecordOutcome): Tally {
  const { kind } = outcome;
  if (kind === "skipped" || kind === "expired" || kind === "leased") return { ...tally, [kind]: tally[kind] + 1 };
  return kind === "pair" && outcome.hasFlags === true ? { ...tally, withoutFlags: tally.withoutFlags + 1 } : tally;
}
