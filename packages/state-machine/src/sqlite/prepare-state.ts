import { dirname } from "node:path";
import { isErrorOf } from "@aspenjs/runtime/internal";
import { rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { SqliteError, type Database } from "better-sqlite3";
import { SAVED_STATE_EMPTY } from "../replica-state.ts";
import { createPrivateFile, emptyWal, openWriter } from "./database/open-database.ts";
import { upgradeFormat } from "./compat/state-format.ts";
import { checkSchema, createSchema, formatOf, isSchemaMissing } from "./database/state-schema.ts";
import { insertState } from "./database/state-tables.ts";
import { CorruptStateError } from "./sqlite-fault.ts";
import { changeFilePaths, unfinishedChangeFilePath } from "./compat/change-files.ts";
import { upgradeState, type UpgradeOptions } from "./compat/upgrade-state.ts";

export interface PreparedState {
  /**
   * The connection that prepared the file. It stays open, because closing it would make the start wait for a
   * checkpoint.
   */
  readonly database: Database;
  /** Why no part of the state can be trusted. The files were then left as they are. */
  readonly problem: string | undefined;
}

/** Creates the state file, or upgrades one of a format below 6. It may be interrupted at any moment. */
export async function prepareState(path: string, options: UpgradeOptions): Promise<PreparedState> {
  await createPrivateFile(path);
  let database: Database | undefined;
  try {
    database = openWriter(path);
    const isNew = isSchemaMissing(database);
    if (isNew) createEmptyState(database, options.format !== 3);
    checkSchema(database);
    // This statement changes nothing, but fails if a damaged header makes SQLite treat the file as read-only.
    // Permissions cannot be the cause, because `createPrivateFile` has opened the file for writing.
    database.exec("DELETE FROM applied WHERE 0");
    const isEarlier = formatOf(database) < 6 && !isNew;
    const problem = isEarlier ? upgradeState(database, options) : undefined;
    if (problem !== undefined) return { database, problem };
    const obsolete = changeFilePaths(path);
    // The new or upgraded state must be durable before the files of changes that it replaces are removed.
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

function createEmptyState(database: Database, isCurrent: boolean): void {
  database.transaction(() => {
    createSchema(database);
    insertState(database, SAVED_STATE_EMPTY);
    if (isCurrent) upgradeFormat(database);
  })();
}
