/** Converts a state between format 3, which all releases read, and the current format. */
import type { Database } from "better-sqlite3";
import { divideChunks } from "./change-table.ts";
import { CRC32_RANGE, NUMBERS_CHECKSUM } from "./checksums.ts";
import { leaseKeyCounts } from "./entry-table.ts";
import { KeyBlockWriter } from "./entry-writer.ts";
import { changeSchema, formatOf } from "./state-schema.ts";
import { loadState, summaryOf } from "./state-tables.ts";
import { statementRunner } from "./statements.ts";

/** Bounds the WAL, so that an upgrade needs little free space. */
const STEP_BYTES = 16 * 1_048_576;

/**
 * Gives an intact file format 6, in place. It may be interrupted and repeated: converting a row twice changes nothing,
 * and the format changes last. A row that did not match its checksum still does not.
 */
export function upgradeFormat(database: Database): void {
  const keyCounts = leaseKeyCounts(database);
  const summary = summaryOf(loadState(database, keyCounts), keyCounts);
  const convert = database.prepare(
    `UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE} + ${CRC32_RANGE} * (${NUMBERS_CHECKSUM}) WHERE rowid BETWEEN ? AND ?`,
  );
  const { steps, keyCount } = planSteps(database);
  for (const [first, last] of steps) {
    convert.run(first, last);
    if (!database.inTransaction) database.pragma("wal_checkpoint(PASSIVE)");
  }
  database.transaction(() => {
    changeSchema(database, 6);
    new KeyBlockWriter(database).divide({ lower: "", upper: undefined }, keyCount);
    statementRunner(database)(["saveSummary", summary]);
  })();
}

/** Ranges of row ids, each with about `STEP_BYTES` of entries. */
function planSteps(database: Database): { steps: [first: number, last: number][]; keyCount: number } {
  const sql = "SELECT rowid, octet_length(key) + length(value) FROM entries ORDER BY rowid";
  const steps: [number, number][] = [];
  let [keyCount, stepBytes] = [0, STEP_BYTES];
  for (const [rowId, byteLength] of database.prepare<[], [number, number]>(sql).raw().iterate()) {
    const step = stepBytes < STEP_BYTES ? steps.at(-1) : undefined;
    if (step === undefined) steps.push([rowId, rowId]);
    else step[1] = rowId;
    stepBytes = byteLength + (step === undefined ? 0 : stepBytes);
    keyCount += 1;
  }
  return { steps, keyCount };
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
