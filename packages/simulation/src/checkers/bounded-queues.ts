import type { NodeMetrics } from "@aspenjs/ports";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";

const INTERVAL_US = 500_000;

/**
 * Checks that the queues of a node stay within their limits: the bytes for a peer that does not read, and the writes
 * and reads that wait for consensus.
 */
export class BoundedQueues {
  readonly name = "bounded-queues";
  readonly #world: World;
  /** The most bytes that were ever seen queued for one peer. */
  queuedBytesMax = 0;
  /** The most writes that were ever seen waiting in one node. */
  writesWaitingMax = 0;
  readsWaitingMax = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Checks all nodes at intervals until the end of the run. */
  start(): void {
    this.#world.time.after(INTERVAL_US, () => {
      for (const node of this.#world.nodes.values()) this.#check(node);
      this.start();
    });
  }

  #check({ name, state }: SimulatedNode): void {
    if (state.kind !== "up") return;
    this.#checkWaiting(name, state.node.metrics());
    const { outgoingBytesMax, controlBytesMax } = this.#world.transportLimits;
    for (const peerId of state.endpoint.connectedPeers) {
      const queuedBytes = state.endpoint.sessionLoad(peerId)?.queuedBytes ?? 0;
      this.queuedBytesMax = Math.max(this.queuedBytesMax, queuedBytes);
      if (queuedBytes <= outgoingBytesMax + controlBytesMax) continue;
      this.#world.fail(
        this.name,
        `${queuedBytes} bytes wait in ${name} for ${peerId}, at most ${outgoingBytesMax} may`,
      );
    }
  }

  #checkWaiting(name: string, { proposalsInFlight, readsWaiting }: NodeMetrics): void {
    const { proposalsMax, readsMax } = this.#world.config;
    this.writesWaitingMax = Math.max(this.writesWaitingMax, proposalsInFlight);
    this.readsWaitingMax = Math.max(this.readsWaitingMax, readsWaiting);
    if (proposalsInFlight > proposalsMax) {
      this.#world.fail(this.name, `${proposalsInFlight} writes wait in ${name}, at most ${proposalsMax} may`);
    }
    if (readsWaiting > readsMax) {
      this.#world.fail(this.name, `${readsWaiting} reads wait in ${name}, at most ${readsMax} may`);
    }
  }
}
