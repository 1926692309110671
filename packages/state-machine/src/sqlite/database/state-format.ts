/** Converts a state between format 3, which all releases read, and the current format. */
import type { Database } from "better-sqlite3";
import { divideChunks } from "./change-table.ts";
import { CRC32_RANGE, NUMBERS_CHECKSUM } from "./checksums.ts";
import { leaseKeyCounts } from "./entry-table.ts";
import { KeyBlockWriter } from "./entry-writer.ts";
import { changeSchema, formatOf } from "./state-schema.ts";
import { loadOutline, summaryOf } from "./state-tables.ts";
import { statementRunner } from "./statements.ts";

/** Bounds the WAL, so that an upgrade needs little free space. */
const STEP_BYTES = 16 * 1_048_576;
const ADD_NUMBERS = `UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE} + ${CRC32_RANGE} * (${NUMBERS_CHECKSUM})`;

/**
 * Gives an intact file format 6, in place. It may be interrupted and repeated: converting a row twice changes nothing,
 * and the format changes last. A row that did not match its checksum still does not.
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

/** The same for a copy without a WAL, which is removed after an interruption. */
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

/** Verifies all but the entries. */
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

/** Gives the copy for a snapshot format 3. */
export function downgradeFormat(database: Database): void {
  if (formatOf(database) === 3) return;
  database.transaction(() => {
    divideChunks(database);
    database.exec(`UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE}`);
    changeSchema(database, 3);
  })();
}
