import { NEVER, ratio } from "@aspenjs/runtime/deterministic";
import type { TraceLine, Violation } from "@aspenjs/simulation";
import {
  compileHashFunctions,
  createCheckers,
  drawFaultPlan,
  FaultInjector,
  GENERAL_FAULTS,
  Operator,
  World,
  type WorldOptions,
} from "@aspenjs/simulation/internal";
import { stateMachineLimits } from "@aspenjs/state-machine";
import { Fleet } from "./fleet.ts";
import { Ledger, type Change } from "./ledger.ts";
import { PROGRAM_FAULTS, type Model, type ModelTools } from "./model.ts";
import { barrierModel } from "./models/barrier.ts";
import { electionModel, lockModel, semaphoreModel } from "./models/wait-queues.ts";
import { partitionsModel, serviceModel } from "./models/members.ts";
import { counterModel, rateLimitModel, sequenceModel } from "./models/numbers.ts";
import { QueueModel } from "./models/queue/queue-model.ts";
import { drawKeep } from "./models/queue/retention.ts";
import { scheduleModel } from "./models/schedule.ts";
import { transactModel } from "./models/transact.ts";
import type { Program } from "./program.ts";

/** The result of a run of coordination, deploys, expiry or texts. It has passed if `violation` is `undefined`. */
export interface SuiteReport {
  readonly violation: Violation | undefined;
  readonly traceHash: string;
  /**
   * How often each event and fault has happened. An event that a search must reach is listed even with a count of 0.
   */
  readonly counts: Readonly<Record<string, number>>;
}

/**
 * The models, by the name under which their violations are reported. The order matters: `Fleet` keeps every sixth model
 * busy in the same run.
 */
const MODELS: Readonly<Record<string, (tools: ModelTools) => Model>> = {
  lock: lockModel,
  semaphore: semaphoreModel,
  election: electionModel,
  barrier: barrierModel,
  counter: counterModel,
  sequence: sequenceModel,
  "rate-limit": rateLimitModel,
  transact: transactModel,
  service: serviceModel,
  partitions: partitionsModel,
  "kept-queue": (tools) => new QueueModel(tools, "b", drawKeep(tools.random)),
  queue: (tools) => new QueueModel(tools, "a", {}),
  schedule: scheduleModel,
};

const NODE_IDS = [1, 2, 3];
const CHAOS_MS = 4_000;
/** In some runs the faults of nodes start later, because leases rarely expire while the cluster itself is failing. */
const NODE_FAULT_DELAYS_MS = [0, 2_000, 2_000];
const FAULT_PAUSE_MS = 1_400;
const FAULT_MS_MAX = 2_000;
const RECOVERY_MS = 60_000;
const POLL_US = 100_000;
const NODE_FAULTS = new Set([
  ...["kill-process", "kill-midway", "power-cut", "power-cut-everywhere", "pause-process", "transfer-leadership"],
  ...["isolate-node", "split-cluster", "one-way-cut", "reset-connections", "bad-network", "clock-jump"],
]);

export const CLUSTER: Pick<WorldOptions, "config" | "quality" | "pace" | "driftPpmMax"> = {
  config: { tickMs: 50, heartbeatMs: 150, electionMsMin: 450, electionMsMax: 900 },
  quality: {
    delayUsMin: 200,
    delayUsMax: 6_000,
    slow: ratio(1, 100),
    slowUsMax: 80_000,
    loss: NEVER,
    corruption: NEVER,
    bytesPerMs: 0,
  },
  pace: { syncUsMin: 100, syncUsMax: 5_000, workUsMax: 0 },
  driftPpmMax: undefined,
};

/**
 * Simulates three programs that use all coordination primitives on three nodes, while programs and nodes suffer faults.
 */
export async function simulateCoordination(
  seed: number,
  onTraceLine?: (line: TraceLine) => void,
): Promise<SuiteReport> {
  await compileHashFunctions();
  const run = new CoordinationRun(seed, onTraceLine);
  const { world, counts } = run;
  await world.failOnRejections(() => run.run());
  return { violation: world.violation, traceHash: world.trace.digest(world.time.eventCount), counts };
}

class CoordinationRun {
  readonly world: World;
  readonly counts: Record<string, number> = {};
  readonly #ledger: Ledger;
  readonly #models = new Map<string, Model>();
  readonly #fleet: Fleet;

  constructor(seed: number, onTraceLine: WorldOptions["onTraceLine"]) {
    const checkers = createCheckers({
      areChecksumsInstant: false,
      onMismatch: (message) => this.world.fail("state-machine-safety", message),
      sessionIdleMsMax: stateMachineLimits.sessionIdleMsMax,
      nowUs: () => this.world.time.nowUs,
    });
    const ledger = new Ledger(checkers.history, {
      onCommit: (changes) => this.#onCommit(changes),
      onFailedTransaction: (command) => this.#models.forEach((model) => model.onFailedTransaction?.(command)),
    });
    // The checkers of consensus are left out, because they would cost time and `simulateRun` covers them.
    const observers = [checkers.history, checkers.exactlyOnce, ledger];
    // Half of the runs keep a short change history, so that a watch that was cut off must read the state again.
    const stateLimits = { historyRevisionsMax: seed % 2 === 0 ? 8 : 1_000 };
    this.world = new World({ ...CLUSTER, seed, observers, stateLimits, onTraceLine });
    this.#ledger = ledger;
    for (const [name, create] of Object.entries(MODELS)) {
      const expect = (holds: boolean, problem: string): void => void (holds || this.world.fail(name, problem));
      const count: ModelTools["count"] = (event, detail) => this.#count(`${name}: ${event}`, detail);
      const riskFault: ModelTools["riskFault"] = (program, faults) => this.#fleet.riskFault(name, program, faults);
      const linger: ModelTools["linger"] = (program) => this.#fleet.think(name, program, CHAOS_MS);
      const nowMs = (): number => this.world.time.nowUs / 1_000;
      const model = create({ ledger, nowMs, random: this.world.random.child(name), expect, count, riskFault, linger });
      this.#models.set(name, model);
      for (const situation of model.situations) this.counts[`${name}: ${situation}`] = 0;
    }
    for (const name of PROGRAM_FAULTS) this.counts[`program faults: ${name}`] = 0;
    for (const name of NODE_FAULTS) this.counts[`node faults: ${name}`] = 0;
    this.counts["leaders elected"] = 0;
    this.#fleet = new Fleet(this.world, seed, this.#models, (event, detail) => this.#count(event, detail));
  }

  async run(): Promise<void> {
    const { world } = this;
    const fleet = this.#fleet;
    for (const nodeId of NODE_IDS) world.addNode(nodeId).start();
    const operator = new Operator(world, NODE_IDS.length);
    operator.initialize(NODE_IDS);
    await this.#await("liveness", () => (operator.counts.init === 1 ? undefined : "the cluster is not initialized"));
    world.onLeader(({ name }) => this.#count("leaders elected", name));
    fleet.start();
    await this.#injectFaults(operator);
    await this.#await("liveness", () => fleet.pending);
    for (const [name, model] of this.#models) await this.#await(name, () => model.pending?.(fleet.programs));
    // Leftover keys are looked for before the programs close, because the end of their leases would delete them.
    await this.#inEachProgram((program) => program.dispose());
    await this.#await("clean-up", () => this.#leftover());
    await this.#inEachProgram((program) => program.close());
    const withTimer = fleet.programs.find(({ timers }) => timers.size > 0);
    if (withTimer !== undefined) world.fail("clean-up", `${withTimer.name} is closed and still has a timer`);
    for (const model of this.#models.values()) model.finish?.();
    this.counts["batches of writes"] = this.#ledger.history.batchCount;
    this.counts["simulated ms"] = Math.round(world.time.nowUs / 1_000);
  }

  async #injectFaults(operator: Operator): Promise<void> {
    const { world } = this;
    const { time } = world;
    const random = world.random.child("plan");
    const injector = FaultInjector.withoutWorkload(world, operator);
    const faults = GENERAL_FAULTS.filter(({ name }) => NODE_FAULTS.has(name)).map((fault) => ({
      ...fault,
      durationMsMax: Math.min(fault.durationMsMax, FAULT_MS_MAX),
    }));
    const nowMs = Math.ceil(time.nowUs / 1_000);
    const [startMs, endMs] = [nowMs + random.pick(NODE_FAULT_DELAYS_MS), nowMs + CHAOS_MS];
    injector.schedule(drawFaultPlan(random, { faults, startMs, endMs, pauseMs: FAULT_PAUSE_MS }));
    // Extra leadership transfers are scheduled, because few of the general faults hit the leader.
    const transfers = faults.filter(({ name }) => name === "transfer-leadership");
    injector.schedule(drawFaultPlan(random, { faults: transfers, startMs, endMs, pauseMs: CHAOS_MS / 2 }));
    this.#fleet.scheduleFaults(CHAOS_MS);
    await time.runUntil(() => world.violation !== undefined, endMs * 1_000);
    operator.stop();
    injector.healAll();
    this.#fleet.heal();
    for (const [name, count] of Object.entries(injector.counts)) this.counts[`node faults: ${name}`] = count;
  }

  #leftover(): string | undefined {
    const entries = [...this.#ledger.entries.values()];
    const left = entries.find(({ leaseId, expiry }) => leaseId !== undefined || expiry !== undefined);
    // The bucket of a rate limit counts too, but it expires by itself while the caller repeats this check.
    if (left !== undefined) return `the key ${left.key} is left`;
    const watching = this.#fleet.programs.find(({ watchCount }) => watchCount > 0);
    return watching && `${watching.name} still has a watch`;
  }

  async #inEachProgram(work: (program: Program) => Promise<void>): Promise<void> {
    const busy = new Set(this.#fleet.programs);
    for (const program of busy) program.host.run(() => work(program).then(() => void busy.delete(program)));
    await this.#await("clean-up", () => (busy.size === 0 ? undefined : "a program does not end"));
  }

  async #await(checker: string, problem: () => string | undefined): Promise<void> {
    const { world } = this;
    const endUs = world.time.nowUs + RECOVERY_MS * 1_000;
    for (let last = problem(); last !== undefined && world.violation === undefined; last = problem()) {
      if (world.time.nowUs >= endUs) world.fail(checker, `${RECOVERY_MS / 1_000} s after the last fault: ${last}`);
      else await world.time.pass(POLL_US);
    }
  }

  #onCommit(changes: readonly Change[]): void {
    const keys = changes.map(({ key, after }) => (after === undefined ? "-" : "+") + key);
    this.#count("revisions", `${this.#ledger.revision}: ${keys.join(" ")}`);
    for (const [name, model] of this.#models) {
      const own = changes.filter(({ key }) => model.prefixes.some((prefix) => key.startsWith(prefix)));
      if (own.length > 0) this.world.check(name, () => model.onCommit?.(own));
    }
  }

  #count(event: string, detail: string | number = ""): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1;
    this.world.trace.note("call", event, String(detail));
  }
}
