/** Creates the file of a document, or checks its format. The current format is one table of rows with checksums. */
import { AspenError } from "@aspenjs/runtime";
import { CheckedTable } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { upgradeFormat1 } from "./migrations/upgrade-format-1.ts";
import { damagedError } from "./document-error.ts";

/** `PRAGMA application_id`: "AspD" */
const APPLICATION_ID = 0x41737044;
const FORMAT_VERSION = 2;

/** @throws AspenError `conflict`, `corrupt`, `unsupported` */
export function openTable(database: Database): CheckedTable {
  const numberOf = (pragma: string): number => Number(database.pragma(pragma, { simple: true }));
  const version = numberOf("user_version");
  const tables = database.prepare("SELECT name FROM sqlite_schema").pluck().all();
  if (numberOf("application_id") !== APPLICATION_ID) {
    if (tables.includes("checked_rows")) throw damagedError("its header has changed");
    if (tables.length > 0) throw new AspenError("conflict", "the file is a database, but not a document");
    if (CheckedTable.hasSyncedCommits(database)) throw damagedError("it has lost its content");
    database.transaction(() => createTable(database))();
  } else if (version === 1) {
    database.transaction(() => upgradeFormat1(database, createTable))();
  } else if (version > FORMAT_VERSION) {
    throw new AspenError(
      "unsupported",
      'a newer release wrote this document. Upgrade to open it. If none has, the file is damaged: run "aspen doctor --data DIR"',
    );
  }
  return new CheckedTable(database, damagedError);
}

function createTable(database: Database): void {
  CheckedTable.create(database);
  database.exec(`PRAGMA application_id = ${APPLICATION_ID}; PRAGMA user_version = ${FORMAT_VERSION}`);
}
