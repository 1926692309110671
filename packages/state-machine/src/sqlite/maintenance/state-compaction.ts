/**
 * SQLite uses free pages again, but its file never shrinks. A copy without the free pages gives the space back. The
 * copy replaces the state as an installed snapshot does, so a crash at any instant leaves one of two files with the
 * same content.
 */
import { dirname } from "node:path";
import type { Logger } from "@aspenjs/runtime";
import { availableBytes, fileLength, syncFile } from "@aspenjs/runtime/internal/fs";
import { stateMachineLimits } from "../../limits.ts";
import { createPrivateFile, emptyWal, openFinished, openWriter } from "../database/open-database.ts";
import { removeDatabase, stagedPath, swapState, withDatabase } from "../database/state-files.ts";
import { assertIntact, spaceOf } from "../database/state-schema.ts";
import { storageFaultOf } from "../state-fault.ts";

/** Rewrites a state file that no connection has open. @throws the errors of SQLite and of the file system */
export async function compactStateFile(databasePath: string): Promise<void> {
  await stageCompactCopy(databasePath);
  await swapState(databasePath);
}

/**
 * Rewrites the state file if most of it is free, and its used part is small enough for the start to wait for the copy.
 * Call it before the state is opened.
 */
export async function compactMostlyFreeState(databasePath: string, logger: Logger): Promise<void> {
  const before = await fileLength(databasePath);
  if (before === undefined || before < stateMachineLimits.freeBytesMin) return;
  try {
    // The connection is read-only, because a writable one would checkpoint the whole WAL of a killed process when it
    // closes.
    const { reusableBytes, usedBytes } = withDatabase(openFinished(databasePath), spaceOf);
    if (!isWorthwhile(reusableBytes, usedBytes) || usedBytes > stateMachineLimits.compactedAtStartBytesMax) return;
    if ((await availableBytes(dirname(databasePath))) < 2 * usedBytes) return;
    await stageCompactCopy(databasePath);
  } catch (error) {
    // A warning is enough. If the state itself is damaged, opening it reports that next.
    const { message } = storageFaultOf(error);
    logger.log("warn", "the free space in the state file cannot be given back", { reason: message });
    return;
  }
  // An error of the swap is not caught: it is then uncertain which file has the name, so the state must not be opened.
  await swapState(databasePath);
  logger.log("info", "free space in the state file was given back", { before, after: await fileLength(databasePath) });
}

async function stageCompactCopy(databasePath: string): Promise<void> {
  const staged = stagedPath(databasePath);
  try {
    await removeDatabase(staged);
    await createPrivateFile(staged);
    withDatabase(openWriter(databasePath), (database) => {
      database.prepare("VACUUM INTO ?").run(staged);
      emptyWal(database);
    });
    withDatabase(openFinished(staged), (copy) => assertIntact(copy, "quick_check"));
    await syncFile(staged);
  } catch (error) {
    await removeDatabase(staged);
    throw error;
  }
}

/** Whether a file has enough free space to justify rewriting its used part. */
export function isWorthwhile(freeBytes: number, usedBytes: number): boolean {
  return freeBytes >= Math.max(stateMachineLimits.freeBytesMin, usedBytes);
}
