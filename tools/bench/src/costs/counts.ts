/** Counts calls and allocated bytes, which depend far less than time on what else the machine does. */
import { setTimeout as sleep } from "node:timers/promises";
import { createRoute, startOnAspen, type Service } from "../instances/service.ts";
import { mean, sum } from "../statistics.ts";
import { printTable } from "../table.ts";
import { inTurns } from "../turns.ts";
import { watchBytes, watchCalls } from "./probes.ts";

export const LOADS = ["one", "many", "idle"] as const;

export interface CountsPlan {
  readonly rows: readonly (typeof LOADS)[number][];
  readonly runs: number;
  readonly puts: number;
}

/** The figures of one cluster, by the title of their row. */
type Counts = Record<string, number>;

const MANY_CALLERS = 64;
/** This outlasts the 10 s for which a node may put off a flush. */
const SETTLE_MS = 12_000;
const IDLE_MS = 10_000;

/** Many callers share the cost of a round of messages, so they need more puts for a steady figure. */
export function putsOf(callers: number, putsOfOne: number): number {
  return Math.round(putsOfOne * Math.sqrt(callers));
}

export async function printCounts(projects: readonly string[], plan: CountsPlan): Promise<void> {
  const hasIdle = plan.rows.includes("idle");
  const clusters = await inTurns(projects, plan.runs, async (project) => {
    console.error(`counting: ${project}`);
    const service = await startOnAspen(project, createRoute(undefined));
    const counts: Counts = {
      ...(plan.rows.includes("one") && (await countPuts(service, "one put, 1 caller", 1, plan))),
      ...(plan.rows.includes("many") && (await countPuts(service, "one put, 64 callers", MANY_CALLERS, plan))),
    };
    if (!hasIdle) await service.stop();
    return { service, counts };
  });
  // All clusters rest at the same time, which does not change their counts.
  if (hasIdle)
    await Promise.all(
      clusters.flat().map(async ({ service, counts }) => Object.assign(counts, await countIdle(service))),
    );
  const rows = Object.keys(clusters[0]?.[0]?.counts ?? {}).map((title) => {
    const figures = clusters.map((runs) => runs.map(({ counts }) => Number(counts[title])));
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

async function countPuts(service: Service, title: string, callers: number, plan: CountsPlan): Promise<Counts> {
  const puts = putsOf(callers, plan.puts);
  // The first puts also open a session and compile functions.
  await service.follower.ask("sweep", "put", callers, Math.ceil(puts / 5));
  await service.leader.ask("lead");
  return count(service, title, puts, () => service.follower.ask("sweep", "put", callers, puts));
}

async function countIdle(service: Service): Promise<Counts> {
  await sleep(SETTLE_MS);
  return count(service, "one idle second", IDLE_MS / 1_000, () => sleep(IDLE_MS));
}

async function count(service: Service, title: string, units: number, task: () => Promise<void>): Promise<Counts> {
  const instances = [service.leader, service.follower, service.sender];
  const callWatches = await Promise.all(instances.map(watchCalls));
  const byteWatches = await Promise.all(instances.map(watchBytes));
  await task();
  const bytes = sum(await Promise.all(byteWatches.map((end) => end())));
  const calls = sum(await Promise.all(callWatches.map((end) => end())));
  return { [`${title}: calls`]: calls / units, [`${title}: allocated bytes`]: bytes / units };
}
