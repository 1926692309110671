import type { LogEntry, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "@aspenjs/simulation/internal";
import { DEPLOY_STEPS } from "./deploy-steps.ts";
import type { Deployment, Step } from "./deployment.ts";

const DEPLOYS = ["replace all, the new one first", "replace all, the old one first", "scale down one by one"];
/** This is longer than a voter may be silent before it loses its vote, and than a search by discovery takes. */
const ABSENCE_MS = 15_000;

/** The steps during which workers run, which are instances with `voter: false`. */
export const WORKER_STEPS: Readonly<Record<string, Step>> = {
  "deploy beside workers": withWorkers(async (deployment) => {
    const { random, copies, voters } = deployment;
    const voter = random.pick(copies.filter(({ machine }) => voters.includes(machine.nodeId)));
    await deployment.stop([voter], random.pick(["close", "killed"] as const));
    await deployment.pass(ABSENCE_MS);
    deployment.start(voter);
    await deployment.votersRun();
    const deploy = DEPLOY_STEPS[random.pick(DEPLOYS)];
    assert(deploy !== undefined, "the step exists");
    await deploy(deployment);
  }),

  "workers outlive the others": withWorkers(async (deployment) => {
    const { random, copies: old } = deployment;
    deployment.isHealthy = false;
    await deployment.remove(old, random.pick(["close", "killed", "powerCut"] as const));
    // After a power cut, a worker misses its leader only at the end of an election timeout.
    await deployment.pass(random.between(1_000, 5_000));
    const empty = old.map(({ host }) => deployment.add(deployment.hasOneName ? undefined : host));
    for (const copy of empty) deployment.start(copy, { hasNumber: true });
    await deployment.pass(ABSENCE_MS);
    const hasFounded = empty.some(({ machine }) => machine.node?.isInitialized === true);
    deployment.expect("one-cluster", !hasFounded, "empty instances have founded a cluster beside a worker with data");
    await deployment.until(
      "advice",
      () => empty.find(({ waitsFor }) => !waitsFor.includes("aspen-node recover"))?.waitsFor,
    );
    await deployment.remove(empty, "killed");
    deployment.copies = old;
    for (const copy of old) deployment.start(copy);
  }),
};

/** Checks every membership that a node applies for a worker with a vote (MF11). */
export class WorkerVotes implements ClusterObserver {
  readonly name = "worker-votes";
  readonly #deployment: () => Deployment;

  constructor(deployment: () => Deployment) {
    this.#deployment = deployment;
  }

  onApplied(_nodeId: NodeId, { payload }: LogEntry): void {
    if (payload.kind !== "membership") return;
    const deployment = this.#deployment();
    for (const { machine } of deployment.workers) {
      deployment.expect(
        "members",
        !payload.membership.voters.includes(machine.nodeId),
        `the worker ${machine.name} votes`,
      );
    }
  }
}

/** Runs the step beside two workers. */
function withWorkers(step: Step): Step {
  return async (deployment) => {
    const workers = [deployment.addWorker(), deployment.addWorker()];
    for (const worker of workers) deployment.start(worker);
    await deployment.until("liveness", () => workers.find(({ running }) => running === undefined)?.waitsFor);
    await step(deployment);
    await deployment.votersRun();
    await deployment.stop(workers, deployment.random.pick(["close", "killed"] as const));
    deployment.workers = [];
  };
}
