import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Checkers } from "../checkers/all-checkers.ts";
import { Liveness } from "../checkers/liveness.ts";
import type { World } from "../cluster/world.ts";
import type { PlannedFault } from "../faults/fault-plan.ts";
import { SESSION_IDLE_MS_MAX, type RunOptions } from "../options/run-options.ts";
import { SoleWriter } from "../workload/sole-writer.ts";
import type { ChaosPhase } from "./chaos-phase.ts";

/** The pause of the regular writer, short enough to keep its session open. */
const REGULAR_PAUSE_MS = SESSION_IDLE_MS_MAX / 3;
const SLOW_CLIENT_THINK_MS_MAX = 15_000;
const CONVERGENCE_US = 60_000_000;
const POLL_US = 200_000;
/** How often the operator tries to replace a damaged node. */
const REPLACEMENTS_MAX = 5;

/**
 * The last part of a run: few calls, and one fault at a time. After each fault the cluster must converge, damaged nodes
 * are replaced, and the leader must stay until the next fault. The phase is long enough for sessions to expire: of two
 * writers one keeps its session in use, and the other one sleeps until its session has expired.
 */
export class EverydayPhase {
  readonly #world: World;
  readonly #chaos: ChaosPhase;
  readonly #checkers: Checkers;
  readonly #liveness: Liveness;
  readonly #random: SeededRandom;
  readonly #activeWriters = new Set<string>();

  constructor(world: World, chaos: ChaosPhase, checkers: Checkers) {
    this.#world = world;
    this.#chaos = chaos;
    this.#checkers = checkers;
    this.#liveness = new Liveness(world, "everyday");
    this.#random = world.random.child("everyday");
  }

  async run({ everydayMs, mishaps, hasFaultPoints }: RunOptions): Promise<void> {
    const { time } = this.#world;
    const { operator, workload, faultPoints } = this.#chaos;
    const startUs = time.nowUs;
    const endUs = startUs + everydayMs * 1_000;
    const leftMs = (): number => Math.max(0, endUs - time.nowUs) / 1_000;
    this.#startWriter("sleeper", leftMs);
    this.#startWriter("regular", () => Math.min(REGULAR_PAUSE_MS, leftMs()));
    workload.startSlowClient(SLOW_CLIENT_THINK_MS_MAX, endUs);
    operator.resume();
    if (hasFaultPoints) faultPoints.install();
    try {
      for (const mishap of mishaps) {
        await this.#expectStableLeader(Math.min(endUs, startUs + mishap.atMs * 1_000));
        await this.#injectAndRecover(mishap);
      }
      await this.#expectStableLeader(endUs);
    } finally {
      faultPoints.remove();
    }
    operator.stop();
    await this.#await("a client", () => this.#activeWriters.size === 0 && workload.waiting.length === 0);
  }

  /** Lets time pass without faults, and fails the run if the leader's term changes meanwhile. */
  async #expectStableLeader(untilUs: number): Promise<void> {
    const term = this.#term;
    await this.#world.time.runUntil(
      () => this.#world.violation !== undefined,
      Math.max(untilUs, this.#world.time.nowUs),
    );
    // A new term is allowed if a node is damaged, because reading a corrupted entry may have stopped the leader.
    if (this.#isDamaged || this.#term === term) return;
    this.#world.fail("calm", `the term changed from ${term} to ${this.#term} without a fault`);
  }

  async #injectAndRecover(mishap: PlannedFault): Promise<void> {
    const { operator, injector } = this.#chaos;
    injector.inject(mishap);
    await this.#pass(mishap.durationMs * 1_000);
    injector.healAll();
    await this.#await("the operator", () => operator.isSettled);
    for (let count = 0; count < REPLACEMENTS_MAX && this.#isDamaged; count += 1) {
      operator.changeMembership(this.#random);
      await this.#await("the operator", () => operator.isSettled);
    }
    if (this.#world.violation !== undefined) return;
    await this.#liveness.assertConverged(CONVERGENCE_US, this.#checkers.stateMachineSafety);
  }

  get #term(): number | undefined {
    return this.#world.leader?.node?.metrics().term;
  }

  /** Whether a member has to be replaced. */
  get #isDamaged(): boolean {
    const members = this.#world.leader?.membership?.nodes ?? [];
    return members.some(({ nodeId }) => this.#world.node(nodeId).isDamaged);
  }

  async #await(who: string, isDone: () => boolean): Promise<void> {
    const { time } = this.#world;
    const endUs = time.nowUs + CONVERGENCE_US;
    while (!isDone() && this.#world.violation === undefined && time.nowUs < endUs) await this.#pass(POLL_US);
    if (!isDone()) this.#world.fail("liveness", `${who} still waits for an answer, although all faults have ended`);
  }

  async #pass(durationUs: number): Promise<void> {
    const { time } = this.#world;
    await time.runUntil(() => this.#world.violation !== undefined, time.nowUs + durationUs);
  }

  /** Starts a client that writes once, and again after each pause, until `nextPauseMs` returns 0. */
  #startWriter(name: string, nextPauseMs: () => number): void {
    const client = this.#world.addClient(name);
    const writer = new SoleWriter(client);
    this.#activeWriters.add(name);
    client.run(async () => {
      await writer.write();
      for (let pauseMs = nextPauseMs(); pauseMs > 0; pauseMs = nextPauseMs()) {
        await client.sleep(pauseMs);
        await writer.write();
      }
      await writer.close();
      this.#activeWriters.delete(name);
    });
  }
}
