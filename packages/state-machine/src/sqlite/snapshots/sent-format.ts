/**
 * Snapshots are sent in format 3, which every supported peer accepts. This node also accepts `STATE_FORMAT`. Once all
 * supported peers do, it can send its file as it is, and this conversion can go (CONTRIBUTING.md has the list).
 */
import type { Database } from "better-sqlite3";
import { divideChunks } from "../database/change-table.ts";
import { CRC32_RANGE } from "../database/checksums.ts";
import { changeSchema } from "../database/state-schema.ts";

export const SENT_FORMAT = 3;

/** Converts a copy of the state to the format in which snapshots are sent. */
export function convertForSending(database: Database): void {
  database.transaction(() => {
    divideChunks(database);
    database.exec(`UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE}`);
    changeSchema(database, SENT_FORMAT);
  })();
}
