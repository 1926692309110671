import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import type { CrashKind, SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";

const TIMEOUT_MS = 60_000;

/**
 * The cluster that a scenario acts on. Virtual time passes only while a scenario awaits one of its methods. A waiting
 * method throws as soon as a checker has found a violation.
 */
export class ScenarioCluster {
  /** @internal */
  readonly world: World;
  /** For random choices of the scenario. */
  readonly random: SeededRandom;
  readonly #heals: (() => void)[] = [];
  #clientCount = 0;

  /** @internal */
  constructor(world: World) {
    this.world = world;
    this.random = world.random.child("scenario");
  }

  get nodes(): readonly SimulatedNode[] {
    return [...this.world.nodes.values()];
  }

  node(nodeId: NodeId): SimulatedNode {
    return this.world.node(nodeId);
  }

  async pass(durationMs: number): Promise<void> {
    await this.#runUntil(() => false, durationMs);
  }

  /** Waits for a condition. `description` names it in the error for a timeout. */
  async until(description: string, isTrue: () => boolean, withinMs = TIMEOUT_MS): Promise<void> {
    await this.#runUntil(isTrue, withinMs);
    if (!isTrue()) throw new Error(`not within ${withinMs} ms: ${description}`);
  }

  /** Lets virtual time pass until the promise settles. A plain `await` of a call to the cluster would never end. */
  async settle<Value>(promise: Promise<Value>, withinMs = TIMEOUT_MS): Promise<Value> {
    let isSettled = false;
    const note = (): void => {
      isSettled = true;
    };
    promise.then(note, note);
    await this.until("a promise settles", () => isSettled, withinMs);
    return promise;
  }

  /** Waits for a leader. If there are several, returns that of the latest term. */
  async leader(): Promise<SimulatedNode> {
    await this.until("there is a leader", () => this.world.leader !== undefined);
    const { leader } = this.world;
    assert(leader !== undefined, "there is a leader");
    return leader;
  }

  /** Connects a client on a new machine. If `to` is given, the client talks only to that node. */
  async client(to?: SimulatedNode): Promise<AspenClient> {
    this.#clientCount += 1;
    const client = this.world.addClient(`client ${this.#clientCount}`);
    const endpoint = to === undefined ? {} : { endpoint: this.world.network.addressOf(to.peerId) };
    const connected = Promise.withResolvers<AspenClient>();
    client.run(() => client.connect({ deadlineMs: TIMEOUT_MS, ...endpoint }).then(connected.resolve, connected.reject));
    return this.settle(connected.promise);
  }

  /** Waits for a call. @returns the code of its error; `undefined` if it succeeds */
  async refusal(call: Promise<unknown>): Promise<string | undefined> {
    return this.settle(
      call.then(
        () => undefined,
        (error: unknown) => {
          if (error instanceof AspenError) return error.code;
          throw error;
        },
      ),
    );
  }

  /** Ends the process of the node. */
  end(node: SimulatedNode, kind: CrashKind): void {
    this.world.endProcess(node, kind);
  }

  async restart(node: SimulatedNode): Promise<void> {
    this.world.startAgain(node);
    await this.until(`${node.name} is up`, () => node.node !== undefined);
  }

  /** Stops all bytes between two groups of nodes. */
  cut(left: readonly SimulatedNode[], right: readonly SimulatedNode[]): void {
    this.cutOneWay(left, right);
    this.cutOneWay(right, left);
  }

  cutOneWay(from: readonly SimulatedNode[], to: readonly SimulatedNode[]): void {
    const routes = from.flatMap((source) => to.map((target) => [source.peerId, target.peerId] as const));
    this.#heals.push(this.world.network.cut(routes));
  }

  /** Ends all cuts, resumes paused nodes and restarts those that are down. */
  heal(): void {
    for (const heal of this.#heals.splice(0)) heal();
    for (const node of this.nodes) {
      node.process?.resume();
      this.world.startAgain(node);
    }
  }

  async #runUntil(isTrue: () => boolean, withinMs: number): Promise<void> {
    const { world } = this;
    await world.time.runUntil(() => world.violation !== undefined || isTrue(), world.time.nowUs + withinMs * 1_000);
    if (world.violation === undefined) return;
    // The scenario is ended by an error, because time stops after a violation and it could otherwise wait for ever.
    throw new Error(`the scenario ends here, because ${world.violation.checker} has found a violation`);
  }
}
