import type { BlobClient, BlobContent } from "@aspenjs/client";
import { limits as apiLimits, type KeyValueStore, type ReadConsistency } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { OutputFile } from "@aspenjs/runtime/internal/output";
import { formatCount, UsageError, type CheckedStore } from "@aspenjs/operator/internal";
import { scanPages } from "@aspenjs/store-kit";
import { argParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { consistencyOption } from "../../../invocation/read-options.ts";
import { limits } from "../../../limits.ts";
import { showTransfer } from "../../../output/transfer-progress.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import { writeOutput } from "../../../content/output.ts";
import { PieceReader } from "../../../content/piece-reader.ts";
import { DeadlineDates } from "./deadline-dates.ts";
import { keyCountText } from "./import-report.ts";
import { EXPORT_BEGIN, EXPORT_END, formatPart, formatRecord, PART_BYTES } from "./record-line.ts";
import type { ValuePart } from "./source/import-record.ts";
import { commandWord } from "../../../terminal/command-word.ts";

interface ExportOptions {
  readonly prefix: string;
  readonly consistency: ReadConsistency;
  readonly snapshot: boolean;
}

interface ExportSource {
  readonly store: CheckedStore;
  readonly blobs: Pick<BlobClient, "get" | "getDirectory">;
}

interface ExportChunk {
  readonly text: string;
  readonly pairs: number;
  /** How many keys were left out, because they are bound to a lease. */
  readonly leased?: number;
}

/** The fields that all lines of one key share. */
type Head = Pick<ValuePart, "key" | "isDirectory" | "expiresAt">;

export function kvExportCommand(): AspenCommand {
  return new AspenCommand("export")
    .summary("export keys to a JSON Lines file")
    .description(
      "Writes key-value pairs as one JSON object per line, sorted by the bytes of the keys. Pairs without a time to live\n" +
        "always give the same bytes, so exports can be compared. Importing an export restores the same pairs, and the blobs of tags.",
    )
    .argument("[prefix]", 'only keys with this prefix; "" exports all keys')
    .argument("[file]", "the file to write; - is standard output (default)", argParser(parsePath))
    .addOption(consistencyOption())
    .option("--no-snapshot", "read each page at its own revision, so that no write can make the export fail")
    .notes(`
An export has the keys as they were at its start, whatever is written in the meantime. It fails if one write replaces more
than 1 MiB of keys and values that it has not read yet. A value above 1 MiB takes several lines.
A key with a time to live gets its deadline as a date, and may be left out if it expires during the export.
Keys that are bound to a lease, such as locks, are left out.
The first and the last line have the field "aspenExport" instead of a key, so that an import notices a file that was cut
short. Only its owner can read the file.
`)
    .examples(
      "aspen kv export > all.jsonl",
      ["aspen kv export user/ users.jsonl", "replaces the file when the export is complete"],
      ['aspen kv export "" all.jsonl --endpoint 127.0.0.1:7602', "from this node"],
    )
    .run(
      async (
        invocation,
        prefix: string | undefined,
        file: string | undefined,
        { consistency, snapshot }: Omit<ExportOptions, "prefix">,
      ) => {
        const options = { prefix: prefix ?? "", consistency, snapshot };
        if (file !== undefined && file !== "-") return exportToFile(invocation, file, options);
        const { output } = invocation.host.terminal;
        output.makePrivate?.();
        invocation.hint(`${formatCount(await exportTo(invocation, output, file, options))} keys exported`);
        return EXIT_CODES.ok;
      },
    );
}

/** Exports to a file. After Ctrl-C or an error, an existing file stays as it is. */
async function exportToFile(invocation: Invocation, file: string, options: ExportOptions): Promise<ExitCode> {
  using interruption = watchForInterruption(invocation.host);
  const { signal } = interruption;
  const fill = (target: OutputFile): Promise<number> =>
    interruption.guard(exportTo(invocation, target, file, options, signal));
  try {
    const pairs = await writeOutput(invocation, file, fill, { isPrivate: true, signal });
    invocation.hint(`${formatCount(pairs)} keys exported to ${file}`);
    return EXIT_CODES.ok;
  } catch (error) {
    if (!signal.aborted) throw error;
    invocation.hint(`aspen: interrupted: ${file} was not written`);
    return EXIT_CODES.failed;
  }
}

/**
 * Writes the export to `target`, and returns the number of keys.
 * @param file the argument that names the target, if there is one
 */
async function exportTo(
  invocation: Invocation,
  target: OutputFile,
  file: string | undefined,
  options: ExportOptions,
  signal?: AbortSignal,
): Promise<number> {
  // The first line comes before anything that can fail, because an import would take an empty input for an empty export.
  await target.write(`${EXPORT_BEGIN}\n`);
  return invocation.withClient(async (client) => {
    let pairs = 0;
    let leased = 0;
    using _status = showTransfer(invocation.host, () => ({ pairs }));
    for await (const chunk of exportRecords(client, options)) {
      if (signal?.aborted === true) return pairs;
      if (chunk.text !== "") await target.write(chunk.text);
      pairs += chunk.pairs;
      leased += chunk.leased ?? 0;
    }
    if (pairs + leased === 0 && file !== "-") assertNoFile(options.prefix, file);
    await target.write(`${EXPORT_END}\n`);
    if (leased > 0) {
      invocation.hint(`left out because they would outlive their lease: ${keyCountText(leased)}; a backup has them`);
    }
    return pairs;
  });
}

/**
 * Explains an empty export whose prefix was probably meant as the file, as in `aspen kv export backup.jsonl`, or with
 * the two arguments swapped.
 * @throws UsageError if the prefix looks like a file name and the file argument does not
 */
function assertNoFile(prefix: string, file: string | undefined): void {
  if (!looksLikeFile(prefix) || (file !== undefined && looksLikeFile(file))) return;
  const [keys, meant] = file === undefined ? ["all keys", '""'] : ["the keys with the other prefix", commandWord(file)];
  throw new UsageError(
    `nothing was exported: no key starts with "${prefix}"; ` +
      `to write ${keys} to this file, use: aspen kv export ${meant} ${commandWord(prefix)}`,
  );
}

function looksLikeFile(text: string): boolean {
  return /^[.~]{0,2}\/|\.[A-Za-z][A-Za-z0-9]{0,7}$/.test(text);
}

/** Yields a chunk of lines for each page and for each part of a large value, sorted by the bytes of the keys. */
export async function* exportRecords(
  client: ExportSource,
  { prefix, consistency, snapshot }: ExportOptions,
): AsyncGenerator<ExportChunk, void, void> {
  const range = { kind: "prefix", prefix } as const;
  const pageEntries = limits.exportPageEntries;
  // An import drops a key that has expired, so the export need not have it.
  const request = { range, pageEntries, consistency, atOneRevision: snapshot, mayOmitExpired: true };
  const dates = new DeadlineDates(client.store, consistency);
  const reading = new AbortController();
  // The cast is safe, because a `CheckedStore` is a `KeyValueStore` with stricter types for large values.
  const pages = scanPages(client.store as unknown as KeyValueStore, request, { signal: reading.signal });
  try {
    for (let page = await pages.next(); page.done !== true;) {
      // Fetch the next page while this one is being written.
      const next = pages.next();
      // If the consumer stops early, the next page is never awaited: ignore its failure then.
      next.catch(() => undefined);
      let lines: string[] = [];
      let leased = 0;
      const heads = await dates.headsOf(page.value.entries);
      for (const [position, entry] of page.value.entries.entries()) {
        const head = heads[position];
        if (head === undefined) {
          leased += 1;
          continue;
        }
        if (entry.blob === undefined) {
          lines.push(`${formatRecord({ ...head, value: entry.value })}\n`);
          continue;
        }
        yield { text: lines.join(""), pairs: lines.length };
        lines = [];
        // The cluster may have removed the content of a key that has expired during the export, and no import needs it.
        if (head.expiresAt !== undefined && head.expiresAt <= (await dates.nowMs())) continue;
        if (entry.blob.format === "sequence") {
          yield* exportDirectory(client, head, entry.blob);
          continue;
        }
        const current = await client.store.getStream({ key: entry.key, consistency });
        if (snapshot && current?.entry.modRevision !== entry.modRevision) {
          yield* exportContent(head, await earlierContent(client, entry.key, entry.blob));
        } else if (current !== undefined) {
          const [currentHead] = await dates.headsOf([current.entry]);
          if (currentHead === undefined) leased += 1;
          else yield* exportContent(currentHead, current);
        }
      }
      yield { text: lines.join(""), pairs: lines.length, leased };
      page = await next;
    }
  } catch (error) {
    if (!AspenError.isCode(error, "lagged")) throw error;
    const message = `${error.message}, or use --no-snapshot to read each page at its own revision`;
    throw new AspenError("lagged", message, { details: error.details, cause: error });
  } finally {
    reading.abort();
    await pages.return();
  }
}

/**
 * Reads a large value by its hash after its key has changed, which works because nodes keep replaced content for some
 * minutes.
 */
async function earlierContent({ blobs }: ExportSource, key: string, { hash }: ValueBlob): Promise<BlobContent> {
  try {
    return await blobs.get(hash);
  } catch (error) {
    if (!AspenError.isCode(error, "not_found")) throw error;
    const message = "a large value changed during the export, and its earlier content is gone; start it again";
    throw new AspenError("lagged", message, { details: { key }, cause: error });
  }
}

/** Exports the files of a directory. The value of its key is only the list of their hashes. */
async function* exportDirectory(
  { blobs }: ExportSource,
  head: Head,
  { hash }: ValueBlob,
): AsyncGenerator<ExportChunk, void, void> {
  const { key } = head;
  const content = await blobs.getDirectory(hash);
  if (content !== undefined) return yield* exportParts({ ...head, isDirectory: true }, content);
  const message = `the directory of the key ${JSON.stringify(key)} is gone, or the ticket does not reach its files`;
  throw new AspenError("not_found", message, { details: { key } });
}

async function* exportContent(head: Head, stream: BlobContent): AsyncGenerator<ExportChunk, void, void> {
  if (stream.byteLength > apiLimits.valueBytesMax) return yield* exportParts(head, stream);
  const value = await new PieceReader(stream).takeAll(stream.byteLength);
  yield { text: `${formatRecord({ ...head, value })}\n`, pairs: 1 };
}

async function* exportParts(whole: Head, stream: BlobContent): AsyncGenerator<ExportChunk, void, void> {
  const { byteLength } = stream;
  const reader = new PieceReader(stream);
  for (let offset = 0; offset < byteLength; offset += PART_BYTES) {
    const value = await reader.takeAll(PART_BYTES);
    yield { text: `${formatPart({ ...whole, byteLength, offset, value })}\n`, pairs: offset === 0 ? 1 : 0 };
  }
}
