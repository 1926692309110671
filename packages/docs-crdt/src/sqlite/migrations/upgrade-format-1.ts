/** Upgrades a document of releases up to 0.2.0. Their format 1 has a plain table of rows, without checksums. */
import { isErrorOf } from "@aspenjs/runtime/internal";
import { CheckedTable } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { findInconsistency } from "../../document/consistency.ts";
import type { SortedRow, SortedStore } from "../../ports/sorted-store.ts";
import { damagedError } from "../document-error.ts";

const MOVED_ROWS = 1_024;

/** Moves the rows to the current format. It also checks them, because new checksums would hide old damage. */
export function upgradeFormat1(database: Database, createTable: (database: Database) => void): void {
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
