/**
 * Prints how many functions in each folder of `packages/cluster` the first seeds run. The simulation is imported
 * dynamically, so that coverage counting starts before its code loads.
 */
import { Session } from "node:inspector/promises";

const GENERAL_SEEDS = 5;
const DEPLOY_SEEDS = 44;

const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });
const { drawRunOptions, simulateRun } = await import("@aspenjs/simulation");
const { simulateDeploys } = await import("./simulations/deploys/simulate-deploys.ts");
for (let seed = 1; seed <= DEPLOY_SEEDS; seed += 1) {
  const general = seed <= GENERAL_SEEDS ? await simulateRun(drawRunOptions(seed)) : undefined;
  const violation = general?.violation ?? (await simulateDeploys(seed)).violation;
  if (violation !== undefined) throw new Error(`seed ${seed}: ${violation.checker}: ${violation.message}`);
  if (seed % 10 === 0) console.error(`${seed} of ${DEPLOY_SEEDS} seeds`);
}

const { result } = await session.post("Profiler.takePreciseCoverage");
const all = result.flatMap(({ url, functions }) => {
  const folder = /\/packages\/cluster\/src\/([^/]+(?:\/[^/]+)?)\//.exec(url)?.[1];
  // The first function of a script is the module itself.
  return folder === undefined
    ? []
    : functions.slice(1).map(({ functionName, ranges }) => ({ folder, functionName, count: ranges[0]?.count }));
});
for (const folder of [...new Set(all.map((each) => each.folder))].toSorted()) {
  const own = all.filter((each) => each.folder === folder);
  const missed = own.filter(({ count }) => count === 0).map(({ functionName }) => functionName);
  const ran = own.length - missed.length;
  console.log(`${folder}: ${ran} of ${own.length}, ${Math.floor((100 * ran) / own.length)} %`);
  if (missed.some(Boolean)) console.log(`  not run: ${missed.filter(Boolean).join(", ")}`);
}
