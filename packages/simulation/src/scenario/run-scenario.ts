import { NEVER } from "@aspenjs/runtime/deterministic";
import type { NodeConfig } from "@aspenjs/cluster";
import { stateMachineLimits } from "@aspenjs/state-machine";
import { createCheckers } from "../checkers/all-checkers.ts";
import { BoundedQueues } from "../checkers/bounded-queues.ts";
import { Liveness } from "../checkers/liveness.ts";
import { compileHashFunctions, World } from "../cluster/world.ts";
import type { TraceLine, Violation } from "../observation/trace.ts";
import { Operator } from "../operator/operator.ts";
import { ScenarioCluster } from "./scenario-cluster.ts";

/** A test that drives a simulated cluster step by step. */
export type Scenario = (cluster: ScenarioCluster) => Promise<void>;

/** The size and configuration of the cluster that a scenario starts with. */
export interface ScenarioOptions {
  /** The number of nodes. Default: 3. */
  readonly nodeCount?: number;
  readonly config?: Partial<NodeConfig>;
  /** Whether all nodes must recover after the scenario. Default: true. */
  readonly mustRecover?: boolean;
}

/** The result of a scenario with one seed. It has passed if `violation` is `undefined`. */
export interface ScenarioReport {
  readonly seed: number;
  readonly violation: Violation | undefined;
  readonly traceHash: string;
  readonly virtualMs: number;
  readonly events: readonly TraceLine[];
}

const INITIALIZATION_MS = 20_000;
const CONVERGENCE_US = 60_000_000;
const QUALITY = {
  delayUsMin: 100,
  delayUsMax: 3_000,
  slow: NEVER,
  slowUsMax: 1,
  loss: NEVER,
  corruption: NEVER,
  bytesPerMs: 0,
};
const PACE = { syncUsMin: 100, syncUsMax: 2_000, workUsMax: 0 };

/** Runs a scenario on an initialized cluster, with all checkers. An error that the scenario throws is a violation. */
export async function runScenario(
  seed: number,
  scenario: Scenario,
  options: ScenarioOptions = {},
): Promise<ScenarioReport> {
  await compileHashFunctions();
  const events: TraceLine[] = [];
  const checkers = createCheckers({
    areChecksumsInstant: true,
    onMismatch: (message) => world.fail("state-machine-safety", message),
    sessionIdleMsMax: stateMachineLimits.sessionIdleMsMax,
    nowUs: () => world.time.nowUs,
  });
  const world = new World({
    seed,
    config: options.config ?? {},
    quality: QUALITY,
    pace: PACE,
    driftPpmMax: undefined,
    observers: Object.values(checkers),
    onTraceLine: (line) => void events.push(line),
  });
  new BoundedQueues(world).start();
  const cluster = new ScenarioCluster(world);
  const run = async (): Promise<void> => {
    try {
      await initialize(cluster, options.nodeCount ?? 3);
      await scenario(cluster);
    } catch (error) {
      world.failWith("scenario", error);
    }
    cluster.heal();
    if (options.mustRecover === false) return;
    await new Liveness(world).assertConverged(CONVERGENCE_US, checkers.stateMachineSafety);
  };
  await world.failOnRejections(run);
  return {
    seed,
    violation: world.violation,
    traceHash: world.trace.digest(world.time.eventCount),
    virtualMs: Math.round(world.time.nowUs / 1_000),
    events,
  };
}

async function initialize(cluster: ScenarioCluster, nodeCount: number): Promise<void> {
  const nodeIds = Array.from({ length: nodeCount }, (_, position) => position + 1);
  for (const nodeId of nodeIds) cluster.world.addNode(nodeId).start();
  const operator = new Operator(cluster.world, nodeCount);
  operator.initialize(nodeIds);
  await cluster.until("the cluster is initialized", () => operator.counts.init === 1, INITIALIZATION_MS);
}
