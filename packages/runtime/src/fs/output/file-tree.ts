/** Creates and syncs the many files of a directory. */
import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { AspenError } from "../../errors/aspen-error.ts";
import { syncFile } from "../durable-file.ts";
import { isMissingFile } from "../file-access.ts";
import { cannotWrite, outputError, succeeds } from "./output-target.ts";
import { createEmpty, NEW_FILE_MODE, syncNames } from "./staged-file.ts";

export interface TreeFile {
  readonly name: string;
  readonly isExecutable?: boolean;
}

/** The mode of a new executable file, before the umask is applied. */
const EXECUTABLE_MODE = 0o777;
const CONCURRENT_CALLS = 16;
/** With more files and directories than this, one sync of their file system is faster than a sync of each. */
const SINGLE_SYNCS_MAX = 256;

/**
 * Creates the files that are missing. File systems differ in which names they treat as equal, so each directory is
 * listed afterwards to check that every name exists.
 * @param shownRoot the root in messages
 * @param modeMax the permissions that new files and directories get at most
 * @returns the names of the directories, with "" for the root
 * @throws AspenError `invalid_request`
 */
export async function createTree(
  root: string,
  files: readonly TreeFile[],
  shownRoot: string,
  modeMax = 0o777,
): Promise<string[]> {
  const directories = groupByDirectory(files);
  for (const [directory, entries] of directories) {
    await forEach([...entries], async ([name, file]) => {
      const path = join(root, directory, name);
      const mode = file?.isExecutable === true ? EXECUTABLE_MODE : NEW_FILE_MODE;
      await succeeds(file === undefined ? mkdir(path, modeMax) : createEmpty(path, "wx", mode & modeMax), [
        "EEXIST",
      ]).catch((error: unknown) => {
        const shown = join(shownRoot, directory, name);
        // The directory was just created, so "missing" means an invalid name: Windows and exFAT report those that
        // way.
        throw isMissingFile(error) ? cannotWrite(shown, "EINVAL", error) : outputError(shown, error);
      });
    });
    assertAllListed([...entries.keys()], await readdir(join(root, directory)), join(shownRoot, directory));
  }
  return [...directories.keys()];
}

/** The entries of each directory, parents first. An entry without a file is a directory. */
function groupByDirectory(files: readonly TreeFile[]): Map<string, Map<string, TreeFile | undefined>> {
  const directories = new Map([["", new Map<string, TreeFile | undefined>()]]);
  for (const file of files) {
    const parts = file.name.split("/");
    let directory = "";
    for (const [depth, part] of parts.entries()) {
      const entries = directories.get(directory) ?? new Map<string, TreeFile | undefined>();
      directories.set(directory, entries);
      directory = depth === 0 ? part : `${directory}/${part}`;
      const isFile = depth === parts.length - 1;
      if (entries.has(part) && (isFile || entries.get(part) !== undefined)) {
        throw new AspenError("invalid_request", `the directory has two entries ${JSON.stringify(directory)}`);
      }
      entries.set(part, isFile ? file : undefined);
    }
  }
  return directories;
}

/**
 * Checks that the directory lists every name. It compares names in Unicode NFD, because HFS+ lists them in that form.
 * @throws AspenError `invalid_request`
 */
function assertAllListed(names: readonly string[], listed: readonly string[], directory: string): void {
  const counts = new Map<string, number>();
  for (const name of listed) counts.set(name.normalize("NFD"), (counts.get(name.normalize("NFD")) ?? 0) + 1);
  for (const name of names) {
    const count = counts.get(name.normalize("NFD")) ?? 0;
    counts.set(name.normalize("NFD"), count - 1);
    if (count > 0) continue;
    const alike = names.filter((other) => fold(other) === fold(name)).map((other) => JSON.stringify(other));
    const problem =
      alike.length > 1 ? `takes ${alike.join(" and ")} for the same name` : `cannot keep the name ${alike.join("")}`;
    const message = `cannot write ${directory}, because its file system ${problem}; write it to another file system`;
    throw new AspenError("invalid_request", message);
  }
}

/**
 * Removes the differences that file systems commonly ignore in a name. It serves only to name the colliding files in an
 * error.
 */
function fold(name: string): string {
  return name
    .normalize("NFD")
    .toUpperCase()
    .replace(/[. ]+$/, "");
}

export async function syncTree(
  root: string,
  files: readonly TreeFile[],
  directories: readonly string[],
): Promise<void> {
  if (files.length + directories.length > SINGLE_SYNCS_MAX && (await syncFileSystem(root))) return;
  await forEach(files, ({ name }) => syncFile(join(root, name)));
  await forEach(directories, (name) => syncNames(join(root, name)));
}

/**
 * Syncs the whole file system with Linux's `sync` program, because Node.js has no call for `syncfs`.
 * @returns false if the program is missing or fails. The caller then syncs each file, which reports that file's errors
 */
async function syncFileSystem(path: string): Promise<boolean> {
  if (process.platform !== "linux") return false;
  const { execFile } = await import("node:child_process");
  return new Promise((resolve) => {
    execFile("/bin/sync", ["-f", path], (error) => resolve(error === null));
  });
}

/** Runs several calls at a time. After a failure it starts no more, and waits for those that run. */
export async function forEach<Item>(items: readonly Item[], call: (item: Item) => Promise<void>): Promise<void> {
  const waiting = items.values();
  const failures: unknown[] = [];
  const work = async (): Promise<void> => {
    for (const item of waiting) {
      await call(item).catch((error: unknown) => failures.push(error));
      if (failures.length > 0) return;
    }
  };
  await Promise.all(Array.from({ length: Math.min(CONCURRENT_CALLS, items.length) }, work));
  if (failures.length > 0) throw failures[0];
}
