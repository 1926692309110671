/** Converts a state of format 3 to 6 to the current format. */
import type { Database } from "better-sqlite3";
import { countCheck } from "../database/block-counts.ts";
import { CRC32_RANGE, NUMBERS_CHECKSUM } from "../database/checksums.ts";
import { blockIn, type BlockRow } from "../database/key-blocks.ts";
import { changeSchema, formatOf, STATE_FORMAT, VERIFIED_FORMAT } from "../database/state-schema.ts";
import { sealState } from "../database/state-tables.ts";
import { moveExpiryIndex } from "./own-leases.ts";

/**
 * A migration converts about this many bytes in each transaction. That bounds the WAL, so it needs little free space.
 */
const STEP_BYTES = 16 * 1_048_576;
const ADD_NUMBERS = `UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE} + ${CRC32_RANGE} * (${NUMBERS_CHECKSUM})`;

/**
 * Migrates an intact state file in place. It may be interrupted and repeated: converting a row twice
 * changes nothing, and the format changes last. A row that did not match its checksum still does not.
 */
export function migrateFormat(database: Database): void {
  const convert = database.prepare(`${ADD_NUMBERS} WHERE rowid BETWEEN ? AND ?`);
  for (const [first, last] of formatOf(database) < VERIFIED_FORMAT ? planSteps(database) : []) {
    convert.run(first, last);
    database.pragma("wal_checkpoint(PASSIVE)");
  }
  completeFormat(database);
}

/** Migrates a copy of the state in one step, if needed. The copy has no WAL, and is removed if this is interrupted. */
export function migrateCopy(database: Database): void {
  if (formatOf(database) === STATE_FORMAT) return;
  if (formatOf(database) < VERIFIED_FORMAT) database.exec(ADD_NUMBERS);
  completeFormat(database);
  moveExpiryIndex(database);
}

/** Adds the tables of the current format to a file whose entries have the checksums of that format. */
function completeFormat(database: Database): void {
  database.transaction(() => {
    const isSealed = formatOf(database) >= VERIFIED_FORMAT;
    const blocks = isSealed ? database.prepare<[], BlockRow>("SELECT * FROM key_blocks").raw().all() : [];
    changeSchema(database, STATE_FORMAT);
    if (!isSealed) sealState(database);
    const update = database.prepare("UPDATE key_blocks SET count_check = ? WHERE lower = ?");
    // A damaged block gets no check, so counts find it too.
    for (const row of blocks) {
      if (blockIn(row)) update.run(countCheck(row[0], row[1] ?? undefined, row[2], Infinity), row[0]);
    }
  })();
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
