import type { LogEntry, NodeId } from "@aspenjs/ports";
import { isLogBatch } from "@aspenjs/protocol/internal";
import { NEVER, ratio, SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert } from "@aspenjs/runtime/internal";
import type { TraceLine } from "@aspenjs/simulation";
import { compileHashFunctions, World, type ClusterObserver, type WorldOptions } from "@aspenjs/simulation/internal";
import type { SuiteReport } from "../coordination/simulate-coordination.ts";
import { VirtualDiscovery } from "./virtual-discovery.ts";
import { expectEntries, expectValues } from "./acknowledged.ts";
import { DEPLOY_STEPS, expectMembers } from "./deploy-steps.ts";
import { Deployment, RunOver, type Step } from "./deployment.ts";
import { DISCOVERY_FIRST_STARTS, DISCOVERY_STEPS } from "./discovery-steps.ts";
import { passDowntime } from "./downtime.ts";
import { FEATURE_STEPS } from "./feature-steps.ts";
import { FIRST_STARTS } from "./first-starts.ts";
import { LEAVING_STEPS } from "./leaving-steps.ts";
import { SECOND_CLUSTER_STEPS } from "./second-cluster-steps.ts";
import { TROUBLE_STEPS } from "./trouble-steps.ts";
import { WORKER_STEPS, WorkerVotes } from "./worker-steps.ts";

const STEPS = { ...DEPLOY_STEPS, ...TROUBLE_STEPS, ...FEATURE_STEPS, ...WORKER_STEPS };
/** Every run ends with one of these steps. */
const LAST_STEPS = { ...LEAVING_STEPS, ...SECOND_CLUSTER_STEPS };
const STEP_COUNT = 4;

/** How the instances of a run find each other, and what may happen to them. */
interface Profile {
  readonly hasDiscovery: boolean;
  readonly firstStarts: Readonly<Record<string, Step>>;
  readonly steps: Readonly<Record<string, Step>>;
  readonly script?: DeployScript;
}

/** The names of a first start and of the steps after it, which the seed would choose otherwise. */
export interface DeployScript {
  readonly hasDiscovery: boolean;
  readonly firstStart: string;
  readonly steps: readonly string[];
}

const WITH_LIST: Profile = { hasDiscovery: false, firstStarts: FIRST_STARTS, steps: STEPS };
const WITH_DISCOVERY: Profile = {
  hasDiscovery: true,
  firstStarts: DISCOVERY_FIRST_STARTS,
  steps: { ...DISCOVERY_STEPS, ...STEPS },
};

type OnTraceLine = (line: TraceLine) => void;

/** Simulates deploys: instances of a service embed nodes, and come and go under load, without any operator. */
export function simulateDeploys(seed: number, onTraceLine?: OnTraceLine): Promise<SuiteReport> {
  return simulate(WITH_LIST, seed, onTraceLine);
}

/** Simulates deploys in which the instances have no list of members, and find each other by discovery. */
export function simulateDiscovery(seed: number, onTraceLine?: OnTraceLine): Promise<SuiteReport> {
  return simulate(WITH_DISCOVERY, seed, onTraceLine);
}

/** Simulates the steps of a script. The seed decides only their details, such as timing and the instances they hit. */
export function simulateScript(script: DeployScript, seed: number, onTraceLine?: OnTraceLine): Promise<SuiteReport> {
  return simulate({ ...(script.hasDiscovery ? WITH_DISCOVERY : WITH_LIST), script }, seed, onTraceLine);
}

async function simulate(profile: Profile, seed: number, onTraceLine: OnTraceLine | undefined): Promise<SuiteReport> {
  await compileHashFunctions();
  const cluster = drawCluster(new SeededRandom(seed).child("options"));
  const batches = new BatchCounter();
  // A node ignores a discovered peer unless its id has only letters and digits.
  const peerIdPrefix = profile.hasDiscovery ? "peer" : undefined;
  // The checkers of consensus are left out, because they assume that no data directory is cloned or rolled back.
  const world = new World({
    ...cluster,
    seed,
    observers: [batches, new WorkerVotes(() => deployment)],
    peerIdPrefix,
    onTraceLine,
  });
  const discovery = profile.hasDiscovery
    ? new VirtualDiscovery(world.time, world.network.conditions, world.random.child("discovery"))
    : undefined;
  const deployment: Deployment = new Deployment(world, discovery);
  const { counts } = deployment;
  for (const name of Object.keys(profile.firstStarts)) counts[`first start: ${name}`] = 0;
  for (const name of Object.keys({ ...profile.steps, ...LAST_STEPS })) counts[`step: ${name}`] = 0;
  counts["changes watched"] = 0;
  await world.failOnRejections(() =>
    run(deployment, profile, seed).catch((error: unknown) => {
      if (!(error instanceof RunOver)) throw error;
    }),
  );
  counts["batches of writes"] = batches.logIds.size;
  counts["simulated ms"] = Math.round(world.time.nowUs / 1_000);
  return { violation: world.violation, traceHash: world.trace.digest(world.time.eventCount), counts };
}

class BatchCounter implements ClusterObserver {
  readonly name = "batch-counter";
  readonly logIds = new Set<string>();

  onApplied(_nodeId: NodeId, { term, index, payload }: LogEntry): void {
    if (payload.kind === "command" && isLogBatch(payload.command)) this.logIds.add(`${index}.${term}`);
  }
}

async function run(deployment: Deployment, profile: Profile, seed: number): Promise<void> {
  const { world, random } = deployment;
  const take = async (kind: string, [name, step]: readonly [string, Step]): Promise<void> => {
    world.trace.note("operator", kind, name);
    deployment.count(`${kind}: ${name}`);
    await step(deployment);
    await deployment.votersRun();
    deployment.isHealthy = true;
    await deployment.pass(random.below(2_000));
  };
  const { script, firstStarts } = profile;
  await take("first start", script ? named(firstStarts, script.firstStart) : random.pick(Object.entries(firstStarts)));
  deployment.hasFormed = true;
  const steps = script?.steps.map((name) => named(profile.steps, name)) ?? drawSteps(profile, random, seed);
  for (const step of steps) await take("step", step);
  deployment.load.isPaused = true;
  await expectMembers(deployment);
  await deployment.votersRun();
  await expectValues(deployment);
  for (const copy of deployment.copies) await expectEntries(deployment, copy);
  await passDowntime(deployment);
}

function drawSteps(profile: Profile, random: SeededRandom, seed: number): readonly [string, Step][] {
  // The first and the last step rotate with the seed, so that a few consecutive seeds cover every step.
  const inTurn = (all: readonly [string, Step][]) => all.slice(seed % all.length).slice(0, 1);
  const steps = Object.entries(profile.steps);
  const drawn = [...inTurn(steps), ...random.shuffled(steps)].slice(0, STEP_COUNT);
  return [...drawn, ...inTurn(Object.entries(LAST_STEPS))];
}

function named(steps: Readonly<Record<string, Step>>, name: string): [string, Step] {
  const step = steps[name];
  assert(step !== undefined, `there is a step called "${name}"`);
  return [name, step];
}

export function drawCluster(random: SeededRandom): Omit<WorldOptions, "seed" | "observers"> {
  return {
    config: {
      tickMs: 50,
      heartbeatMs: 200,
      compactionEntries: random.pick([10, 40, 10_000]),
      retainedEntriesMin: random.pick([0, 10]),
      inlineValueBytesMax: 1_000,
      blobGraceMs: random.pick([10_000, 300_000]),
      quotaBytes: random.pick([undefined, 2 ** 30]),
    },
    quality: {
      delayUsMin: 200,
      delayUsMax: random.pick([1_000, 6_000, 20_000]),
      slow: ratio(1, 100),
      slowUsMax: 80_000,
      loss: NEVER,
      corruption: NEVER,
      bytesPerMs: random.pick([0, 300]),
    },
    pace: { syncUsMin: 100, syncUsMax: 5_000, workUsMax: random.pick([0, 3_000]) },
    driftPpmMax: undefined,
  };
}
