import type { KeyChange, Revision, WatchBatch, WatchFilter, WatchRequest } from "@aspenjs/kv";
import { unreachable } from "@aspenjs/runtime/internal";
import {
  parseDuration,
  printable,
  printableEntryValue,
  UsageError,
  type Checked,
  type CheckedStore,
} from "@aspenjs/operator/internal";
import { Option, type Command } from "commander";
import { argParser, countParser } from "../../arguments/arg-parser.ts";
import { storeForLines } from "../../content/entry-content.ts";
import { AspenCommand, programOf } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { hintIfPrefixIsEmpty } from "../../invocation/read-options.ts";
import { entryJson, entryLines } from "../../output/entry-output.ts";
import type { JsonValue, Report } from "../../output/report.ts";
import type { ClusterClient } from "../../terminal/host.ts";
import { runUntilInterrupted } from "../../terminal/interruption.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { keyRangeOf, keysOrPrefix } from "./kv-arguments.ts";
import { ProgramRunner, splitWatchWords, type ProgramRunnerOptions } from "./watch-program.ts";

interface WatchOptions {
  readonly prefix?: string | true;
  readonly start?: string;
  readonly end?: string;
  readonly all?: boolean;
  readonly from?: Revision;
  readonly prev?: boolean;
  readonly progress?: number;
  readonly count?: number;
  readonly stopOnFailure?: boolean;
}

export function kvWatchCommand(): AspenCommand {
  return new AspenCommand("watch")
    .summary("watch keys for changes")
    .description(
      "Prints changes to keys as they happen, in order of their revisions, until Ctrl-C. If the connection to a node is\n" +
        "lost, the watch continues on another node without a gap.",
    )
    .usage("[options] [key] [-- command...]")
    .argument("[key]", "the key")
    .argument("[command...]", "run this for each change instead of printing it")
    .addOption(new Option("--prefix [prefix]", "watch keys with this prefix").conflicts(["start", "end", "all"]))
    .option("--start <key>", "first key of the range")
    .option("--end <key>", "end of the range, exclusive")
    .addOption(new Option("--all", "watch all keys").conflicts(["start", "end"]))
    .option("--from <revision>", "start with the changes since this revision", countParser(1))
    .option("--prev", "print the previous value, too")
    .option(
      "--progress <duration>",
      "report the current revision this often while nothing changes",
      argParser(parseDuration),
    )
    .option("--count <n>", "exit after this many revisions", countParser(1))
    .option("--stop-on-failure", "exit with 1 as soon as the command fails")
    .notes(`
The cluster keeps a limited history. If the requested revision is no longer available, the command fails and names the
oldest one that is. With -o jsonl, each revision is one line.

A command after -- runs once for each change, one at a time and in order. Its standard input is the new value, and
ASPEN_WATCH_KEY, ASPEN_WATCH_REVISION and ASPEN_WATCH_KIND (put or delete) say what has changed. A zero byte in
ASPEN_WATCH_KEY appears as \\u0000; ASPEN_WATCH_KEY_BASE64 has the exact key. If the command fails, that is reported, and
the watch continues, unless --stop-on-failure is given. After Ctrl-C, a command that runs may end.
`)
    .examples(
      ["aspen kv watch greeting", "until Ctrl-C"],
      ["aspen kv watch --prefix user/ -o jsonl", "for programs"],
      ["aspen kv watch --all --from 1 --prev", "from the first revision, if it is still available"],
      ["aspen kv watch job/7 --count 1", "wait for the next change"],
      "aspen kv watch config/app -- sh -c 'cat > app.conf && systemctl reload app'",
    )
    .run(
      (invocation, first: string | undefined, others: readonly string[], options: WatchOptions, command: Command) => {
        const words = first === undefined ? [] : [first, ...others];
        const { key, program } = splitWatchWords(words, programOf(command).words, isRange(options));
        if (program === undefined) refuseOptions(command, ["stopOnFailure"], "without a command after --");
        else refuseOptions(command, ["prev", "progress"], "with a command, which gets only the new value");
        const { keys, prefix } = keysOrPrefix(key === undefined ? [] : [key], options.prefix);
        const range = { ...options, prefix };
        const request = requestOf(keys[0], range);
        if (prefix !== undefined) hintIfPrefixIsEmpty(invocation, [prefix]);
        if (keys[0]?.endsWith("/") === true) {
          invocation.hint(`watching the key "${printable(keys[0])}" alone; --prefix also watches the keys below it`);
        }
        return invocation.withClient(async (client) => {
          if (program !== undefined) return runForChanges(invocation, client, request, { ...options, words: program });
          await watch(invocation, storeForLines(invocation, client.store), request, {
            countMax: options.count,
            handle: (batch) => print(invocation, batch),
          });
          return EXIT_CODES.ok;
        });
      },
    );
}

function isRange({ prefix, start, end, all = false }: WatchOptions): boolean {
  return typeof prefix === "string" || start !== undefined || end !== undefined || all;
}

interface WatchHandling {
  readonly countMax: number | undefined;
  /** Handles the changes of one revision, and resolves with whether the watch should continue. */
  readonly handle: (batch: Checked<WatchBatch>, signal: AbortSignal) => Promise<boolean>;
}

function watch(
  invocation: Invocation,
  store: CheckedStore,
  request: WatchRequest,
  { countMax, handle }: WatchHandling,
): Promise<void> {
  return runUntilInterrupted(invocation.host, async (signal) => {
    await using batches = await store.watch(request, { signal });
    let count = 0;
    for await (const batch of batches) {
      if (!(await handle(batch, signal))) return;
      if (batch.changes.length > 0) count += 1;
      if (count === countMax) return;
    }
  });
}

async function print(invocation: Invocation, batch: Checked<WatchBatch>): Promise<true> {
  await invocation.print(batchReport(batch));
  return true;
}

async function runForChanges(
  invocation: Invocation,
  client: ClusterClient,
  request: WatchRequest,
  { count, stopOnFailure = false, words }: WatchOptions & Pick<ProgramRunnerOptions, "words">,
): Promise<ExitCode> {
  const runner = new ProgramRunner(invocation, client, { words, stopsOnFailure: stopOnFailure });
  const handle: WatchHandling["handle"] = (batch, signal) => runner.run(batch, signal);
  await watch(invocation, client.store, request, { countMax: count, handle });
  await runner.ended();
  return runner.hasFailed ? EXIT_CODES.failed : EXIT_CODES.ok;
}

type WatchedRange = Omit<WatchOptions, "prefix"> & { readonly prefix: string | undefined };

function requestOf(key: string | undefined, { from, prev = false, progress, ...range }: WatchedRange): WatchRequest {
  return {
    filter: filterOf(key, range),
    withPrevious: prev,
    ...(from === undefined ? {} : { fromRevision: from }),
    ...(progress === undefined ? {} : { progressEveryMs: progress }),
  };
}

/**
 * Returns what to watch: one key, or a range.
 * @throws UsageError unless the arguments give exactly one of them
 */
function filterOf(key: string | undefined, { prefix, start, end, all = false }: WatchedRange): WatchFilter {
  const hasRange = prefix !== undefined || start !== undefined || end !== undefined || all;
  if (key !== undefined && hasRange) throw new UsageError("specify either a key or a range");
  if (key !== undefined) return { kind: "key", key };
  if (!hasRange) throw new UsageError("specify a key, --prefix, --start and --end, or --all");
  return keyRangeOf(prefix, start, end);
}

/** The changes of one revision. A batch without changes reports that the watch is up to date with the revision. */
function batchReport({ revision, changes }: Checked<WatchBatch>): Report {
  return {
    json: { revision, changes: changes.map(changeJson) },
    table: ({ style, widthMax }) => {
      if (changes.length === 0) return style.faint(`${revision}  no changes up to this revision`);
      return changes.map((change) => `${revision}  ${changeText(change, widthMax)}`).join("\n");
    },
    raw: () => Buffer.concat(changes.map(rawLine)),
  };
}

function changeJson(change: Checked<KeyChange>): JsonValue {
  const previous = change.previous === undefined ? {} : { previous: entryJson(change.previous) };
  switch (change.kind) {
    case "put":
      return { kind: "put", ...(entryJson(change.entry) as object), ...previous };
    case "delete":
      return { kind: "delete", key: change.key, ...previous };
    default:
      return unreachable(change);
  }
}

function changeText(change: Checked<KeyChange>, widthMax: number | undefined): string {
  const was = change.previous === undefined ? "" : `  (was ${printableEntryValue(change.previous, widthMax)})`;
  if (change.kind === "delete") return `delete ${printable(change.key)}${was}`;
  return `put    ${printable(change.entry.key)} = ${printableEntryValue(change.entry, widthMax)}${was}`;
}

/** Formats a change for `-o raw`: a put like a line of `kv scan -o raw`, and a deletion as the key alone. */
function rawLine(change: Checked<KeyChange>): Uint8Array {
  const line = change.kind === "put" ? entryLines([change.entry]) : `${change.key}\n`;
  return typeof line === "string" ? Buffer.from(line) : line;
}
