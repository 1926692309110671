/**
 * What a cluster does with few and with many keys: how fast it imports them in random order, puts and gets them, counts
 * them by SQL, and how long a node takes to start with them, after an orderly stop and after `kill -9`.
 */
import type { Point } from "../point.ts";
import { FEW_KEYS, SizedCluster, type Cost } from "./sized-cluster.ts";

export interface GrowthOptions {
  readonly keys: number;
  readonly callers: number;
  /** The duration of the put phase, and also of the get phase. */
  readonly phaseMs: number;
  /** A second cluster with few keys gets each load too, in the same minutes. */
  readonly isPaired: boolean;
}

interface Rate {
  readonly perSecond: number;
  /** The CPU time of all nodes, per operation or imported key. */
  readonly cpuUs: number;
}

interface PhaseReport extends Rate {
  /** The rate of the second cluster. */
  readonly paired: Rate | undefined;
}

export interface GrowthReport {
  readonly keys: number;
  /** Until all nodes have applied the keys. Few keys are then in the log and in memory, and many mostly in SQLite too. */
  readonly import: PhaseReport;
  /** Until all nodes have them in SQLite, which is the same work for any number of keys. */
  readonly storedImport: PhaseReport;
  readonly put: PhaseReport;
  readonly get: PhaseReport;
  readonly countSeconds: number;
  readonly startSeconds: number;
  /** The duration of a start that applies what the state file did not have. */
  readonly replaySeconds: number;
}

/** Node.js compiles code while it runs, and a cluster runs for weeks. */
const WARM_UP_MS = 15_000;
const IMPORT_REPETITIONS = 25;
/** Too short for the cluster that waits to flush its changes as an idle one does. */
const TURN_MS = 2_500;

export async function measureGrowth(options: GrowthOptions): Promise<GrowthReport> {
  const { keys, isPaired } = options;
  const repeated = keys <= FEW_KEYS ? await repeatImport(keys) : undefined;
  // Not by turns: a long import would store its keys during the turns of the other cluster.
  const before = isPaired ? await repeatImport(FEW_KEYS) : [];
  const { imported, ...loads } = await SizedCluster.run(async (cluster) => {
    await warmUpImport(cluster);
    const run = await runImport(cluster, keys);
    const after = isPaired ? await repeatImport(FEW_KEYS) : [];
    return { imported: { run, after }, ...(await measureLoads(options, cluster)) };
  });
  const own = importRates(keys, repeated ?? [imported.run]);
  const paired = isPaired ? importRates(FEW_KEYS, [...before, ...imported.after]) : undefined;
  return {
    keys,
    import: { ...own.applied, paired: paired?.applied },
    storedImport: { ...own.stored, paired: paired?.stored },
    countSeconds: imported.run.counting.seconds,
    ...loads,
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
  const endMs = performance.now() + WARM_UP_MS;
  while (performance.now() < endMs) {
    await cluster.import(FEW_KEYS);
    await cluster.deleteAll();
  }
}

/** One import of few keys is too short to be measured. */
function repeatImport(keys: number): Promise<readonly ImportRun[]> {
  return SizedCluster.run(async (cluster) => {
    const runs: ImportRun[] = [];
    const startMs = performance.now() + WARM_UP_MS;
    while (runs.length < IMPORT_REPETITIONS) {
      const run = await runImport(cluster, keys);
      if (performance.now() > startMs) runs.push(run);
      await cluster.deleteAll();
      await cluster.count();
    }
    return runs;
  });
}

function importRates(keys: number, runs: readonly ImportRun[]): { applied: Rate; stored: Rate } {
  const count = keys * runs.length;
  const applying = runs.map((run) => run.applying);
  const counting = runs.map((run) => run.counting);
  return { applied: rateOf(count, applying), stored: rateOf(count, [...applying, ...counting]) };
}

type LoadsReport = Pick<GrowthReport, "get" | "put" | "replaySeconds" | "startSeconds">;

function measureLoads({ callers, phaseMs, isPaired }: GrowthOptions, cluster: SizedCluster): Promise<LoadsReport> {
  const measure = async (small?: SizedCluster): Promise<LoadsReport> => {
    await small?.import(FEW_KEYS);
    await small?.count();
    const phase = async (mode: Point["mode"]): Promise<PhaseReport> => {
      await runLoad({ mode, callers, durationMs: WARM_UP_MS }, cluster, small);
      return runLoad({ mode, callers, durationMs: phaseMs }, cluster, small);
    };
    return {
      get: await phase("get"),
      put: await phase("put"),
      replaySeconds: await cluster.restartSeconds("kill"),
      startSeconds: await cluster.restartSeconds("stop"),
    };
  };
  if (!isPaired) return measure();
  return SizedCluster.run(async (small) => {
    await warmUpImport(small);
    return measure(small);
  });
}

interface Load {
  readonly mode: Point["mode"];
  readonly callers: number;
  /** For each cluster. */
  readonly durationMs: number;
}

/** The CPU time of a cluster includes what it does during the turns of the other one. */
async function runLoad(
  { mode, callers, durationMs }: Load,
  cluster: SizedCluster,
  small?: SizedCluster,
): Promise<PhaseReport> {
  const turns = small === undefined ? 1 : Math.ceil(durationMs / TURN_MS);
  const meterOf = async (measured: SizedCluster) => {
    const cpuBeforeUs = await measured.cpuUs();
    let count = 0;
    return {
      runTurn: async (): Promise<void> => {
        count += await measured.load(mode, callers, durationMs / turns);
      },
      rate: async (): Promise<Rate> => {
        return rateOf(count, [{ seconds: durationMs / 1_000, cpuUs: (await measured.cpuUs()) - cpuBeforeUs }]);
      },
    };
  };
  const [own, paired] = [await meterOf(cluster), small && (await meterOf(small))];
  for (let turn = 0; turn < turns; turn += 1) {
    await paired?.runTurn();
    await own.runTurn();
  }
  return { ...(await own.rate()), paired: await paired?.rate() };
}

function rateOf(count: number, costs: readonly Cost[]): Rate {
  const sumOf = (field: keyof Cost): number => costs.reduce((sum, cost) => sum + cost[field], 0);
  return { perSecond: count / sumOf("seconds"), cpuUs: sumOf("cpuUs") / count };
}
