import { mustDecode } from "@aspenjs/codec/internal";
import { isJoint, type NodeId, type PeerId } from "@aspenjs/ports";
import type { RaftNode, RaftPeers } from "@aspenjs/raft";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { decodeStatus, encodeStatus, type Status } from "../wire/status.ts";
import { Admission, type AdmissionDeps } from "./admission.ts";
import { nodeIdOf, votersOf } from "./node-id.ts";

const PROTOCOL = "/aspen/replicate/status/1";

export interface PeerEntry {
  /** The address as the user wrote it, for use in messages. */
  readonly name: string;
  readonly address: string;
}

export interface GroupDeps extends AdmissionDeps {
  readonly peers: readonly PeerEntry[];
  readonly initialMembers: readonly PeerId[] | undefined;
  /** Stores the group's initial members. They are durable when the promise resolves. */
  readonly writeInitialMembers: (initialMembers: readonly PeerId[]) => Promise<void>;
  readonly stopped: AbortSignal;
  readonly onFailed: (error: unknown) => void;
}

/** One address of the option `peers`, with what the last attempts to connect to it have shown. */
interface Seat extends PeerEntry {
  /** The last node that has answered at this address. */
  answered?: PeerId;
  /** The last node that has proved the shared secret at this address. */
  peerId?: PeerId;
  error: AspenError | undefined;
}

/**
 * Turns a list of addresses into the members of Raft. Addresses alone cannot identify members: a node that has lost its
 * directory returns at the same address without its log and votes, and must neither vote as the old node nor
 * bootstrap a second group. So members are identified by their keys, under these rules:
 *
 * - A group is identified by its initial members, the nodes that bootstrapped it. A node takes part in only one group,
 *   ever, and stores the initial members before it accepts any Raft message.
 * - A node bootstraps a group only if all of its peers are new and have reached the same set of nodes. So one surviving
 *   member of a group prevents the bootstrap of a second group.
 * - A new node at the address of a member replaces that member, by a change that a majority of the old members commits.
 */
export class Group implements RaftPeers {
  readonly #deps: GroupDeps;
  readonly #admission: Admission;
  readonly #seats: readonly Seat[];
  readonly #statuses = new Map<PeerId, Status>();
  /** The connected peers that belong to the same group. */
  readonly #nodeIds = new Map<PeerId, NodeId>();
  #initialMembers: readonly PeerId[] | undefined;
  #step: Promise<void> | undefined;
  isStarting = true;

  constructor(deps: GroupDeps) {
    this.#deps = deps;
    this.#admission = new Admission(deps);
    this.#seats = deps.peers.map((peer) => ({ ...peer, error: new AspenError("unavailable", "no answer yet") }));
    this.#initialMembers = deps.initialMembers;
    deps.transport.handle(PROTOCOL, {
      onRequest: async ({ peerId, body }) => {
        this.#noteStatus(peerId, body);
        return encodeStatus(this.#status());
      },
    });
    deps.transport.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") return;
      this.#statuses.delete(peerId);
      // The id of a peer at a configured address is kept, because Raft still asks for the id of a member that has just
      // disconnected.
      if (!this.#seats.some((seat) => seat.peerId === peerId)) this.#nodeIds.delete(peerId);
    });
  }

  nodeIdOf(peerId: PeerId): NodeId | undefined {
    return this.#nodeIds.get(peerId);
  }

  peerIdOf(nodeId: NodeId): PeerId | undefined {
    for (const [peerId, id] of this.#nodeIds) if (id === nodeId && this.#statuses.has(peerId)) return peerId;
    return undefined;
  }

  start(raft: RaftNode<undefined>): void {
    for (const seat of this.#seats) this.#poll(seat, raft).catch(this.#deps.onFailed);
    this.#advance(raft);
  }

  /** Resolves when nothing is being written to the directory. Call it after Raft has stopped. */
  async stop(): Promise<void> {
    this.#admission.stop();
    await this.#step;
  }

  /** Returns a text for the user that says why this node is not usable yet. */
  obstacle(): string {
    const problems = this.#seats.flatMap((seat) => {
      const problem = this.#problemOf(seat);
      return problem === undefined ? [] : [`${seat.name} ${problem}`];
    });
    return [...problems, this.#need()].join(". ");
  }

  #need(): string {
    const initialMembers =
      this.#initialMembers ?? [...this.#statuses.values()].find(({ hasGroup }) => hasGroup)?.peerIds;
    if (initialMembers === undefined) return "The first start needs all nodes, with the same peers and secret";
    if (initialMembers.includes(this.#deps.transport.localPeerId)) {
      return "A majority of the nodes must run, with their directories";
    }
    return (
      "This node is not a founder. To take the place of a node that lost its directory, it must listen at that node's " +
      "address, and the other nodes must run, a majority of them with their directories"
    );
  }

  #problemOf({ peerId, error }: Seat): string | undefined {
    if (error?.code === "unauthorized") return "has another secret";
    if (error?.code === "unsupported" || error?.code === "forbidden") return "is not a node of replicate";
    if (error !== undefined) return `cannot be reached (${error.message})`;
    const status = peerId === undefined ? undefined : this.#statuses.get(peerId);
    const own = this.#status().peerIds;
    if (status === undefined) return undefined;
    if (status.peerIds.length === 0) return own.length === 0 ? undefined : "has not reached all of its peers";
    if (own.length === 0 || isSame(status.peerIds, own)) return undefined;
    return status.hasGroup ? "belongs to another group" : "has other peers";
  }

  async #poll(seat: Seat, raft: RaftNode<undefined>): Promise<void> {
    const { transport, clock, stopped } = this.#deps;
    while (!stopped.aborted && seat.peerId !== transport.localPeerId) {
      try {
        await this.#visit(seat);
        seat.error = undefined;
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        // An address is recognized as this node's own only by the key that answers there, because a host name or a
        // forwarded port may lead to this node too.
        if (error.details["isOwnAddress"] === true) seat.peerId = transport.localPeerId;
        seat.error = seat.peerId === transport.localPeerId ? undefined : error;
      }
      this.#advance(raft);
      await sleep(clock, this.isStarting ? limits.startingRoundMs : limits.runningRoundMs, stopped);
    }
  }

  async #visit(seat: Seat): Promise<void> {
    const { transport, gate, stopped } = this.#deps;
    const options = { deadlineMs: limits.attemptMs, signal: stopped };
    // An existing connection is reused. A new one would replace the one that the peer has dialled, and the peer would
    // then dial again.
    if (seat.answered === undefined || !transport.connectedPeers.includes(seat.answered)) {
      seat.answered = await transport.connect(seat.address, options);
    }
    const peerId = seat.answered;
    if (seat.error !== undefined || !gate.admitted.has(peerId)) await this.#admission.prove(peerId);
    const status = await transport.request(peerId, PROTOCOL, encodeStatus(this.#status()), options);
    if (seat.peerId !== peerId) {
      if (seat.peerId !== undefined && !this.#statuses.has(seat.peerId)) this.#nodeIds.delete(seat.peerId);
      seat.peerId = peerId;
    }
    this.#noteStatus(peerId, status);
  }

  #noteStatus(peerId: PeerId, bytes: Uint8Array): void {
    const status = mustDecode(decodeStatus, bytes, "unsupported", "the peer's status cannot be read");
    this.#statuses.set(peerId, status);
    if (status.hasGroup && this.#initialMembers !== undefined && isSame(status.peerIds, this.#initialMembers)) {
      if (!this.#nodeIds.has(peerId)) this.#nodeIds.set(peerId, nodeIdOf(peerId));
    }
  }

  #status(): Status {
    return { hasGroup: this.#initialMembers !== undefined, peerIds: this.#initialMembers ?? this.#seated() ?? [] };
  }

  /**
   * Returns the sorted ids of this node and of the nodes at all configured addresses, or `undefined` until each address
   * has been reached.
   */
  #seated(): readonly PeerId[] | undefined {
    const peerIds = this.#seats.flatMap(({ peerId }) => peerId ?? []);
    if (peerIds.length < this.#seats.length) return undefined;
    return [...new Set([this.#deps.transport.localPeerId, ...peerIds])].sort();
  }

  #advance(raft: RaftNode<undefined>): void {
    if (this.#deps.stopped.aborted) return;
    this.#step ??= this.#takeStep(raft)
      .catch(this.#deps.onFailed)
      .finally(() => (this.#step = undefined));
  }

  async #takeStep(raft: RaftNode<undefined>): Promise<void> {
    if (this.isStarting) this.#assertPeersFit();
    if (this.#initialMembers === undefined) {
      const initialMembers = this.#chooseInitialMembers();
      if (initialMembers === undefined) return;
      await this.#deps.writeInitialMembers(initialMembers);
      this.#initialMembers = initialMembers;
    }
    const { last, hardState, role } = raft.view;
    if (last.index === 0 && hardState.term === 0 && this.#initialMembers.includes(this.#deps.transport.localPeerId)) {
      // Every initial member writes the same first log entry. Raft rejects that if a leader has already reached this
      // node, which is harmless.
      await raft.bootstrap({ ...votersOf(this.#initialMembers), outgoingVoters: [] }).catch(ignoreRefusal);
    } else if (role === "leader") await this.#replaceLostMembers(raft);
  }

  #assertPeersFit(): void {
    const refusing = this.#seats.filter(({ error }) => error?.code === "unauthorized").map(({ name }) => name);
    const others = this.#seats.filter(({ peerId }) => peerId !== this.#deps.transport.localPeerId);
    // The start fails only if most peers have another secret, so that one misconfigured node cannot end the start of
    // the others.
    if (refusing.length > others.length / 2) {
      const message = `the secret differs from that of ${refusing.join(" and ")}: give all nodes the same secret`;
      throw new AspenError("unauthorized", message);
    }
    const [first] = this.#seats;
    if (
      this.#initialMembers === undefined &&
      others.length === 0 &&
      /^\/dns\w*\/(?!localhost\/)/.test(first?.address ?? "")
    ) {
      throw sharedNameError(first?.name);
    }
    for (const seat of this.#seats) {
      if (seat.error?.details["isOwnAddress"] === false) {
        const message = `${seat.name} and this node have copies of one directory: give each a directory of its own`;
        throw new AspenError("invalid_request", message);
      }
      const twin = this.#seats.find(({ peerId }) => peerId !== undefined && peerId === seat.peerId);
      if (twin === undefined || twin === seat) continue;
      const message = `${twin.name} and ${seat.name} in peers are the same node, or have copies of one directory`;
      throw new AspenError("invalid_request", `${message}: list each node once, and give each a directory of its own`);
    }
  }

  #chooseInitialMembers(): readonly PeerId[] | undefined {
    const { localPeerId } = this.#deps.transport;
    const seated = this.#seated();
    const statuses = this.#seats
      .filter(({ peerId }) => peerId !== localPeerId)
      .map(({ peerId }) => (peerId === undefined ? undefined : this.#statuses.get(peerId)));
    const groups = statuses.flatMap((status) => (status?.hasGroup === true ? [status.peerIds] : []));
    const [initialMembers] = groups;
    if (initialMembers === undefined) {
      return seated !== undefined && statuses.every((status) => isSame(status?.peerIds ?? [], seated))
        ? seated
        : undefined;
    }
    // This node must fit into the existing group by size. The count may be one too high while an address has not
    // answered, because that address may turn out to be this node's own.
    const size = statuses.length + 1;
    const isSizeKnown = seated !== undefined || statuses.length < this.#seats.length;
    const mayFit = initialMembers.length === size || (!isSizeKnown && initialMembers.length === size - 1);
    if (!mayFit || !groups.every((other) => isSame(other, initialMembers))) {
      const problem = `peers leads to a group of ${initialMembers.length} nodes, and does not match it`;
      throw new AspenError(
        "invalid_request",
        `${problem}: use the peers of its other nodes. A group cannot grow or shrink`,
      );
    }
    return initialMembers.length === size ? initialMembers : undefined;
  }

  /**
   * On the leader, replaces each lost member with the new node that answers at its address. The new node can be a voter
   * at once, because it has an id of its own, and the old members must commit the change as well.
   */
  async #replaceLostMembers(raft: RaftNode<undefined>): Promise<void> {
    const { membership } = raft.view.membership;
    const members = membership.nodes.map(({ peerId }) => peerId).sort();
    const seated = this.#seated();
    if (seated?.length !== members.length || isSame(seated, members) || isJoint(membership)) return;
    const isThere = (peerId: PeerId) => this.#nodeIds.has(peerId) && this.#statuses.has(peerId);
    const isLost = members.every((peerId) => seated.includes(peerId) || !isThere(peerId));
    const isFound = seated.every((peerId) => members.includes(peerId) || isThere(peerId));
    if (isLost && isFound) await raft.changeMembership(votersOf(seated)).catch(ignoreRefusal);
  }
}

/**
 * Returns the error for a peer whose host name may resolve to several instances of a service. Each instance would find
 * itself, or an arbitrary other one, under that name.
 */
export function sharedNameError(name: string | undefined): AspenError {
  const remedy = "list each node by an address of its own, or give only the directory to run alone";
  return new AspenError("invalid_request", `${name} in peers may stand for several nodes: ${remedy}`);
}

/**
 * Ignores the error with which Raft rejects a membership change, because the next poll of the peers tries again.
 */
function ignoreRefusal(error: unknown): void {
  if (!(error instanceof AspenError)) throw error;
}

function isSame(left: readonly PeerId[], right: readonly PeerId[]): boolean {
  return left.length === right.length && left.every((peerId, position) => peerId === right[position]);
}
