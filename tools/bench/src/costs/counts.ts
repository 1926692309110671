/**
 * Counts calls and allocated bytes, which depend far less than time on what else the machine does. On a busy machine a
 * load lasts longer, and more timers fire during it. So the figures of a put leave out what the cluster would have done
 * at rest in the same time. Each figure is the median of several windows, which leaves out rare work such as a flush.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { createRoute, startOnAspen } from "../instances/service.ts";
import { mean, median, sum } from "../harness/statistics.ts";
import { printTable } from "../harness/table.ts";
import { inTurns } from "../harness/turns.ts";
import { watchBytes, watchCalls, type Count } from "./probes.ts";

const METRICS = ["calls", "allocated bytes"] as const;
type Window = Record<(typeof METRICS)[number], Count>;

/** In a wave, all callers start one put together. That keeps the size of batches the same from run to run. */
const LOADS = [
  { title: "one put, 1 caller", callers: 1, waves: 80 },
  { title: "one put, 64 callers", callers: 64, waves: 12 },
];
const WINDOWS = 5;
const IDLE_WINDOW_MS = 2_000;

export async function printCounts(projects: readonly string[], runCount: number): Promise<void> {
  const results = await inTurns(projects, runCount, countCluster);
  const rows = Object.keys(results[0]?.[0] ?? {}).map((title) => {
    const figures = results.map((runs) => runs.map((run) => Number(run[title])));
    const [first = Number.NaN, ...others] = figures.map(mean);
    const ratios = others.map((other) => (other / first).toFixed(3));
    return [title, ...figures.flatMap((runs) => [mean(runs), spreadOf(runs)]), ...ratios];
  });
  const ratios = projects.slice(1).map((project) => `${project} ÷ ${projects[0]}`);
  printTable(["the threads of three nodes", ...projects.flatMap((project) => [project, "spread"]), ...ratios], rows);
}

function spreadOf(runs: readonly number[]): string | undefined {
  if (runs.length < 2) return undefined;
  return `${((100 * (Math.max(...runs) - Math.min(...runs))) / mean(runs)).toFixed(1)} %`;
}

/** Returns the figures of a new cluster, by the title of their row. */
async function countCluster(project: string): Promise<Record<string, number>> {
  console.error(`counting: ${project}`);
  const { leader, follower, sender, stop } = await startOnAspen(project, createRoute(undefined));
  const instances = [leader, follower, sender];
  const callWatches = await Promise.all(instances.map(watchCalls));
  const observe = async (task: () => Promise<void>): Promise<Window[]> => {
    await leader.call("lead");
    const windows: Window[] = [];
    while (windows.length < WINDOWS) {
      const byteWatches = await Promise.all(instances.map(watchBytes));
      await task();
      windows.push({ "allocated bytes": await totalOf(byteWatches), calls: await totalOf(callWatches) });
    }
    return windows;
  };
  const idle = await observe(() => sleep(IDLE_WINDOW_MS));
  const idleRateOf = (metric: keyof Window): number =>
    median(idle.map(({ [metric]: { amount, seconds } }) => amount / seconds));
  const figures = Object.fromEntries(METRICS.map((metric) => [`one idle second: ${metric}`, idleRateOf(metric)]));
  for (const { title, callers, waves } of LOADS) {
    const windows = await observe(() => follower.call("waves", callers, waves));
    for (const metric of METRICS) {
      const amounts = windows.map(({ [metric]: { amount, seconds } }) => amount - seconds * idleRateOf(metric));
      figures[`${title}: ${metric}`] = median(amounts) / (callers * waves);
    }
  }
  await stop();
  return figures;
}

async function totalOf(watches: readonly (() => Promise<Count>)[]): Promise<Count> {
  const counts = await Promise.all(watches.map((read) => read()));
  return { amount: sum(counts.map(({ amount }) => amount)), seconds: mean(counts.map(({ seconds }) => seconds)) };
}
