/** Converts a state between format 3, which all releases read, and the current format. */
import type { Database } from "better-sqlite3";
import { divideChunks } from "../database/change-table.ts";
import { CRC32_RANGE, NUMBERS_CHECKSUM } from "../database/checksums.ts";
import { leaseKeyCounts } from "../database/entry-table.ts";
import { KeyBlockWriter } from "../database/entry-writer.ts";
import { changeSchema, formatOf } from "../database/state-schema.ts";
import { loadOutline, summaryOf } from "../database/state-tables.ts";
import { statementRunner } from "../database/statements.ts";

/**
 * An upgrade converts about this many bytes in each transaction. That bounds the WAL, so it needs little free space.
 */
const STEP_BYTES = 16 * 1_048_576;
const ADD_NUMBERS = `UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE} + ${CRC32_RANGE} * (${NUMBERS_CHECKSUM})`;

/**
 * Upgrades an intact state file to format 6, in place. It may be interrupted and repeated: converting a row twice
 * changes nothing, and the format changes last. A row that did not match its checksum still does not.
 */
export function upgradeFormat(database: Database): void {
  const summary = loadSummary(database);
  const convert = database.prepare(`${ADD_NUMBERS} WHERE rowid BETWEEN ? AND ?`);
  for (const [first, last] of planSteps(database)) {
    convert.run(first, last);
    if (!database.inTransaction) database.pragma("wal_checkpoint(PASSIVE)");
  }
  completeFormat(database, summary);
}

/** Upgrades a copy of the state to format 6 in one step. The copy has no WAL, and is removed if this is interrupted. */
export function upgradeCopy(database: Database): void {
  database.exec(ADD_NUMBERS);
  completeFormat(database);
}

/** Adds the tables of format 6 to a file whose entries have the checksums of that format. */
export function completeFormat(database: Database, summary: number = loadSummary(database)): void {
  const keyCount = database.prepare<[], number>("SELECT count(*) FROM entries").pluck().get() ?? 0;
  database.transaction(() => {
    changeSchema(database, 6);
    new KeyBlockWriter(database).divide({ lower: "", upper: undefined }, keyCount);
    statementRunner(database)(["saveSummary", summary]);
  })();
}

/** Verifies the sessions, leases and history of the file, and returns the checksum for the table `summary`. */
function loadSummary(database: Database): number {
  const keyCounts = leaseKeyCounts(database);
  return summaryOf(loadOutline(database, keyCounts), keyCounts);
}

/** Ranges of row ids, each with about `STEP_BYTES` of entries. */
function planSteps(database: Database): [first: number, last: number][] {
  const sql = "SELECT rowid, octet_length(key) + length(value) FROM entries ORDER BY rowid";
  const steps: [number, number][] = [];
  let stepBytes = STEP_BYTES;
  for (const [rowId, byteLength] of database.prepare<[], [number, number]>(sql).raw().iterate()) {
    const step = stepBytes < STEP_BYTES ? steps.at(-1) : undefined;
    if (step === undefined) steps.push([rowId, rowId]);
    else step[1] = rowId;
    stepBytes = byteLength + (step === undefined ? 0 : stepBytes);
  }
  return steps;
}

/** Converts a copy of the state to format 3, which snapshots have so that every release can read them. */
export function downgradeFormat(database: Database): void {
  if (formatOf(database) === 3) return;
  database.transaction(() => {
    divideChunks(database);
    database.exec(`UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE}`);
    changeSchema(database, 3);
  })();
}
