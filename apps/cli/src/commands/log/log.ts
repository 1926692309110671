import type { LogBatch, LogSubscriptionRequest, ReplicatedLog } from "@aspenjs/kv";
import { logEntryText, parseDuration } from "@aspenjs/operator/internal";
import type { LogIndex } from "@aspenjs/ports";
import { argParser, countParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { hintIfPrefixIsEmpty } from "../../invocation/read-options.ts";
import type { Report } from "../../output/report.ts";
import { runUntilInterrupted } from "../../terminal/interruption.ts";
import { logEntryJson } from "./log-entry-json.ts";

export function logCommand(): AspenCommand {
  return new AspenCommand("log")
    .summary("read the replicated log")
    .description("Reads the replicated log: all committed commands, in order.")
    .examples(["aspen log tail", "until Ctrl-C"], ["aspen log tail --from 1 -o jsonl", "for programs"])
    .subcommands(logTailCommand());
}

interface TailOptions {
  readonly from?: LogIndex;
  readonly prefix?: readonly string[];
  readonly progress?: number;
  readonly count?: number;
}

function logTailCommand(): AspenCommand {
  return new AspenCommand("tail")
    .summary("print log entries as they are committed")
    .description(
      "Prints log entries as they are committed, in order, until Ctrl-C. If the connection to a node is lost, it continues\n" +
        "on another node without a gap.",
    )
    .option("--from <index>", "start with the entry at this index", countParser(1))
    .option("--prefix <prefix...>", "print only what concerns keys with these prefixes")
    .option(
      "--progress <duration>",
      "report the current index this often while nothing is committed",
      argParser(parseDuration),
    )
    .option("--count <n>", "exit after this many entries", countParser(1))
    .notes(`
An entry contains a command, not its result: "aspen kv watch" prints the resulting changes. If no node has the requested
index in its log any more, the command fails and names the oldest one available. With -o jsonl, each entry is one line.
`)
    .examples(
      ["aspen log tail", "until Ctrl-C"],
      ["aspen log tail --from 1 -o jsonl", "for programs, from the first entry"],
      ["aspen log tail --prefix user/ --prefix job/", "only these keys"],
    )
    .run((invocation, options: TailOptions) => {
      hintIfPrefixIsEmpty(invocation, options.prefix ?? []);
      return invocation.withClient(({ log }) => tail(invocation, log, requestOf(options), options.count));
    });
}

function tail(
  invocation: Invocation,
  log: ReplicatedLog,
  request: LogSubscriptionRequest,
  countMax = Number.MAX_SAFE_INTEGER,
): Promise<void> {
  return runUntilInterrupted(invocation.host, async (signal) => {
    await using subscription = await log.subscribe(request, { signal });
    let count = 0;
    for await (const batch of subscription) {
      const shown = firstEntries(batch, countMax - count);
      await invocation.print(logBatchReport(shown));
      count += shown.records.length;
      if (count === countMax) return;
    }
  });
}

function firstEntries(batch: LogBatch, count: number): LogBatch {
  const last = batch.records[count - 1];
  if (last === undefined) return batch;
  // The writes of one entry share its index. If the cut falls between them, `throughIndex` stays before that entry, so
  // that a program which resumes after it does not miss the remaining writes.
  const throughIndex = batch.records[count]?.index === last.index ? last.index - 1 : last.index;
  return { ...batch, records: batch.records.slice(0, count), throughIndex };
}

function requestOf({ from, prefix, progress }: TailOptions): LogSubscriptionRequest {
  return {
    ...(from === undefined ? {} : { fromIndex: from }),
    ...(prefix === undefined ? {} : { keyPrefixes: prefix }),
    ...(progress === undefined ? {} : { progressEveryMs: progress }),
  };
}

/** One line for each entry. A batch without entries reports that there was nothing to print up to its index. */
function logBatchReport({ records, throughIndex, committedIndex }: LogBatch): Report {
  const lines = records.map(logEntryJson);
  return {
    json: { records: lines, throughIndex, committedIndex },
    jsonLines: lines.length > 0 ? lines : [{ kind: "progress", throughIndex, committedIndex }],
    table: ({ style, widthMax }) => {
      if (records.length === 0) return style.faint(`${throughIndex}  no entries up to this index`);
      return records.map((record) => logEntryText(record, widthMax)).join("\n");
    },
    raw: () => records.map(({ index }) => `${index}\n`).join(""),
  };
}
