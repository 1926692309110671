import { execFileSync, spawnSync } from "node:child_process";
import type { NodeId } from "@aspenjs/ports";

const CLIENT_HOST = 254;
const MOVED_BY = 100;
const SECOND_BYTES = 200;

/** Returns the reason why this machine cannot create network namespaces, or `undefined` if it can. */
export function namespaceProblem(): string | undefined {
  const name = `aspen-probe-${process.pid}`;
  const made = spawnSync("ip", ["netns", "add", name], { encoding: "utf8" });
  if (made.error !== undefined) return `ip cannot be started: ${made.error.message}`;
  if (made.status !== 0) return `network namespaces cannot be made: ${made.stderr.trim()}`;
  spawnSync("ip", ["netns", "delete", name]);
  return undefined;
}

/**
 * A test network with one Linux network namespace for each node. A bridge in a further namespace connects the nodes and
 * this process. A cut link drops packets silently, so no connection is reset.
 */
export class NetworkNamespaces {
  readonly #prefix = `aspen-${process.pid}`;
  /** Two bytes come from the process id, so that test files that run at the same time get different networks. */
  readonly #subnet = `10.${20 + (Math.floor(process.pid / 256) % SECOND_BYTES)}.${process.pid % 256}`;
  readonly #nodeIds: readonly NodeId[];
  /** The last number in each node's address. */
  readonly #hosts = new Map<NodeId, number>();
  #cuts: (readonly [from: NodeId, to: NodeId])[] = [];

  /** @param hasClientLink whether this process is connected to the bridge. If not, no packet leaves the namespaces. */
  constructor(nodeIds: readonly NodeId[], { hasClientLink = true } = {}) {
    this.#nodeIds = nodeIds;
    const hub = this.#hub;
    ip("netns", "add", hub);
    inside(hub, "ip", "link", "add", "bridge", "type", "bridge");
    inside(hub, "ip", "link", "set", "bridge", "up");
    for (const nodeId of nodeIds) {
      const namespace = this.#namespace(nodeId);
      ip("netns", "add", namespace);
      inside(namespace, "ip", "link", "set", "lo", "up");
      this.#plug(nodeId);
    }
    if (!hasClientLink) return;
    const leg = `asp${process.pid}`;
    ip("link", "add", leg, "type", "veth", "peer", "name", "client", "netns", hub);
    inside(hub, "ip", "link", "set", "client", "master", "bridge", "up");
    ip("address", "add", `${this.clientHost}/24`, "dev", leg);
    ip("link", "set", leg, "up");
  }

  host(nodeId: NodeId): string {
    return `${this.#subnet}.${this.#hosts.get(nodeId) ?? nodeId}`;
  }

  /** The address that `move` will give the node. */
  nextHost(nodeId: NodeId): string {
    return `${this.#subnet}.${(this.#hosts.get(nodeId) ?? nodeId) + MOVED_BY}`;
  }

  /** The address at which nodes reach this process. */
  get clientHost(): string {
    return `${this.#subnet}.${CLIENT_HOST}`;
  }

  /** Replaces the node's address by another one of the same network, as when a DHCP lease runs out. */
  move(nodeId: NodeId): void {
    const namespace = this.#namespace(nodeId);
    inside(namespace, "ip", "address", "delete", `${this.host(nodeId)}/24`, "dev", "eth0");
    this.#hosts.set(nodeId, (this.#hosts.get(nodeId) ?? nodeId) + MOVED_BY);
    inside(namespace, "ip", "address", "add", `${this.host(nodeId)}/24`, "dev", "eth0");
  }

  /** Gives every node a route for multicast, as a default route would. A node loses it when it moves. */
  routeMulticast(): void {
    for (const nodeId of this.#nodeIds) {
      inside(this.#namespace(nodeId), "ip", "route", "replace", "224.0.0.0/4", "dev", "eth0");
    }
  }

  /** Returns the command prefix that runs a program in the node's namespace, under the process id that was spawned. */
  wrapper(nodeId: NodeId): readonly string[] {
    return ["ip", "netns", "exec", this.#namespace(nodeId)];
  }

  /** Replaces the node's interface by a new one with the same address. */
  replaceInterface(nodeId: NodeId): void {
    inside(this.#hub, "ip", "link", "delete", `n${nodeId}`);
    this.#plug(nodeId);
  }

  /** Drops all packets between the node and the other nodes; clients still reach it. */
  isolate(nodeId: NodeId): void {
    for (const other of this.#nodeIds) {
      if (other === nodeId) continue;
      this.cutOneWay(nodeId, other);
      this.cutOneWay(other, nodeId);
    }
  }

  /** Takes the node off the bridge, which cuts off clients too. Its own interface stays up, so it sees only silence. */
  disconnect(nodeId: NodeId): void {
    inside(this.#hub, "ip", "link", "set", `n${nodeId}`, "nomaster");
  }

  reconnect(nodeId: NodeId): void {
    inside(this.#hub, "ip", "link", "set", `n${nodeId}`, "master", "bridge");
  }

  cutOneWay(from: NodeId, to: NodeId): void {
    inside(this.#namespace(from), "ip", "route", "replace", "blackhole", `${this.host(to)}/32`);
    this.#cuts.push([from, to]);
  }

  heal(): void {
    for (const [from, to] of this.#cuts) {
      inside(this.#namespace(from), "ip", "route", "delete", "blackhole", `${this.host(to)}/32`);
    }
    this.#cuts = [];
  }

  /** Deletes the namespaces. The programs in them must have ended. */
  close(): void {
    for (const nodeId of this.#nodeIds) ip("netns", "delete", this.#namespace(nodeId));
    ip("netns", "delete", this.#hub);
  }

  #plug(nodeId: NodeId): void {
    const hub = this.#hub;
    const namespace = this.#namespace(nodeId);
    inside(hub, "ip", "link", "add", `n${nodeId}`, "type", "veth", "peer", "name", "eth0", "netns", namespace);
    inside(hub, "ip", "link", "set", `n${nodeId}`, "master", "bridge", "up");
    inside(namespace, "ip", "address", "add", `${this.host(nodeId)}/24`, "dev", "eth0");
    inside(namespace, "ip", "link", "set", "eth0", "up");
  }

  get #hub(): string {
    return `${this.#prefix}-hub`;
  }

  #namespace(nodeId: NodeId): string {
    return `${this.#prefix}-${nodeId}`;
  }
}

function ip(...words: readonly string[]): void {
  execFileSync("ip", words, { stdio: ["ignore", "ignore", "pipe"] });
}

function inside(namespace: string, ...words: readonly string[]): void {
  ip("netns", "exec", namespace, ...words);
}
