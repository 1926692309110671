/** `pnpm tool power-cuts --rounds 100 [--seed N]`: cuts the power of a whole cluster on real ext4 file systems. Needs root. */
import { setup as bundlePrograms } from "../../../../support/test-runner/bundle-programs.ts";
import { interruption, print, seededRunOptions } from "../seeded-command.ts";
import { CutCluster } from "./cut-cluster.ts";
import { loopDiskProblem } from "./loop-disks.ts";

const { count, seed } = seededRunOptions("rounds", 100);
const problem = loopDiskProblem();
if (problem !== undefined) {
  print(`cannot cut the power here: ${problem}`);
  process.exit(2);
}

await bundlePrograms();
const signal = interruption();
const cluster = await CutCluster.create();
signal.addEventListener("abort", () => void cluster.interrupt());
let round = 0;
try {
  await cluster.form(seed);
  for (; round < count; round += 1) {
    signal.throwIfAborted();
    const beganMs = performance.now();
    const report = await cluster.round(seed + round);
    const { keys, largeValues, documentValues, wasStartCut, revisionCount, entryCount, purgedIndex } = report;
    const seconds = ((performance.now() - beganMs) / 1_000).toFixed(1);
    print(
      `round ${round + 1} of ${count}, seed ${seed + round}, ${seconds} s${wasStartCut ? ", also cut during the start" : ""}: ` +
        `${keys} keys, ${largeValues} large values and ${documentValues} document values written, ` +
        `${revisionCount} new revisions in ${entryCount} entries, log purged to ${purgedIndex}`,
    );
  }
  print(`${count} rounds: every node started, no acknowledged write was lost, and the replicas were equal`);
} catch (error) {
  if (!signal.aborted) print(`${cluster.logs}\nround ${round + 1} failed, seed ${seed + round}: ${String(error)}`);
  process.exitCode = signal.aborted ? 130 : 1;
} finally {
  await cluster.close();
}
// The exit is explicit, because checks of a failed round may still be waiting for the nodes.
process.exit();
