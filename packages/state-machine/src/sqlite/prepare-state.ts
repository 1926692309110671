import { dirname } from "node:path";
import { isErrorOf } from "@aspenjs/runtime/internal";
import { rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { SqliteError, type Database } from "better-sqlite3";
import { SAVED_STATE_EMPTY } from "../replica-state.ts";
import { createPrivateFile, emptyWal, openWriter } from "./database/open-database.ts";
import { checkSchema, createSchema, isSchemaMissing } from "./database/state-schema.ts";
import { insertState, sealState } from "./database/state-tables.ts";
import { CorruptStateError } from "./sqlite-fault.ts";
import { changeFilePaths, unfinishedChangeFilePath } from "./migrations/change-files.ts";
import { migrateState, needsMigration, type MigrationOptions } from "./migrations/migrate-state.ts";

export interface PreparedState {
  /**
   * The connection that prepared the file. It stays open, because closing it would make the start wait for a
   * checkpoint.
   */
  readonly database: Database;
  /** Why no part of the state can be trusted. The files were then left as they are. */
  readonly problem: string | undefined;
}

/** Creates the state file, or migrates one of an earlier format. It may be interrupted at any moment. */
export async function prepareState(path: string, options: MigrationOptions): Promise<PreparedState> {
  await createPrivateFile(path);
  let database: Database | undefined;
  try {
    database = openWriter(path);
    const isNew = isSchemaMissing(database);
    if (isNew) createEmptyState(database);
    checkSchema(database);
    // This statement changes nothing, but fails if a damaged header makes SQLite treat the file as read-only.
    // Permissions cannot be the cause, because `createPrivateFile` has opened the file for writing.
    database.exec("DELETE FROM applied WHERE 0");
    const isEarlier = needsMigration(database);
    const problem = isEarlier ? migrateState(database, options) : undefined;
    if (problem !== undefined) return { database, problem };
    const obsolete = changeFilePaths(path);
    // The new or migrated state must be durable before the files of changes that it replaces are removed.
    if (isNew || isEarlier || obsolete.length > 0) emptyWal(database);
    for (const file of [...obsolete, unfinishedChangeFilePath(path)]) await rm(file, { force: true });
    await syncDirectory(dirname(path));
    return { database, problem };
  } catch (error) {
    database?.close();
    // These codes mean damage here: the file lacks tables that its schema promises, or its header forbids writing.
    throw isErrorOf(error, SqliteError) && /^SQLITE_(ERROR|READONLY)$/.test(error.code)
      ? new CorruptStateError(error.message)
      : error;
  }
}

function createEmptyState(database: Database): void {
  database.transaction(() => {
    createSchema(database);
    insertState(database, SAVED_STATE_EMPTY);
    sealState(database);
  })();
}
