import { stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { fileSource, listFiles, type OmittedFile } from "@aspenjs/runtime/fs";
import { A_BOOLEAN, A_FUNCTION, anExactObject, optional } from "@aspenjs/runtime/internal";
import { isMissingFile, makeDirectory, systemErrorCode, writeFile } from "@aspenjs/runtime/internal/fs";
import { stageOutputDirectory, writeOutputFile, type OutputFile } from "@aspenjs/runtime/internal/output";
import { A_STORE, ADD_FIELDS } from "../arguments/store-arguments.ts";
import { PIECE_BYTES } from "../blake3/blake3.ts";
import { assertChildName } from "../collections/collection-names.ts";
import { addCollection, readCollection, type CollectionChild } from "../collections/collections.ts";
import type { BlobHash } from "../hash/blob-hash.ts";
import type { AddedBlob, AddOptions, BlobStore } from "../store/blob-store.ts";
import { A_PATH, filePath } from "./path-arguments.ts";
import { storageError } from "./storage-error.ts";

/** Whether a file is copied into the store or referenced where it is. */
export interface AddPathOptions extends AddOptions {
  /**
   * Makes the store keep the file's path instead of a copy. The file must not change while the store has the blob. A
   * file of up to 1 MiB is copied anyway.
   */
  readonly isReferenced?: boolean;
}

/** How the files of a directory are added, and what happens to entries that cannot be. */
export interface AddDirectoryOptions extends AddPathOptions {
  /**
   * Called for each entry that is left out: a symbolic link, a special file, or a name that a collection cannot have.
   * Without it, such a name is rejected, so that no file is lost unnoticed.
   */
  readonly onOmitted?: (file: OmittedFile) => void;
}

const PATH_FIELDS = { ...ADD_FIELDS, isReferenced: optional(A_BOOLEAN) };
const FILE_OPTIONS = anExactObject(PATH_FIELDS);
const DIRECTORY_OPTIONS = anExactObject({ ...PATH_FIELDS, onOmitted: optional(A_FUNCTION) });

/** Adds a regular file. @throws AspenError `conflict` if it changes while it is read */
export async function addFile(store: BlobStore, path: string, options: AddPathOptions = {}): Promise<AddedBlob> {
  A_STORE(store, "store");
  FILE_OPTIONS(options, "options");
  const { isReferenced = false, ...adding } = options;
  const file = filePath(path);
  const { size } = await statExisting(file);
  const { files } = store;
  // A small file is simply read and added, because cloning it and hashing it on a thread would cost more.
  if (size <= PIECE_BYTES || files.stagePath === undefined) {
    return await store.add(fileSource(file), adding);
  }
  return await store.addFinished(await files.stagePath(file, isReferenced), adding);
}

/** Adds all regular files below a directory as one collection. Their names are their paths in it. */
export async function addDirectory(
  store: BlobStore,
  path: string,
  options: AddDirectoryOptions = {},
): Promise<AddedBlob> {
  A_STORE(store, "store");
  A_PATH(path, "path");
  DIRECTORY_OPTIONS(options, "options");
  using hold = store.hold();
  const children: CollectionChild[] = [];
  const { isReferenced = false, onOmitted, ...adding } = options;
  const { signal } = adding;
  const root = resolve(path);
  const { names, omitted } = await listFiles(root, assertChildName);
  for (const file of omitted) {
    if (onOmitted !== undefined) onOmitted(file);
    else if (file.kind === "name") {
      throw new AspenError("invalid_request", `${file.message}; rename it, or pass onOmitted to leave it out`);
    }
  }
  for (const name of names) {
    const { hash } = await addFile(store, join(root, name), {
      hold,
      isReferenced,
      ...(signal === undefined ? {} : { signal }),
    });
    children.push({ name, hash });
  }
  return await addCollection(store, children, adding);
}

/** Writes a blob to a path. A regular file at that path is replaced only when the whole blob has been written. */
export async function exportFile(store: BlobStore, hash: BlobHash, path: string): Promise<void> {
  A_STORE(store, "store");
  const target = filePath(path);
  await using reader = await store.open(hash);
  const fill = async (file: OutputFile): Promise<void> => {
    for await (const piece of reader.stream()) await file.write(piece);
  };
  await writeOutputFile(target, fill).catch((error: unknown) => {
    throw exportError(target, error);
  });
}

/**
 * Writes the children of a collection as files below a directory, and replaces files of the same names. The files
 * appear only when all are complete. Names that lead out of the directory, or that its file system does not tell apart,
 * are rejected. A symbolic link in the directory is not followed.
 */
export async function exportCollection(store: BlobStore, hash: BlobHash, directory: string): Promise<void> {
  A_PATH(directory, "directory");
  const children = await readCollection(store, hash);
  for (const { name } of children) assertChildName(name);
  await makeDirectory(dirname(resolve(directory)));
  const staged = await stageOutputDirectory(directory, children, { isMerged: true });
  try {
    for (const child of children) {
      await using reader = await store.open(child.hash);
      await writeFile(join(staged.path, child.name), reader.stream());
    }
    await staged.commit();
  } catch (error) {
    await staged.discard();
    throw exportError(directory, error);
  }
}

function exportError(path: string, error: unknown): AspenError {
  if (error instanceof AspenError) return error;
  const message = `cannot write ${path}: ${systemErrorCode(error) || String(error)}`;
  return new AspenError(storageError(error).code, message, { cause: error });
}

async function statExisting(path: string): Promise<{ readonly size: number }> {
  const found = await stat(path).catch((error: unknown) => {
    if (isMissingFile(error)) throw new AspenError("not_found", `there is no file ${path}`, { cause: error });
    throw storageError(error);
  });
  if (!found.isFile()) throw new AspenError("invalid_request", `${path} is not a regular file`);
  return found;
}
