import type { NodeId } from "@aspenjs/ports";
import { stateMachineLimits } from "@aspenjs/state-machine";
import { createCheckers, type Checkers } from "../checkers/all-checkers.ts";
import { BoundedQueues } from "../checkers/bounded-queues.ts";
import { Linearizability } from "../checkers/clients/linearizability.ts";
import { Liveness } from "../checkers/liveness.ts";
import { compileHashFunctions, World } from "../cluster/world.ts";
import type { StateDisk } from "../disk/state-disk.ts";
import type { TraceLine, Violation } from "../observation/trace.ts";
import { SESSION_IDLE_MS_MAX, type RunOptions } from "../options/run-options.ts";
import type { Workload } from "../workload/workload.ts";
import { breakMinority } from "./break-minority.ts";
import { ChaosPhase } from "./chaos-phase.ts";
import { EverydayPhase } from "./everyday-phase.ts";
import { collectMetrics, type RunMetrics } from "./run-metrics.ts";

/** The result of a simulated run. It has passed if `violation` is `undefined`. */
export interface RunReport {
  readonly options: RunOptions;
  readonly violation: Violation | undefined;
  readonly metrics: RunMetrics;
  /** The hash of the trace, which is equal for two runs only if they did the same things at the same times. */
  readonly traceHash: string;
}

const CONVERGENCE_US = 60_000_000;
/**
 * The time in which all leases must expire: four times the longest TTL, as the leader may be new and its clock slow.
 */
const LEASES_END_US = 12_000_000;

/** Hooks of a run. Unlike its options, they do not change what happens, as long as the disks are virtual. */
export interface RunEnvironment {
  readonly onTraceLine?: ((line: TraceLine) => void) | undefined;
  /** Creates the disk for a node's state machine. Default: a virtual disk in memory. */
  readonly createStateDisk?: ((nodeId: NodeId) => StateDisk) | undefined;
}

/**
 * Simulates one cluster: a chaos phase with many faults, recovery, and an everyday phase with one fault at a time.
 * Safety is checked all the time, liveness after faults have ended.
 *
 * A process simulates one run at a time, because fault points are global. A violation is in the report; a rejection is
 * a bug of the simulation itself.
 * @example
 * const { violation } = await simulateRun(drawRunOptions(7, { nodeCount: 3 }));
 */
export async function simulateRun(options: RunOptions, environment: RunEnvironment = {}): Promise<RunReport> {
  await compileHashFunctions();
  const isVirtual = environment.createStateDisk === undefined;
  const { seed, config, processSettings, quality, pace, driftPpmMax, historyRevisionsMax } = options;
  const checkers = createCheckers({
    areChecksumsInstant: isVirtual,
    sessionIdleMsMax: isVirtual ? SESSION_IDLE_MS_MAX : stateMachineLimits.sessionIdleMsMax,
    onMismatch: (message) => world.fail("state-machine-safety", message),
    nowUs: () => world.time.nowUs,
    driftPpmMax,
  });
  const observers = Object.values(checkers);
  const stateLimits = { historyRevisionsMax, sessionIdleMsMax: SESSION_IDLE_MS_MAX };
  const world = new World({
    seed,
    config,
    processSettings,
    quality,
    pace,
    driftPpmMax,
    stateLimits,
    observers,
    ...environment,
  });
  const chaos = new ChaosPhase(world, options);
  const queues = new BoundedQueues(world);
  queues.start();
  await world.failOnRejections(async () => {
    await chaos.run();
    await expectRecovery(world, checkers);
    await expectAllDelivered(world, checkers, chaos.workload);
    if (world.violation === undefined) await new EverydayPhase(world, chaos, checkers).run(options);
    await expectAllDelivered(world, checkers, chaos.workload);
  });
  chaos.workload.abandonCalls();
  const linearizability = new Linearizability({ keys: chaos.keys, history: checkers.history });
  if (world.violation === undefined) {
    const problem = linearizability.problemOf(chaos.workload.calls);
    if (problem !== undefined) world.fail(linearizability.name, problem);
  }
  return {
    options,
    violation: world.violation,
    metrics: collectMetrics({ world, chaos, checkers, queues, linearizability }),
    traceHash: world.trace.digest(world.time.eventCount),
  };
}

/** Checks that the cluster recovers without faults, then serves with a bare majority, and then recovers again. */
async function expectRecovery(world: World, { stateMachineSafety }: Checkers): Promise<void> {
  const liveness = new Liveness(world);
  await liveness.assertConverged(CONVERGENCE_US, stateMachineSafety);
  if (world.violation !== undefined) return;
  const heal = breakMinority(world, world.random.child("minority"));
  await liveness.assertServing(CONVERGENCE_US);
  heal();
  await liveness.assertConverged(CONVERGENCE_US, stateMachineSafety);
  await liveness.assertLeasesEnd(LEASES_END_US);
}

/** Checks that the watchers catch up, and that no answer or delivery is left uncompared with the applied history. */
async function expectAllDelivered(
  world: World,
  { answers, staleReads, watchOrder, logOrder }: Checkers,
  { watchers }: Workload,
): Promise<void> {
  if (world.violation !== undefined) return;
  await new Liveness(world).assertWatchersUpToDate(CONVERGENCE_US, watchers);
  world.check(staleReads.name, () => staleReads.assertAllChecked());
  world.check(watchOrder.name, () => watchOrder.assertAllChecked());
  world.check(logOrder.name, () => logOrder.assertAllChecked());
  world.check(answers.name, () => answers.assertAllChecked());
  world.check(answers.name, () => answers.assertRefusedWritesAbsent());
}
