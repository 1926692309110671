import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import { injected, type Fault, type Undo } from "./fault.ts";

const CUT_OFF_US = 60_000;
const LAST_TERM_US = 400_000;

type Phase =
  | { readonly kind: "first" }
  | { readonly kind: "second"; readonly first: SimulatedNode }
  | { readonly kind: "return"; readonly first: SimulatedNode; readonly second: SimulatedNode }
  | { readonly kind: "over" };

/**
 * Plays out figure 8 of the Raft paper. A leader writes entries that no other node receives, and so does the next
 * leader. The first leader returns, replicates its old entries, and dies before it replicates an entry of its new term.
 * Then the second leader returns and may overwrite them, so they must not have counted as committed.
 */
export const competingLeaders: Fault = {
  name: "duel",
  durationMsMin: 6_000,
  durationMsMax: 14_000,
  weight: 1,
  strike({ world }) {
    const leaders = new CompetingLeaders(world);
    leaders.start();
    return injected("two leaders write different entries at the same index", () => leaders.end());
  },
};

class CompetingLeaders {
  readonly #world: World;
  readonly #unsubscribe: (() => void)[] = [];
  readonly #heals: Undo[] = [];
  /** Functions that restart the nodes that are down. */
  readonly #down = new Map<SimulatedNode, Undo>();
  #phase: Phase = { kind: "first" };

  constructor(world: World) {
    this.#world = world;
    this.#unsubscribe.push(
      world.onLeader((node) => this.#noteLeader(node)),
      world.onLogWrite((node) => this.#noteWrite(node)),
    );
  }

  /** Takes the current leader down for a moment, so that an election follows. */
  start(): void {
    const { leader } = this.#world;
    if (leader === undefined) return;
    this.#takeDown(leader);
    this.#world.time.after(CUT_OFF_US, () => this.#restart(leader));
  }

  end(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#phase = { kind: "over" };
    this.#heal();
    for (const node of this.#down.keys()) this.#restart(node);
  }

  #noteLeader(node: SimulatedNode): void {
    const phase = this.#phase;
    switch (phase.kind) {
      case "first":
        return this.#cutOff(node, { kind: "second", first: node });
      case "second":
        if (node === phase.first) return;
        return this.#cutOff(node, { kind: "return", first: phase.first, second: node });
      case "return":
        if (node === phase.first) this.#after(LAST_TERM_US, () => this.#replaceFirst(phase.first, phase.second));
        return;
      case "over":
        return;
    }
  }

  /** Cuts all messages from this leader, and kills it a moment later, so that its entries exist only on its disk. */
  #cutOff(leader: SimulatedNode, next: Phase): void {
    for (const node of this.#world.nodes.values()) if (node !== leader) this.#cut(leader, node);
    this.#after(CUT_OFF_US, () => {
      this.#takeDown(leader);
      this.#heal();
      this.#phase = next;
      if (next.kind === "return") this.#restart(next.first);
    });
  }

  /** Cuts a follower off from the returned first leader once it has the old entries, so that it gets no newer ones. */
  #noteWrite(node: SimulatedNode): void {
    const phase = this.#phase;
    if (phase.kind !== "return" || node === phase.first) return;
    if (phase.first.isLeading) this.#cut(phase.first, node);
  }

  #replaceFirst(first: SimulatedNode, second: SimulatedNode): void {
    this.#takeDown(first);
    this.#heal();
    this.#restart(second);
    this.#phase = { kind: "over" };
  }

  #takeDown(node: SimulatedNode): void {
    const before = this.#down.get(node);
    this.#down.set(node, this.#world.takeDown(node, "killed"));
    before?.();
  }

  #restart(node: SimulatedNode): void {
    this.#down.get(node)?.();
    this.#down.delete(node);
  }

  #cut(from: SimulatedNode, to: SimulatedNode): void {
    this.#heals.push(this.#world.network.cut([[from.peerId, to.peerId]]));
  }

  #heal(): void {
    for (const heal of this.#heals.splice(0)) heal();
  }

  /** Runs `act` after the delay, unless the phase has changed meanwhile. */
  #after(delayUs: number, act: () => void): void {
    const phase = this.#phase;
    this.#world.time.after(delayUs, () => {
      if (this.#phase === phase) act();
    });
  }
}
