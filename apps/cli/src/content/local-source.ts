import { stat } from "node:fs/promises";
import { AspenError, type RepeatableSource } from "@aspenjs/runtime";
import { fileSource, type OmittedFile } from "@aspenjs/runtime/fs";
import { isMissingFile } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "@aspenjs/operator/internal";
import type { Host } from "../terminal/host.ts";
import { systemPath } from "./system-path.ts";

/** Content that a command sends: a file, a directory, or standard input. */
export interface LocalSource {
  /** The path as the user has typed it, or "standard input", for messages. */
  readonly name: string;
  /**
   * Whether this is a directory whose files can be stored as separate blobs. One with too many files is a single blob.
   */
  readonly isCollection: boolean;
  /** The size of the content, or `undefined` for a pipe. */
  readonly byteLength: number | undefined;
  /** The files of a directory that are not stored, such as symbolic links. */
  readonly omitted: readonly OmittedFile[];
  /**
   * Returns the content. A file or directory can be read again from any offset, so that an interrupted upload can
   * resume. Reading throws a `UsageError` if a file has changed.
   */
  pieces(): AsyncIterable<Uint8Array> | RepeatableSource;
}

/**
 * Opens a file or a directory, or standard input for `-`.
 * @throws UsageError if there is no such file
 */
export function openLocalSource(path: string, host: Host): Promise<LocalSource> {
  return openSource(path, host, openDirectory);
}

/**
 * Opens a file, or standard input for `-`.
 * @throws UsageError if there is no such file, or with `directoryAdvice` if the path is a directory
 */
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
  // The import is dynamic so that other commands start without loading the code for blobs.
  const { openDirectorySource } = await import("./directory-source.ts");
  const { readFrom, ...directory } = await openDirectorySource(root);
  return { name, ...directory, pieces: () => repeatable(readFrom) };
}

/**
 * Reads a file from `start` on. If the file changes meanwhile, `conflict` becomes a usage error, because the exit code
 * of `conflict` would tell a script that a condition in the cluster did not hold.
 */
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
