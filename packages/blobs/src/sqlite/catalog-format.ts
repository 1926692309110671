/** Creates the catalog, or checks its format. The current format has the rows of `catalog-rows.ts`. */
import { AspenError } from "@aspenjs/runtime";
import { CheckedTable } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { CONTENT_SCHEMA } from "./catalog-rows.ts";
import { upgradeFormat1 } from "./migrations/upgrade-format-1.ts";

const FORMAT_VERSION = 2;

export function damagedCatalogError(problem: string, cause?: unknown): AspenError {
  return new AspenError("corrupt", `the catalog of the blob store is damaged: ${problem}`, { cause });
}

/** @throws AspenError `corrupt`, `unsupported` */
export function openTable(database: Database): CheckedTable {
  const version = Number(database.pragma("user_version", { simple: true }));
  if (version > FORMAT_VERSION) {
    throw new AspenError(
      "unsupported",
      `the blob store has format ${version}: a newer release wrote it. If none has, the file is damaged: run "aspen doctor --data DIR"`,
    );
  }
  if (version === 0) {
    if (CheckedTable.hasSyncedCommits(database)) throw damagedCatalogError("it has lost its content");
    database.transaction(() => createTables(database))();
  } else if (version === 1) {
    database.transaction(() => upgradeFormat1(database, createTables, damagedCatalogError))();
  }
  return new CheckedTable(database, damagedCatalogError);
}

function createTables(database: Database): void {
  CheckedTable.create(database);
  database.exec(`${CONTENT_SCHEMA}; PRAGMA user_version = ${FORMAT_VERSION}`);
}
