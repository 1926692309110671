import { join } from "node:path";
import type { NodeId } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { dataPaths } from "../../data-paths.ts";
import { commitStaged, makeStaging, upgradeDirectory } from "../upgrade/directory-upgrade.ts";
import { assertRoom } from "../directory/disk-room.ts";
import { logStoreOf, parseIdentityRecord, type IdentityRecord } from "../directory/identity-record.ts";
import { examineNodeLog } from "../directory/node-log.ts";
import { readPrivateFile } from "../directory/private-file.ts";
import { StoppedDirectory } from "../directory/stopped-directory.ts";
import { folderName, keepCurrentFiles, lastFolderNumber, linkFiles, storeFiles } from "./kept-files.ts";
import { assertNoForeignParts } from "../directory/foreign-parts.ts";

/** Which recovered node is to return to its old cluster. */
export interface UndoRecoveryOptions {
  /** The data directory of a stopped node. */
  readonly directory: string;
  readonly logger?: Logger;
}

/** A node that belongs to its old cluster again. */
export interface UndoneRecovery {
  readonly nodeId: NodeId;
  /** The cluster that the node belongs to again. */
  readonly clusterId: string;
  /** The folder with the identity, log and state of the recovered cluster. */
  readonly undoneFiles: string;
}

/**
 * Puts back the identity, log and state from before the last recovery, in one atomic step.
 * @throws AspenError `not_found`: there is nothing to undo; `conflict`: a node uses the directory; `corrupt`, `forbidden`,
 * `resource_exhausted`, `unsupported`
 */
export async function undoRecovery(options: UndoRecoveryOptions): Promise<UndoneRecovery> {
  const { directory, logger = SILENT_LOGGER } = options;
  await assertNoForeignParts(directory, "the undoing of a recovery", "start the node with your program as before");
  const stopped = await StoppedDirectory.ofNode(directory, logger);
  try {
    const number = await lastFolderNumber(directory, "before-recovery");
    if (number === 0) throw new AspenError("not_found", `${directory} has no folder before-recovery: nothing to undo`);
    const source = folderName("before-recovery", number);
    const kept = join(directory, source);
    const { version: _current, ...fields } = await keptIdentity(kept, await stopped.readIdentity());
    await assertRoom(directory, "undoing the recovery", 0);
    const files = await storeFiles(kept);
    await linkFiles(kept, await makeStaging(directory), files);
    const { folder, replaced, removed } = await keepCurrentFiles(directory, "undone-recovery", files);
    await commitStaged(directory, { fields, replaced, removed: [...removed, source] });
    await upgradeDirectory(directory, logger);
    await stopped.close();
    return { nodeId: Number(fields.nodeId), clusterId: fields.clusterId, undoneFiles: join(directory, folder) };
  } catch (error) {
    return stopped.closeAfter(error);
  }
}

/**
 * Returns the identity from before the recovery, checked against the kept log. If the folder has none, an operator has
 * already moved it back, so the current one is used.
 */
async function keptIdentity(kept: string, current: IdentityRecord): Promise<IdentityRecord> {
  const paths = dataPaths(kept);
  const text = await readPrivateFile(paths.identity);
  const record = text === undefined ? current : parseIdentityRecord(paths.identity, text);
  if (text !== undefined && record.storeId === current.storeId) {
    // The kept log is an older copy of the current one. Putting it back would make the node forget votes and entries.
    throw new AspenError(
      "not_found",
      `${kept} is left from a recovery that did not finish: nothing to undo; move it aside. ` +
        "The node does not use it, and loses nothing",
    );
  }
  const log = await examineNodeLog(logStoreOf(record), { directory: paths.log });
  if (log.kind === "intact" && log.storeId === record.storeId) return record;
  const problem = log.kind === "intact" ? "belongs to another identity" : `is ${log.kind}`;
  throw new AspenError("corrupt", `the recovery cannot be undone: the log in ${kept} ${problem}`);
}
