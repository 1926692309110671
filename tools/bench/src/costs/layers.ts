/**
 * Divides the CPU time of the nodes' threads among the layers. Sampling slows a thread down, so the total comes from a
 * load without it, and the samples only give the shares. The time of V8's built-in functions counts for their caller.
 * On a busy machine the share of system calls is too high, because a thread often loses its core in one.
 */
import type { Runtime } from "node:inspector";
import { createRoute, startOnAspen, type Instance } from "../instances/service.ts";
import { watchUsage } from "../harness/process-usage.ts";
import { sum } from "../harness/statistics.ts";
import { printTable } from "../harness/table.ts";
import { BUDGETS_US } from "./budgets.ts";
import { mapBundle, readDeclarations, type FileAt } from "./bundle-files.ts";
import { sourceOf, watchSamples } from "./probes.ts";

export interface LayersPlan {
  readonly callers: number;
  readonly puts: number;
  readonly functions?: number;
}

/** The time that one function takes for one put. */
interface Share {
  readonly layer: string;
  readonly name: string;
  readonly cpuUs: number;
}

const WARM_UP_LOADS = 4;
const MEASURED_LOADS = 2;

const declarations = readDeclarations();

export async function printLayers(projects: readonly string[], plan: LayersPlan): Promise<void> {
  const profiles: Share[][] = [];
  for (const project of projects) profiles.push(await profile(project, plan));
  const cellsOf = (isCounted: (share: Share) => boolean) =>
    profiles.flatMap((shares) => {
      const cpuUs = totalUsOf(shares.filter(isCounted));
      return [cpuUs.toFixed(1), ((100 * cpuUs) / totalUsOf(shares)).toFixed(1)];
    });
  const head = projects.flatMap((project) => [project, "%"]);
  const budget = (budgetUs: number): number | undefined => (plan.callers === 1 ? budgetUs : undefined);
  printTable(
    ["CPU µs of the nodes' threads for one put", "budget", ...head],
    [
      ...Object.entries(BUDGETS_US).map(([name, us]) => [name, budget(us), ...cellsOf(({ layer }) => layer === name)]),
      ["all", budget(sum(Object.values(BUDGETS_US))), ...cellsOf(() => true)],
    ],
  );
  if (plan.functions === undefined) return;
  const rows = [...Map.groupBy(profiles.flat(), ({ name }) => name)]
    .sort(([, left], [, right]) => totalUsOf(right) - totalUsOf(left))
    .slice(0, plan.functions)
    .map(([title]) => [title, ...cellsOf(({ name }) => name === title)]);
  printTable(["function", ...head], rows);
}

function totalUsOf(shares: readonly Share[]): number {
  return sum(shares.map(({ cpuUs }) => cpuUs));
}

async function profile(project: string, { callers, puts }: LayersPlan): Promise<Share[]> {
  console.error(`profiling: ${project}`);
  const { leader, follower, sender, pids, stop } = await startOnAspen(project, createRoute(undefined));
  const load = async (times: number): Promise<void> => {
    for (let time = 0; time < times; time += 1) await follower.call("sweep", "put", callers, puts);
  };
  await load(WARM_UP_LOADS);
  await leader.call("lead");
  const used = watchUsage(pids);
  await load(MEASURED_LOADS);
  const putUs = used().nodeCpuUs / (MEASURED_LOADS * puts);
  const watches = await Promise.all(
    [leader, follower, sender].map(async (instance) => ({ instance, end: await watchSamples(instance) })),
  );
  await load(MEASURED_LOADS);
  const threads = await Promise.all(watches.map(async ({ instance, end }) => ({ instance, nodes: await end() })));
  const sampleUs = putUs / sum(threads.flatMap(({ nodes }) => nodes.map(({ hitCount = 0 }) => hitCount)));
  const bundles = new Map<string, FileAt>();
  const shares: Share[] = [];
  for (const { instance, nodes } of threads) {
    for (const { callFrame, hitCount = 0 } of nodes) {
      const place = await placeOf(callFrame, instance, bundles);
      const layer = Object.keys(BUDGETS_US).find((start) => place.startsWith(start)) ?? "other";
      shares.push({ layer, name: `${place}, ${callFrame.functionName || "(anonymous)"}`, cpuUs: hitCount * sampleUs });
    }
  }
  await stop();
  return shares;
}

/** @param bundles the parts of the bundle that have been read so far, by their URL */
async function placeOf(frame: Runtime.CallFrame, instance: Instance, bundles: Map<string, FileAt>): Promise<string> {
  const { url, functionName, scriptId, lineNumber, columnNumber } = frame;
  if (functionName === "(garbage collector)") return "garbage collector";
  if (url === "") return "Node.js: native code and system calls";
  if (url.startsWith("node:")) return `Node.js: JavaScript, ${url}`;
  if (url.startsWith("wasm:")) return "WebAssembly";
  if (!url.startsWith("aspen[")) return url;
  const fileAt = bundles.get(url) ?? mapBundle(await sourceOf(instance, scriptId), declarations);
  bundles.set(url, fileAt);
  return fileAt(lineNumber, columnNumber) ?? "unknown file";
}
