/** Compares a service that has backups with one that has none. Both run side by side, and get the load in turns. */
import { join } from "node:path";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { compareFigures, ratioCell } from "../harness/verdict.ts";
import { watchUsage } from "../harness/process-usage.ts";
import { latencyOf, median, sum } from "../harness/statistics.ts";
import { formatFigure, MISSING, type Cell } from "../harness/table.ts";
import { inTurns } from "../harness/turns.ts";
import { startLayout, WARM_UP_MS, type Cluster, type Layout, type Plan } from "./layout.ts";

export const RATIO_COLUMNS = ["backups on", "backups off", "on ÷ off", "verdict"];

const FIGURES = { p50Ms: "p50 ms", p99Ms: "p99 ms", cpuUs: "CPU µs for each request" } as const;
type Turn = Readonly<Record<keyof typeof FIGURES | "failedCount", number>>;

/** Each run has new processes, because two processes of the same code differ by a few percent. */
const RUNS = 3;

export async function compareBackups(project: string, layout: Layout, plan: Plan, rounds: number): Promise<Cell[][]> {
  const runs: Turn[][][] = [];
  while (runs.length < RUNS) {
    console.error(`${layout}: run ${runs.length + 1} of ${RUNS}`);
    runs.push(await measureRun(project, layout, plan, rounds));
  }
  const figuresOf = (name: keyof Turn) =>
    [0, 1].map((side) => runs.map((run) => run[side]?.map((turn) => turn[name]) ?? []));
  const rows = Object.entries(FIGURES).map(([name, title]): Cell[] => {
    const [on = [], off = []] = figuresOf(name as keyof Turn);
    const comparison = compareFigures(on, off, "less");
    const medians = [on, off].map((figures) => formatFigure(median(figures.flat())));
    return [title, ...medians, ratioCell(comparison), comparison.verdict];
  });
  return [...rows, ["failed requests", ...figuresOf("failedCount").map((each) => sum(each.flat())), MISSING, MISSING]];
}

async function measureRun(project: string, layout: Layout, plan: Plan, rounds: number): Promise<Turn[][]> {
  await using resources = new AsyncDisposableStack();
  const { path, remove } = new TemporaryDirectory();
  resources.defer(remove);
  const clusters: Cluster[] = [];
  for (const backups of [{ to: plan.backupsTo ?? join(path, "backups"), restore: "none" }, undefined]) {
    const cluster = resources.use(await startLayout(project, layout, { backups }));
    await cluster.service.call("prepare");
    await cluster.send({ disturbance: "none", perSecond: plan.rate, durationMs: WARM_UP_MS });
    clusters.push(cluster);
  }
  return await inTurns(clusters, rounds, async (cluster) => {
    for (const each of clusters) await each.settle();
    const usage = watchUsage(cluster.pids);
    const { requests } = await cluster.send({
      disturbance: "none",
      perSecond: plan.rate,
      durationMs: 1_000 * plan.seconds,
    });
    const cpuUs = usage().cpuUs / requests.length;
    const failedCount = requests.filter(({ failure }) => failure !== undefined).length;
    return { ...latencyOf(requests.map(({ latencyMs }) => latencyMs)), cpuUs, failedCount };
  });
}
