import type { ScanQuery } from "@aspenjs/kv";
import type { NodeMetrics } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import { LOCK_PREFIX } from "../workload/lock-client.ts";
import type { Watcher } from "../workload/watcher.ts";
import type { StateMachineSafety } from "./state/state-machine-safety.ts";

const LOCKED: ScanQuery = {
  range: { kind: "prefix", prefix: LOCK_PREFIX },
  limit: 1,
  reverse: false,
  keysOnly: true,
  after: undefined,
};
const POLL_US = 200_000;
const CALL_DEADLINE_MS = 5_000;
const RETRY_MS = 200;

/**
 * Checks that, after all faults have ended, the cluster recovers by itself within a limit of virtual time: it has one
 * leader, serves a write and a read, and all members have applied the same entries with the same state.
 */
export class Liveness {
  readonly #world: World;
  readonly #clientPrefix: string;
  #clientCount = 0;

  /** @param clientPrefix keeps the names of this checker's clients apart from those of another `Liveness` */
  constructor(world: World, clientPrefix = "") {
    this.#world = world;
    this.#clientPrefix = clientPrefix;
  }

  /** Asserts that the cluster, now free of faults, serves calls and that all members reach the same state. */
  async assertConverged(withinUs: number, safety: StateMachineSafety): Promise<void> {
    const isServed = this.#startClient();
    await this.#await(withinUs, () => (isServed() ? this.#difference() : "no call succeeds"));
    for (const { nodeId, machine } of this.#world.nodes.values()) {
      if (machine !== undefined) safety.compare(nodeId, machine);
    }
    await this.#world.time.pass(POLL_US);
  }

  /** Asserts that the cluster serves calls in time. Use it while a majority of the voters is healthy. */
  async assertServing(withinUs: number): Promise<void> {
    const isServed = this.#startClient();
    await this.#await(withinUs, () => (isServed() ? "" : "a majority is healthy, and no call succeeds"));
  }

  /** Asserts that, once the clients send no more keep-alives, all leases expire and their keys are deleted. */
  async assertLeasesEnd(withinUs: number): Promise<void> {
    await this.#await(withinUs, () => {
      const machine = this.#world.leader?.machine;
      if (machine === undefined) return "there is no leader";
      const [lease] = machine.leases(0, 1);
      if (lease !== undefined) return `lease ${lease.leaseId} does not expire`;
      const [entry] = machine.scan(LOCKED).entries;
      return entry === undefined ? "" : `${entry.key} still exists, but its lease has ended`;
    });
  }

  async assertWatchersUpToDate(withinUs: number, watchers: readonly Watcher[]): Promise<void> {
    await this.#await(withinUs, () => {
      const revision = this.#world.leader?.machine?.revision;
      if (revision === undefined) return "there is no leader";
      const behind = watchers.find(({ receivedRevision = -1 }) => receivedRevision < revision);
      return behind === undefined
        ? ""
        : `${behind.name} has received revisions up to ${behind.receivedRevision} of ${revision}`;
    });
  }

  async #await(withinUs: number, problem: () => string): Promise<void> {
    const world = this.#world;
    const endUs = world.time.nowUs + withinUs;
    let last = problem();
    while (last !== "" && world.violation === undefined && world.time.nowUs < endUs) {
      await world.time.pass(POLL_US);
      last = problem();
    }
    if (last !== "") world.fail("liveness", `${withinUs / 1_000_000} s after the last fault: ${last}`);
  }

  /** Starts a client that retries until it has written and read once. The returned function tells whether it has. */
  #startClient(): () => boolean {
    this.#clientCount += 1;
    const client = this.#world.addClient(`${this.#clientPrefix}caller-${this.#clientCount}`);
    const options = { deadlineMs: CALL_DEADLINE_MS };
    let isServed = false;
    client.run(async () => {
      while (!isServed) {
        try {
          const connected = await client.connect(options);
          try {
            await connected.store.write({ kind: "set", key: "last", value: new Uint8Array(1) }, options);
            await connected.store.get({ key: "last" }, options);
            isServed = true;
          } finally {
            await connected.close();
          }
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          await client.sleep(RETRY_MS);
        }
      }
    });
    return () => isServed;
  }

  /** Describes the first difference between a member and the leader. Returns an empty string if there is none. */
  #difference(): string {
    const { leader } = this.#world;
    const metrics = leader?.node?.metrics();
    const membership = leader?.membership;
    if (metrics === undefined || membership === undefined) return "there is no leader";
    if (membership.outgoingVoters.length > 0) return "the membership change is still in its joint phase";
    for (const { nodeId } of membership.nodes) {
      const member = this.#world.node(nodeId);
      if (member.isDamaged) continue;
      const difference = differenceOf(member, metrics);
      if (difference !== undefined) return difference;
      if (JSON.stringify(member.membership) !== JSON.stringify(membership)) {
        return `node ${nodeId} has another membership than the leader`;
      }
    }
    return "";
  }
}

function differenceOf(member: SimulatedNode, leader: NodeMetrics): string | undefined {
  const metrics = member.node?.metrics();
  if (metrics === undefined) return `node ${member.nodeId} is ${member.state.kind}`;
  if (metrics.term !== leader.term) {
    return `node ${member.nodeId} is in term ${metrics.term}, the leader in ${leader.term}`;
  }
  if (metrics.appliedIndex === leader.lastLogId.index) return undefined;
  return `node ${member.nodeId} has applied ${metrics.appliedIndex} of ${leader.lastLogId.index}`;
}
