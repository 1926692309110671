/**
 * Chooses the endpoint for the next attempt of a call, from the addresses in the ticket, the members that nodes named,
 * and the results of earlier attempts. It does no I/O: time and random numbers are parameters.
 *
 * CE1  A call is offered every endpoint once before it is offered one again.
 * CE2  The order is: the leader, nodes with an open connection, other nodes in random order, and last the endpoints
 *      that could not be reached a moment ago. Among connected nodes, the one that was unresponsive last comes last.
 * CE3  An unresponsive node is skipped for a while, as long as there is another one. Reads that any node can answer
 *      alone may still be sent to it, because it may have been waiting for the leader when it did not respond.
 * CE4  With a pinned address there is one endpoint; members that nodes name are ignored.
 * CE5  A request that any node can answer goes to the node at the nearest address first, if there is one and it
 *      responds.
 * CE6  The replicas of a document converge only shortly after a change. Requests about entries therefore go to the node
 *      that answered the last one, as long as it responds: a client reads what it has written.
 * CE7  Only the leader can serve writes. When it has no room for this client, it is the only endpoint for a while, so
 *      that a call ends with its refusal, and does not follow the hints of other nodes until the deadline.
 * CE8  An endpoint has only addresses that the transport can dial. A member without one can still answer at an address
 *      from the ticket.
 */
import type { NodeId, NodeRecord, PeerId } from "@aspenjs/ports";
import { isIrohAddress, isWebSocketAddress } from "@aspenjs/ports/internal";
import type { Random } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";

export interface Endpoint {
  /** Identifies the endpoint: the address from the ticket, or the id of the node. */
  readonly key: string;
  /** `undefined` for an address from the ticket, which may belong to any node. */
  readonly node: { readonly nodeId: NodeId; readonly peerId: PeerId } | undefined;
  readonly addresses: readonly string[];
}

interface CoolDown {
  readonly untilMs: number;
  readonly failureCount: number;
}

/**
 * Which nodes a call may try. `responsive` skips all nodes that have recently been silent. `servingAlone` skips a node
 * only if it was silent for a request that needs no leader.
 */
export type Candidates = "responsive" | "servingAlone" | "all";

export interface EndpointSelectorOptions {
  readonly addresses: readonly string[];
  /** One of `addresses`. Its node is asked first for requests that any node can answer (CE5). */
  readonly nearest?: string | undefined;
  readonly isPinned: boolean;
  readonly random: Random;
  /**
   * Filters the addresses of members, so that endpoints have only dialable ones (CE8). By default, all can be dialed.
   */
  readonly canDial?: (address: string) => boolean;
}

export class EndpointSelector {
  readonly isPinned: boolean;
  readonly #random: Random;
  readonly #canDial: (address: string) => boolean;
  /** The addresses from the ticket. */
  #addresses: readonly string[] = [];
  #seeds: readonly Endpoint[] = [];
  #nearestSeed: Endpoint | undefined;
  /** For each seed (an address from the ticket), the node that last answered there. */
  readonly #seedNodes = new Map<string, NodeId>();
  readonly #coolDowns = new Map<string, CoolDown>();
  /** Until when a node that is connected but does not respond is skipped. */
  readonly #unresponsiveUntilMs = new Map<string, number>();
  /** Until when `stale` reads skip each node. Only a timeout of a request that needs no leader sets this. */
  readonly #silentAloneUntilMs = new Map<string, number>();
  readonly #connected = new Set<NodeId>();
  #nodes = new Map<NodeId, Endpoint>();
  #leader: NodeId | undefined;
  #documentNode: NodeId | undefined;
  #fullLeader: { readonly endpoint: Endpoint; readonly untilMs: number } | undefined;

  constructor({ addresses, nearest, isPinned, random, canDial = () => true }: EndpointSelectorOptions) {
    this.#canDial = canDial;
    this.isPinned = isPinned;
    this.#random = random;
    this.learnSeeds(addresses, nearest);
  }

  /**
   * Replaces the seeds, which are the addresses from the ticket.
   * @param nearest the address that is asked first for requests that any node can answer (CE5)
   */
  learnSeeds(addresses: readonly string[], nearest?: string): void {
    if (addresses.length === 0) return;
    this.#addresses = addresses;
    const seeds = [...new Set(addresses)].map((address) => ({ key: address, node: undefined, addresses: [address] }));
    // WebSocket and QUIC addresses are tried last, because on Node.js they need libp2p, which is slow to load.
    const rank = ({ key }: Endpoint): number => Number(isWebSocketAddress(key) || key.includes("/quic-v1"));
    this.#seeds = shuffled(seeds, this.#random).toSorted((left, right) => rank(left) - rank(right));
    this.#nearestSeed = seeds.find(({ key }) => key === nearest);
  }

  get leader(): NodeId | undefined {
    return this.#leader;
  }

  get hasNearest(): boolean {
    return this.#nearestSeed !== undefined;
  }

  get memberCount(): number {
    return this.#nodes.size;
  }

  get members(): readonly Endpoint[] {
    return [...this.#nodes.values()];
  }

  /** Replaces the known members. @param members all members, as a node named them. An empty list is ignored. */
  learnNodes(members: readonly NodeRecord[]): void {
    if (this.isPinned || members.length === 0) return;
    const records = members.map((member) => ({ ...member, addresses: member.addresses.filter(this.#canDial) }));
    const isSame = records.length === this.#nodes.size && records.every((record) => this.#knows(record));
    if (isSame) return;
    const endpoints = shuffled(records, this.#random).map((record): [NodeId, Endpoint] => {
      const { nodeId, peerId, addresses } = record;
      return [nodeId, { key: keyOfNode(nodeId), node: { nodeId, peerId }, addresses }];
    });
    this.#nodes = new Map(endpoints);
    for (const key of this.#coolDowns.keys()) if (!this.#isKnownKey(key)) this.#coolDowns.delete(key);
    if (this.#leader !== undefined && !this.#nodes.has(this.#leader)) this.#leader = undefined;
  }

  learnLeader(leader: NodeId | undefined): void {
    if (this.isPinned || leader === undefined) return;
    this.#leader = leader;
  }

  /** Stops treating this node as the leader, because it has denied leading or cannot be reached. */
  forgetLeader(nodeId: NodeId | undefined): void {
    if (this.#leader === nodeId) this.#leader = undefined;
  }

  /** Records that a connection to the endpoint is open, and which node answered there. */
  markConnected(endpoint: Endpoint, nodeId: NodeId): void {
    this.#coolDowns.delete(endpoint.key);
    this.#coolDowns.delete(keyOfNode(nodeId));
    this.#unresponsiveUntilMs.delete(keyOfNode(nodeId));
    this.#silentAloneUntilMs.delete(keyOfNode(nodeId));
    if (endpoint.node === undefined) this.#seedNodes.set(endpoint.key, nodeId);
    this.#connected.add(nodeId);
    this.#fullLeader = undefined;
  }

  markDisconnected(nodeId: NodeId, nowMs: number): void {
    this.#connected.delete(nodeId);
    const endpoint = this.#nodes.get(nodeId);
    if (endpoint !== undefined) this.markUnreachable(endpoint, nowMs);
    this.forgetLeader(nodeId);
  }

  /**
   * Records that the expected node did not answer at the endpoint. Other endpoints are preferred for an exponentially
   * growing time.
   */
  markUnreachable(endpoint: Endpoint, nowMs: number): void {
    const failureCount = (this.#coolDowns.get(endpoint.key)?.failureCount ?? 0) + 1;
    const delayMs = backoffMs(limits.coolDownMsMin, failureCount - 1, limits.coolDownMsMax);
    this.#coolDowns.set(endpoint.key, { untilMs: nowMs + delayMs, failureCount });
    if (endpoint.node !== undefined) this.forgetLeader(endpoint.node.nodeId);
  }

  /**
   * Records that the node has reached its limit of clients. If it is the leader, it becomes the only endpoint for a
   * while, so that calls fail with its refusal instead of following hints back to it (CE7).
   */
  markFull(endpoint: Endpoint, nowMs: number): void {
    if (this.#leader === undefined || this.nodeIdOf(endpoint) !== this.#leader) return;
    this.#fullLeader = { endpoint, untilMs: nowMs + limits.fullLeaderMs };
  }

  /**
   * Skips a node for a while that is connected but does not respond, even if other nodes still name it as the leader.
   */
  markUnresponsive(endpoint: Endpoint, nowMs: number, mayAwaitLeader = false): void {
    const nodeId = this.nodeIdOf(endpoint);
    const key = nodeId === undefined ? endpoint.key : keyOfNode(nodeId);
    this.#unresponsiveUntilMs.set(key, nowMs + limits.silenceCoolDownMs);
    if (!mayAwaitLeader) this.#silentAloneUntilMs.set(key, nowMs + limits.silenceCoolDownMs);
    this.forgetLeader(nodeId);
  }

  /** The node at this endpoint, if it is known. */
  nodeIdOf(endpoint: Endpoint): NodeId | undefined {
    return endpoint.node?.nodeId ?? this.#seedNodes.get(endpoint.key);
  }

  /**
   * Remembers the node that answered a document request. Later ones go there too, so that the client reads its own
   * writes (CE6).
   */
  noteDocumentNode(nodeId: NodeId): void {
    this.#documentNode = nodeId;
  }

  /**
   * Returns the preferred node for document requests: the nearest node (CE5), or else the one that answered the last
   * such request (CE6). Returns `undefined` if that node was tried or has failed recently.
   */
  documentNode(tried: ReadonlySet<string>, nowMs: number): Endpoint | undefined {
    const nearest = this.nearest(tried, nowMs);
    const last = this.#documentNode === undefined ? undefined : this.#nodes.get(this.#documentNode);
    if (nearest !== undefined || last === undefined) return nearest;
    return tried.has(last.key) || this.isCoolingDown(last, nowMs) ? undefined : last;
  }

  /**
   * Returns the addresses to dial in parallel with this one. All addresses of a node that has an iroh address are
   * dialed together, because behind a NAT its direct addresses may lead nowhere, and each would cost a timeout.
   */
  parallelAddressesOf(endpoint: Endpoint, address: string): readonly string[] {
    const peer = address.slice(address.lastIndexOf("/"));
    const all = endpoint.node ? endpoint.addresses : this.#addresses.filter((other) => other.endsWith(peer));
    return all.some(isIrohAddress) ? all : [address];
  }

  nodeEndpoint(nodeId: NodeId): Endpoint | undefined {
    return this.#nodes.get(nodeId);
  }

  /** Whether other endpoints come first, because this one was unreachable or unresponsive a moment ago. */
  isCoolingDown(endpoint: Endpoint, nowMs: number, candidates?: Candidates): boolean {
    if (this.#isUnresponsive(endpoint, nowMs, candidates)) return true;
    const coolDown = this.#coolDowns.get(endpoint.key);
    return coolDown !== undefined && nowMs < coolDown.untilMs;
  }

  /**
   * Returns the node at the `nearest` address, which is preferred for reads (CE5), unless it was tried or has failed
   * recently.
   */
  nearest(tried: ReadonlySet<string>, nowMs: number, candidates?: Candidates): Endpoint | undefined {
    const seed = this.#nearestSeed;
    if (seed === undefined) return undefined;
    const nodeId = this.#seedNodes.get(seed.key);
    const endpoint = (nodeId === undefined ? undefined : this.#nodes.get(nodeId)) ?? seed;
    return tried.has(endpoint.key) || this.isCoolingDown(endpoint, nowMs, candidates) ? undefined : endpoint;
  }

  /** Returns the best endpoint that is not in `tried`, or `undefined` if all were tried. */
  choose(tried: ReadonlySet<string>, nowMs: number, candidates: Candidates = "responsive"): Endpoint | undefined {
    const leader = this.#leader === undefined ? undefined : this.#nodes.get(this.#leader);
    if (leader !== undefined && !tried.has(leader.key) && !this.isCoolingDown(leader, nowMs, candidates)) return leader;
    let best: Endpoint | undefined;
    let bestRank = Number.POSITIVE_INFINITY;
    for (const endpoint of this.#candidates(nowMs, candidates)) {
      if (tried.has(endpoint.key)) continue;
      const rank = this.#rank(endpoint, nowMs, candidates);
      if (rank >= bestRank) continue;
      best = endpoint;
      bestRank = rank;
    }
    return best;
  }

  hasUntried(tried: ReadonlySet<string>, nowMs: number, candidates: Candidates = "responsive"): boolean {
    for (const endpoint of this.#candidates(nowMs, candidates)) if (!tried.has(endpoint.key)) return true;
    return false;
  }

  /**
   * Returns the endpoints that a call may use. Unresponsive nodes are left out while there are others, because an
   * attempt there costs a whole timeout (CE3).
   */
  #candidates(nowMs: number, candidates: Candidates): readonly Endpoint[] {
    if (this.#fullLeader !== undefined && nowMs < this.#fullLeader.untilMs) return [this.#fullLeader.endpoint];
    const seeds = this.#seeds.filter((seed) => !this.#leadsToMember(seed));
    const endpoints = [...this.#nodes.values(), ...seeds];
    if (candidates === "all") return endpoints;
    const responsive = endpoints.filter((endpoint) => !this.#isUnresponsive(endpoint, nowMs, candidates));
    return responsive.length > 0 ? responsive : endpoints;
  }

  #silences(candidates: Candidates | undefined): ReadonlyMap<string, number> {
    return candidates === "servingAlone" ? this.#silentAloneUntilMs : this.#unresponsiveUntilMs;
  }

  #isUnresponsive(endpoint: Endpoint, nowMs: number, candidates?: Candidates): boolean {
    const silences = this.#silences(candidates);
    if (silences.size === 0) return false;
    const nodeId = this.nodeIdOf(endpoint);
    const untilMs = silences.get(nodeId === undefined ? endpoint.key : keyOfNode(nodeId));
    return untilMs !== undefined && nowMs < untilMs;
  }

  /**
   * Whether this address from the ticket belongs to a known member: the member answered there, or lists it as its own.
   */
  #leadsToMember(seed: Endpoint): boolean {
    const nodeId = this.#seedNodes.get(seed.key);
    const member = nodeId === undefined ? undefined : this.#nodes.get(nodeId);
    // A member without addresses can be dialed only at the ticket's address, so that address stays a candidate. It is
    // dropped while the member is connected, because a call must not be offered the same node twice (CE1).
    if (member?.node !== undefined && (member.addresses.length > 0 || this.#connected.has(member.node.nodeId))) {
      return true;
    }
    return [...this.#nodes.values()].some((node) => node.addresses.includes(seed.key));
  }

  /**
   * Ranks an endpoint; lower is better. Connected nodes come first, and recently failed ones last, by the end of their
   * cool-down.
   */
  #rank(endpoint: Endpoint, nowMs: number, candidates?: Candidates): number {
    if (this.isCoolingDown(endpoint, nowMs, candidates)) return 2 + (this.#coolDowns.get(endpoint.key)?.untilMs ?? 0);
    const nodeId = this.nodeIdOf(endpoint);
    if (nodeId === undefined || !this.#connected.has(nodeId)) return endpoint.node === undefined ? 2 : 1;
    // The connection to a frozen node stays open for seconds, and each return to it would cost a whole timeout. This
    // rank is at most 0, because the time in which the node was skipped is over.
    return (this.#silences(candidates).get(keyOfNode(nodeId)) ?? -Infinity) - nowMs;
  }

  #knows(record: NodeRecord): boolean {
    const known = this.#nodes.get(record.nodeId);
    return (
      known?.node?.peerId === record.peerId &&
      known.addresses.length === record.addresses.length &&
      known.addresses.every((address, position) => address === record.addresses[position])
    );
  }

  #isKnownKey(key: string): boolean {
    return this.#seeds.some((seed) => seed.key === key) || [...this.#nodes.values()].some((node) => node.key === key);
  }
}

function keyOfNode(nodeId: NodeId): string {
  return `node ${nodeId}`;
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const shuffledItems = [...items];
  for (let last = shuffledItems.length - 1; last > 0; last -= 1) {
    const chosen = random.below(last + 1);
    const left = shuffledItems[last];
    const right = shuffledItems[chosen];
    if (left === undefined || right === undefined) continue;
    shuffledItems[last] = right;
    shuffledItems[chosen] = left;
  }
  return shuffledItems;
}
