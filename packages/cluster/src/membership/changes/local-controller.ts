import {
  limits as apiLimits,
  type AddLearnerOptions,
  type CallOptions,
  type ChangeMembershipOptions,
  type ClusterController,
  type CommandResult,
  type NodeSoftware,
  type PromoteLearnerOptions,
} from "@aspenjs/kv";
import {
  findNodeRecord,
  isVoter,
  membershipOf,
  type ClusterState,
  type LeaderInfo,
  type LogId,
  type Membership,
  type NodeId,
  type NodeMetrics,
  type NodeRecord,
  type Transport,
} from "@aspenjs/ports";
import {
  assertNodeRecord,
  requireVoter,
  selectAddresses,
  withLearner,
  withoutNode,
  withPromoted,
  withVoters,
} from "@aspenjs/ports/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { InstanceRoster } from "../peers/instance-roster.ts";
import { assertRelaysStay } from "./needed-relays.ts";
import type { NodeIdentity } from "@aspenjs/data-directory";
import type { RaftNode } from "@aspenjs/raft";
import type { PeerClient } from "../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { NextApply } from "../../core/replication/next-apply.ts";
import type { WriteLevelKeeper } from "../../core/replication/write-level-keeper.ts";
import type { NodeConfig } from "../../foundation/node-config.ts";
import { limits } from "../../limits.ts";
import { waitUntil, withinDeadline } from "../../tasks/waiting.ts";
import type { BootstrapAgreement } from "../bootstrap/bootstrap-agreement.ts";
import { storesFoundingIdAtOnce, type FoundingId } from "../bootstrap/founding-id.ts";
import type { MemberContent } from "./member-content.ts";
import { assertPromotable } from "./promotion.ts";

export interface LocalControllerDeps {
  readonly raft: RaftNode<CommandResult>;
  readonly peers: Pick<PeerClient, "identify" | "prepareMember">;
  readonly directory: Pick<PeerDirectory, "withLatestAddresses">;
  readonly identity: NodeIdentity;
  readonly nextApply: Pick<NextApply, "wait">;
  readonly clock: Clock;
  readonly config: NodeConfig;
  readonly content: Pick<MemberContent, "prepare">;
  readonly agreement: BootstrapAgreement;
  readonly foundingId: Pick<FoundingId, "ensure">;
  readonly software?: NodeSoftware | undefined;
  readonly writeLevel: Pick<WriteLevelKeeper, "checkNewMember">;
  readonly roster: Pick<InstanceRoster, "isPermanentLearner">;
  readonly transport?: Pick<Transport, "addresses">;
}

/**
 * Changes and describes the cluster from one of its nodes. Only the leader can change the membership; other nodes
 * reject with `not_leader` and name it. Consensus makes each change safe. This class first checks whether the nodes
 * that a change names can be reached, belong to this cluster, and have caught up with the log and the content.
 */
export class LocalController implements ClusterController {
  readonly #deps: LocalControllerDeps;
  #lastChangeMs = Number.NEGATIVE_INFINITY;

  constructor(deps: LocalControllerDeps) {
    this.#deps = deps;
  }

  /** Bootstraps a cluster of these members. @param voterCount how many of them vote; the rest become learners */
  init(members: readonly NodeRecord[], options: CallOptions = {}, voterCount = members.length): Promise<ClusterState> {
    return this.#bounded("founding the cluster", options, () => this.#init(members, options, voterCount));
  }

  addLearner(node: NodeRecord, options: AddLearnerOptions = {}): Promise<ClusterState> {
    const what = options.waitForCatchUp === true ? "adding a learner that catches up" : "adding a learner";
    return this.#bounded(what, options, () => this.#addLearner(node, options));
  }

  promoteLearner(nodeId: NodeId, options: PromoteLearnerOptions = {}): Promise<ClusterState> {
    return this.#bounded(`promoting node ${nodeId}`, options, () => this.#promoteLearner(nodeId, options));
  }

  changeMembership(voters: readonly NodeId[], options: ChangeMembershipOptions = {}): Promise<ClusterState> {
    return this.#bounded("changing the membership", options, async () => {
      const before = this.#membershipAsLeader().voters.join();
      await this.#changeWithContent(options, (latest) => {
        if (latest.voters.join() === before) {
          return withVoters(latest, voters, options.retainRemovedAsLearners === true);
        }
        throw new AspenError("conflict", "another call has changed the voters meanwhile", { retryable: true });
      });
      return this.currentState();
    });
  }

  /** As `changeMembership`, but it does not wait for large values and documents. Former voters stay as learners. */
  setVotersWithoutContent(voters: readonly NodeId[]): Promise<void> {
    return this.#bounded("changing the voters", {}, () => this.#change((latest) => withVoters(latest, voters, true)));
  }

  removeNode(nodeId: NodeId, options: CallOptions = {}): Promise<ClusterState> {
    return this.#bounded(`removing node ${nodeId}`, options, async () => {
      await this.#changeWithContent(options, (present) => withoutNode(present, nodeId));
      return this.currentState();
    });
  }

  transferLeadership(nodeId?: NodeId, options: CallOptions = {}): Promise<NodeId> {
    return this.#bounded("transferring leadership", options, async () => {
      const present = this.#membershipAsLeader();
      if (nodeId !== undefined) requireVoter(present, nodeId);
      if (nodeId === this.#deps.identity.nodeId) return nodeId;
      return this.#deps.raft.transferLeadership(nodeId);
    });
  }

  async currentState(): Promise<ClusterState> {
    this.#assertInitialized();
    const { view } = this.#deps.raft;
    return {
      clusterId: this.#deps.identity.clusterId,
      term: view.hardState.term,
      leader: view.leader,
      membership: this.#deps.directory.withLatestAddresses(view.membership.membership),
      membershipLogId: view.membership.logId,
    };
  }

  async getMetrics(): Promise<NodeMetrics> {
    return this.#deps.raft.metrics();
  }

  triggerSnapshot(options: CallOptions = {}): Promise<LogId> {
    return this.#bounded("taking a snapshot", options, async () => {
      this.#assertInitialized();
      return this.#deps.raft.takeSnapshot();
    });
  }

  async getLeader(): Promise<LeaderInfo | undefined> {
    const { leader, membership } = await this.currentState();
    if (leader === undefined) return undefined;
    return { nodeId: leader, addresses: findNodeRecord(membership, leader)?.addresses ?? [] };
  }

  #bounded<Value>(what: string, options: CallOptions, work: () => Promise<Value>): Promise<Value> {
    return withinDeadline(this.#deps.clock, options, what, work);
  }

  async #init(members: readonly NodeRecord[], options: CallOptions, voterCount: number): Promise<ClusterState> {
    const membership = this.#initialMembership(members);
    const { raft, peers, agreement, identity, nextApply } = this.#deps;
    const others = membership.nodes.filter((record) => record.nodeId !== identity.nodeId);
    // Check that all members respond before the first one agrees, because a node cannot simply take back its agreement
    // to a bootstrap.
    for (const record of others) await peers.identify(record);
    const refusal = await agreement.agree(membership);
    if (refusal !== undefined) throw new AspenError("already_initialized", refusal);
    for (const record of others) await peers.prepareMember(record, membership);
    agreement.assertAgreed(membership);
    await raft.bootstrap(membershipOf(membership.voters.slice(0, voterCount), membership.voters, members));
    // A lone initiator elects itself at once and then applies an entry, so waiting for that entry is faster than
    // polling.
    const applied = others.length === 0 ? () => nextApply.wait() : undefined;
    await this.#waitUntil(deadlineOf(options), "a leader is elected", () => raft.view.leader, applied);
    // The founding id is stored before `init` returns, so that a ticket that this node issues next names it. If another
    // node leads, that node stores the id.
    if (storesFoundingIdAtOnce(this.#deps.software)) {
      await this.#deps.foundingId.ensure().catch((error: unknown) => {
        if (!AspenError.isCode(error, "not_leader")) throw error;
      });
    }
    return this.currentState();
  }

  async #addLearner(node: NodeRecord, options: AddLearnerOptions): Promise<ClusterState> {
    assertNodeRecord(node);
    const present = this.#membershipAsLeader();
    const known = findNodeRecord(present, node.nodeId);
    const isPresent = known?.peerId === node.peerId && present.learners.includes(node.nodeId);
    if (!isPresent) {
      const { peers, roster } = this.#deps;
      await peers.prepareMember(node, withLearner(present, node), roster.isPermanentLearner(node.nodeId));
      const assertSupported = await this.#deps.writeLevel.checkNewMember(node);
      await this.#change((latest) => {
        assertSupported();
        return withLearner(this.#withOwnAddresses(latest), node);
      });
    }
    if (options.waitForCatchUp === true) await this.#waitForCatchUp(node.nodeId, options);
    return this.currentState();
  }

  /**
   * Fills in this node's addresses if the membership has none. That happens if it bootstrapped its cluster while it
   * listened nowhere, and new members need an address.
   */
  #withOwnAddresses(membership: Membership): Membership {
    const { identity, transport } = this.#deps;
    const addresses = selectAddresses(transport?.addresses ?? []);
    const isUnaddressed = (record: NodeRecord) => record.nodeId === identity.nodeId && record.addresses.length === 0;
    const nodes = membership.nodes.map((record) => (isUnaddressed(record) ? { ...record, addresses } : record));
    return { ...membership, nodes };
  }

  async #promoteLearner(nodeId: NodeId, options: PromoteLearnerOptions): Promise<ClusterState> {
    const promote = (present: Membership): Membership => withPromoted(present, nodeId, options.replace);
    const isForced = options.force === true;
    const before = this.#membershipAsLeader();
    this.#assertMayVote(before, promote(before));
    assertPromotable(this.#deps.raft.metrics(), promote(before), nodeId, {
      healthyWithinMs: this.#deps.config.electionMsMax,
      isForced,
    });
    if (!isForced) this.#assertCooledDown();
    await (isForced ? this.#change(promote) : this.#changeWithContent(options, promote));
    return this.currentState();
  }

  #initialMembership(members: readonly NodeRecord[]): Membership {
    if (this.#deps.raft.view.last.index > 0) {
      throw new AspenError("already_initialized", "this node belongs to a cluster already");
    }
    if (members.length === 0) throw new AspenError("invalid_request", "a cluster needs at least one member");
    for (const record of members) assertNodeRecord(record);
    const nodeIds = members.map((record) => record.nodeId);
    if (new Set(nodeIds).size !== nodeIds.length) throw new AspenError("invalid_request", "a node id is named twice");
    if (new Set(members.map((record) => record.peerId)).size !== members.length) {
      throw new AspenError("invalid_request", "two members share one peer id");
    }
    const { nodeId, peerId } = this.#deps.identity;
    if (members.find((record) => record.nodeId === nodeId)?.peerId !== peerId) {
      throw new AspenError("invalid_request", `the asked node (${nodeId}, ${peerId}) is not among the members`);
    }
    return membershipOf(nodeIds, [], members);
  }

  #assertInitialized(): void {
    if (this.#deps.raft.view.membership.membership.voters.length > 0) return;
    throw new AspenError("not_initialized", "this node belongs to no cluster yet");
  }

  #membershipAsLeader(): Membership {
    this.#assertInitialized();
    const { view } = this.#deps.raft;
    if (view.role === "leader") return view.membership.membership;
    if (view.leader === undefined) {
      throw new AspenError("unavailable", "no leader is known", { details: { outcome: "not_applied" } });
    }
    throw new AspenError("not_leader", `node ${view.leader} leads`, { details: { leader: view.leader } });
  }

  async #changeWithContent(options: CallOptions, next: (present: Membership) => Membership): Promise<void> {
    const before = this.#membershipAsLeader();
    this.#assertMayVote(before, next(before));
    // Use only 90 % of the deadline, so that the caller gets the error that says what is missing, and not a bare
    // timeout.
    await this.#deps.content.prepare(before, next(before), Math.ceil(0.9 * deadlineOf(options)));
    await this.#change(next);
  }

  /**
   * Applies the change to the membership at the moment of the proposal, so that it does not undo another change that
   * was made since the call began. A new leader can change the membership only after its first commit, and knows the
   * latest roster only when it has applied that entry, so this waits for it.
   */
  async #change(next: (present: Membership) => Membership): Promise<void> {
    // The change is computed once in advance, so that an invalid one is rejected before the wait.
    next(this.#membershipAsLeader());
    await this.#waitUntil(limits.clusterCallMs, "this leader commits its first entry", () => {
      const { leading, applied } = this.#deps.raft.view;
      return leading === undefined || applied >= leading.termStart ? true : undefined;
    });
    const before = this.#membershipAsLeader();
    const after = next(before);
    this.#assertMayVote(before, after);
    // Check the relays twice, with and without the addresses recorded in the membership, because those may be out of
    // date.
    const unaddressed = { ...after, nodes: after.nodes.map((node) => ({ ...node, addresses: [] })) };
    for (const known of [after, unaddressed]) assertRelaysStay(before, this.#deps.directory.withLatestAddresses(known));
    const { voters, learners, nodes } = after;
    await this.#deps.raft.changeMembership({ voters, learners, nodes });
    this.#lastChangeMs = this.#deps.clock.nowMs();
  }

  /** Rejects a vote for an instance with `voter: false`, even if an operator forces the change (MF11). */
  #assertMayVote(before: Membership, after: Membership): void {
    const nodeId = after.voters.find((id) => !before.voters.includes(id) && this.#deps.roster.isPermanentLearner(id));
    if (nodeId === undefined) return;
    const message = `node ${nodeId} runs with "voter: false" or "--no-voter"; restart it without that, or choose another node`;
    throw new AspenError("invalid_request", message, { details: { outcome: "not_applied" } });
  }

  #assertCooledDown(): void {
    const { membershipCooldownMs } = this.#deps.config;
    const sinceMs = this.#deps.clock.nowMs() - this.#lastChangeMs;
    if (sinceMs >= membershipCooldownMs) return;
    throw new AspenError("conflict", "the membership changed a short while ago", {
      retryable: true,
      details: { waitMs: Math.ceil(membershipCooldownMs - sinceMs) },
    });
  }

  /**
   * Waits for a condition. It fails early if Raft has stopped, because the condition can then no longer change.
   * @throws AspenError
   */
  #waitUntil<Value>(
    deadlineMs: number,
    what: string,
    condition: () => Value | undefined,
    nextChange?: () => Promise<void>,
  ): Promise<Value> {
    const check = (): Value | undefined => {
      const value = condition();
      if (value === undefined) this.#deps.raft.assertApplying();
      return value;
    };
    return waitUntil(this.#deps.clock, deadlineMs, what, check, nextChange);
  }

  async #waitForCatchUp(nodeId: NodeId, options: CallOptions): Promise<void> {
    await this.#waitUntil(deadlineOf(options), `node ${nodeId} catches up`, () => {
      const { view } = this.#deps.raft;
      const peer = view.leading?.peers.find((candidate) => candidate.nodeId === nodeId);
      if (view.role !== "leader" || isVoter(view.membership.membership, nodeId)) return true;
      return peer !== undefined && view.last.index - peer.matchIndex <= apiLimits.promotionLagEntriesMax
        ? true
        : undefined;
    });
  }
}

function deadlineOf(options: CallOptions): number {
  return options.deadlineMs ?? limits.callMsDefault;
}
