import { limits as apiLimits, unreachable } from "@aspenjs/api";
import { formatCount, formatDuration, printable, ratePerSecond, UsageError } from "@aspenjs/operator";
import { Command, Option } from "commander";
import { argParser, parseCount } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { openLocalFile } from "../../../content/local-source.ts";
import { EXIT_CODES, exitCodeOf, type ExitCode } from "../../../exit-code.ts";
import { examples } from "../../../invocation/help.ts";
import type { CommandRunner, Invocation } from "../../../invocation/invocation.ts";
import { limits } from "../../../limits.ts";
import type { Report } from "../../../output/report.ts";
import { showTransfer } from "../../../output/transfer-progress.ts";
import type { Host } from "../../../terminal/host.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import { untilAborted } from "../../../terminal/line-reader.ts";
import { Importer, type ImportOutcome } from "./importer.ts";
import type { CsvColumns } from "./source/csv-layout.ts";
import { NOTHING_LOST, tallied, type Tally } from "./source/import-record.ts";
import { openRecords, type OpenedRecords } from "./source/open-records.ts";
import { SOURCE_FORMATS, type SourceFormat } from "./source/source-format.ts";
import { OTHER_TYPES, type OtherTypes } from "./source/store-objects.ts";

interface ImportOptions {
  readonly from?: SourceFormat;
  readonly encoding?: string;
  readonly columns?: CsvColumns;
  readonly otherTypes?: OtherTypes;
  readonly dryRun?: boolean;
  readonly concurrency: number;
  readonly batch: number;
}

interface Source {
  readonly name: string;
  readonly chunks: AsyncIterable<Uint8Array>;
  readonly bytesTotal: number | undefined;
}

export function kvImportCommand(runner: CommandRunner): Command {
  return new Command("import")
    .summary("import keys from a file, also from the exports of other stores")
    .description(
      'Writes the keys and values of a file. Its format is recognised: JSON Lines as of "aspen kv export", the exports of\n' +
        "etcd, Consul and Redis, and tables. If a key occurs several times, the last value wins.",
    )
    .argument("<file>", "the file to read; - is standard input", argParser(parsePath))
    .addOption(new Option("--from <format>", "the format, if it is not recognised").choices(SOURCE_FORMATS))
    .option(
      "--encoding <name>",
      "encoding of the text, such as windows-1252, if it is not Unicode",
      argParser(parseEncoding),
    )
    .option(
      "--columns <key,value>",
      "the columns of a table: their names, or numbers if it has no names (default: key,value)",
      argParser(parseColumns),
    )
    .addOption(
      new Option("--other-types <how>", "store the sets, lists and hashes of Redis as JSON, or skip them").choices(
        OTHER_TYPES,
      ),
    )
    .option("--dry-run", "only check the file, without a cluster")
    .addOption(
      countOption("--concurrency <n>", "number of concurrent batches", {
        max: limits.importConcurrencyMax,
        initial: limits.importConcurrencyDefault,
      }),
    )
    .addOption(
      countOption("--batch <n>", "pairs per batch; each batch is atomic", {
        max: apiLimits.batchItemsMax,
        initial: limits.importBatchPairsDefault,
      }),
    )
    .addHelpText("after", HELP_NOTES)
    .action((file: string, options: ImportOptions, command: Command) =>
      runner.run(command, async (invocation) => {
        const source = await openSource(file, invocation.host);
        return options.dryRun === true
          ? checkSource(invocation, source, options)
          : importFrom(invocation, source, options);
      }),
    );
}

const HELP_NOTES = `
Formats (--from), and how to export from other stores:
  jsonl   {"key": "…", "value": "…"} on each line, or "valueBase64" for binary values
  etcd    etcdctl get "" --prefix -w json > FILE
  consul  consul kv export > FILE
  redis   redis-dump > FILE, or an object of names and values, as redis-cli --json prints it
  csv     a table with the columns "key" and "value", separated by commas, semicolons or tabs

After Ctrl-C or an invalid line, the import completes the batches in flight, stops, and prints the last line up to which
everything is written. Import the file again to write the rest: what is written already stays the same.
${examples(
  ["aspen kv import users.jsonl", ""],
  ["aspen kv import dump.json --dry-run", "count the keys, and list what is wrong"],
  ['etcdctl get "" --prefix -w json | aspen kv import -', "from etcd"],
  ["aspen kv import people.csv --columns email,name", ""],
  ["aspen kv export | aspen kv import - --ticket-file other/ticket", "copy from one cluster to another"],
)}`;

/** @throws UsageError */
function parseEncoding(text: string): string {
  try {
    return new TextDecoder(text).encoding;
  } catch {
    throw new UsageError(`"${text}" is not an encoding; use a name such as windows-1252, gbk or shift_jis`);
  }
}

/** @throws UsageError */
function parseColumns(text: string): CsvColumns {
  const [key = "", value = "", ...others] = text.split(",").map((name) => name.trim());
  if (key !== "" && value !== "" && others.length === 0) return { key, value };
  throw new UsageError(`"${text}" does not name two columns, as in id,text`);
}

function countOption(
  flags: string,
  description: string,
  { max, initial }: { readonly max: number; readonly initial: number },
): Option {
  return new Option(flags, description).argParser(argParser((text) => parseCount(text, 1, max))).default(initial);
}

async function openSource(file: string, host: Host): Promise<Source> {
  if (file === "-") return { name: "standard input", chunks: host.terminal.input.chunks(), bytesTotal: undefined };
  const source = await openLocalFile(file, host, "import its files one by one");
  return { name: file, chunks: source.pieces(), bytesTotal: source.byteLength };
}

async function openSourceRecords(
  invocation: Invocation,
  { name, chunks }: Source,
  { from, encoding, columns, otherTypes }: ImportOptions,
): Promise<OpenedRecords> {
  const opened = await openRecords(chunks, { format: from, encoding, columns, otherTypes });
  const { otherColumns } = opened;
  if (otherColumns.length > 0) {
    invocation.hint(`${name} has columns that are not imported: ${printable(otherColumns.join(", "))}`);
  }
  return opened;
}

async function importFrom(invocation: Invocation, source: Source, options: ImportOptions): Promise<ExitCode> {
  const { host } = invocation;
  const interruption = watchForInterruption(host);
  const { signal } = interruption;
  try {
    return await invocation.withClient(async ({ store }) => {
      const startedAtMs = host.nowMs();
      const importer = new Importer({ store, batchPairs: options.batch, concurrency: options.concurrency, signal });
      const transferred = () => ({
        pairs: importer.progress.pairsWritten,
        bytes: importer.bytesDone,
      });
      const chunks = untilAborted(source.chunks, signal);
      const { records, format } = await openSourceRecords(invocation, { ...source, chunks }, options);
      const status = showTransfer(host, transferred, source.bytesTotal);
      const outcome = await importer.runRecords(records).finally(() => status.end());
      const { tally } = importer;
      await invocation.print(importReport({ outcome, tally, format }, host.nowMs() - startedAtMs));
      explainLosses(invocation, tally);
      return explainEnd(invocation, outcome, source.name);
    });
  } finally {
    interruption.end();
  }
}

/** Reads the whole file, and lists its first mistakes. */
async function checkSource(invocation: Invocation, source: Source, options: ImportOptions): Promise<ExitCode> {
  const { records, format } = await openSourceRecords(invocation, source, options);
  const problems: { readonly line: number; readonly reason: string }[] = [];
  let pairs = 0;
  let tally = NOTHING_LOST;
  for await (const { line, outcome } of records) {
    tally = tallied(tally, outcome);
    if (outcome.kind === "pair" || (outcome.kind === "part" && outcome.part.offset === 0)) pairs += 1;
    if (outcome.kind === "bad") problems.push({ line, reason: outcome.reason });
    if (problems.length === limits.importProblemsMax) break;
  }
  for (const { line, reason } of problems) invocation.hint(`${source.name}:${line}: ${printable(reason)}`);
  explainLosses(invocation, tally);
  await invocation.print({
    json: { outcome: "checked", format: format ?? null, pairs, problems, ...tally },
    table: () =>
      `${keyCountText(pairs)} can be imported${format === undefined ? "" : ` as ${format}`}; nothing was written`,
    raw: () => `${pairs}\n`,
  });
  return problems.length === 0 ? EXIT_CODES.ok : EXIT_CODES.failed;
}

function explainLosses(invocation: Invocation, { skipped, withoutLease, withoutFlags }: Tally): void {
  if (skipped > 0) invocation.hint(`skipped because of their type: ${keyCountText(skipped)}`);
  if (withoutLease > 0) {
    invocation.hint(`imported without a lease, whose time the export does not contain: ${keyCountText(withoutLease)}`);
  }
  if (withoutFlags > 0) invocation.hint(`imported without flags: ${keyCountText(withoutFlags)}`);
}

function keyCountText(count: number): string {
  return `${formatCount(count)} ${count === 1 ? "key" : "keys"}`;
}

/** If the import ended early, prints the reason and how far it got. */
function explainEnd(invocation: Invocation, outcome: ImportOutcome, name: string): ExitCode {
  const written = `${name} is written up to line ${outcome.writtenThrough}`;
  switch (outcome.kind) {
    case "complete":
      return EXIT_CODES.ok;
    case "interrupted":
      invocation.hint(`aspen: interrupted: ${written}`);
      return EXIT_CODES.failed;
    case "badLine":
      invocation.hint(`aspen: invalid_request: ${name}:${outcome.line}: ${printable(outcome.reason)}`);
      return EXIT_CODES.failed;
    case "failed":
      invocation.hint(`aspen: ${outcome.error.code}: ${printable(outcome.error.message)}`);
      invocation.hint(`  ${written}; later lines may be written, too`);
      return exitCodeOf(outcome.error);
    default:
      return unreachable(outcome);
  }
}

interface ImportResult {
  readonly outcome: ImportOutcome;
  readonly tally: Tally;
  readonly format: SourceFormat | undefined;
}

function importReport({ outcome, tally, format }: ImportResult, elapsedMs: number): Report {
  const { kind, pairsWritten, writtenThrough } = outcome;
  const keysPerSecond = Math.round(ratePerSecond(pairsWritten, elapsedMs));
  return {
    json: {
      outcome: kind,
      pairsWritten,
      writtenThrough,
      elapsedMs: Math.round(elapsedMs),
      keysPerSecond,
      format: format ?? null,
      ...tally,
    },
    table: () =>
      `${keyCountText(pairsWritten)} written in ${formatDuration(elapsedMs)}, ${formatCount(keysPerSecond)}/s`,
    raw: () => `${pairsWritten}\n`,
  };
}
