import type { KeyRange, ReadConsistency, ReadFallback, ReadLabel, ReadOptions, ScanResult } from "@aspenjs/kv";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import {
  formatCount,
  safeJson,
  UsageError,
  type Checked,
  type CheckedEntry,
  type CheckedStore,
} from "@aspenjs/operator/internal";
import { Option } from "commander";
import { countParser } from "../../arguments/arg-parser.ts";
import { storeForLines } from "../../content/entry-content.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { consistencyOption, fallbackOption, hintIfStale } from "../../invocation/read-options.ts";
import { limits } from "../../limits.ts";
import {
  entryJson,
  entryLines,
  entryTable,
  labelJson,
  lifetimeColumnsOf,
  type LifetimeColumn,
} from "../../output/entry-output.ts";
import { tableView, type OutputFormat } from "../../output/report.ts";
import type { Host } from "../../terminal/host.ts";
import { keyRangeOf } from "./kv-arguments.ts";

export interface ScanOptions {
  readonly prefix?: string;
  readonly start?: string;
  readonly end?: string;
  readonly limit: number;
  readonly all?: boolean;
  readonly reverse?: boolean;
  readonly keysOnly?: boolean;
  readonly count?: boolean;
  readonly consistency: ReadConsistency;
  readonly fallback?: ReadFallback;
}

export function kvScanCommand(): AspenCommand {
  return new AspenCommand("scan")
    .aliases(["ls", "list", "keys"])
    .summary("list keys in order")
    .description("Lists keys and their values, sorted by the UTF-8 bytes of the keys.")
    .argument("[prefix]", "only keys with this prefix")
    .option("--prefix <prefix>", "the same as the argument")
    .option("--start <key>", "first key of the range")
    .option("--end <key>", "end of the range, exclusive")
    .option("--limit <n>", "maximum number of keys", countParser(1), limits.scanPageEntries)
    .addOption(new Option("--all", "no maximum").conflicts("limit"))
    .option("--reverse", "last key first")
    .option("--keys-only", "omit the values")
    .addOption(
      new Option("--count", "print only the number of keys").conflicts(["limit", "all", "keysOnly", "reverse"]),
    )
    .addOption(consistencyOption())
    .addOption(fallbackOption())
    .notes(`
A scan reads ${formatCount(limits.scanPageEntries)} keys at a time, each page at its own revision. It is not a snapshot of the whole range.
`)
    .examples(
      ["aspen kv scan user/", "the first 1,000"],
      ["aspen kv scan user/ --all --keys-only -o raw", "one key per line"],
      "aspen kv scan --start a --end b",
      ["aspen kv scan log/ --reverse --limit 1", "the last key"],
      "aspen kv scan user/ --count",
    )
    .run(async (invocation, prefix: string | undefined, options: ScanOptions) => {
      if (prefix !== undefined && options.prefix !== undefined) throw new UsageError("specify one prefix");
      const range = keyRangeOf(prefix ?? options.prefix, options.start, options.end);
      await invocation.withClient(({ store }) =>
        options.count === true ? count(invocation, store, range, options) : scan(invocation, store, range, options),
      );
    });
}

async function count(
  invocation: Invocation,
  store: CheckedStore,
  range: KeyRange,
  options: ScanOptions,
): Promise<void> {
  const result = await store.scan({ range, limit: 0, ...readOptionsOf(options) });
  hintIfStale(invocation, options.consistency, result);
  await invocation.print({
    json: { count: result.count, ...labelJson(result) },
    table: () => String(result.count),
    raw: () => `${result.count}\n`,
  });
}

/** Prints the keys of a range with their values. */
export async function scan(
  invocation: Invocation,
  store: CheckedStore,
  range: KeyRange,
  options: ScanOptions,
): Promise<void> {
  const { reverse = false, keysOnly = false } = options;
  const printer = new ScanPrinter(invocation.host, invocation.options.output, keysOnly);
  const countMax = options.all === true ? Number.POSITIVE_INFINITY : options.limit;
  let count = 0;
  let last: Checked<ScanResult> | undefined;
  let stale: Checked<ScanResult> | undefined;
  do {
    const limit = Math.min(limits.scanPageEntries, countMax - count);
    const continuation = last?.continuation;
    const request = { range, limit, reverse, keysOnly, ...readOptionsOf(options) };
    last = await storeForLines(invocation, store).scan(
      continuation === undefined ? request : { ...request, continuation },
    );
    if (last.consistency === "stale") stale ??= last;
    count += last.entries.length;
    await printer.page(last);
  } while (last.continuation !== undefined && count < countMax);
  assert(count <= countMax, "a scan returns no more keys than requested");
  // One stale page makes the whole result stale.
  const label = stale ?? last;
  await printer.end({ count, isTruncated: last.isTruncated, label });
  // These formats have no summary, but a limit that the user has not chosen must not pass unnoticed.
  const isSilent = invocation.options.output === "raw" || invocation.options.output === "jsonl";
  if (last.isTruncated && isSilent && countMax === limits.scanPageEntries) {
    invocation.hint(`these are the first ${formatCount(count)} keys; there are more, use --all or a larger --limit`);
  }
  if (count === 0 && range.kind === "prefix" && range.prefix.endsWith("*")) {
    invocation.hint("a prefix has no wildcards: omit the * at its end");
  }
  hintIfStale(invocation, options.consistency, label);
}

function readOptionsOf({ consistency, fallback }: ScanOptions): ReadOptions {
  return fallback === undefined ? { consistency } : { consistency, fallback };
}

interface ScanSummary {
  readonly count: number;
  readonly isTruncated: boolean;
  readonly label: ReadLabel;
}

/** Prints a scan page by page, so that it needs the memory of one page only. */
class ScanPrinter {
  readonly #host: Host;
  readonly #format: OutputFormat;
  readonly #keysOnly: boolean;
  #pages = 0;
  #lifetimeColumns = new Set<LifetimeColumn>();

  constructor(host: Host, format: OutputFormat, keysOnly: boolean) {
    this.#host = host;
    this.#format = format;
    this.#keysOnly = keysOnly;
  }

  async page({ entries, ...label }: Checked<ScanResult>): Promise<void> {
    if (entries.length > 0) await this.#host.terminal.output.write(this.#pageText(entries, label));
  }

  async end({ count, isTruncated, label }: ScanSummary): Promise<void> {
    const { output, errors } = this.#host.terminal;
    if (this.#format === "json") {
      if (this.#pages === 0) await output.write('{\n  "entries": [');
      const fields = Object.entries({ count, isTruncated, ...labelJson(label) });
      const lines = fields.map(([name, value]) => `  ${JSON.stringify(name)}: ${JSON.stringify(value)}`);
      await output.write(`${this.#pages === 0 ? "" : "\n  "}],\n${lines.join(",\n")}\n}\n`);
    }
    if (this.#format === "table") {
      const more = isTruncated ? "; there are more, use --all or a larger --limit" : "";
      await errors.write(`${count} ${count === 1 ? "key" : "keys"}${more}\n`);
    }
  }

  #pageText(entries: readonly CheckedEntry[], label: ReadLabel): string | Uint8Array {
    const keysOnly = this.#keysOnly;
    const isFirst = this.#pages === 0;
    this.#pages += 1;
    switch (this.#format) {
      case "table": {
        // A column for lifetimes appears with the first page that needs it, which repeats the headings.
        const lifetimeColumns = this.#lifetimeColumns.union(lifetimeColumnsOf(entries));
        const hasHeadings = isFirst || lifetimeColumns.size > this.#lifetimeColumns.size;
        this.#lifetimeColumns = lifetimeColumns;
        const table = entryTable(entries, tableView(this.#host), { keysOnly, label, lifetimeColumns });
        return `${hasHeadings ? table : table.slice(table.indexOf("\n") + 1)}\n`;
      }
      case "json": {
        const lines = entries.map((entry) => `\n    ${safeJson(entryJson(entry, { keysOnly, label }))}`);
        return `${isFirst ? '{\n  "entries": [' : ","}${lines.join(",")}`;
      }
      case "jsonl":
        return entries.map((entry) => `${safeJson(entryJson(entry, { keysOnly, label }))}\n`).join("");
      case "raw":
        return entryLines(entries, { keysOnly });
      default:
        return unreachable(this.#format);
    }
  }
}
