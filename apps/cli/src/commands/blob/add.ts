import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { OmittedFile } from "@aspenjs/runtime/fs";
import type { AddBlobOptions, BlobClient } from "@aspenjs/client";
import { formatBytes, formatCount, printable, UsageError } from "@aspenjs/operator/internal";
import { argParser, repeatableArgParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { openLocalSource, type LocalSource } from "../../content/local-source.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { Report } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { showBytes } from "../../output/transfer-progress.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";
import { parseTagArgument } from "./blob-arguments.ts";
import { commandWord } from "../../terminal/command-word.ts";

interface AddOptions {
  readonly tag?: string;
}

interface AddedSource extends ValueBlob {
  readonly name: string;
}

const OMITTED_SHOWN_MAX = 3;

export function blobAddCommand(): AspenCommand {
  return new AspenCommand("add")
    .summary("store files and directories")
    .description(
      "Stores each file or directory as a blob, and prints its hash. Returns when enough members have it on disk. A blob\n" +
        'stays until "aspen blob rm", or with --tag until its tag is deleted.',
    )
    .argument("<path...>", "files and directories; - is standard input", repeatableArgParser(parsePath))
    .option("--tag <name>", "name the blob (default: its hash)", argParser(parseTagArgument))
    .notes(`
The files of a directory are blobs of their own, which the directory keeps. Symbolic links, empty directories, owners and
times are left out. So is a file whose name is not UTF-8, has a backslash or begins like "C:"; a warning names it. If a
file changes while it is read, the command fails.
`)
    .examples(
      "aspen blob add film.mkv --tag films/1",
      ["aspen blob add photos --tag photos", "a directory"],
      "pg_dump shop | aspen blob add - --tag backups/shop",
      ["aspen blob add *.iso -o raw", "only the hashes"],
    )
    .run(async (invocation, paths: readonly string[], options: AddOptions) => {
      if (options.tag !== undefined && paths.length > 1) {
        throw new UsageError("a tag names one blob; add the files one by one, or their directory");
      }
      const sources: LocalSource[] = [];
      // All paths are opened first, so that nothing is uploaded if one of them is missing.
      for (const path of paths) sources.push(await openLocalSource(path, invocation.host));
      return invocation.withClient(({ blobs }) => add(invocation, blobs, sources, options));
    });
}

async function add(
  invocation: Invocation,
  blobs: BlobClient,
  sources: readonly LocalSource[],
  { tag }: AddOptions,
): Promise<ExitCode> {
  const interruption = watchForInterruption(invocation.host);
  const { signal } = interruption;
  const added: AddedSource[] = [];
  try {
    await send(invocation, sources, async (source, onProgress) => {
      const size = source.byteLength === undefined ? {} : { byteLength: source.byteLength };
      const options = { signal, onProgress, ...size, ...(tag === undefined ? {} : { tag }) };
      const blob = await addSource(blobs, source, options);
      // For a directory, the size of its files is reported, and not that of the blob that lists their hashes.
      const byteLength = source.isCollection ? (source.byteLength ?? 0) : blob.byteLength;
      added.push({ ...blob, byteLength, name: source.name });
    });
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    interruption.end();
    // The blobs that were added are reported even after an error, because the user still needs their hashes.
    if (added.length > 0) await invocation.print(addReport(added, tag));
    for (const { name, omitted } of sources.slice(0, added.length)) {
      for (const line of omittedLines(name, omitted)) invocation.hint(line);
    }
  }
  const missed = sources.slice(added.length).map(({ name }) => printable(name));
  if (missed.length > 0) {
    invocation.hint(`aspen: interrupted: ${missed.join(", ")} ${missed.length === 1 ? "was" : "were"} not added`);
    return EXIT_CODES.failed;
  }
  return EXIT_CODES.ok;
}

async function addSource(blobs: BlobClient, source: LocalSource, options: AddBlobOptions): Promise<ValueBlob> {
  if (!source.isCollection) return blobs.add(source.pieces(), options);
  try {
    return await blobs.add(source.pieces(), { ...options, isDirectory: true });
  } catch (error) {
    // A ticket that is limited to some keys may not store each file as a blob, so the directory is stored as one blob.
    if (!AspenError.isCode(error, "forbidden")) throw error;
    return await blobs.add(source.pieces(), options);
  }
}

/** Uploads the sources one after the other, with one progress line for all of them. */
async function send(
  { host }: Invocation,
  sources: readonly LocalSource[],
  sendOne: (source: LocalSource, onProgress: (movedBytes: number) => void) => Promise<void>,
): Promise<void> {
  const sum = sources.reduce((bytes, { byteLength }) => bytes + (byteLength ?? Number.NaN), 0);
  const bytesTotal = Number.isNaN(sum) ? undefined : sum;
  let doneBytes = 0;
  using _status = showBytes(host, () => doneBytes, { bytesTotal, isStored: true });
  for (const source of sources) {
    const before = doneBytes;
    await sendOne(source, (movedBytes) => (doneBytes = before + movedBytes));
  }
}

function addReport(added: readonly AddedSource[], tag: string | undefined): Report {
  const lines = added.map(({ name, hash, byteLength }) => {
    return { hash, byteLength, name, ...(tag === undefined ? {} : { tag }) };
  });
  return {
    json: { blobs: lines },
    jsonLines: lines,
    table: (view) =>
      itemTable(added, view, {
        HASH: ({ hash }) => hash,
        SIZE: right(({ byteLength }) => formatBytes(byteLength)),
        NAME: ({ name }) => printable(name),
      }),
    raw: () => added.map(({ hash }) => `${hash}\n`).join(""),
  };
}

/**
 * Returns the warnings about files that were left out of a directory. Every file with an unusable name is listed,
 * because its content is stored nowhere.
 */
function omittedLines(name: string, omitted: readonly OmittedFile[]): readonly string[] {
  const special = omitted.filter(({ kind }) => kind === "special").map((file) => file.name);
  const misnamed = omitted.filter(({ kind }) => kind === "name");
  return [
    ...(special.length === 0 ? [] : [specialFilesText(name, special)]),
    ...misnamed.map(({ message }) => printable(`left out of ${name}, because ${message}; rename it to store it`)),
  ];
}

function specialFilesText(name: string, omitted: readonly string[]): string {
  const shown = omitted.slice(0, OMITTED_SHOWN_MAX).map((path) => printable(commandWord(path)));
  const more = omitted.length > shown.length ? ` and ${formatCount(omitted.length - shown.length)} more` : "";
  return `left out of ${printable(name)}, because they are not regular files: ${shown.join(", ")}${more}`;
}
