import { join } from "node:path";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { dataPaths } from "../../data-paths.ts";
import { parseIdentityRecord } from "../directory/identity-record.ts";
import { readPrivateFile } from "../directory/private-file.ts";
import { folderName, lastFolderNumber } from "./kept-files.ts";

const FOLDERS_MAX = 100;

/** Returns the ids of the recovered clusters that `undoRecovery` has set aside in a data directory. */
export async function readUndoneClusterIds(directory: string, logger: Logger): Promise<readonly string[]> {
  const ids: string[] = [];
  const last = await lastFolderNumber(directory, "undone-recovery");
  for (let number = Math.max(1, last - FOLDERS_MAX); number <= last; number += 1) {
    const path = dataPaths(join(directory, folderName("undone-recovery", number))).identity;
    try {
      const text = await readPrivateFile(path);
      if (text !== undefined) ids.push(parseIdentityRecord(path, text).clusterId);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("warn", "the identity of an undone recovery cannot be read", { reason: error.message });
    }
  }
  return ids;
}
