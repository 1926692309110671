import { ratio, type SeededRandom } from "@aspenjs/runtime/deterministic";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import { NO_MESSAGE_FAULTS } from "../network/lossy-transport.ts";
import { injected, SKIPPED, type Fault, type Undo } from "./fault.ts";
import { isolateLeader } from "./network-faults.ts";

const OPERATIONS_MAX = 50;
const LEADER_MS_MAX = [40, 150, 700];
const DOWN_MS_MAX = 1_200;
const QUICK_RESTART_MS_MAX = 100;

/**
 * Transfers leadership while the old leader receives no messages, so that it does not notice its successor. This tests
 * that its leader lease ends as soon as it tells the successor to take over.
 */
export const unheardHandover: Fault = {
  name: "unheard-handover",
  durationMsMin: 500,
  durationMsMax: 2_000,
  weight: 1,
  strike({ world, workload, operator }, random) {
    const { leader } = world;
    if (leader === undefined || !operator.transferLeadership(random)) return SKIPPED;
    workload.burst(leader);
    const others = [...world.nodes.values()].filter((node) => node !== leader);
    const undo = world.network.cut(others.map(({ peerId }) => [peerId, leader.peerId]));
    return injected(`leadership moves away from node ${leader.nodeId}, which receives no messages`, undo);
  },
};

/**
 * Cuts the leader off while all other nodes restart, perhaps with other settings. They must still keep their promises
 * not to vote, on which the leader's lease rests.
 */
export const restartVoters: Fault = {
  name: "restart-voters",
  durationMsMin: 1_000,
  durationMsMax: 3_000,
  weight: 1,
  strike(target, random) {
    const { world } = target;
    const { leader } = world;
    const isolation = isolateLeader.strike(target, random);
    if (isolation.kind === "skipped") return SKIPPED;
    const others = [...world.nodes.values()].filter((node) => node !== leader);
    const restarts = others.map((node) => world.takeDown(node, "killed"));
    const restartAll = (): void => {
      for (const restart of restarts) restart();
    };
    world.time.after(random.below(QUICK_RESTART_MS_MAX) * 1_000, restartAll);
    return injected(`${isolation.text}, and all other nodes restart`, restartAll, () => isolation.undo?.());
  },
};

/**
 * Each new leader dies after a few operations, or reaches only some nodes for a short time and then dies. The next
 * leader has to deal with entries of unfinished terms, as in figure 8 of the Raft paper.
 */
export const shortLeaderTerms: Fault = {
  name: "short-reigns",
  durationMsMin: 2_000,
  durationMsMax: 12_000,
  weight: 3,
  strike({ world }, random) {
    const loss = ratio(random.below(50), 100);
    const terms = new ShortLeaderTerms(world, random);
    const endLoss = world.messageFaults.add({ ...NO_MESSAGE_FAULTS, loss });
    return injected(`each leader dies soon, ${loss.numerator} % of messages are lost`, () => terms.end(), endLoss);
  },
};

class ShortLeaderTerms {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #unsubscribe: () => void;
  /** The functions that end this fault: they cancel scheduled crashes, restart dead nodes and heal cuts. */
  readonly #undos = new Set<Undo>();

  constructor(world: World, random: SeededRandom) {
    this.#world = world;
    this.#random = random;
    this.#unsubscribe = world.onLeader((node) => this.#depose(node));
  }

  end(): void {
    this.#unsubscribe();
    for (const undo of this.#undos) undo();
    this.#undos.clear();
  }

  #depose(leader: SimulatedNode): void {
    const { process } = leader;
    if (process === undefined) return;
    const random = this.#random;
    const kind = random.below(2) === 0 ? "killed" : "powerCut";
    const takeDown = (): void => {
      if (leader.process !== process) return;
      this.#undoAfter(random.below(DOWN_MS_MAX) * 1_000, this.#world.takeDown(leader, kind));
    };
    if (random.below(2) === 0) {
      this.#undos.add(process.killAfter(1 + random.below(OPERATIONS_MAX), takeDown));
      return;
    }
    const others = [...this.#world.nodes.values()].filter((node) => node !== leader);
    const unreached = random.shuffled(others).slice(0, random.below(others.length + 1));
    const heal = this.#world.network.cut(unreached.map(({ peerId }) => [leader.peerId, peerId]));
    const leaderUs = 1_000 + random.below(random.pick(LEADER_MS_MAX)) * 1_000;
    this.#undoAfter(leaderUs, heal, takeDown);
  }

  /** Calls `undo` after the delay, or earlier if the fault ends. `before` precedes it only if the delay has run out. */
  #undoAfter(delayUs: number, undo: Undo, before?: () => void): void {
    this.#undos.add(undo);
    this.#world.time.after(delayUs, () => {
      if (!this.#undos.delete(undo)) return;
      before?.();
      undo();
    });
  }
}
