import { limits as apiLimits, type ReadConsistency } from "@aspenjs/api";
import type { OutputFile } from "@aspenjs/runtime/internal/output";
import { formatCount, UsageError, type CheckedStore } from "@aspenjs/operator/internal";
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
import { formatPart, formatRecord, PART_BYTES } from "./record-line.ts";
import { commandWord } from "../../../terminal/command-word.ts";

interface ExportOptions {
  readonly prefix: string;
  readonly consistency: ReadConsistency;
}

interface ExportChunk {
  readonly text: string;
  readonly pairs: number;
}

const LINE_END = "}\n";

export function kvExportCommand(): AspenCommand {
  return new AspenCommand("export")
    .summary("export keys to a JSON Lines file")
    .description(
      "Writes key-value pairs as one JSON object per line, sorted by the bytes of the keys. The same pairs always give the\n" +
        "same bytes, so exports can be compared. Importing an export restores the same pairs.",
    )
    .argument("[prefix]", 'only keys with this prefix; "" exports all keys')
    .argument("[file]", "the file to write; - is standard output (default)", argParser(parsePath))
    .addOption(consistencyOption())
    .notes(`
An export reads the keys in pages, each at its own revision. It is not a snapshot if keys change in the meantime. A value
above 1 MiB takes several lines.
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
        { consistency }: Pick<ExportOptions, "consistency">,
      ) => {
        const options = { prefix: prefix ?? "", consistency };
        if (file !== undefined && file !== "-") return exportToFile(invocation, file, options);
        const pairs = await exportTo(invocation, invocation.host.terminal.output, options);
        invocation.hint(`${formatCount(pairs)} keys exported`);
        if (pairs === 0 && file === undefined) assertNoFile(options.prefix, undefined);
        return EXIT_CODES.ok;
      },
    );
}

/** After Ctrl-C or an error, an existing file stays as it is. */
async function exportToFile(invocation: Invocation, file: string, options: ExportOptions): Promise<ExitCode> {
  using interruption = watchForInterruption(invocation.host);
  const { signal } = interruption;
  const fill = async (target: OutputFile): Promise<number> => {
    const pairs = await interruption.guard(exportTo(invocation, target, options, signal));
    if (pairs === 0) assertNoFile(options.prefix, file);
    return pairs;
  };
  try {
    const pairs = await writeOutput(invocation, file, fill, { signal });
    invocation.hint(`${formatCount(pairs)} keys exported to ${file}`);
    return EXIT_CODES.ok;
  } catch (error) {
    if (!signal.aborted) throw error;
    invocation.hint(`aspen: interrupted: ${file} was not written`);
    return EXIT_CODES.failed;
  }
}

/** @returns the number of pairs */
function exportTo(
  invocation: Invocation,
  target: OutputFile,
  options: ExportOptions,
  signal?: AbortSignal,
): Promise<number> {
  return invocation.withClient(async ({ store }) => {
    let pairsRead = 0;
    // The end of each line waits for the next line. So an export that fails or is killed ends inside a line, and no import
    // takes it for a whole one.
    let lineEnd = "";
    using _status = showTransfer(invocation.host, () => ({ pairs: pairsRead }));
    for await (const chunk of exportRecords(store, options)) {
      if (signal?.aborted === true) return pairsRead;
      if (chunk.text === "") continue;
      await target.write(lineEnd + chunk.text.slice(0, -LINE_END.length));
      lineEnd = LINE_END;
      pairsRead += chunk.pairs;
    }
    if (lineEnd !== "") await target.write(lineEnd);
    return pairsRead;
  });
}

/**
 * `aspen kv export backup.jsonl` is easily mistaken for the counterpart of `aspen kv import backup.jsonl`, and the file is
 * easily put before the prefix.
 * @throws UsageError if the prefix, which no key has, looks like a file, and the file does not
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
  store: Pick<CheckedStore, "scan" | "getStream">,
  { prefix, consistency }: ExportOptions,
): AsyncGenerator<ExportChunk, void, void> {
  const request = { range: { kind: "prefix", prefix }, limit: limits.exportPageEntries, consistency } as const;
  let page = await store.scan(request);
  for (;;) {
    const { entries, continuation } = page;
    // Fetch the next page while this one is being written.
    const next = continuation === undefined ? undefined : store.scan({ ...request, continuation });
    // If the consumer stops early, the next page is never awaited: ignore its failure then.
    next?.catch(() => undefined);
    let lines: string[] = [];
    for (const entry of entries) {
      if (entry.blob === undefined) {
        lines.push(`${formatRecord(entry)}\n`);
        continue;
      }
      yield { text: lines.join(""), pairs: lines.length };
      lines = [];
      yield* exportContent(store, entry.key, consistency);
    }
    yield { text: lines.join(""), pairs: lines.length };
    if (next === undefined) return;
    page = await next;
  }
}

/** The value that the key has by now. */
async function* exportContent(
  store: Pick<CheckedStore, "getStream">,
  key: string,
  consistency: ReadConsistency,
): AsyncGenerator<ExportChunk, void, void> {
  const stream = await store.getStream({ key, consistency });
  if (stream === undefined) return;
  const { byteLength } = stream;
  const reader = new PieceReader(stream);
  if (byteLength <= apiLimits.valueBytesMax) {
    return yield { text: `${formatRecord({ key, value: await reader.takeAll(byteLength) })}\n`, pairs: 1 };
  }
  for (let offset = 0; offset < byteLength; offset += PART_BYTES) {
    const value = await reader.takeAll(PART_BYTES);
    yield { text: `${formatPart({ key, byteLength, offset, value })}\n`, pairs: offset === 0 ? 1 : 0 };
  }
}
