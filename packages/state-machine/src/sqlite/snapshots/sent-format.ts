/**
 * Below write level 7, snapshots are sent in format 3 with the expiry index, which every supported peer accepts. Once all
 * supported peers accept `STATE_FORMAT`, this conversion can go (CONTRIBUTING.md has the list).
 */
import { expiryIndexOf } from "@aspenjs/kv-rules/internal";
import type { Database } from "better-sqlite3";
import { divideChunks } from "../database/change-table.ts";
import { CRC32_RANGE } from "../database/checksums.ts";
import { insertEntries } from "../database/entry-writer.ts";
import { changeSchema } from "../database/state-schema.ts";
import { ownLeasesIn } from "../migrations/own-leases.ts";

export const SENT_FORMAT = 3;

/** Converts a copy of the state to the format in which its snapshots are sent. */
export function convertForSending(database: Database): void {
  const ownLeases = ownLeasesIn(database);
  if (ownLeases === undefined) return;
  database.transaction(() => {
    divideChunks(database);
    insertEntries(database, expiryIndexOf(ownLeases));
    database.exec(`UPDATE entries SET crc32 = crc32 % ${CRC32_RANGE}`);
    changeSchema(database, SENT_FORMAT);
  })();
}
