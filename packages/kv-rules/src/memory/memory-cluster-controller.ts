import {
  limits,
  type AddLearnerOptions,
  type CallOptions,
  type ChangeMembershipOptions,
  type ClusterController,
  type PromoteLearnerOptions,
} from "@aspenjs/kv";
import {
  findNodeRecord,
  LOG_ID_ZERO,
  memberIds,
  membershipOf,
  type ClusterState,
  type LatencySummary,
  type LeaderInfo,
  type LogId,
  type LogIndex,
  type Membership,
  type NodeId,
  type NodeMetrics,
  type NodeRecord,
  type PeerMetrics,
  type Term,
} from "@aspenjs/ports";
import {
  assertNodeRecord,
  membershipProblem,
  requireMember,
  requireVoter,
  withLearner,
  withoutNode,
  withPromoted,
  withVoters,
} from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, keepUnproxied, throwIfAborted } from "@aspenjs/runtime/internal";

/** The id of an in-memory cluster, and how far its nodes lag. */
export interface MemoryClusterOptions {
  readonly clusterId?: string;
  /** How many entries a node pretends to be behind the leader; 0 for every node by default. */
  readonly lagEntries?: (nodeId: NodeId) => number;
}

/**
 * Creates a simulated cluster, for testing programs that manage clusters. Its nodes are only records, and a change
 * commits within the call that asks for it. The leader answers every call, and is the voter with the lowest id until
 * leadership is transferred. The cluster starts without members, so call `init` first.
 */
export function createMemoryClusterController(options: MemoryClusterOptions = {}): ClusterController {
  return new MemoryClusterController(options);
}

/** The state of the simulated cluster after `init`. It is replaced as a whole, and never changed in place. */
interface Agreement {
  readonly term: Term;
  readonly leader: NodeId;
  readonly lastIndex: LogIndex;
  readonly membership: Membership;
  readonly membershipLogId: LogId;
  readonly snapshotLogId: LogId;
}

const NO_LATENCY: LatencySummary = { count: 0, p50Ms: 0, p99Ms: 0, maxMs: 0 };

class MemoryClusterController implements ClusterController {
  static {
    keepUnproxied(this.prototype);
  }

  readonly #clusterId: string;
  readonly #lagEntries: (nodeId: NodeId) => number;
  #agreement: Agreement | undefined;

  constructor({ clusterId, lagEntries }: MemoryClusterOptions) {
    this.#clusterId = clusterId ?? "memory";
    this.#lagEntries = lagEntries ?? (() => 0);
  }

  async init(members: readonly NodeRecord[], options?: CallOptions): Promise<ClusterState> {
    throwIfAborted(options?.signal);
    if (this.#agreement !== undefined) throw new AspenError("already_initialized", "the cluster has members already");
    for (const member of members) assertNodeRecord(member);
    if (members.length > limits.peersMax) {
      throw new AspenError("invalid_request", `a cluster has at most ${limits.peersMax} members`, {
        details: { size: members.length, max: limits.peersMax },
      });
    }
    const ids = members.map((member) => member.nodeId);
    const membership = membershipOf(ids, [], members.map(copyOf));
    const problem = membershipProblem(membership);
    if (problem !== undefined) throw new AspenError("invalid_request", problem);
    const membershipLogId: LogId = { term: 1, index: 1 };
    const leader = lowestVoter(membership);
    // The second entry is the leader's blank one, which commits the first.
    this.#agreement = { term: 1, leader, lastIndex: 2, membership, membershipLogId, snapshotLogId: LOG_ID_ZERO };
    return this.#state(this.#agreement);
  }

  async addLearner(node: NodeRecord, options?: AddLearnerOptions): Promise<ClusterState> {
    const present = this.#required(options);
    assertNodeRecord(node);
    const state = this.#commit(present, withLearner(present.membership, copyOf(node)));
    if (options?.waitForCatchUp === true && this.#lagEntries(node.nodeId) > limits.promotionLagEntriesMax) {
      throw new AspenError("timeout", `node ${node.nodeId} is a learner now and has not caught up`);
    }
    return state;
  }

  async promoteLearner(nodeId: NodeId, options?: PromoteLearnerOptions): Promise<ClusterState> {
    const present = this.#required(options);
    const next = withPromoted(present.membership, nodeId, options?.replace);
    const lag = this.#lagEntries(nodeId);
    if (options?.force !== true && lag > limits.promotionLagEntriesMax) {
      throw new AspenError("conflict", `node ${nodeId} is ${lag} entries behind`, {
        retryable: true,
        details: { lag, max: limits.promotionLagEntriesMax },
      });
    }
    return this.#commit(present, next);
  }

  async changeMembership(voters: readonly NodeId[], options?: ChangeMembershipOptions): Promise<ClusterState> {
    const present = this.#required(options);
    const isRetaining = options?.retainRemovedAsLearners === true;
    return this.#commit(present, withVoters(present.membership, voters, isRetaining));
  }

  async removeNode(nodeId: NodeId, options?: CallOptions): Promise<ClusterState> {
    const present = this.#required(options);
    return this.#commit(present, withoutNode(present.membership, nodeId));
  }

  async transferLeadership(nodeId?: NodeId, options?: CallOptions): Promise<NodeId> {
    const present = this.#required(options);
    if (nodeId !== undefined) requireVoter(present.membership, nodeId);
    const others = present.membership.voters.filter((voter) => voter !== present.leader);
    const successor = nodeId ?? others[0] ?? present.leader;
    if (successor !== present.leader) this.#agreement = underLeader(present, successor);
    return successor;
  }

  async currentState(options?: CallOptions): Promise<ClusterState> {
    return this.#state(this.#required(options));
  }

  async getMetrics(options?: CallOptions): Promise<NodeMetrics> {
    const present = this.#required(options);
    const { term, leader, lastIndex, membership, snapshotLogId } = present;
    const others = memberIds(membership).filter((nodeId) => nodeId !== leader);
    return {
      nodeId: leader,
      role: "leader",
      term,
      vote: leader,
      leader,
      lastLogId: { term, index: lastIndex },
      committedIndex: lastIndex,
      appliedIndex: lastIndex,
      snapshotLogId,
      purgedLogId: LOG_ID_ZERO,
      peers: others.map((nodeId) => this.#peerMetrics(nodeId, lastIndex)),
      quorumAckAgeMs: 0,
      proposalsInFlight: 0,
      readsWaiting: 0,
      applyLatency: NO_LATENCY,
      logWriteLatency: NO_LATENCY,
    };
  }

  async triggerSnapshot(options?: CallOptions): Promise<LogId> {
    const present = this.#required(options);
    const snapshotLogId: LogId = { term: present.term, index: present.lastIndex };
    this.#agreement = { ...present, snapshotLogId };
    return snapshotLogId;
  }

  async getLeader(options?: CallOptions): Promise<LeaderInfo | undefined> {
    const { leader, membership } = this.#required(options);
    requireMember(membership, leader);
    return { nodeId: leader, addresses: findNodeRecord(membership, leader)?.addresses ?? [] };
  }

  #required(options: CallOptions | undefined): Agreement {
    throwIfAborted(options?.signal);
    if (this.#agreement === undefined) throw new AspenError("not_initialized", "init was never called");
    return this.#agreement;
  }

  /** Commits a new membership at once. If that removes the leader, the voter with the lowest id leads afterwards. */
  #commit(present: Agreement, membership: Membership): ClusterState {
    const problem = membershipProblem(membership);
    assert(problem === undefined, problem ?? "");
    const isSameVoters = membership.voters.join() === present.membership.voters.join();
    // A change of the voters takes two log entries: the joint membership, and the one that ends it.
    const lastIndex = present.lastIndex + (isSameVoters ? 1 : 2);
    const membershipLogId = { term: present.term, index: lastIndex };
    const changed = { ...present, lastIndex, membership, membershipLogId };
    const isLeaderGone = !membership.voters.includes(present.leader);
    this.#agreement = isLeaderGone ? underLeader(changed, lowestVoter(membership)) : changed;
    return this.#state(this.#agreement);
  }

  #state({ term, leader, membership, membershipLogId }: Agreement): ClusterState {
    return { clusterId: this.#clusterId, term, leader, membership, membershipLogId };
  }

  #peerMetrics(nodeId: NodeId, lastIndex: LogIndex): PeerMetrics {
    const matchIndex = Math.max(0, lastIndex - this.#lagEntries(nodeId));
    return { nodeId, matchIndex, replication: "replicate", lastContactMs: 0 };
  }
}

/** Returns the state under a new leader, which begins the next term with a blank entry. */
function underLeader(present: Agreement, leader: NodeId): Agreement {
  return { ...present, leader, term: present.term + 1, lastIndex: present.lastIndex + 1 };
}

function lowestVoter(membership: Membership): NodeId {
  const voter = membership.voters[0];
  assert(voter !== undefined, "a membership has a voter");
  return voter;
}

function copyOf(record: NodeRecord): NodeRecord {
  return { ...record, addresses: [...record.addresses] };
}
