import { statSync } from "node:fs";
import { stat } from "node:fs/promises";
import { sep } from "node:path";
import { AspenError, type RepeatableSource } from "@aspenjs/api";
import { fileSource, listFiles, type OmittedFile } from "@aspenjs/runtime/fs";
import { isMissingFile } from "@aspenjs/runtime/internal/fs";
import type { IndexedFile } from "@aspenjs/blobs/internal";
import { UsageError } from "@aspenjs/operator/internal";
import type { Host } from "../terminal/host.ts";
import { systemPath } from "./system-path.ts";

/** Content that a command sends: a file, a directory, or standard input. */
export interface LocalSource {
  /** As the user has named it. */
  readonly name: string;
  /** Whether its files can become blobs of their own. A directory with very many files is one blob. */
  readonly isCollection: boolean;
  /** `undefined` for a pipe. */
  readonly byteLength: number | undefined;
  /** What is left out of a directory. */
  readonly omitted: readonly OmittedFile[];
  /**
   * Files and directories can be read again from any byte on, so that an interrupted upload continues. Reading throws a
   * `UsageError` once a file has changed.
   */
  pieces(): AsyncIterable<Uint8Array> | RepeatableSource;
}

const EXECUTABLE_BITS = 0o111;

/** @throws UsageError when there is no such file */
export function openLocalSource(path: string, host: Host): Promise<LocalSource> {
  return openSource(path, host, openDirectory);
}

/** @throws UsageError when there is no such file; for a directory with this advice, before its files are listed */
export function openLocalFile(path: string, host: Host, directoryAdvice: string): Promise<LocalSource> {
  return openSource(path, host, () => {
    throw new UsageError(`${path} is a directory; ${directoryAdvice}`);
  });
}

async function openSource(
  path: string,
  { terminal, workingDirectory }: Host,
  openFound: (path: string, absolute: string) => Promise<LocalSource>,
): Promise<LocalSource> {
  if (path === "-") {
    if (terminal.input.isTty) await terminal.errors.write("Enter the content, then press Ctrl-D.\n");
    const pieces = (): AsyncIterable<Uint8Array> => terminal.input.chunks();
    return {
      name: "standard input",
      isCollection: false,
      byteLength: undefined,
      omitted: [],
      pieces,
    };
  }
  const absolute = systemPath(workingDirectory, path);
  const stats = await stat(absolute).catch((error: unknown) => {
    if (isMissingFile(error)) throw new UsageError(`file ${path} not found`);
    throw error;
  });
  if (stats.isDirectory()) return openFound(path, absolute);
  // A pipe has no size.
  const byteLength = stats.isFile() ? stats.size : undefined;
  const pieces = () => {
    const source = fileSource(absolute);
    return stats.isFile() ? repeatable((start) => filePieces(source, start)) : filePieces(source, 0);
  };
  return { name: path, isCollection: false, byteLength, omitted: [], pieces };
}

async function openDirectory(name: string, root: string): Promise<LocalSource> {
  const { assertChildName, encodeDirectoryIndex, limits } = await import("@aspenjs/blobs/internal");
  const { names, omitted } = await listFiles(root, assertChildName);
  const files = names.map((childName): DirectoryFile => {
    const path = `${root}${sep}${childName}`;
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw changedError(childName);
    const isExecutable = (stats.mode & EXECUTABLE_BITS) !== 0;
    return { name: childName, byteLength: stats.size, isExecutable, source: fileSource(path) };
  });
  const index = encodeDirectoryIndex(files);
  const byteLength = files.reduce((sum, file) => sum + file.byteLength, index.byteLength);
  const pieces = () => repeatable((start) => directoryPieces(index, files, start));
  const isCollection = files.length <= limits.directoryFilesMax && index.byteLength <= limits.directoryIndexBytesMax;
  return { name, isCollection, byteLength, omitted, pieces };
}

interface DirectoryFile extends IndexedFile {
  readonly source: RepeatableSource;
}

async function* directoryPieces(
  index: Uint8Array,
  files: readonly DirectoryFile[],
  start: number,
): AsyncGenerator<Uint8Array, undefined> {
  if (start < index.byteLength) yield index.subarray(start);
  let offset = index.byteLength;
  for (const { name, byteLength, source } of files) {
    const end = offset + byteLength;
    let position = Math.max(offset, start);
    if (position < end || byteLength === 0) {
      try {
        for await (const piece of source.readFrom(position - offset)) {
          position += piece.byteLength;
          if (position > end) break;
          yield piece;
        }
      } catch (error) {
        throw isMissingFile(error) || AspenError.isCode(error, "conflict") ? changedError(name) : error;
      }
      // The index has the size that the file had when the directory was listed.
      if (position !== end) throw changedError(name);
    }
    offset = end;
  }
}

/** The exit code of `conflict` would tell a script that a condition in the cluster did not hold. */
async function* filePieces(source: RepeatableSource, start: number): AsyncGenerator<Uint8Array, undefined> {
  try {
    yield* source.readFrom(start);
  } catch (error) {
    throw AspenError.isCode(error, "conflict") ? new UsageError(error.message) : error;
  }
}

function repeatable(readFrom: (start: number) => AsyncGenerator<Uint8Array, undefined>): RepeatableSource {
  return { readFrom, [Symbol.asyncIterator]: () => readFrom(0) };
}

function changedError(name: string): UsageError {
  return new UsageError(`${name} has changed while it was read; add the directory again`);
}
