/**
 * A file that is written under a temporary name, and takes the place of its target when it is complete and synced.
 * The result is what `cp` would leave: the target keeps its mode, its owner and its other names.
 */
import { randomBytes } from "node:crypto";
import { closeSync, constants, open as openDescriptor, type Stats } from "node:fs";
import { access, lstat, stat, type FileHandle } from "node:fs/promises";
import { dirname, join, sep } from "node:path";
import { promisify } from "node:util";
import { AspenError } from "../../errors/aspen-error.ts";
import { giveName, PRIVATE_FILE_MODE, renameOver, syncDirectory } from "../durable-file.ts";
import { ifPresent, isMissingFile } from "../file-access.ts";
import { makePrivate, NOT_CHANGEABLE } from "../file-modes.ts";
import { open, retryWhileHeld, rm } from "../held-files.ts";
import { temporaryFolder } from "../temporary-folder.ts";
import { cannotWrite, findOutputTarget, outputError, succeeds } from "./output-target.ts";
import { withSuffix } from "../staged-name.ts";

/** A file or a directory under its temporary name. */
export interface StagedOutput {
  /** Write the content here. */
  readonly path: string;
  /** Whether a later call with the same `resumeKey` finds what was written. */
  readonly isResumable: boolean;
  /** Syncs the content and gives it its name. @throws AspenError `conflict`, `invalid_request` */
  commit(): Promise<void>;
  /** Removes what was written, and leaves the target as it was. */
  discard(): Promise<void>;
}

export interface StagedFileOptions {
  /** Identifies the content. What an earlier call with this key has written is kept. */
  readonly resumeKey?: string;
  /** Only its owner can read the file, whatever the mode of the target was. */
  readonly isPrivate?: boolean;
  /** Only its owner can read a new file. A file that exists keeps its mode. */
  readonly isPrivateIfNew?: boolean;
  /** Refuses a path that exists. */
  readonly isNew?: boolean;
}

/** The mode of a new file, before the umask is applied. */
export const NEW_FILE_MODE = 0o666;
/** Errors of `rename` onto a mount point, and in a directory that this user may not change. */
const NOT_REPLACEABLE = ["EACCES", "EBUSY", "EPERM", "EROFS", "EXDEV"];
const PERMISSION_BITS = 0o777;
const OTHERS_BITS = 0o077;
const STICKY_BIT = 0o1000;
const COPIED_BYTES = 1_048_576;
const RANDOM_BYTES = 6;

/** Creates the temporary file, so a path that cannot be written fails here. @throws AspenError `invalid_request` */
export async function stageOutputFile(path: string, options: StagedFileOptions = {}): Promise<StagedOutput> {
  const { resumeKey, isPrivate = false, isPrivateIfNew = false, isNew = false } = options;
  const target = await findOutputTarget(path);
  if (target.kind === "directory" || path.endsWith("/") || path.endsWith(sep)) throw cannotWrite(path, "EISDIR");
  if (target.kind === "stream" || target.kind === "descriptor") {
    throw new AspenError("invalid_request", `cannot replace ${path}, because it is not a regular file`);
  }
  const exists = target.kind === "file";
  if (exists && isNew) throw existsError(path);
  let staged = withSuffix(target.path, partialSuffix(resumeKey));
  let isBeside = true;
  try {
    // Under `--permission`, Node.js may forbid `fsync`, which `commit` needs. Syncing the directory now makes the call
    // fail before the caller has written the whole content.
    if ("permission" in process) await syncNames(dirname(target.path));
    if (exists) await assertWritable(target.path, target.stats, isPrivate);
    const flags = constants.O_WRONLY | constants.O_CREAT | (resumeKey ? constants.O_NOFOLLOW : constants.O_EXCL);
    const creation = createEmpty(
      staged,
      flags,
      exists || isPrivate || isPrivateIfNew ? PRIVATE_FILE_MODE : NEW_FILE_MODE,
    );
    isBeside = await succeeds(creation, exists ? NOT_REPLACEABLE : []);
    if (!isBeside) {
      staged = join(temporaryFolder(), `aspen${partialSuffix(undefined)}`);
      await createEmpty(staged, "wx", PRIVATE_FILE_MODE);
    }
  } catch (error) {
    throw outputError(path, error);
  }
  let isOnlyCopy = false;
  return {
    path: staged,
    isResumable: isBeside && resumeKey !== undefined,
    commit: async () => {
      try {
        await placeFile(staged, target.path, options);
        if (isBeside) await syncNames(dirname(target.path));
      } catch (error) {
        isOnlyCopy = error instanceof AspenError && error.details["contentPath"] === staged;
        throw isMissingFile(error) ? concurrentError(path) : outputError(path, error);
      }
    },
    discard: async () => {
      if (!isOnlyCopy) await rm(staged, { force: true });
    },
  };
}

export function partialSuffix(resumeKey: string | undefined): string {
  return `.${resumeKey ?? randomBytes(RANDOM_BYTES).toString("hex")}.partial`;
}

export async function createEmpty(path: string, flags: string | number, mode: number): Promise<void> {
  // The file is closed synchronously, because closing an empty file is faster than a round trip to the thread pool.
  closeSync(await retryWhileHeld(() => promisify(openDescriptor)(path, flags, mode)));
}

async function assertWritable(path: string, { uid }: Stats, isPrivate: boolean): Promise<void> {
  await access(path, constants.W_OK);
  if (!isPrivate || uid === process.geteuid?.()) return;
  // This refuses a file that another user may have planted in a shared directory like /tmp, because that user would
  // stay its owner.
  const directory = await stat(dirname(path));
  if ((directory.mode & STICKY_BIT) !== 0 && directory.uid !== uid) throw notPrivateError(path);
}

/** Renames the staged file if that changes nothing but the content of the target. Otherwise copies it into the target. */
export async function placeFile(
  staged: string,
  path: string,
  { isPrivate = false, isNew = false }: StagedFileOptions,
): Promise<void> {
  const old = isNew ? undefined : await ifPresent(lstat(path));
  if (old?.isFile() !== true) {
    await withFile(staged, "r+", (file) => file.sync());
    if (!isNew) return renameOver(staged, path);
    if (!(await giveName(staged, path))) throw existsError(path);
    return rm(staged, { force: true });
  }
  const isAlike = await withFile(staged, "r+", async (file) => {
    const canReplace = old.nlink === 1 && (await takeAttributes(file, old, isPrivate));
    await file.sync();
    return canReplace;
  });
  // Outside Windows, `EBUSY` usually means here that the target is a mount point, so waiting would not help.
  const finalCodes = process.platform === "win32" ? [] : ["EBUSY"];
  if (isAlike && (await succeeds(renameOver(staged, path, finalCodes), NOT_REPLACEABLE))) return;
  await withFile(staged, "r", (source) =>
    withFile(path, constants.O_WRONLY, async (file) => {
      const isOpen = isPrivate && (old.mode & OTHERS_BITS) !== 0;
      if (isOpen && !(await succeeds(makePrivate(file, path), NOT_CHANGEABLE))) throw notPrivateError(path);
      await overwrite({ path: staged, file: source }, { path, file });
    }),
  );
  await rm(staged, { force: true });
}

/** @returns whether the file now has the owner and mode that the target must keep */
async function takeAttributes(file: FileHandle, old: Stats, isPrivate: boolean): Promise<boolean> {
  const { uid, gid, mode } = await file.stat();
  const hasOwner =
    (uid === old.uid && gid === old.gid) || (await succeeds(file.chown(old.uid, old.gid), NOT_CHANGEABLE));
  // A private file always replaces the target, even if the owner differs, because a secret must not be copied into
  // another user's file.
  if (isPrivate) return true;
  if (!hasOwner) return false;
  const kept = old.mode & PERMISSION_BITS;
  return (mode & PERMISSION_BITS) === kept || succeeds(file.chmod(kept), NOT_CHANGEABLE);
}

interface OpenFile {
  readonly path: string;
  readonly file: FileHandle;
}

/**
 * Copies the source into the target in place. It first writes the part beyond the old end, so that a full disk is
 * noticed while the old content is intact.
 */
async function overwrite(source: OpenFile, { path, file }: OpenFile): Promise<void> {
  const [{ size }, { size: oldSize }] = await Promise.all([source.file.stat(), file.stat()]);
  try {
    await copyRange(source.file, file, oldSize, size);
  } catch (error) {
    await file.truncate(oldSize);
    throw error;
  }
  try {
    await copyRange(source.file, file, 0, Math.min(oldSize, size));
    await file.truncate(size);
    await file.sync();
  } catch (cause) {
    const message = `${path} was only partly overwritten (${String(cause)}); its new content is in ${source.path}`;
    throw new AspenError("internal", message, { cause, details: { contentPath: source.path } });
  }
}

async function copyRange(source: FileHandle, target: FileHandle, start: number, end: number): Promise<void> {
  const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(COPIED_BYTES, end - start)));
  for (let position = start; position < end;) {
    const { bytesRead } = await source.read(buffer, 0, Math.min(buffer.byteLength, end - position), position);
    if (bytesRead === 0) throw new AspenError("conflict", "another program has shortened the temporary file");
    position += (await target.write(buffer, 0, bytesRead, position)).bytesWritten;
  }
}

async function withFile<Result>(
  path: string,
  flags: string | number,
  use: (file: FileHandle) => Promise<Result>,
): Promise<Result> {
  const file = await open(path, flags);
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/**
 * Syncs a directory where that is possible. It is not for a directory that this user may write but not read, nor on
 * some network disks.
 */
export async function syncNames(directory: string): Promise<void> {
  await succeeds(syncDirectory(directory), ["EACCES", "EINVAL", "ENOTSUP"]);
}

export function concurrentError(path: string): AspenError {
  return new AspenError("conflict", `another command has written ${path} at the same time`);
}

export function existsError(path: string): AspenError {
  return new AspenError("invalid_request", `${path} exists already; choose another name`);
}

function notPrivateError(path: string): AspenError {
  const message = `${path} belongs to another user, who could read what is written to it; choose another name`;
  return new AspenError("invalid_request", message);
}
