/** Reads a local directory as one stream: its index, then the content of its files. */
import { closeSync, constants, fstatSync, openSync, readFileSync, statSync } from "node:fs";
import { sep } from "node:path";
import { setImmediate } from "node:timers/promises";
import { assertChildName, encodeDirectoryIndex, limits, type IndexedFile } from "@aspenjs/blobs/internal";
import { UsageError } from "@aspenjs/operator/internal";
import { AspenError, type RepeatableSource } from "@aspenjs/runtime";
import { fileSource, listFiles, type OmittedFile } from "@aspenjs/runtime/fs";
import { assertUnchanged, isMissingFile } from "@aspenjs/runtime/internal/fs";
import { SMALL_FILE_BYTES_MAX, SMALL_FILES_PER_TURN } from "./small-files.ts";

export interface DirectorySource {
  readonly isCollection: boolean;
  readonly byteLength: number;
  readonly omitted: readonly OmittedFile[];
  /**
   * Yields the stream from byte `start` on.
   * @throws UsageError if a file has changed since it was listed or first read
   */
  readonly readFrom: (start: number) => AsyncGenerator<Uint8Array, undefined>;
}

interface DirectoryFile extends IndexedFile {
  readonly path: string;
  /** The reader of a large file, created at its first read. It notices if the file changes before a later read. */
  source?: RepeatableSource;
  /** The change time of a small file at its last read, by which a resumed read notices that the file has changed. */
  changedNs?: bigint;
}

const EXECUTABLE_BITS = 0o111;

export async function openDirectorySource(root: string): Promise<DirectorySource> {
  const { names, omitted } = await listFiles(root, assertChildName);
  const files = names.map((name): DirectoryFile => {
    const path = `${root}${sep}${name}`;
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw changedError(name);
    return { name, byteLength: stats.size, isExecutable: (stats.mode & EXECUTABLE_BITS) !== 0, path };
  });
  const index = encodeDirectoryIndex(files);
  return {
    isCollection: files.length <= limits.directoryFilesMax && index.byteLength <= limits.directoryIndexBytesMax,
    byteLength: files.reduce((sum, file) => sum + file.byteLength, index.byteLength),
    omitted,
    readFrom: (start) => directoryPieces(index, files, start),
  };
}

/** Yields the index and then the files, from byte `start` on. Consecutive small files are joined into one piece. */
async function* directoryPieces(
  index: Uint8Array,
  files: readonly DirectoryFile[],
  start: number,
): AsyncGenerator<Uint8Array, undefined> {
  if (start < index.byteLength) yield index.subarray(start);
  const small: Uint8Array[] = [];
  let end = index.byteLength;
  for (const file of files) {
    const skippedBytes = Math.max(0, start - end);
    end += file.byteLength;
    if (skippedBytes > 0 && skippedBytes >= file.byteLength) continue;
    const isSmall = file.byteLength <= SMALL_FILE_BYTES_MAX;
    if (small.length === SMALL_FILES_PER_TURN || (!isSmall && small.length > 0)) {
      yield Buffer.concat(small.splice(0));
      await setImmediate();
    }
    try {
      if (isSmall) small.push(readSmallFile(file, skippedBytes));
      else yield* largeFilePieces(file, skippedBytes);
    } catch (error) {
      throw isMissingFile(error) || AspenError.isCode(error, "conflict") ? changedError(file.name) : error;
    }
  }
  if (small.length > 0) yield Buffer.concat(small);
}

function readSmallFile(file: DirectoryFile, start: number): Uint8Array {
  // `O_NONBLOCK` is needed because the file may have been replaced by a named pipe, whose opening would block.
  const descriptor = openSync(file.path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const before = fstatSync(descriptor, { bigint: true });
    const isOtherVersion = start > 0 && before.ctimeNs !== (file.changedNs ?? before.ctimeNs);
    if (!before.isFile() || Number(before.size) !== file.byteLength || isOtherVersion) throw changedError(file.name);
    file.changedNs = before.ctimeNs;
    const content = readFileSync(descriptor);
    assertUnchanged(file.path, before, fstatSync(descriptor, { bigint: true }));
    if (content.byteLength !== file.byteLength) throw changedError(file.name);
    return content.subarray(start);
  } finally {
    closeSync(descriptor);
  }
}

async function* largeFilePieces(file: DirectoryFile, start: number): AsyncGenerator<Uint8Array, undefined> {
  file.source ??= fileSource(file.path);
  let position = start;
  for await (const piece of file.source.readFrom(start)) {
    position += piece.byteLength;
    if (position > file.byteLength) break;
    yield piece;
  }
  // The index was sent with the size that the file had when it was listed, so any other size is an error.
  if (position !== file.byteLength) throw changedError(file.name);
}

function changedError(name: string): UsageError {
  return new UsageError(`${name} has changed while it was read; add the directory again`);
}
