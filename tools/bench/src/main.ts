import { Command, InvalidArgumentError } from "commander";
import { setup as bundlePrograms } from "../../test-runner/bundle-programs.ts";
import { runBeside } from "./beside.ts";
import { addBrowserCommand } from "./browser/command.ts";
import { compare, type CompareFlags } from "./compare/compare.ts";
import { PEERS, ROWS } from "./compare/rows.ts";
import { compareCoordination, ROW_NAMES, type RowName } from "./coordination/compare.ts";
import { addDocumentsCommand } from "./documents.ts";
import { addEmbeddedCommand } from "./embedded/command.ts";
import { addExpressCommand } from "./express/command.ts";
import { measureFailover } from "./failover.ts";
import { addFleetCommand } from "./fleet/command.ts";
import { measureFloor } from "./floor.ts";
import { measureGrowth, type GrowthReport } from "./growth/growth.ts";
import { addJobsCommand } from "./jobs/command.ts";
import type { Point } from "./point.ts";
import {
  renderFailover,
  renderFloor,
  renderGrowth,
  renderPoints,
  renderRatios,
  renderSlowdowns,
  renderSqlBesideWriter,
  renderStrangersBesideWriter,
  renderWatchers,
} from "./render.ts";
import { measureSqlBesideWriter } from "./sql-beside-writer.ts";
import { measureStrangersBesideWriter } from "./strangers-beside-writer.ts";
import { measureThroughput } from "./throughput.ts";
import { measureWatchers } from "./watchers.ts";

interface ThroughputFlags {
  readonly nodes: number;
  readonly modes: readonly Point["mode"][];
  readonly callers: readonly number[];
  readonly warmUp: number;
  readonly seconds: number;
  readonly pause?: number;
  readonly beside?: string;
}

interface WatchersFlags {
  readonly warmUp: number;
  readonly watchers: number;
  readonly writes: number;
  readonly seconds: number;
  readonly clients: number;
}

const program = new Command("bench").description(
  "Measures a real cluster on this machine. Compare only figures of the same run.",
);

program
  .command("throughput", { isDefault: true })
  .description("put and get throughput and latency, compared with the disk itself")
  .option("--nodes <n>", "processes in the cluster", wholeNumber, 3)
  .option("--modes <list>", "put, get or both", modes, ["put", "get"] as const)
  .option("--callers <list>", "concurrent callers", wholeNumbers, [1, 16, 64, 256, 1_000])
  .option("--warm-up <n>", "seconds of load before the first point of a mode", wholeNumber, 24)
  .option("--seconds <n>", "duration of each point, after 2 s of the same load", wholeNumber, 5)
  .option("--pause <n>", "ms at most between two operations of a caller, 0 by default", wholeNumber)
  .option("--beside <command>", "another benchmark that prints points as JSON lines, run right after")
  .action(async (flags: ThroughputFlags) => {
    console.log(renderFloor(await measureFloor()));
    const progress = (point: Point) =>
      console.error(`${point.system} ${point.mode} ${point.callers}: ${point.opsPerSecond}/s`);
    const { nodes, callers } = flags;
    const durationMs = flags.seconds * 1_000;
    const ours = await measureThroughput({
      nodes,
      modes: flags.modes,
      callers,
      warmUpMs: flags.warmUp * 1_000,
      durationMs,
      pauseMsMax: flags.pause ?? 0,
      onPoint: progress,
    });
    console.log(`\n${renderPoints(ours)}`);
    if (flags.beside === undefined) return;
    const theirs = await runBeside(flags.beside, progress);
    console.log(`\n${renderPoints(theirs)}\n\n${renderRatios(ours, theirs)}`);
  });

program
  .command("compare")
  .description("requests, memory, recovery and large values, compared with etcd without and with TLS; prints Markdown")
  .option("--rows <list>", `some of ${ROWS.join(", ")}`, someOf(ROWS), ROWS)
  .option("--peers <list>", "etcd, etcd-tls or both", someOf(PEERS), PEERS)
  .option("--runs <n>", "runs, of which the median counts", wholeNumber, 3)
  .option("--seconds <n>", "duration of each load; warm-ups and the rest scale with it", wholeNumber, 5)
  .option("--keys <n>", "keys of the row recovery", wholeNumber, 1_000_000)
  .option("--mebibytes <n>", "size of the row large-value", wholeNumber, 1_024)
  .option("--files <n>", "files of the row small-files", wholeNumber, 100_000)
  .option("--results <file>", "keep the results in this JSON file, and show its other rows too")
  .option("--no-measure", "only show the results of the file")
  .option("--write", "put the tables into tools/bench/README.md, and the chart next to it", false)
  .action(async (flags: CompareFlags) => {
    exitOnSignals();
    await compare(flags).catch((error: unknown) =>
      program.error(error instanceof Error ? error.message : String(error)),
    );
  });

program
  .command("coordination")
  .description("queues, locks and counters, compared with BullMQ, redlock and etcd; prints Markdown")
  .option("--rows <list>", `some of ${ROW_NAMES.join(", ")}`, someOf(ROW_NAMES), ROW_NAMES)
  .option("--warm-up <n>", "seconds of each load on Aspen before the first point", wholeNumber, 5)
  .option("--seconds <n>", "duration of each point", wholeNumber, 4)
  .option("--backlog <n>", "also measure queues with this many waiting jobs and as many delayed ones", wholeNumber)
  .action(async (flags: { rows: readonly RowName[]; warmUp: number; seconds: number; backlog?: number }) => {
    exitOnSignals();
    const { rows, backlog } = flags;
    const durations = { warmUpMs: flags.warmUp * 1_000, durationMs: flags.seconds * 1_000 };
    for await (const table of compareCoordination({ rows, backlog, ...durations, onProgress: console.error })) {
      console.log(`${table}\n`);
    }
  });

program
  .command("failover")
  .description("how long a closed-loop writer waits when the leader is killed, and when it is stopped")
  .option("--runs <n>", "runs for each signal", wholeNumber, 20)
  .action(async ({ runs }: { readonly runs: number }) => {
    for (const signal of ["SIGKILL", "SIGSTOP"] as const) {
      const onRun = (run: number, gapMs: number) => console.error(`${signal} ${run}: ${Math.round(gapMs)} ms`);
      const report = await measureFailover({ signal, runs, onRun });
      console.log(renderFailover(signal, report));
      if (report.counter !== report.acknowledged || report.errors.length > 0) process.exitCode = 1;
    }
  });

program
  .command("growth")
  .description("import, puts, gets, a count and the start of a node, with few and with many keys")
  .option("--keys <list>", "key counts, one cluster for each", wholeNumbers, [10_000, 100_000, 1_000_000, 5_000_000])
  .option("--callers <n>", "concurrent callers", wholeNumber, 256)
  .option("--seconds <n>", "duration of the puts, and of the gets", wholeNumber, 10)
  .option("--paired", "compare each cluster with one of 10,000 keys that runs in the same minutes", false)
  .action(async (flags: { keys: readonly number[]; callers: number; seconds: number; paired: boolean }) => {
    const options = { callers: flags.callers, phaseMs: flags.seconds * 1_000, isPaired: flags.paired };
    const reports: GrowthReport[] = [];
    for (const keys of flags.keys) {
      reports.push(await measureGrowth({ ...options, keys }));
      console.error(`${keys} keys: done`);
    }
    console.log(`${renderGrowth(reports)}\n\n${renderSlowdowns(reports)}`);
  });

program
  .command("watchers")
  .description("the delay from a write to its watcher, and the load that watchers put on nodes")
  .option("--watchers <n>", "watchers, each with its own prefix", wholeNumber, 1_000)
  .option("--writes <n>", "writes per second", wholeNumber, 3_000)
  .option("--warm-up <n>", "seconds at the same pace before anything is measured", wholeNumber, 15)
  .option("--seconds <n>", "duration of the measurement", wholeNumber, 60)
  .option("--clients <n>", "connections that share the watchers and the writes", wholeNumber, 4)
  .action(async ({ watchers, writes, warmUp, seconds, clients }: WatchersFlags) => {
    const report = await measureWatchers({
      watchers,
      writesPerSecond: writes,
      warmUpMs: warmUp * 1_000,
      durationMs: seconds * 1_000,
      clients,
      onSecond: (second, sent, deliveryMs) => {
        console.error(`${second} s: ${sent} writes, told within ${deliveryMs.toFixed(1)} ms (p99 of this second)`);
      },
    });
    console.log(renderWatchers(report));
    if (report.faults > 0 || report.told !== report.expected) process.exitCode = 1;
  });

program
  .command("sql")
  .description("what a loop of SQL queries costs a writer, phase by phase in one run")
  .option("--keys <n>", "keys that the query counts", wholeNumber, 20_000)
  .option("--callers <n>", "concurrent writers", wholeNumber, 16)
  .option("--rounds <n>", "pairs of phases, without and with queries", wholeNumber, 4)
  .option("--seconds <n>", "duration of each phase", wholeNumber, 5)
  .action(async ({ seconds, ...flags }: { keys: number; callers: number; rounds: number; seconds: number }) => {
    console.log(renderSqlBesideWriter(await measureSqlBesideWriter({ ...flags, phaseMs: seconds * 1_000 })));
  });

program
  .command("unauthenticated")
  .alias("strangers")
  .description("what floods from unauthenticated peers cost a writer, phase by phase in one run")
  .option("--callers <n>", "concurrent writers", wholeNumber, 16)
  .option("--rounds <n>", "pairs of phases, without and with attacks", wholeNumber, 4)
  .option("--seconds <n>", "duration of each phase", wholeNumber, 10)
  .action(async ({ seconds, ...flags }: { callers: number; rounds: number; seconds: number }) => {
    const options = { ...flags, keys: 1_000, phaseMs: seconds * 1_000 };
    console.log(renderStrangersBesideWriter(await measureStrangersBesideWriter(options)));
  });

addEmbeddedCommand(program, wholeNumber);
addDocumentsCommand(program, wholeNumber);
addJobsCommand(program, wholeNumber);
addExpressCommand(program, wholeNumber);
addFleetCommand(program, wholeNumber);
addBrowserCommand(program, wholeNumber);

// Users run a build. From the sources, a node needs 30 MiB more, and twice the time to start.
program.hook("preAction", (_, command) =>
  ["browser", "embedded", "express", "jobs"].includes(command.name()) ? undefined : bundlePrograms(),
);
await program.parseAsync();

function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1) throw new InvalidArgumentError("a whole number from 1");
  return value;
}

function wholeNumbers(text: string): readonly number[] {
  return text.split(",").map(wholeNumber);
}

function someOf<Name extends string>(names: readonly Name[]): (text: string) => readonly Name[] {
  return (text) =>
    text.split(",").map((given) => {
      const name = names.find((known) => known === given);
      if (name === undefined) throw new InvalidArgumentError(`some of ${names.join(", ")}`);
      return name;
    });
}

/** Servers are stopped, and their files removed, by listeners of the exit. Further signals must not cut that short. */
function exitOnSignals(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));
}

function modes(text: string): readonly Point["mode"][] {
  return text.split(",").map((mode) => {
    if (mode !== "put" && mode !== "get") throw new InvalidArgumentError("put or get");
    return mode;
  });
}
