import type { CallOptions, GetMultiResult, ReadConsistency, ReadFallback, ReadLabel, Revision } from "@aspenjs/kv";
import { printable, UsageError, type Checked, type CheckedEntry, type CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { Option } from "commander";
import { argParser, countParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { downloadReport, downloadTo } from "../../content/download.ts";
import { printPieces, printWithValue } from "../../content/entry-content.ts";
import { openValue } from "../../content/remote-source.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { consistencyOption, fallbackOption, hintIfStale } from "../../invocation/read-options.ts";
import { entryJson, entryLines, entryTable, labelJson } from "../../output/entry-output.ts";
import type { Report } from "../../output/report.ts";
import { limits } from "../../limits.ts";
import type { ClusterClient } from "../../terminal/host.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";
import { keysOrPrefix } from "./kv-arguments.ts";
import { readPastEntry } from "./past/key-history.ts";
import { scan } from "./scan.ts";

interface GetOptions {
  readonly consistency: ReadConsistency;
  readonly fallback?: ReadFallback;
}

interface GetArguments extends GetOptions {
  readonly file?: string;
  readonly prefix?: string | true;
  readonly keysOnly?: boolean;
  readonly revision?: Revision;
  /** A hidden alias of `--revision`, under the name that `etcdctl` uses. */
  readonly rev?: Revision;
}

export function kvGetCommand(): AspenCommand {
  return new AspenCommand("get")
    .summary("get one or more keys")
    .description("Prints keys and their values, all at one revision. Exits with 3 when a key does not exist.")
    .argument("[key...]", "up to 1,000 keys")
    .option("--file <file>", "write the value of one key to this file", argParser(parsePath))
    .option("--prefix [prefix]", "get all keys with this prefix")
    .option("--keys-only", "omit the values; requires --prefix")
    .option("--revision <n>", "get one key as it was at this revision, if the cluster still keeps it", countParser(1))
    .addOption(new Option("--rev <n>", "the same").argParser(countParser(1)).hideHelp())
    .addOption(consistencyOption())
    .addOption(fallbackOption())
    .notes(`
With -o raw, one key is printed as its value, byte for byte; several keys are printed as lines of key, tab and value.
A value above 1 MiB is printed by --file, and by -o raw of one key; otherwise its size and hash appear.
`)
    .examples(
      "aspen kv get greeting",
      ["aspen kv get a b c -o jsonl", "one line for each key that exists"],
      ["aspen kv get --prefix user/", "the same as: aspen kv scan user/ --all"],
      ["aspen kv get greeting --revision 41", "an earlier value"],
      ["aspen kv get photo -o raw > photo.jpg", "the value, byte for byte"],
      ["aspen kv get film --file film.mkv", "of any size; continues after an interruption"],
      ["aspen kv get greeting --endpoint 127.0.0.1:7602", "ask this node"],
      ["aspen kv get greeting --consistency stale", "answers at once, even without a quorum"],
      ["aspen kv get greeting --fallback local", "stale only if no leader answers"],
    )
    .run(get);
}

async function get(
  invocation: Invocation,
  words: readonly string[],
  named: GetArguments,
  command: AspenCommand,
): Promise<ExitCode> {
  const { file, rev, revision = rev, prefix: prefixOption, keysOnly = false, ...options } = named;
  const { keys, prefix } = keysOrPrefix(words, prefixOption);
  if (prefix !== undefined) {
    if (keys.length > 0) throw new UsageError("specify either keys or a prefix");
    if (file !== undefined || revision !== undefined) throw new UsageError("--file and --revision take one key");
    const scanOptions = { limit: limits.scanPageEntries, all: true, keysOnly, ...options };
    await invocation.withClient(({ store }) => scan(invocation, store, { kind: "prefix", prefix }, scanOptions));
    return EXIT_CODES.ok;
  }
  const [key, ...others] = keys;
  if (key === undefined) throw new UsageError("specify a key, or --prefix");
  if (keysOnly) throw new UsageError("--keys-only requires --prefix");
  if (file !== undefined && others.length > 0) throw new UsageError("--file takes the value of one key");
  if (revision !== undefined) {
    if (others.length > 0 || file !== undefined) throw new UsageError("--revision takes one key, and no --file");
    refuseOptions(command, ["consistency", "fallback"], "with --revision");
    return getPast(invocation, key, revision);
  }
  return invocation.withClient((client) => {
    const { store } = client;
    if (others.length > 0) return getSeveral(invocation, store, keys, options);
    return file === undefined || file === "-"
      ? getOne(invocation, client, key, options)
      : getToFile(invocation, store, { key, file }, options);
  });
}

async function getPast(invocation: Invocation, key: string, revision: Revision): Promise<ExitCode> {
  using interruption = watchForInterruption(invocation.host);
  await invocation.withClient(async (client) => {
    const entry = await readPastEntry(client.store, { key, revision }, interruption.signal);
    if (entry === undefined) throw new AspenError("not_found", `key "${key}" did not exist at revision ${revision}`);
    // From here on, Ctrl-C ends the process, as it does while any other value is printed.
    interruption.end();
    const line = entryJson(entry);
    await printWithValue(invocation, client, entry, {
      json: { entry: line, revision },
      jsonLines: [line],
      table: (view) => entryTable([entry], view),
    });
  });
  return EXIT_CODES.ok;
}

async function getOne(
  invocation: Invocation,
  client: ClusterClient,
  key: string,
  { consistency, ...fallback }: GetOptions,
): Promise<ExitCode> {
  const result = await client.store.getMulti({ keys: [key], consistency, omitLargeValues: true, ...fallback });
  const [entry] = result.entries;
  hintIfStale(invocation, consistency, result);
  if (entry === undefined) throw new AspenError("not_found", notFoundText(key));
  if (entry.blob === undefined || invocation.options.output !== "raw") {
    await printWithValue(invocation, client, entry, getReport(result, entry));
    return EXIT_CODES.ok;
  }
  // A large value is streamed from the key, so it needs little memory and its first bytes appear at once. This reads
  // the key again, so the value may be newer than the entry above.
  const stream = await client.store.getStream({ key, consistency, ...fallback });
  if (stream === undefined) throw new AspenError("not_found", notFoundText(key));
  await printPieces(invocation, stream);
  return EXIT_CODES.ok;
}

function getToFile(
  invocation: Invocation,
  store: CheckedStore,
  { key, file }: { readonly key: string; readonly file: string },
  options: GetOptions,
): Promise<ExitCode> {
  const open = async (call: CallOptions) => {
    const source = await openValue(store, { key, ...options }, call);
    if (source === undefined) throw new AspenError("not_found", notFoundText(key));
    hintIfStale(invocation, options.consistency, source);
    return source;
  };
  return downloadTo(invocation, { file, mayBeDirectory: false }, open, (downloaded) =>
    invocation.print(downloadReport(file, downloaded)),
  );
}

/** Prints the keys that exist, even when others are missing. */
async function getSeveral(
  invocation: Invocation,
  store: CheckedStore,
  keys: readonly string[],
  { consistency, ...fallback }: GetOptions,
): Promise<ExitCode> {
  const omitLargeValues = invocation.options.output !== "raw";
  const result = await store.getMulti({ keys, consistency, omitLargeValues, ...fallback });
  hintIfStale(invocation, consistency, result);
  const missing = keys.filter((_key, position) => result.entries[position] === undefined);
  await invocation.print(getMultiReport(result, missing));
  for (const key of missing) invocation.hint(`aspen: not_found: ${printable(notFoundText(key))}`);
  return missing.length === 0 ? EXIT_CODES.ok : EXIT_CODES.negative;
}

function notFoundText(key: string): string {
  return `key "${key}" not found`;
}

/** Reports one key. In `jsonl`, the line is the entry alone, as for several keys. */
function getReport(label: ReadLabel, entry: CheckedEntry): Omit<Report, "raw"> {
  const json = { entry: entryJson(entry, { label }), ...labelJson(label) };
  return {
    json,
    jsonLines: [json.entry],
    table: (view) => entryTable([entry], view, { label }),
  };
}

function getMultiReport(result: Checked<GetMultiResult>, missing: readonly string[]): Report {
  const entries = result.entries.filter((entry) => entry !== undefined);
  const lines = entries.map((entry) => entryJson(entry, { label: result }));
  return {
    json: { entries: lines, missing, ...labelJson(result) },
    jsonLines: lines,
    table: (view) => (entries.length === 0 ? "" : entryTable(entries, view, { label: result })),
    raw: () => entryLines(entries),
  };
}
