import { basename, dirname } from "node:path";
import type { LogStore } from "@aspenjs/ports";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { isErrorOf } from "@aspenjs/runtime/internal";
import { rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { SqliteError, type Database } from "better-sqlite3";
import { SAVED_STATE_EMPTY } from "../replica-state.ts";
import { createPrivateFile, emptyWal, openWriter } from "./database/open-database.ts";
import { upgradeFormat } from "./compat/state-format.ts";
import { assertIntact, checkSchema, createSchema, formatOf, isSchemaMissing } from "./database/state-schema.ts";
import { insertState } from "./database/state-tables.ts";
import { CorruptStateError, FaultError, isDamagedPart } from "./sqlite-fault.ts";
import { changeFilePaths, unfinishedChangeFilePath } from "./compat/change-files.ts";
import { importChanges, planImport } from "./compat/import-changes.ts";

export interface PrepareOptions {
  /**
   * The format to use. 3 keeps the file readable for release 0.1.0. By default only an existing file keeps format 3.
   */
  readonly format?: number | undefined;
  readonly log?: Pick<LogStore, "read"> | undefined;
  readonly logger?: Logger | undefined;
}

export interface PreparedState {
  /**
   * The connection that prepared the file. It stays open, because closing it would make the start wait for a
   * checkpoint.
   */
  readonly database: Database;
  /** Why no part of the state can be trusted. The files were then left as they are. */
  readonly problem: string | undefined;
}

/** Creates the state file, or upgrades one of an earlier release. It may be interrupted at any moment. */
export async function prepareState(path: string, options: PrepareOptions): Promise<PreparedState> {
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
    const problem = isEarlier ? upgrade(database, options) : undefined;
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

function upgrade(database: Database, { format = 3, log, logger = SILENT_LOGGER }: PrepareOptions): string | undefined {
  const found = formatOf(database);
  const isUpgrading = found > 3 || format > 3;
  if (isUpgrading) logger.log("info", "the state is upgraded, which reads all of it", { from: found, to: 6 });
  // Check the structure first. Earlier formats have no checksums of the index of keys, and the upgrade would otherwise
  // compute valid checksums over a damaged index.
  const problem = structureProblem(database) ?? (found === 5 ? importOrProblem(database, log) : undefined);
  if (problem === undefined && isUpgrading) upgradeFormat(database);
  return problem;
}

function structureProblem(database: Database): string | undefined {
  try {
    assertIntact(database, "integrity_check");
    return undefined;
  } catch (error) {
    if (error instanceof CorruptStateError || isDamagedPart(error)) return (error as Error).message;
    throw error;
  }
}

function importOrProblem(database: Database, log: PrepareOptions["log"]): string | undefined {
  const plan = planImport(database);
  const { through } = plan;
  // No log has entry 0, so reading it returns the purge point, which tells where the log begins.
  const start = log?.read(0, 0, 1);
  if (start?.kind === "fault") throw new FaultError(start.fault);
  if (through === undefined || (start?.kind === "purged" && start.purged.index > through)) {
    return `the files ${basename(database.name)}.changes-* are damaged or lost, and the log cannot replace them`;
  }
  importChanges(database, plan);
  return undefined;
}
