/**
 * Restores a backup into the directory of an empty node that is running. The node holds the directory's lock, and goes
 * on looking for members while the backup is unpacked next to its files.
 */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { ifPresent } from "@aspenjs/runtime/internal/fs";
import { dataPaths } from "../../data-paths.ts";
import type { PendingChanges } from "../directory/directory-record.ts";
import { discardStaged } from "../upgrade/directory-upgrade.ts";
import { unpackBackup, type UnpackOptions } from "./unpack-backup.ts";

/**
 * Unpacks a backup into the staging directory. Call `commit` after the node has closed its stores, and before it
 * releases the lock. The next start puts the files in place.
 * @throws AspenError as `restoreBackup`
 */
export async function stageRestore(options: UnpackOptions): Promise<Record<"commit" | "discard", () => Promise<void>>> {
  const { directory } = options;
  const discard = (): Promise<void> => discardStaged(directory);
  try {
    const { node, contentFolders } = await unpackBackup(options);
    return { commit: () => node.commit(() => changesOf(directory, contentFolders)), discard };
  } catch (error) {
    await discard();
    throw error;
  }
}

/** The log and the state are replaced file by file, because their folders may be on disks of their own. */
async function changesOf(directory: string, contentFolders: readonly string[]): Promise<PendingChanges> {
  const staged = await storeFilesIn(dataPaths(directory).staging);
  const removed = (await storeFilesIn(directory)).filter((path) => !staged.includes(path));
  // The book of peers is signed with the key of the empty node.
  return { replaced: [...staged, ...contentFolders], removed: [...removed, "peers.book"] };
}

async function storeFilesIn(root: string): Promise<readonly string[]> {
  const lists = ["log", "state"].map(async (folder) => {
    const entries = (await ifPresent(readdir(join(root, folder), { withFileTypes: true }))) ?? [];
    return entries.flatMap((entry) => (entry.isFile() ? `${folder}/${entry.name}` : []));
  });
  return (await Promise.all(lists)).flat();
}
