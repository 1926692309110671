import { traceText } from "@aspenjs/simulation";
import { SUITES, type SuiteName } from "./suites.ts";
import { Tally } from "./tally.ts";
import { crashText, simulateSeeds, type SimulateSeedsOptions } from "./worker-pool.ts";

/** Simulates one seed in this process. @returns whether it passed */
export async function showSuite(suite: SuiteName, seed: number, isTraced: boolean): Promise<boolean> {
  const { violation, counts, traceHash } = await SUITES[suite].simulate(seed, (line) => {
    if (isTraced) console.log(traceText(line));
  });
  for (const name of Object.keys(counts).toSorted()) console.log(`${String(counts[name]).padStart(9)} ${name}`);
  const verdict = violation === undefined ? "passed" : `${violation.checker}: ${violation.message}`;
  console.log(`seed ${seed}: ${verdict}\n${violation?.stack ?? `trace ${traceHash}`}`);
  return violation === undefined;
}

/** Simulates all seeds, also after a violation. @returns whether all passed, and reached all situations */
export async function searchSuite(
  options: Pick<SimulateSeedsOptions, "suite" | "workerCount" | "isTwice" | "signal"> & {
    readonly seeds: readonly number[];
  },
): Promise<boolean> {
  const tally = new Tally();
  let doneCount = 0;
  let failedCount = 0;
  let cpuMs = 0;
  await simulateSeeds({
    ...options,
    onCrash: (crash) => console.log(crashText(crash)),
    onResult: ({ seed, violation, counts = {}, ...result }) => {
      doneCount += 1;
      cpuMs += result.cpuMs;
      tally.add(counts);
      if (doneCount % 100 === 0) console.error(`${doneCount} seeds`);
      if (violation === undefined) return true;
      failedCount += 1;
      console.log(`seed ${seed}: ${violation.checker}: ${violation.message}`);
      return true;
    },
  });
  console.log(tally.table());
  const { missed } = tally;
  for (const name of missed) console.log(`never happened: ${name}`);
  const seedCount = options.seeds.length;
  console.log(`${doneCount} of ${seedCount} seeds in ${Math.round(cpuMs / 1_000)} s of CPU, ${failedCount} violations`);
  return failedCount === 0 && doneCount === seedCount && missed.length === 0;
}
