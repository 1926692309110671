import { BLOBS_PROTOCOL } from "@aspenjs/blobs/internal";
import { ANNOUNCEMENT_PROTOCOL } from "@aspenjs/discovery";
import { DOCUMENTS_PROTOCOL, PRESENCE_PROTOCOL } from "@aspenjs/docs-crdt";
import {
  findNodeRecord,
  MEMBERSHIP_EMPTY,
  type Membership,
  type NodeId,
  type NodeRecord,
  type PeerAddress,
  type PeerGate,
  type PeerId,
  type Transport,
} from "@aspenjs/ports";
import { isWebSocketAddress, selectAddresses } from "@aspenjs/ports/internal";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import type { RaftPeers } from "@aspenjs/raft";
import { RELAY_PROTOCOL, RELAYED_PROTOCOL } from "@aspenjs/transport/internal";
import { limits } from "../../limits.ts";

/**
 * Knows which node each connected peer is, and which protocols it may use. It knows the members from consensus, and
 * other peers from their proof of the cluster secret. The transport asks it about every frame, consensus about every
 * sender.
 *
 * Invariants
 * KP1  A node id belongs to the peer id that the membership records. A proof of the secret does not change that.
 * KP2  Members and admitted peers may use the consensus protocol, since this node's membership may be out of date. A
 *      new learner knows no members. A node that lags may not know the current leader, or only that it left once, and
 *      can learn about it only from that leader. A former member can do no harm: nodes that hear from a leader grant no
 *      pre-vote. Members that left with the latest change need no proof, so that they can learn of the change.
 */
export class PeerDirectory implements RaftPeers, PeerGate {
  /**
   * Whether the addresses that nodes announce are known to be reachable. If not, tickets also list the addresses
   * recorded in the membership, where an operator may have entered a forwarded port.
   * @internal
   */
  trustsAnnouncements = false;
  /**
   * The peers that are too old, or may be. Consensus finds no ids for them, so it neither sends to them nor hears them.
   * @internal
   */
  readonly excluded = new Set<PeerId>();
  #membership: Membership = MEMBERSHIP_EMPTY;
  #nodeIds = new Map<PeerId, NodeId>();
  /** Addresses from the node registry, which may be newer than those of the membership. */
  #latestAddresses: ReadonlyMap<PeerId, readonly string[]> = new Map();
  /**
   * The addresses that connected nodes have reported for themselves. The node registry gets them a few seconds later.
   */
  readonly #describedAddresses = new Map<PeerId, readonly string[]>();
  readonly #admitted = new Map<PeerId, NodeId>();
  /** Clients that have shown a valid ticket. */
  readonly #greeted = new Set<PeerId>();
  /** Peers outside of the cluster that have proved that they may read a document. */
  readonly #documentReaders = new Set<PeerId>();
  /** The members that the latest membership change has removed. */
  #leaving = new Map<PeerId, NodeId>();

  get membership(): Membership {
    return this.#membership;
  }

  update(membership: Membership): void {
    const before = this.#membership.nodes;
    const staying = new Set(membership.nodes.map(({ peerId }) => peerId));
    this.#leaving = new Map(
      before.filter(({ peerId }) => !staying.has(peerId)).map(({ peerId, nodeId }) => [peerId, nodeId]),
    );
    this.#membership = membership;
    this.#nodeIds = new Map(membership.nodes.map(({ peerId, nodeId }) => [peerId, nodeId]));
  }

  /**
   * Records that the peer has proved the secret and claims this node id.
   * @returns the reason if the claim is rejected
   */
  admit(peerId: PeerId, nodeId: NodeId): string | undefined {
    const record = findNodeRecord(this.#membership, nodeId);
    if (record !== undefined && record.peerId !== peerId) return `node ${nodeId} belongs to another peer id`;
    const known = this.#nodeIds.get(peerId);
    if (known !== undefined && known !== nodeId) return `this peer id belongs to node ${known}`;
    this.#admitted.set(peerId, nodeId);
    return undefined;
  }

  /** Call it when the peer has shown a valid ticket. */
  noteGreeted(peerId: PeerId): void {
    this.#greeted.add(peerId);
  }

  /** Call it when the peer has proved that it may read a document. */
  noteDocumentReader(peerId: PeerId): void {
    this.#documentReaders.add(peerId);
  }

  /** Call it when the connection has ended: on the next one the peer has to authenticate itself again. */
  forget(peerId: PeerId): void {
    this.#admitted.delete(peerId);
    this.#describedAddresses.delete(peerId);
    this.#greeted.delete(peerId);
    this.#documentReaders.delete(peerId);
  }

  isAdmitted(peerId: PeerId): boolean {
    return this.#admitted.has(peerId);
  }

  isMember(peerId: PeerId): boolean {
    return this.#nodeIds.has(peerId);
  }

  /** Whether the peer is a member, was removed by the latest membership change, or has proved the secret. */
  isNode(peerId: PeerId): boolean {
    return this.isMember(peerId) || this.#leaving.has(peerId) || this.isAdmitted(peerId);
  }

  nodeIdOf(peerId: PeerId): NodeId | undefined {
    if (this.#isExcluded(peerId)) return undefined;
    return this.#nodeIds.get(peerId) ?? this.#leaving.get(peerId) ?? this.#admitted.get(peerId);
  }

  /**
   * Returns the peer id of a node. It also finds non-members that have proved the secret, so that a node that knows no
   * membership yet can answer them (KP2).
   */
  peerIdOf(nodeId: NodeId): PeerId | undefined {
    const record = findNodeRecord(this.#membership, nodeId);
    if (record !== undefined) return this.#isExcluded(record.peerId) ? undefined : record.peerId;
    for (const [peerId, known] of [...this.#leaving, ...this.#admitted]) if (known === nodeId) return peerId;
    return undefined;
  }

  #isExcluded(peerId: PeerId): boolean {
    return this.excluded.size > 0 && this.excluded.has(peerId);
  }

  /** Takes addresses from the node registry. @returns whether any of them has changed */
  noteAddresses(nodes: readonly PeerAddress[]): boolean {
    const before = this.#latestAddresses;
    this.#latestAddresses = new Map(nodes.map(({ peerId, addresses }) => [peerId, addresses]));
    return nodes.some(({ peerId, addresses }) => before.get(peerId)?.join("\n") !== addresses.join("\n"));
  }

  noteDescribed({ peerId, addresses }: PeerAddress): void {
    this.#describedAddresses.set(peerId, addresses);
  }

  /**
   * Returns the members with their newest addresses, for writing into a ticket. Voters come first, because a ticket has
   * room for only a few members, and an instance that has left stays listed as a learner for a while.
   */
  membersForTicket(own: Pick<Transport, "localPeerId" | "addresses">): readonly PeerAddress[] {
    const rank = ({ nodeId }: NodeRecord): number => Number(!this.#membership.voters.includes(nodeId));
    return this.members
      .toSorted((left, right) => rank(left) - rank(right))
      .map(({ peerId, addresses }) => {
        const described = peerId === own.localPeerId ? own.addresses : this.#describedAddresses.get(peerId);
        const current = described ?? this.#latestAddresses.get(peerId) ?? [];
        if (current.length === 0) return { peerId, addresses };
        const kept = this.trustsAnnouncements ? [] : addresses.filter((address) => !isWebSocketAddress(address));
        return { peerId, addresses: [...new Set([...current, ...kept])] };
      });
  }

  /** The members, with their latest addresses. */
  get members(): readonly NodeRecord[] {
    return this.withLatestAddresses(this.#membership).nodes;
  }

  /**
   * Returns the membership with each node's addresses from the registry first, followed by the addresses in the
   * membership itself.
   */
  withLatestAddresses(membership: Membership): Membership {
    const nodes = membership.nodes.map((record) => {
      const latest = this.#latestAddresses.get(record.peerId) ?? [];
      // A recorded WebSocket address may belong to a former proxy, which browsers must not dial. It is kept only if the
      // member has no newer address, or no other kind of recorded address.
      const direct = record.addresses.filter((address) => !isWebSocketAddress(address));
      const addresses = [...latest, ...(latest.length > 0 && direct.length > 0 ? direct : record.addresses)];
      return { ...record, addresses: selectAddresses(addresses) };
    });
    return { ...membership, nodes };
  }

  /** The members that this node keeps a connection to. */
  addressesOfOthers(nodeId: NodeId): readonly PeerAddress[] {
    return this.members
      .filter((record) => record.nodeId !== nodeId)
      .map(({ peerId, addresses }) => ({ peerId, addresses }));
  }

  mayConnect(): boolean {
    // Clients connect before they show a ticket. `UnauthenticatedPeers` limits their number and time.
    return true;
  }

  heldBytesMax(peerId: PeerId): number | undefined {
    const hasProved = this.#greeted.has(peerId) || this.#documentReaders.has(peerId);
    const isKnown = this.isMember(peerId) || this.isAdmitted(peerId) || hasProved;
    return isKnown ? undefined : limits.unauthenticatedBytesMax;
  }

  mayUse(peerId: PeerId, protocol: string): boolean {
    switch (protocol) {
      case PROTOCOL_IDS.admission:
      case PROTOCOL_IDS.client:
      // These two protocols are open to all, because each message carries its own proof that the peer may read the
      // document.
      case DOCUMENTS_PROTOCOL:
      case PRESENCE_PROTOCOL:
        return true;
      case PROTOCOL_IDS.watch:
      case PROTOCOL_IDS.log:
      case PROTOCOL_IDS.retiredLog:
      case PROTOCOL_IDS.values:
      case PROTOCOL_IDS.backup:
        return this.#greeted.has(peerId);
      case PROTOCOL_IDS.cluster:
        return this.isAdmitted(peerId);
      case BLOBS_PROTOCOL:
        return this.isNode(peerId) || this.#documentReaders.has(peerId);
      case PROTOCOL_IDS.raft:
      case PROTOCOL_IDS.snapshot:
      case PROTOCOL_IDS.space:
      case ANNOUNCEMENT_PROTOCOL:
      case RELAYED_PROTOCOL:
        return this.isNode(peerId);
      case RELAY_PROTOCOL:
        // Clients may use the relay too, because the leader may be reachable only through a relay.
        return this.isNode(peerId) || this.#greeted.has(peerId);
      default:
        return false;
    }
  }
}
