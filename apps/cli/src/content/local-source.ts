import { stat } from "node:fs/promises";
import { AspenError, type RepeatableSource } from "@aspenjs/api";
import { fileSource, type OmittedFile } from "@aspenjs/runtime/fs";
import { isMissingFile } from "@aspenjs/runtime/internal/fs";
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
  // Loaded when needed: other commands start without the code of blobs.
  const { openDirectorySource } = await import("./directory-source.ts");
  const { readFrom, ...directory } = await openDirectorySource(root);
  return { name, ...directory, pieces: () => repeatable(readFrom) };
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
