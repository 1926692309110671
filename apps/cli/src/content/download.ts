import type { CallOptions } from "@aspenjs/kv";
import type { OutputFile } from "@aspenjs/runtime/internal/output";
import { formatBytes, formatCount, printable } from "@aspenjs/operator/internal";
import { EXIT_CODES, type ExitCode } from "../exit-code.ts";
import type { Invocation } from "../invocation/invocation.ts";
import type { Report } from "../output/report.ts";
import { showBytes } from "../output/transfer-progress.ts";
import { watchForInterruption } from "../terminal/interruption.ts";
import { explainFullDisk, writeOutput } from "./output.ts";
import { PieceReader } from "./piece-reader.ts";
import type { RemoteSource } from "./remote-source.ts";
import type { StagedContent, StagedContentOptions } from "./staged-content.ts";
import { systemPath } from "./system-path.ts";

export interface Downloaded {
  readonly hash: string | undefined;
  readonly byteLength: number;
  /** The number of files of a directory, or `undefined` if the content is a single file. */
  readonly fileCount: number | undefined;
}

export interface DownloadTarget {
  readonly file: string;
  /**
   * Whether content in the format of a directory is unpacked. It is false for the value of a key, which is always
   * written as one file.
   */
  readonly mayBeDirectory: boolean;
}

interface Download {
  readonly source: RemoteSource;
  readonly file: string;
  readonly mayBeDirectory: boolean;
  /** The temporary file or directory, once it is open. From then on, an interrupted download can be resumed. */
  staged?: StagedContent;
}

const LINE_FEED = 0x0a;
const TAKEN_BYTES = 1_048_576;

/**
 * Downloads content to a file, or to a directory if it is one. After Ctrl-C or an error, nothing appears under the
 * final name, and the part that has arrived is kept so that the next run can resume.
 */
export async function downloadTo(
  invocation: Invocation,
  { file, mayBeDirectory }: DownloadTarget,
  open: (options: CallOptions) => Promise<RemoteSource>,
  report: (downloaded: Downloaded) => Promise<void>,
): Promise<ExitCode> {
  using interruption = watchForInterruption(invocation.host);
  const { signal } = interruption;
  let download: Download | undefined;
  try {
    download = { source: await open({ signal }), file, mayBeDirectory };
    await report(await run(invocation, download, signal));
    return EXIT_CODES.ok;
  } catch (error) {
    const missingBytes = (download?.source.byteLength ?? 0) - (download?.staged?.presentBytes ?? 0);
    const kept = download?.staged === undefined ? "" : await keptText(download.staged);
    if (!signal.aborted) {
      if (kept !== "") invocation.hint(`${printable(file)} was not written${kept}`);
      throw explainFullDisk(error, file, formatBytes(missingBytes));
    }
    invocation.hint(`aspen: interrupted: ${printable(file)} was not written${kept}`);
    return EXIT_CODES.failed;
  }
}

async function run(invocation: Invocation, download: Download, signal: AbortSignal): Promise<Downloaded> {
  const { host } = invocation;
  const { source, file, mayBeDirectory } = download;
  const path = systemPath(host.workingDirectory, file);
  const { hash, byteLength } = source;
  let reader = new PieceReader(source.pieces);
  try {
    const { findOutputTarget } = await import("@aspenjs/runtime/internal/output");
    const { kind } = await findOutputTarget(path);
    // A small value is not worth resuming, and a pipe or a device cannot be resumed.
    if (hash === undefined || kind === "stream" || kind === "descriptor") {
      const fill = async (output: OutputFile): Promise<void> => {
        for await (const piece of reader.rest(TAKEN_BYTES)) await output.write(piece);
      };
      await writeOutput(invocation, file, fill, { signal });
      return { hash, byteLength, fileCount: undefined };
    }
    const directory = mayBeDirectory ? await readDirectoryIndex(reader, byteLength) : undefined;
    // The import is dynamic so that other commands start without loading the code for blobs.
    const { StagedContent } = await import("./staged-content.ts");
    const staged = await StagedContent.open({ path, hash, byteLength, directory, isCollection: source.isCollection });
    download.staged = staged;
    if (staged.isContinued) {
      await reader.close();
      reader = new PieceReader(await source.readFrom(staged.presentBytes));
    }
    const status = showBytes(host, () => staged.presentBytes, { bytesTotal: byteLength });
    await staged.write(reader).finally(() => status.end());
    await staged.finish();
    return { hash, byteLength, fileCount: directory?.index.files.length };
  } finally {
    await reader.close();
  }
}

/**
 * Reads the index line with which the content of a directory starts.
 * @returns `undefined` if the content is not a directory, after putting the bytes that were read back into the reader
 */
export async function readDirectoryIndex(
  reader: PieceReader,
  byteLength: number,
): Promise<StagedContentOptions["directory"]> {
  const { decodeDirectoryIndex, INDEX_BYTES_MAX, INDEX_START } = await import("@aspenjs/blobs/internal");
  const start = await reader.takeAll(INDEX_START.byteLength);
  const parts = [start];
  let lineBytes = start.byteLength;
  let hasEnd = false;
  while (!hasEnd && lineBytes < INDEX_BYTES_MAX && Buffer.compare(start, INDEX_START) === 0) {
    const piece = await reader.take(TAKEN_BYTES);
    if (piece === undefined) break;
    const end = piece.indexOf(LINE_FEED) + 1;
    hasEnd = end > 0;
    const part = hasEnd ? piece.subarray(0, end) : piece;
    parts.push(part);
    lineBytes += part.byteLength;
    if (hasEnd) reader.putBack(piece.subarray(end));
  }
  const line = Buffer.concat(parts);
  const index = hasEnd ? decodeDirectoryIndex(line, byteLength) : undefined;
  if (index !== undefined) return { index, line };
  reader.putBack(line);
  return undefined;
}

async function keptText(staged: StagedContent): Promise<string> {
  if (staged.isWorthKeeping) {
    return `; ${formatBytes(staged.presentBytes)} have arrived, and the same command resumes from there`;
  }
  await staged.discard();
  return "";
}

export function downloadReport(file: string, { hash, byteLength, fileCount }: Downloaded): Report {
  const files = fileCount === undefined ? "" : ` in ${formatCount(fileCount)} files`;
  return {
    json: {
      file,
      byteLength,
      ...(hash === undefined ? {} : { hash }),
      ...(fileCount === undefined ? {} : { fileCount }),
    },
    table: () => `${printable(file)} has ${formatBytes(byteLength)}${files}`,
    raw: () => "",
  };
}
