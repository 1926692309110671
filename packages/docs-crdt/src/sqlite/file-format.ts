/** Creates the file of a document, or upgrades it. Format 1 has a plain table of rows, and format 2 adds checksums. */
import { AspenError } from "@aspenjs/runtime";
import { isErrorOf } from "@aspenjs/runtime/internal";
import { CheckedTable } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { findInconsistency } from "../document/consistency.ts";
import type { SortedRow, SortedStore } from "../ports/sorted-store.ts";
import { damagedError } from "./document-error.ts";

/** `PRAGMA application_id`: "AspD" */
const APPLICATION_ID = 0x41737044;
const FORMAT_VERSION = 2;
const MOVED_ROWS = 1_024;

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
    database.transaction(() => upgrade(database))();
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

/** Upgrades a file from format 1 to 2. The old rows are checked too, because new checksums would hide old damage. */
function upgrade(database: Database): void {
  const integrity = String(database.pragma("integrity_check(1)", { simple: true }));
  if (integrity !== "ok") throw damagedError(integrity);
  createTable(database);
  const table = new CheckedTable(database, damagedError);
  const first = database.prepare<[], SortedRow>(`SELECT key, value FROM rows ORDER BY key LIMIT ${MOVED_ROWS}`);
  // The new table reuses the pages of the rows that were moved, so the file does not double in size.
  const remove = database.prepare("DELETE FROM rows WHERE key <= ?");
  for (let rows = first.all(); rows.length > 0; rows = first.all()) {
    for (const { key, value } of rows) table.put(key, value);
    if (remove.run(rows.at(-1)?.key).changes !== rows.length) throw damagedError("a row is out of order");
  }
  database.exec("DROP TABLE rows");
  const problem = inconsistencyOf(table);
  if (problem !== undefined) throw damagedError(problem);
}

function inconsistencyOf(table: CheckedTable): string | undefined {
  const store: SortedStore = {
    get: (key) => table.get(key),
    range: (range) => table.range(range),
    put: (key, value) => table.put(key, value),
    delete: (key) => table.delete(key),
    transaction: (run) => run(),
    flush: () => Promise.resolve(),
    close: () => Promise.resolve(),
  };
  try {
    return findInconsistency(store);
  } catch (error) {
    // A `RangeError` means that a number was read from a row that is too short.
    if (isErrorOf(error, RangeError)) return "a row is incomplete";
    throw error;
  }
}
