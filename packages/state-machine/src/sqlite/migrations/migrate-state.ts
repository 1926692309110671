import { basename } from "node:path";
import type { LogStore } from "@aspenjs/ports";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import type { Database } from "better-sqlite3";
import { assertIntact, formatOf, STATE_FORMAT, VERIFIED_FORMAT } from "../database/state-schema.ts";
import { loadOutline } from "../database/state-tables.ts";
import { CorruptStateError, FaultError, isDamagedPart } from "../sqlite-fault.ts";
import { importChanges, planImport } from "./import-changes.ts";
import { hasExpiryIndex, moveExpiryIndex } from "./own-leases.ts";
import { migrateFormat } from "./state-format.ts";

export interface MigrationOptions {
  readonly log?: Pick<LogStore, "read"> | undefined;
  readonly logger?: Logger | undefined;
}

/** Whether the file has an earlier format, or its migration was interrupted. */
export function needsMigration(database: Database): boolean {
  // A damaged file that cannot tell is left to the reads that follow, which report the damage.
  let hasIndex = false;
  problemOf(() => (hasIndex = hasExpiryIndex(database)));
  return hasIndex || formatOf(database) < STATE_FORMAT;
}

/**
 * Migrates a state file of format 3 to 6 to the current format.
 * @returns why no part of the state can be trusted, or `undefined` if the file can be used
 */
export function migrateState(database: Database, options: MigrationOptions): string | undefined {
  const { log, logger = SILENT_LOGGER } = options;
  const found = formatOf(database);
  logger.log("info", "the state is migrated, which reads all of it", { from: found, to: STATE_FORMAT });
  // Check the structure first. Formats 3 to 5 have no checksums of the index of keys, and the migration would otherwise
  // compute valid checksums over a damaged index.
  const structure = found < VERIFIED_FORMAT ? problemOf(() => assertIntact(database, "integrity_check")) : undefined;
  const problem = structure ?? (found === 5 ? importOrProblem(database, log) : undefined);
  if (problem !== undefined) return problem;
  // A file with damaged sessions, leases or history is refused before any row is changed.
  loadOutline(database);
  return problemOf(() => {
    if (found < STATE_FORMAT) migrateFormat(database);
    logger.log("info", "the state has been migrated", { keysWithDeadlines: moveExpiryIndex(database) });
  });
}

/** Runs the work, and returns the damage that it has met. */
function problemOf(work: () => unknown): string | undefined {
  try {
    work();
    return undefined;
  } catch (error) {
    if (error instanceof CorruptStateError || isDamagedPart(error)) return (error as Error).message;
    throw error;
  }
}

function importOrProblem(database: Database, log: MigrationOptions["log"]): string | undefined {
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
