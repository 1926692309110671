import type { KeyValueEntry } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { ExpiryAudit } from "@aspenjs/kv-rules/internal";
import type { Database } from "better-sqlite3";
import type { SavedState } from "../../replica-state.ts";
import { stateChecksum } from "../../snapshots/state-checksum.ts";
import { EntryTable, leaseKeyCounts } from "../database/entry-table.ts";
import { damagedIndex } from "../database/key-blocks.ts";
import { loadState } from "../database/state-tables.ts";
import { verifiedEntries } from "../database/verified-entries.ts";
import { CorruptStateError, FaultError } from "../sqlite-fault.ts";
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
 * Verifies every row and both indexes, and computes the state's checksum. Another thread cancels it by setting
 * `stop[0]`.
 */
export async function verifyState(database: Database, stop: Int32Array = new Int32Array(1)): Promise<VerifiedState> {
  const table = new EntryTable(database);
  const keyCounts = leaseKeyCounts(database);
  const state = loadState(database, keyCounts);
  const listed = new Set(state.leases.leases.map(({ leaseId }) => leaseId));
  const audit = new ExpiryAudit((leaseId) => listed.has(leaseId));
  let rowCount = 0;
  let entryCount = 0;
  const counted = function* (): Generator<KeyValueEntry> {
    for (const entry of verifiedEntries(database)) {
      if (Atomics.load(stop, 0) !== 0) throw new FaultError({ code: "closed", message: "the checksum was cancelled" });
      rowCount += 1;
      if (rowCount === URGENT_ROWS_MAX) yieldToEventLoop();
      if (!entry.key.startsWith(SYSTEM_KEY_PREFIX)) entryCount += 1;
      audit.note(entry);
      const { key, leaseId } = entry;
      if (leaseId !== undefined && !listed.has(leaseId) && table.leaseKeys(leaseId, 1)[0] !== key) throw damagedIndex();
      yield entry;
    }
  };
  const checksum = await stateChecksum(counted(), state);
  for (const [leaseId, count] of keyCounts) if (table.leaseKeys(leaseId, count).length !== count) throw damagedIndex();
  if (audit.problem !== undefined) throw new CorruptStateError(audit.problem);
  return { state, entryCount, leaseCount: listed.size + audit.leaseCount, checksum };
}
