import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert } from "@aspenjs/runtime/internal";
import type { TraceLine } from "@aspenjs/simulation";
import { compileHashFunctions, World, type ClusterObserver } from "@aspenjs/simulation/internal";
import type { SuiteReport } from "../../coordination/simulate-coordination.ts";
import { RunOver } from "../deployment.ts";
import { drawCluster } from "../simulate-deploys.ts";
import { HISTORY_REVISIONS } from "./backup-model.ts";
import { CHANGE_STEPS } from "./change-steps.ts";
import { PEERS, type Peers } from "./group.ts";
import { PARTITION_STEPS } from "./partition-steps.ts";
import { AT_ONCE_MS, RestoreRun } from "./restore-run.ts";
import { RESTORE_STEPS } from "./restore-steps.ts";
import { SECRET_STEPS } from "./secret-steps.ts";

const STEPS = { ...RESTORE_STEPS, ...SECRET_STEPS, ...CHANGE_STEPS, ...PARTITION_STEPS };

export interface RestoreScript {
  readonly peers: Peers;
  readonly steps: readonly string[];
}

/** Simulates a service that makes backups and loses its disks. Without a script, the seed chooses two steps. */
export function simulateRestores(
  seed: number,
  onTraceLine?: (line: TraceLine) => void,
  { peers, steps }: RestoreScript = drawScript(seed),
): Promise<SuiteReport> {
  return simulateRestoreRun(seed, onTraceLine, (run) => takeSteps(run, steps), peers);
}

/** Lets `play` run a service that has not started yet. Without `peers`, the seed chooses how its instances meet. */
export async function simulateRestoreRun(
  seed: number,
  onTraceLine: ((line: TraceLine) => void) | undefined,
  play: (run: RestoreRun) => Promise<void>,
  peers: Peers = drawScript(seed).peers,
): Promise<SuiteReport> {
  await compileHashFunctions();
  const cluster = drawCluster(new SeededRandom(seed).child("options"));
  const observer: ClusterObserver = {
    name: "committed-states",
    onApplied: (nodeId, _entry, _result, state) =>
      run.instances.find(({ machine }) => machine.nodeId === nodeId)?.noteApplied(state),
  };
  const stateLimits = { historyRevisionsMax: HISTORY_REVISIONS };
  const world = new World({ ...cluster, seed, observers: [observer], stateLimits, peerIdPrefix: "peer", onTraceLine });
  const run: RestoreRun = new RestoreRun(world, peers);
  const { counts } = run;
  run.count(`peers: ${peers}`);
  await world.failOnRejections(() =>
    play(run).catch((error: unknown) => {
      if (!(error instanceof RunOver)) throw error;
    }),
  );
  counts["simulated ms"] = run.nowMs;
  return { violation: world.violation, traceHash: world.trace.digest(world.time.eventCount), counts };
}

function drawScript(seed: number): RestoreScript {
  const random = new SeededRandom(seed).child("script");
  // The last step rotates with the seed, so that a few consecutive seeds cover every step.
  const all = Object.keys(STEPS);
  const last = all.slice(seed % all.length).slice(0, 1);
  return { peers: random.pick(PEERS), steps: [random.pick(all), ...last] };
}

async function takeSteps(run: RestoreRun, names: readonly string[]): Promise<void> {
  for (const name of Object.keys(STEPS)) run.counts[`step: ${name}`] = 0;
  await run.service.startOneByOne();
  await run.serves(AT_ONCE_MS);
  await run.backsUp();
  for (const name of names) {
    const step = STEPS[name];
    assert(step !== undefined, `there is a step called "${name}"`);
    await run.pass(run.random.below(run.random.pick([1_000, run.model.everyMs])));
    run.world.trace.note("operator", "step", name);
    run.count(`step: ${name}`);
    await step(run);
    if (run.service.steadySinceMs === undefined) await run.serves(AT_ONCE_MS);
  }
  await run.backsUp();
}
