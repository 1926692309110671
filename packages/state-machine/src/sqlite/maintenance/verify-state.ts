import type { KeyValueEntry } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { Database } from "better-sqlite3";
import { canonicalEntries } from "../../migrations/canonical-entries.ts";
import type { SavedState } from "../../replica-state.ts";
import { canonicalChecksum } from "../../snapshots/state-checksum.ts";
import { EntryTable, leaseKeyCounts } from "../database/entry-table.ts";
import { damagedIndex } from "../database/key-blocks.ts";
import { loadState } from "../database/state-tables.ts";
import { verifiedEntries } from "../database/verified-entries.ts";
import { ownLeasesIn } from "../migrations/own-leases.ts";
import { FaultError } from "../sqlite-fault.ts";
import { yieldToEventLoop } from "./thread-priority.ts";

/**
 * After this many rows the verifying thread lowers its priority. A small state is verified at full priority, because
 * that is quick and a query may be waiting for it.
 */
const URGENT_ROWS_MAX = 20_000;

export interface VerifiedState {
  readonly state: SavedState;
  /** The number of entries, not counting system keys. */
  readonly entryCount: number;
  readonly leaseCount: number;
  readonly checksum: string;
}

/**
 * Verifies every row and every index, and computes the state's checksum. Another thread cancels it by setting
 * `stop[0]`.
 */
export async function verifyState(database: Database, stop: Int32Array = new Int32Array(1)): Promise<VerifiedState> {
  const keyCounts = leaseKeyCounts(database);
  const state = loadState(database, keyCounts);
  let rowCount = 0;
  let entryCount = 0;
  let deadlineCount = 0;
  const counted = function* (): Generator<KeyValueEntry> {
    for (const entry of verifiedEntries(database)) {
      if (Atomics.load(stop, 0) !== 0) throw new FaultError({ code: "closed", message: "the checksum was cancelled" });
      rowCount += 1;
      if (rowCount === URGENT_ROWS_MAX) yieldToEventLoop();
      if (!entry.key.startsWith(SYSTEM_KEY_PREFIX)) entryCount += 1;
      if (entry.expiry !== undefined) deadlineCount += 1;
      yield entry;
    }
  };
  const checksum = await canonicalChecksum(canonicalEntries(counted(), ownLeasesIn(database)), state);
  const table = new EntryTable(database);
  for (const [leaseId, count] of keyCounts) if (table.leaseKeys(leaseId, count).length !== count) throw damagedIndex();
  const sums = "count(*), total(deadline_ms % 32749), total(rowid), total(lease_id % 32749)";
  const sumsOf = (access: string): string =>
    JSON.stringify(database.prepare(`SELECT ${sums} FROM entries ${access} WHERE deadline_ms IS NOT NULL`).raw().get());
  if (deadlineCount > 0 && sumsOf("INDEXED BY entries_by_deadline") !== sumsOf("NOT INDEXED")) throw damagedIndex();
  return { state, entryCount, leaseCount: state.leases.leases.length, checksum };
}
