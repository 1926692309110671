/** Keeps the identity, log and state that a recovery or its undoing replaces, in a folder of the data directory. */
import { existsSync } from "node:fs";
import { constants, link, mkdir, readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { copyFile, isMissingFile, PRIVATE_DIRECTORY_MODE, syncDirectory, syncFile } from "@aspenjs/runtime/internal/fs";
import { stateFileNames } from "@aspenjs/state-machine/internal/sqlite";
import { dataPaths } from "../../data-paths.ts";
import type { PendingChanges } from "../directory/directory-record.ts";
import { logFileNames } from "../directory/node-log.ts";

export type KeptFolderName = "before-recovery" | "undone-recovery";

/**
 * Files that are removed instead of kept, because they only accompany the replaced state or log, or describe the old
 * cluster.
 */
const OUTDATED = ["state/state.sqlite-shm", "state/snapshots", "log/raft-log.mdb-lock", "peers.book", "node.json"];

/** The files of log and state, relative to the directory. */
export async function storeFiles(directory: string): Promise<readonly string[]> {
  const { log, state } = dataPaths(directory);
  const names = existsSync(state) ? [...stateFileNames(state), "state.damage"] : [];
  return [
    ...names.filter((name) => existsSync(join(state, name))).map((name) => `state/${name}`),
    ...(await logFileNames(log)).map((name) => `log/${name}`),
  ];
}

/**
 * Returns the highest number among the folders `NAME`, `NAME-2` and so on. The bare name counts as 1, and no folder as
 * 0.
 */
export async function lastFolderNumber(directory: string, name: KeptFolderName): Promise<number> {
  const pattern = new RegExp(`^${name}(?:-([1-9]\\d{0,8}))?$`);
  const matches = (await readdir(directory)).map((found) => pattern.exec(found));
  return Math.max(0, ...matches.map((match) => (match === null ? 0 : Number(match[1] ?? 1))));
}

export function folderName(name: KeptFolderName, number: number): string {
  return number === 1 ? name : `${name}-${number}`;
}

/**
 * Links the current identity, log and state into a new folder in the staging directory, so that the commit replaces and
 * keeps them in one step.
 * @param staged the new files that take their place
 * @param others more files to keep: `outdated` ones are removed from their place, and `linked` ones stay there too
 */
export async function keepCurrentFiles(
  directory: string,
  name: KeptFolderName,
  staged: readonly string[],
  others: Readonly<Record<"outdated" | "linked", readonly string[]>> = { outdated: [], linked: [] },
): Promise<PendingChanges & { readonly folder: string }> {
  const folder = folderName(name, (await lastFolderNumber(directory, name)) + 1);
  const current = [...(await storeFiles(directory)), ...others.outdated];
  const identity = existsSync(dataPaths(directory).identity) ? ["identity.json"] : [];
  await linkFiles(directory, join(dataPaths(directory).staging, folder), [...identity, ...current, ...others.linked]);
  const removed = [...OUTDATED, ...current.filter((path) => !staged.includes(path))];
  return { folder, replaced: [...staged, folder], removed };
}

/** Hard-links files into another directory, and syncs it. Files that cannot be linked are copied. */
export async function linkFiles(from: string, to: string, paths: readonly string[]): Promise<void> {
  const folders = await makeStoreFolders(to, paths);
  for (const path of paths) {
    await link(join(from, path), join(to, path)).catch(async (error: unknown) => {
      if (isMissingFile(error)) throw error;
      await copyFile(join(from, path), join(to, path), constants.COPYFILE_FICLONE);
      await syncFile(join(to, path));
    });
  }
  for (const folder of [...folders, to]) await syncDirectory(folder);
}

/** Copies files into another directory, as copy-on-write clones where the file system supports that. */
export async function copyFiles(from: string, to: string, paths: readonly string[]): Promise<void> {
  await makeStoreFolders(to, paths);
  for (const path of paths) await copyFile(join(from, path), join(to, path), constants.COPYFILE_FICLONE);
}

async function makeStoreFolders(directory: string, paths: readonly string[]): Promise<readonly string[]> {
  const { log, state } = dataPaths(directory);
  const folders = new Set([log, state]);
  for (const path of paths) {
    for (let folder = dirname(path); folder !== "."; folder = dirname(folder)) folders.add(join(directory, folder));
  }
  for (const folder of folders) await mkdir(folder, { recursive: true, mode: PRIVATE_DIRECTORY_MODE });
  return [...folders];
}
