import { limits as apiLimits } from "@aspenjs/kv";
import { UsageError } from "@aspenjs/operator/internal";
import { Option } from "commander";
import { argParser, countParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import { refuseOptions } from "../../../invocation/unused-options.ts";
import { limits } from "../../../limits.ts";
import type { ImportOptions } from "./run-import.ts";
import { HEADER_LINE_MAX, type CsvColumns } from "./source/csv-layout.ts";
import { SOURCE_FORMATS } from "./source/source-format.ts";
import { OTHER_TYPES } from "./source/store-objects.ts";

export function kvImportCommand(): AspenCommand {
  return new AspenCommand("import")
    .summary("import keys from a file, also from the exports of other stores")
    .description(
      'Writes the keys and values of a file. Its format is recognised: JSON Lines as of "aspen kv export", the exports of\n' +
        "etcd, Consul and Redis, and tables. If a key occurs several times, the last value wins.",
    )
    .argument("<file>", "the file to read; - is standard input", argParser(parsePath))
    .addOption(new Option("--from <format>", "the format, if it is not recognised").choices(SOURCE_FORMATS))
    .option(
      "--encoding <name>",
      "encoding of the text, such as windows-1252, if it is not UTF-8 and has no byte order mark",
      argParser(parseEncoding),
    )
    .option(
      "--columns <key,value>",
      "the columns of a table: their names, or numbers if it has no names (default: key,value)",
      argParser(parseColumns),
    )
    .option("--delimiter <character>", 'the separator of a table, such as ";" or tab', argParser(parseDelimiter))
    .option(
      "--header-line <n>",
      "the line of a table that has the column names; 0 if none has",
      countParser(0, HEADER_LINE_MAX),
    )
    .option("--allow-partial", "accept a dump of etcd that lacks keys or values")
    .option("--expect-keys <n>", "refuse a file with another key count, such as a truncated table", countParser(0))
    .addOption(
      new Option("--other-types <how>", "store the sets, lists and hashes of Redis as JSON, or skip them").choices(
        OTHER_TYPES,
      ),
    )
    .option("--dry-run", "only check the file and the ticket's rights, without a cluster")
    .option(
      "--concurrency <n>",
      "number of concurrent batches",
      countParser(1, limits.importConcurrencyMax),
      limits.importConcurrencyDefault,
    )
    .option(
      "--batch <n>",
      "pairs per batch; each batch is atomic",
      countParser(1, apiLimits.batchItemsMax),
      limits.importBatchPairsDefault,
    )
    .notes(HELP_NOTES)
    .examples(
      "aspen kv import users.jsonl",
      ["aspen kv import dump.json --dry-run", "count the keys, and list what is wrong"],
      ['etcdctl get "" --prefix -w json | aspen kv import -', "from etcd"],
      "aspen kv import people.csv --columns email,name",
      ["aspen kv export | aspen kv import - --ticket-file other/ticket", "copy from one cluster to another"],
    )
    .run(async (invocation, file: string, options: ImportOptions, command: AspenCommand) => {
      const { from = "csv" } = options;
      if (from !== "csv") refuseOptions(command, ["columns", "delimiter", "headerLine"], `with --from ${from}`);
      const { runImport } = await import("./run-import.ts");
      return runImport(invocation, file, options);
    });
}

const HELP_NOTES = `
Formats (--from), and how to export from other stores:
  jsonl       {"key": "…", "value": "…"} on each line, or "valueBase64" for binary values; "expiresAt" is a date
  etcd        etcdctl get "" --prefix -w json > FILE
  consul      consul kv export > FILE
  redis-dump  redis-dump > FILE
  object      an object of names and values, as redis-cli --json prints it
  redis       one of these two
  csv         a table with the columns "key" and "value", separated by commas, semicolons or tabs

Keys whose date has passed, and keys with a lease of etcd, are skipped and counted.

A file is checked first: if it is incomplete, has bytes that are not text, or can be read in several ways, nothing is written. A pipe is written as it
arrives. After Ctrl-C or an invalid line, the import completes the batches in flight, stops, and prints the last line up to
which everything is written. Import the file again to write the rest: what is written already stays the same.
`;

/**
 * Returns the standard name of a text encoding.
 * @throws UsageError if `TextDecoder` does not know it
 */
function parseEncoding(text: string): string {
  try {
    return new TextDecoder(text).encoding;
  } catch {
    throw new UsageError(`"${text}" is not an encoding; use a name such as windows-1252, gbk or shift_jis`);
  }
}

/**
 * Parses `--columns`, which names the key column and the value column.
 * @throws UsageError unless there are exactly two
 */
function parseColumns(text: string): CsvColumns {
  const [key = "", value = "", ...others] = text.split(",").map((name) => name.trim());
  if (key !== "" && value !== "" && others.length === 0) return { key, value };
  throw new UsageError(`"${text}" does not name two columns, as in id,text`);
}

/**
 * Parses `--delimiter`: one ASCII character other than the double quote, or the word `tab`.
 * @throws UsageError
 */
function parseDelimiter(text: string): string {
  if (text === "tab" || text === String.raw`\t`) return "\t";
  if (/^[\t !#-~]$/.test(text)) return text;
  throw new UsageError(`"${text}" is not a separator; use one character such as "," or ";", or the word tab`);
}
