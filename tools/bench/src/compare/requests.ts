/** Measures requests on three nodes. The clusters of all systems run side by side, and get each load in turn. */
import { setTimeout as sleep } from "node:timers/promises";
import type { LoopReport } from "../harness/closed-loop.ts";
import { keys, pairAt } from "../harness/load.ts";
import { costOf, residentMibOf } from "../harness/process-usage.ts";
import { fill } from "./connections.ts";
import { COLD, LOADED, PACED, type RequestRow, type SystemName } from "./rows.ts";
import { attempt, IDLE_CORE_SHARE, untilSettled, type Run } from "./run.ts";
import { System } from "./system.ts";

/** How long a cluster idles before its memory is measured. The durations here are multiples of `--seconds`. */
const IDLE_DURATION = 12;
const SETTLE_DURATION_MAX = 3;
/**
 * The pause after Aspen's turn on a new cluster. Aspen flushes its memtable up to 10 s after a write, and that must not
 * disturb the next system's turn, which cannot be repeated.
 */
const FLUSH_DURATION = 2;

/** Measures idle memory, and then latency at a low rate of puts, on clusters that have had no load. */
export async function measureQuietClusters(run: Run): Promise<void> {
  if (run.rows.includes("memory")) {
    await withSystems(run, run.systems, undefined, (systems) => measureMemory(run, systems));
  }
  // The clusters run one at a time, because each does background work in its first minute, and this measurement cannot
  // be repeated on the same cluster.
  for (const name of run.rows.includes("paced") ? run.systems : []) {
    await withSystems(run, [name], undefined, async (systems) => {
      for (const system of systems) await takeTurn(run, PACED, system, systems);
    });
  }
}

async function measureMemory(run: Run, systems: readonly System[]): Promise<void> {
  const seconds = IDLE_DURATION * run.sizes.seconds;
  run.progress(`resting for ${seconds} s`);
  await sleep(seconds * 1_000);
  for (const { name, cluster } of systems) {
    const value = Math.max(...cluster.pids.map(residentMibOf));
    run.record("memory", name, { title: "memory of a node at rest", unit: "MiB" }, { value });
  }
}

export async function measureLoadedClusters(run: Run): Promise<void> {
  const rows = LOADED.filter(({ row }) => run.rows.includes(row));
  const first = run.rows.includes("cold") ? COLD : undefined;
  if (rows.length === 0 && first === undefined) return;
  await withSystems(run, run.systems, first, async (systems) => {
    for (const { cluster } of rows.length > 0 ? systems : []) {
      await fill(await cluster.target(), keys.length, pairAt);
    }
    for (const row of rows) for (const system of systems) await takeTurn(run, row, system, systems);
  });
}

/** @param first a load that each cluster gets as soon as it has started */
async function withSystems(
  run: Run,
  names: readonly SystemName[],
  first: RequestRow | undefined,
  task: (systems: readonly System[]) => Promise<void>,
): Promise<void> {
  const systems: System[] = [];
  try {
    for (const name of names) {
      if (first !== undefined) await settle(run, systems);
      run.progress(`starting ${name}`);
      const system = await System.start(name, run);
      systems.push(system);
      if (first !== undefined) await takeOnlyTurn(run, first, system, systems);
    }
    await task(systems);
  } finally {
    for (const system of systems) await system.stop();
  }
}

/** Measures a load that needs a new cluster, and then waits for Aspen's flush. */
async function takeOnlyTurn(run: Run, row: RequestRow, system: System, all: readonly System[]): Promise<void> {
  await takeTurn(run, row, system, all);
  if (system.name === "aspen") await sleep(FLUSH_DURATION * run.sizes.seconds * 1_000);
}

/**
 * Measures one load on one system. If the other clusters do background work meanwhile, the measurement is repeated up
 * to twice, unless it needs a new cluster.
 */
function takeTurn(run: Run, { row, load, figures }: RequestRow, system: System, all: readonly System[]): Promise<void> {
  const otherPids = all.flatMap((other) => (other === system ? [] : other.cluster.pids));
  return attempt(run, row, system.name, async () => {
    for (let turnsLeft = row === "cold" ? 0 : 2; ; turnsLeft -= 1) {
      if (row !== "cold") await settle(run, all);
      const measured = system.measure(load, run.sizes.seconds * 1_000);
      const others = await costOf(otherPids, () => measured);
      const report = await measured;
      if (report.errors > 0) run.problem(row, system.name, `${report.errors} errors, first ${report.firstError}`);
      if (report.opsPerSecond === 0) throw new Error("no operation succeeded in time");
      const share = others.cpuUs / 1e6 / others.seconds;
      if (share > IDLE_CORE_SHARE) {
        const message = `the other clusters used ${Math.round(share * 100)} % of a core`;
        if (turnsLeft > 0) {
          run.progress(`${row}, ${system.name}: again, because ${message}`);
          continue;
        }
        run.problem(row, system.name, message);
      }
      for (const { metric, ...figure } of figures) run.record(row, system.name, figure, measuredOf(report, metric));
      return;
    }
  });
}

function measuredOf(report: LoopReport, metric: RequestRow["figures"][number]["metric"]) {
  if (metric === "serverCpuMs") return { value: report.serverCpuUsPerOp / 1_000 };
  if (metric !== "opsPerSecond") return { value: report[metric] };
  return { value: report.opsPerSecond, p99Ms: report.p99Ms, serverCpuUs: report.serverCpuUsPerOp };
}

function settle(run: Run, systems: readonly System[]): Promise<void> {
  const pids = systems.flatMap(({ cluster }) => cluster.pids);
  return untilSettled(pids, SETTLE_DURATION_MAX * run.sizes.seconds * 1_000);
}
