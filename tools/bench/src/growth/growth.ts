/**
 * What a cluster does with few and with many keys: how fast it imports them in random order, puts and gets them, counts
 * them by SQL, and how long a node takes to start with them, after an orderly stop and after `kill -9`.
 */
import { Command } from "commander";
import { callFor } from "../harness/callers.ts";
import { wholeNumber, wholeNumbers } from "../harness/flags.ts";
import type { Mode } from "../harness/load.ts";
import type { Cost } from "../harness/process-usage.ts";
import { sum } from "../harness/statistics.ts";
import { formatRatio, printTable } from "../harness/table.ts";
import { inTurns } from "../harness/turns.ts";
import { FEW_KEYS, SizedCluster } from "./sized-cluster.ts";

interface GrowthFlags {
  readonly keys: readonly number[];
  readonly callers: number;
  readonly seconds: number;
  readonly paired: boolean;
}

interface Rate {
  readonly perSecond: number;
  /** The CPU time of all nodes, per operation or imported key. */
  readonly cpuUs: number;
}

interface PhaseReport extends Rate {
  /** The rate of the small comparison cluster that `--paired` runs. */
  readonly paired: Rate | undefined;
}

interface GrowthReport {
  readonly keys: number;
  /**
   * The import, timed until all nodes have applied the keys. A small import is then only in the log and in memory,
   * while a large one is mostly in SQLite too.
   */
  readonly import: PhaseReport;
  /** The import, timed until all nodes have the keys in SQLite, so that small and large imports do the same work. */
  readonly storedImport: PhaseReport;
  readonly put: PhaseReport;
  readonly get: PhaseReport;
  readonly countSeconds: number;
  readonly startSeconds: number;
  /** The duration of a start after `kill -9`, which replays the log entries that the state file lacks. */
  readonly replaySeconds: number;
}

/** Loads run unmeasured for this long first, because a real cluster runs for weeks with JIT-compiled code. */
const WARM_UP_MS = 15_000;
const IMPORT_REPETITIONS = 25;
/** The length of one cluster's turn. It is short, so that the waiting cluster does not flush as an idle one would. */
const TURN_MS = 2_500;

export const growthCommand = new Command("growth")
  .description("import, puts, gets, a count and the start of a node, with few and with many keys")
  .option("--keys <list>", "key counts, one cluster for each", wholeNumbers, [10_000, 100_000, 1_000_000, 5_000_000])
  .option("--callers <n>", "concurrent callers", wholeNumber, 256)
  .option("--seconds <n>", "duration of the puts, and of the gets", wholeNumber, 10)
  .option("--paired", "compare each cluster with one of 10,000 keys that runs in the same minutes", false)
  .action(async (flags: GrowthFlags) => {
    const reports: GrowthReport[] = [];
    for (const keys of flags.keys) {
      reports.push(await measureGrowth(keys, flags));
      console.error(`${keys} keys: done`);
    }
    printGrowth(reports);
    printSlowdowns(reports);
  });

async function measureGrowth(keys: number, { callers, seconds, paired: isPaired }: GrowthFlags): Promise<GrowthReport> {
  const repeated = keys <= FEW_KEYS ? await repeatImport(keys) : undefined;
  // The small cluster imports before and after, not in alternating turns, because a long import would store its keys
  // during the other cluster's turns.
  const before = isPaired ? await repeatImport(FEW_KEYS) : [];
  await using cluster = await SizedCluster.start();
  await warmUpImport(cluster);
  const run = await runImport(cluster, keys);
  const after = isPaired ? await repeatImport(FEW_KEYS) : [];
  const own = importRates(keys, repeated ?? [run]);
  const paired = isPaired ? importRates(FEW_KEYS, [...before, ...after]) : undefined;

  await using small = isPaired ? await SizedCluster.start() : undefined;
  if (small !== undefined) {
    await warmUpImport(small);
    await runImport(small, FEW_KEYS);
  }
  const phase = async (mode: Mode): Promise<PhaseReport> => {
    await runLoad({ mode, callers, durationMs: WARM_UP_MS }, cluster, small);
    return runLoad({ mode, callers, durationMs: seconds * 1_000 }, cluster, small);
  };
  return {
    keys,
    import: { ...own.applied, paired: paired?.applied },
    storedImport: { ...own.stored, paired: paired?.stored },
    countSeconds: run.counting.seconds,
    get: await phase("get"),
    put: await phase("put"),
    replaySeconds: await cluster.restartSeconds("kill"),
    startSeconds: await cluster.restartSeconds("stop"),
  };
}

interface ImportRun {
  readonly applying: Cost;
  readonly counting: Cost;
}

async function runImport(cluster: SizedCluster, keys: number): Promise<ImportRun> {
  return { applying: await cluster.import(keys), counting: await cluster.count() };
}

async function warmUpImport(cluster: SizedCluster): Promise<void> {
  await callFor(1, WARM_UP_MS, () => cluster.import(FEW_KEYS).then(() => cluster.deleteAll()));
}

/** Repeats a small import on a new cluster, because a single one is too short to be measured. */
async function repeatImport(keys: number): Promise<readonly ImportRun[]> {
  await using cluster = await SizedCluster.start();
  const runs: ImportRun[] = [];
  const startMs = performance.now() + WARM_UP_MS;
  while (runs.length < IMPORT_REPETITIONS) {
    const run = await runImport(cluster, keys);
    if (performance.now() > startMs) runs.push(run);
    await cluster.deleteAll();
    await cluster.count();
  }
  return runs;
}

function importRates(keys: number, runs: readonly ImportRun[]): { applied: Rate; stored: Rate } {
  const count = keys * runs.length;
  const applying = runs.map((run) => run.applying);
  const counting = runs.map((run) => run.counting);
  return { applied: rateOf(count, applying), stored: rateOf(count, [...applying, ...counting]) };
}

interface Load {
  readonly mode: Mode;
  readonly callers: number;
  /** How long each of the clusters gets the load. */
  readonly durationMs: number;
}

/** The CPU time of a cluster includes what it does during the turns of the other one. */
async function runLoad(
  { mode, callers, durationMs }: Load,
  cluster: SizedCluster,
  small?: SizedCluster,
): Promise<PhaseReport> {
  const turns = small === undefined ? 1 : Math.ceil(durationMs / TURN_MS);
  const meterOf = (measured: SizedCluster) => {
    const cpuBeforeUs = measured.cpuUs();
    let count = 0;
    return {
      runTurn: async (): Promise<void> => {
        count += await measured.load(mode, callers, durationMs / turns);
      },
      rate: (): Rate => rateOf(count, [{ seconds: durationMs / 1_000, cpuUs: measured.cpuUs() - cpuBeforeUs }]),
    };
  };
  const own = meterOf(cluster);
  const paired = small && meterOf(small);
  await inTurns(paired === undefined ? [own] : [paired, own], turns, ({ runTurn }) => runTurn(), "fixed");
  return { ...own.rate(), paired: paired?.rate() };
}

function rateOf(count: number, costs: readonly Cost[]): Rate {
  const sumOf = (field: keyof Cost): number => sum(costs.map((cost) => cost[field]));
  return { perSecond: count / sumOf("seconds"), cpuUs: sumOf("cpuUs") / count };
}

function printGrowth(reports: readonly GrowthReport[]): void {
  const rates = ["imported/s", "of the first", "server µs/import", "put/s", "get/s"];
  const rows = reports.map((report) => [
    report.keys,
    report.import.perSecond,
    `${Math.round((100 * report.import.perSecond) / (reports[0] ?? report).import.perSecond)}%`,
    report.import.cpuUs,
    report.put.perSecond,
    report.get.perSecond,
    report.countSeconds.toFixed(2),
    report.startSeconds.toFixed(1),
    report.replaySeconds.toFixed(1),
  ]);
  printTable(["keys", ...rates, "count s", "start s", "start after kill -9 s"], rows);
}

/** Compares each cluster with its paired one, or else with the first. */
function printSlowdowns(reports: readonly GrowthReport[]): void {
  const rows = reports.flatMap((report) =>
    (["import", "storedImport", "put", "get"] as const).map((phase) => {
      const { perSecond, cpuUs, paired: few = (reports[0] ?? report)[phase] } = report[phase];
      const title = phase === "storedImport" ? "import into SQLite" : phase;
      const rates = [perSecond, few.perSecond, formatRatio(few.perSecond, perSecond)];
      return [report.keys, title, ...rates, cpuUs.toFixed(1), few.cpuUs.toFixed(1)];
    }),
  );
  printTable(["keys", "load", "ops/s", "with few keys", "times slower", "server µs/op", "with few keys"], rows);
}
