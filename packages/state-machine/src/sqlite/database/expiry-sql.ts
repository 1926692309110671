/**
 * SQL expressions that read the expiry index of `@aspenjs/kv-rules`, which holds the times of keys with a time to live.
 * They expect the alias `entry` for a row with a lease, and `expiry` for a row of the index.
 */
import { Buffer } from "node:buffer";
import { EXPIRY_LAYOUT } from "@aspenjs/kv-rules/internal";
import type { Database } from "better-sqlite3";

const { blocks, blockLeases, firstLetter, digits, ttlDigits, recordBytes } = EXPIRY_LAYOUT;
const BLOCK_KEY = `CAST(X'${Buffer.from(blocks.lower).toString("hex")}' AS TEXT) || printf('%0${digits}d', entry.lease_id / ${blockLeases})`;
const RECORD_START = `instr(expiry.value, CAST(char(${firstLetter} + entry.lease_id % ${blockLeases}) AS BLOB))`;

export const EXPIRY_SQL: Readonly<Record<"hasRecord" | "ttlMs" | "deadlineMs", string>> = {
  /** The condition that the index row `expiry` has the record for the lease of `entry`. */
  hasRecord: `expiry.key = ${BLOCK_KEY} AND ${RECORD_START} > 0`,
  ttlMs: `CAST(substr(expiry.value, ${RECORD_START} + 1, ${ttlDigits}) AS INTEGER)`,
  deadlineMs: `CAST(substr(expiry.value, ${RECORD_START} + ${1 + ttlDigits}, ${digits}) AS INTEGER)`,
};

export function indexedLeaseCount(database: Database): number {
  const bytes = database.prepare<string[], number>(
    "SELECT total(length(value)) FROM entries WHERE key >= ? AND key < ?",
  );
  return (bytes.pluck().get(blocks.lower, blocks.upper) ?? 0) / recordBytes;
}
