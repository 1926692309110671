import type { World } from "../cluster/world.ts";
import { FaultInjector } from "../faults/fault-injector.ts";
import { FaultPoints } from "../faults/fault-points.ts";
import { Operator } from "../operator/operator.ts";
import type { RunOptions } from "../options/run-options.ts";
import { KeySpace } from "../workload/key-space.ts";
import { Workload } from "../workload/workload.ts";

const INITIALIZATION_US = 20_000_000;
const OPEN_CALLS_US = 30_000_000;
const POLL_US = 100_000;

/** The first part of a run: clients, operator and many faults at the same time. */
export class ChaosPhase {
  readonly workload: Workload;
  readonly keys: KeySpace;
  readonly operator: Operator;
  readonly injector: FaultInjector;
  readonly faultPoints: FaultPoints;
  readonly #world: World;
  readonly #options: RunOptions;

  constructor(world: World, options: RunOptions) {
    this.#world = world;
    this.#options = options;
    this.operator = new Operator(world, options.nodeCount);
    this.keys = new KeySpace(options.groupCount);
    this.workload = new Workload(world, {
      clientCount: options.clientCount,
      lockHolderCount: options.lockHolderCount,
      watcherCount: options.watcherCount,
      keys: this.keys,
      thinkMsMax: options.thinkMsMax,
      consistencies:
        options.driftPpmMax === undefined
          ? ["linearizable", "linearizable", "stale"]
          : ["linearizable", "lease", "lease", "stale"],
    });
    this.faultPoints = new FaultPoints(world.random.child("fault points"));
    this.injector = new FaultInjector({ world, workload: this.workload, operator: this.operator });
  }

  /** Runs the phase. Resolves when all faults have ended and all calls have returned. */
  async run(): Promise<void> {
    const { time } = this.#world;
    await this.#initializeCluster();
    this.injector.schedule(this.#options.plan);
    if (this.#options.hasFaultPoints) this.faultPoints.install();
    try {
      this.workload.start();
      await this.#pass(this.#options.chaosMs * 1_000);
      await this.#pass(Math.max(0, this.#lastFaultUs() - time.nowUs));
    } finally {
      this.faultPoints.remove();
    }
    this.workload.stop();
    this.operator.stop();
    this.injector.healAll();
    await this.#awaitOpenCalls();
  }

  async #initializeCluster(): Promise<void> {
    const nodeIds = Array.from({ length: this.#options.nodeCount }, (_, position) => position + 1);
    for (const nodeId of nodeIds) this.#world.addNode(nodeId).start();
    this.operator.initialize(nodeIds);
    await this.#pass(INITIALIZATION_US, () => this.operator.counts.init === 1);
    if (this.operator.counts.init !== 1) this.#world.fail("liveness", "the cluster was not initialized in time");
  }

  async #awaitOpenCalls(): Promise<void> {
    const { time } = this.#world;
    const endUs = time.nowUs + OPEN_CALLS_US;
    while (this.#waiting.length > 0 && time.nowUs < endUs && this.#world.violation === undefined) {
      await time.pass(POLL_US);
    }
    if (this.#waiting.length > 0) {
      const late = `${OPEN_CALLS_US / 1_000_000} s after the last fault, and long after every deadline`;
      this.#world.fail("liveness", `${late}, these clients still wait for an answer: ${this.#waiting.join(", ")}`);
    }
  }

  get #waiting(): readonly string[] {
    return this.operator.isBusy ? ["operator", ...this.workload.waiting] : this.workload.waiting;
  }

  #lastFaultUs(): number {
    return Math.max(0, ...this.#options.plan.map(({ atMs }) => atMs)) * 1_000;
  }

  /** Lets virtual time pass, but stops early at a violation, or when `isReached` returns true. */
  async #pass(durationUs: number, isReached: () => boolean = () => false): Promise<void> {
    const world = this.#world;
    await world.time.runUntil(() => world.violation !== undefined || isReached(), world.time.nowUs + durationUs);
  }
}
