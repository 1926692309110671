import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { PlannedFault, TraceLine } from "@aspenjs/simulation";
import {
  compileHashFunctions,
  drawFaultPlan,
  FaultInjector,
  GENERAL_FAULTS,
  Operator,
  WatchOrder,
  World,
} from "@aspenjs/simulation/internal";
import { CLUSTER, type SuiteReport } from "../coordination/simulate-coordination.ts";
import { CALLS } from "./calls.ts";
import { CallChecker, metOverdue } from "./check-calls.ts";
import { CIRCUMSTANCES, ExpiryLoad, GROUP_KEYS, type Burst } from "./expiry-load.ts";
import { EXPIRY_EVENTS, Lifetimes } from "./lifetimes.ts";
import { RaiseDelay } from "./raise-delay.ts";
import { simulateRestoredExpiry } from "./restored-expiry.ts";

/** Every seed that is a multiple of this number simulates restores instead of bursts. */
const RESTORE_PERIOD = 4;
const BURST_KEYS = [300, 300, 600, 1_200, 2_500];
const BURST_COUNT = 2;
const BURST_PERIOD_MS = 3_000;
const FAULT_PAUSE_MS = 2_500;
const FAULT_MS_MAX = 1_200;
const RECOVERY_MS = 60_000;
const POLL_US = 100_000;
/** One of these strikes when a burst is due, in three of four cases. */
const AIMED_FAULTS = ["power-cut-everywhere", "transfer-leadership", "isolate-node", "kill-process", "pause-process"];
const FAULTS = new Set([
  ...AIMED_FAULTS,
  ...["kill-midway", "power-cut", "stall-process", "one-way-cut"],
  ...["reset-connections", "bad-network", "slow-disk"],
]);

/**
 * Simulates bursts of expiring keys beside calls of all kinds, while nodes fail and wall clocks are wrong. Some seeds
 * restore keys with a time to live instead.
 */
export async function simulateExpiry(seed: number, onTraceLine?: (line: TraceLine) => void): Promise<SuiteReport> {
  await compileHashFunctions();
  using raise = new RaiseDelay(new SeededRandom(seed).child("raise"));
  if (seed % RESTORE_PERIOD === 0) return await simulateRestoredExpiry(seed, raise, onTraceLine);
  const run = new ExpiryRun(seed, onTraceLine);
  const { world, counts } = run;
  await world.failOnRejections(() => run.run(raise));
  return { violation: world.violation, traceHash: world.trace.digest(world.time.eventCount), counts };
}

class ExpiryRun {
  readonly world: World;
  readonly counts: Record<string, number> = {};
  readonly #random: SeededRandom;
  readonly #lifetimes: Lifetimes;
  readonly #count = (event: string, times = 1): void => {
    this.counts[event] = (this.counts[event] ?? 0) + times;
  };

  constructor(seed: number, onTraceLine: ((line: TraceLine) => void) | undefined) {
    this.#random = new SeededRandom(seed).child("plan");
    this.#lifetimes = new Lifetimes(() => this.world.time.nowUs, this.#count);
    // Applying entries takes time, so that a backlog lasts while calls arrive.
    const pace = { ...CLUSTER.pace, workUsMax: this.#random.pick([1_000, 8_000, 25_000]) };
    const observers = [this.#lifetimes];
    this.world = new World({ ...CLUSTER, seed, pace, observers, onTraceLine });
    for (const what of [...Object.keys(CALLS), ...Object.values(CIRCUMSTANCES)]) this.#count(metOverdue(what), 0);
    for (const name of FAULTS) this.#count(`faults: ${name}`, 0);
    for (const event of Object.values(EXPIRY_EVENTS)) this.#count(event, 0);
  }

  async run(raise: RaiseDelay): Promise<void> {
    const { world } = this;
    const lifetimes = this.#lifetimes;
    const operator = await this.#initialize();
    const startMs = Math.ceil(world.time.nowUs / 1_000);
    const endMs = startMs + BURST_COUNT * BURST_PERIOD_MS;
    const bursts = Array.from({ length: BURST_COUNT }, (_, position) => this.#drawBurst(position, startMs));
    raise.endWithin(world.time, endMs - startMs - BURST_PERIOD_MS);
    const load = new ExpiryLoad(world, lifetimes, bursts, this.#count);
    const watchOrder = new WatchOrder(lifetimes, () => 0);
    load.start(watchOrder);
    const injector = FaultInjector.withoutWorkload(world, operator);
    injector.schedule(this.#drawFaults(bursts, startMs, endMs));
    // A lone node has to trust its clock.
    if (world.nodes.size > 1 && this.#random.below(3) > 0) this.#setClocksWrong(load);
    await world.time.runUntil(() => world.violation !== undefined, endMs * 1_000);
    operator.stop();
    injector.healAll();
    load.isStopped = true;
    await this.#await(() => {
      if (load.openCallCount > 0) return "a call has no answer";
      if (lifetimes.mortalCount > 0) return `${lifetimes.mortalCount} keys do not expire`;
      const wrong = load.listings.map((listing) => listing.problemIn(lifetimes)).find(Boolean);
      if (wrong !== undefined) return wrong;
      return load.watchedRevision < lifetimes.revision ? `the watch stays at ${load.watchedRevision}` : undefined;
    });
    world.check(watchOrder.name, () => watchOrder.assertAllChecked());
    const checker = new CallChecker(lifetimes, (name, message) => world.fail(name, message), this.#count);
    for (const call of load.calls) checker.check(call);
    this.#count("calls answered", load.calls.length);
    for (const [name, times] of Object.entries(injector.counts)) this.#count(`faults: ${name}`, times);
  }

  async #initialize(): Promise<Operator> {
    const { world } = this;
    const nodeIds = Array.from({ length: this.#random.pick([1, 3, 3, 3, 3, 3, 5]) }, (_, position) => position + 1);
    for (const nodeId of nodeIds) {
      const node = world.addNode(nodeId);
      // Machines start with wall clocks that are minutes apart. Here all are right, until one is set.
      node.machineClock.jumpWall(-Math.floor(node.machineClock.localUs(0) / 1_000));
      node.start();
    }
    const operator = new Operator(world, nodeIds.length);
    operator.initialize(nodeIds);
    await this.#await(() => (operator.counts.init === 1 ? undefined : "the cluster is not initialized"));
    world.onLeader(() => this.#count("leaders elected"));
    return operator;
  }

  #drawBurst(position: number, firstMs: number): Burst {
    const random = this.#random;
    const startMs = firstMs + position * BURST_PERIOD_MS + random.between(100, 300);
    const groupCount = random.pick(BURST_KEYS) / GROUP_KEYS;
    return { prefix: `burst-${position}/`, groupCount, startMs, dueMs: startMs + random.between(600, 1_200) };
  }

  #drawFaults(bursts: readonly Burst[], startMs: number, endMs: number): readonly PlannedFault[] {
    const random = this.#random;
    const faults = GENERAL_FAULTS.filter(({ name }) => FAULTS.has(name)).map((fault) => ({
      ...fault,
      durationMsMax: Math.min(fault.durationMsMax, FAULT_MS_MAX),
    }));
    const aimed = bursts
      .filter(() => random.below(4) > 0)
      .map(({ dueMs }) => ({
        name: random.pick(AIMED_FAULTS),
        atMs: dueMs + random.between(-200, 100),
        durationMs: random.between(300, FAULT_MS_MAX),
        seed: random.below(2 ** 32),
      }));
    return [...aimed, ...drawFaultPlan(random, { faults, startMs, endMs, pauseMs: FAULT_PAUSE_MS })];
  }

  /** Sets one wall clock after another wrong, and corrects it. If most were ahead at once, that would count as time. */
  #setClocksWrong(load: ExpiryLoad): void {
    const { time, trace, nodes } = this.world;
    const random = this.#random;
    time.after(random.below(1_500_000), () => {
      if (load.isStopped) return;
      const { name, machineClock } = random.pick([...nodes.values()]);
      const byMs = random.pick([-1, 1]) * random.pick([300, 3_000, 3_600_000]);
      const jump = (jumpMs: number): void => {
        machineClock.jumpWall(jumpMs);
        load.isClockWrong = !load.isClockWrong;
        trace.note("fault", "clock-jump", `the wall clock of ${name} jumps by ${jumpMs} ms`);
      };
      jump(byMs);
      time.after(random.below(3_000_000), () => {
        jump(-byMs);
        this.#setClocksWrong(load);
      });
    });
  }

  async #await(problem: () => string | undefined): Promise<void> {
    const { world } = this;
    const endUs = world.time.nowUs + RECOVERY_MS * 1_000;
    for (let last = problem(); last !== undefined && world.violation === undefined; last = problem()) {
      if (world.time.nowUs >= endUs) world.fail("liveness", `${RECOVERY_MS / 1_000} s after the last fault: ${last}`);
      else await world.time.pass(POLL_US);
    }
  }
}
