import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Command } from "commander";
import { AspenCluster } from "./harness/aspen-cluster.ts";
import { runClosedLoop } from "./harness/closed-loop.ts";
import { someOf, wholeNumber, wholeNumbers } from "./harness/flags.ts";
import { printFloor } from "./floor.ts";
import { keys, MODES, pick, preload, randomPut, type Mode } from "./harness/load.ts";
import { residentMibOf } from "./harness/process-usage.ts";
import { formatRatio, printTable } from "./harness/table.ts";

interface ThroughputFlags {
  readonly nodes: number;
  readonly modes: readonly Mode[];
  readonly callers: readonly number[];
  readonly warmUp: number;
  readonly seconds: number;
  readonly pause?: number;
  readonly beside?: string;
}

/** The result for one mode and number of callers. Another system's benchmark leaves out what it does not measure. */
interface Point {
  readonly system: string;
  readonly mode: Mode;
  readonly callers: number;
  readonly opsPerSecond: number;
  readonly p50Ms?: number;
  readonly p99Ms?: number;
  /** The CPU time per operation, of all server processes together. */
  readonly serverCpuUsPerOp?: number;
  readonly clientCpuUsPerOp?: number;
  readonly rssMiB?: readonly number[];
  readonly errors?: number;
}

/** How long each load runs before its measurement starts. */
const LEAD_MS = 2_000;
/** The warm-up uses many callers and few, because each makes other code hot for the JIT compiler. */
const WARM_UP_CALLERS = [256, 16, 1];

export const throughputCommand = new Command("throughput")
  .description("put and get throughput and latency, compared with the disk itself")
  .option("--nodes <n>", "processes in the cluster", wholeNumber, 3)
  .option("--modes <list>", "put, get or both", someOf(MODES), MODES)
  .option("--callers <list>", "concurrent callers", wholeNumbers, [1, 16, 64, 256, 1_000])
  .option("--warm-up <n>", "seconds of load before the first point of a mode", wholeNumber, 24)
  .option("--seconds <n>", "duration of each point, after 2 s of the same load", wholeNumber, 5)
  .option("--pause <n>", "ms at most between two operations of a caller, 0 by default", wholeNumber)
  .option("--beside <command>", "another benchmark that prints points as JSON lines, run right after")
  .action(async (flags: ThroughputFlags) => {
    await printFloor();
    const ours = await printPoints(measurePoints(flags));
    if (flags.beside !== undefined) printRatios(ours, await printPoints(runBeside(flags.beside)));
  });

/** Starts a cluster of real processes, and measures every mode at every number of callers from one client. */
async function* measurePoints(flags: ThroughputFlags): AsyncGenerator<Point> {
  await using cluster = await AspenCluster.start(flags.nodes);
  const { store } = await cluster.connect(30_000);
  await preload(store);
  const serverPids = cluster.pids;
  const { pause: pauseMsMax } = flags;
  const pauseMs = pauseMsMax === undefined ? undefined : () => Math.random() * pauseMsMax;
  for (const mode of flags.modes) {
    const operation = mode === "put" ? () => randomPut(store) : () => store.get({ key: pick(keys) });
    for (const callers of WARM_UP_CALLERS) {
      const durationMs = (flags.warmUp * 1_000) / WARM_UP_CALLERS.length;
      await runClosedLoop({ callers, warmUpMs: 0, durationMs, serverPids, operation });
    }
    for (const callers of flags.callers) {
      collectGarbage();
      const durationMs = flags.seconds * 1_000;
      const report = await runClosedLoop({ callers, warmUpMs: LEAD_MS, durationMs, serverPids, operation, pauseMs });
      yield { system: `aspen-${flags.nodes}-nodes`, mode, callers, ...report, rssMiB: serverPids.map(residentMibOf) };
    }
  }
}

/**
 * Collects garbage between measurements. Otherwise the garbage of one measurement is collected during the next, and
 * doubles the client's time per operation there.
 */
function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
}

/** Runs another system's benchmark and takes the points that it prints, one JSON object per line. */
async function* runBeside(command: string): AsyncGenerator<Point> {
  const child = spawn(command, { shell: true, stdio: ["ignore", "pipe", "inherit"] });
  for await (const line of createInterface({ input: child.stdout })) {
    if (!line.startsWith("{")) continue;
    const { system, mode, callers, opsPerSecond, ...figures } = JSON.parse(line) as Partial<Point>;
    if (system === undefined || (mode !== "put" && mode !== "get")) continue;
    if (callers !== undefined && opsPerSecond !== undefined) yield { system, mode, callers, opsPerSecond, ...figures };
  }
  if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
}

async function printPoints(measured: AsyncIterable<Point>): Promise<readonly Point[]> {
  const points: Point[] = [];
  for await (const point of measured) {
    console.error(`${point.system} ${point.mode} ${point.callers}: ${Math.round(point.opsPerSecond)}/s`);
    points.push(point);
  }
  printTable(
    ["system", "mode", "callers", "ops/s", "p50 ms", "p99 ms", "server µs/op", "client µs/op", "RSS MiB", "errors"],
    points.map((point) => [
      point.system,
      point.mode,
      point.callers,
      point.opsPerSecond,
      point.p50Ms?.toString(),
      point.p99Ms?.toString(),
      point.serverCpuUsPerOp,
      point.clientCpuUsPerOp,
      point.rssMiB?.map(Math.round).join("/"),
      point.errors,
    ]),
  );
  return points;
}

/** Our figures divided by the other system's, point by point: on a shared machine only ratios are meaningful. */
function printRatios(ours: readonly Point[], theirs: readonly Point[]): void {
  const rows = ours.flatMap(({ mode, callers, opsPerSecond }) => {
    const other = theirs.find((candidate) => candidate.mode === mode && candidate.callers === callers)?.opsPerSecond;
    return other === undefined ? [] : [[mode, callers, opsPerSecond, other, formatRatio(opsPerSecond, other)]];
  });
  printTable(["mode", "callers", "aspen ops/s", `${theirs[0]?.system ?? "other"} ops/s`, "ratio"], rows);
}
