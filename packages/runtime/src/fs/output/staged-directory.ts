/**
 * Writes a directory under a temporary name. A new directory is written next to its target and then renamed. An
 * existing one may be a mount point or a shell's working directory, so the temporary directory is created inside it,
 * and its entries are moved up.
 */
import { lstat, mkdir, readdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { AspenError } from "../../errors/aspen-error.ts";
import { renameOver } from "../durable-file.ts";
import { ifPresent, isMissingFile } from "../file-access.ts";
import { open, rm } from "../held-files.ts";
import { createTree, forEach, syncTree, type TreeFile } from "./file-tree.ts";
import { writeOutputFile } from "./output-file.ts";
import { findOutputTarget, outputError, succeeds } from "./output-target.ts";
import { concurrentError, partialSuffix, placeFile, syncNames, type StagedOutput } from "./staged-file.ts";
import { withSuffix } from "../staged-name.ts";

export interface StagedDirectoryOptions {
  /** Identifies the content. What an earlier call with this key has written is kept. */
  readonly resumeKey?: string;
  /** Accepts a directory that is not empty, and replaces the files in it that have the same names. */
  readonly isMerged?: boolean;
  /** Only their owner can read the files and directories that are created. */
  readonly isPrivateIfNew?: boolean;
}

/** A new ext4 volume contains this directory, and still counts as empty. */
const LOST_AND_FOUND = "lost+found";

/**
 * Creates all files, empty, in a temporary directory. Names that the file system refuses or confuses fail here, before
 * any content is written.
 * @param files with relative names that the caller has checked, and `/` between their parts
 * @throws AspenError `invalid_request`
 */
export async function stageOutputDirectory(
  path: string,
  files: readonly TreeFile[],
  { resumeKey, isMerged = false, isPrivateIfNew = false }: StagedDirectoryOptions = {},
): Promise<StagedOutput> {
  const target = await findOutputTarget(path);
  if (target.kind !== "missing" && target.kind !== "directory") throw notEmptyError(path);
  const suffix = partialSuffix(resumeKey);
  const staged = target.kind === "missing" ? withSuffix(target.path, suffix) : join(target.path, `.aspen${suffix}`);
  const assertEmpty = async (): Promise<void> => {
    if (target.kind === "missing" || isMerged) return;
    const other = (await readdir(target.path)).find((name) => name !== basename(staged) && name !== LOST_AND_FOUND);
    if (other !== undefined) throw notEmptyError(path, other);
  };
  const discard = (): Promise<void> => rm(staged, { recursive: true, force: true });
  const modeMax = isPrivateIfNew ? 0o700 : 0o777;
  let isResumed: boolean;
  try {
    await assertEmpty();
    isResumed = !(await succeeds(mkdir(staged, modeMax), ["EEXIST"]));
    if (!(await lstat(staged)).isDirectory()) throw notEmptyError(staged);
  } catch (error) {
    throw outputError(path, error);
  }
  const directories = await createTree(staged, files, path, modeMax).catch(async (error: unknown) => {
    if (!isResumed || error instanceof AspenError) await discard();
    throw error;
  });
  const commit = async (): Promise<void> => {
    try {
      await syncTree(staged, files, directories);
      if (target.kind === "directory") {
        await assertEmpty();
        await moveEntries(staged, target.path);
        await discard();
      } else if (!(await succeeds(renameOver(staged, target.path), ["EEXIST", "ENOTEMPTY"]))) {
        throw concurrentError(path);
      }
      await syncNames(dirname(staged));
    } catch (error) {
      throw isMissingFile(error) ? concurrentError(path) : outputError(path, error);
    }
  };
  return { path: staged, isResumable: resumeKey !== undefined, commit, discard };
}

async function moveEntries(from: string, to: string): Promise<void> {
  const entries = await readdir(from, { withFileTypes: true });
  const directories = entries.filter((entry) => entry.isDirectory());
  for (const { name } of directories) await moveDirectory(join(from, name), join(to, name));
  const files = entries.filter((entry) => !entry.isDirectory());
  await forEach(files, async ({ name }) => {
    const source = join(from, name);
    const target = join(to, name);
    const isReplaced = (await ifPresent(lstat(target)))?.isFile() === true;
    const move = isReplaced ? placeFile(source, target, {}) : renameOver(source, target);
    if (!(await succeeds(move, ["EXDEV"]))) await copyToOtherDisk(source, target);
  });
}

async function moveDirectory(source: string, target: string): Promise<void> {
  const old = await ifPresent(lstat(target));
  if (old === undefined) {
    if (await succeeds(renameOver(source, target), ["EXDEV"])) return;
    await mkdir(target);
  } else if (!old.isDirectory()) {
    const problem = old.isSymbolicLink() ? "a symbolic link, which could lead out of the directory" : "not a directory";
    throw new AspenError("invalid_request", `${target} is ${problem}`);
  }
  await moveEntries(source, target);
  await syncNames(target);
}

/**
 * Copies a file that cannot be renamed, because another volume is mounted below the target. A symbolic link is
 * replaced, as `rename` would do.
 */
async function copyToOtherDisk(source: string, target: string): Promise<void> {
  await rm(target, { force: true });
  await writeOutputFile(target, async (file) => {
    for await (const piece of (await open(source)).createReadStream()) await file.write(piece as Uint8Array);
  });
}

function notEmptyError(path: string, entry?: string): AspenError {
  const found = entry === undefined ? "exists" : `exists and contains ${JSON.stringify(entry)}`;
  return new AspenError("invalid_request", `${path} ${found}; name a directory that does not exist, or is empty`);
}
