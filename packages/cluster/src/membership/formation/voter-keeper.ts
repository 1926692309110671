import { findNodeRecord, memberIds, type NodeId, type NodeRecord } from "@aspenjs/ports";
import { notMemberError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import type { LocalController } from "../changes/local-controller.ts";
import type { PeerRecords } from "../peers/peer-records.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import { storesFoundingIdAtOnce, type FoundingId } from "../bootstrap/founding-id.ts";
import { timing } from "./timing.ts";
import {
  AGREED,
  planChange,
  verdictOn,
  wait,
  type Announcement,
  type Member,
  type Verdict,
  type VoterChange,
} from "./voter-plan.ts";

export interface VoterKeeperDeps
  extends
    Needs<"nodeId" | "raft" | "state" | "transport" | "config" | "software" | "clock" | "logger">,
    Pick<PeerRecords, "roster"> {
  readonly controller: LocalController;
  readonly registry: Pick<RegistryKeeper, "absencesMs">;
  readonly foundingId: Pick<FoundingId, "ensure">;
}

interface Heard {
  readonly announcement: Announcement;
  readonly atMs: number;
  /** When the instance first announced this phase. */
  readonly sinceMs: number;
  /** Whether the leader's last response to the instance was that it may leave. */
  readonly isReleased: boolean;
}

/** Carries out `planChange` during one term of this node as the leader, one change at a time. */
export class VoterKeeper {
  readonly #deps: VoterKeeperDeps;
  readonly #term: LeaderTerm;
  readonly #startMs: number;
  readonly #heard = new Map<NodeId, Heard>();
  readonly #substitutes = new Map<NodeId, NodeId>();
  /**
   * How long members had been absent when this term began, until they connect. Raft counts silence only from the
   * election, and with frequent deploys no leader would last long enough to forget a departed instance.
   */
  readonly #earlierAbsencesMs: Map<NodeId, number>;
  #isBusy = false;
  #change: VoterChange | undefined;
  /** The last change that failed. It delays the next attempt, and its message is passed on to waiting instances. */
  #failure: (VoterChange & { readonly message: string; readonly atMs: number }) | undefined;

  constructor(deps: VoterKeeperDeps, term: LeaderTerm) {
    this.#deps = deps;
    this.#term = term;
    this.#startMs = deps.clock.nowMs();
    this.#earlierAbsencesMs = deps.registry.absencesMs();
    this.#repeat();
  }

  get isOver(): boolean {
    return this.#term.isOver;
  }

  /**
   * Answers the announcement of an instance, and adds it if it is not a member.
   * @throws AspenError `forbidden`: the instance was removed, or belongs to another cluster
   */
  async receive(announcement: Announcement): Promise<Verdict> {
    const { node, phase } = announcement;
    this.#earlierAbsencesMs.delete(node.nodeId);
    if (!this.#isMember(node)) return phase === "leaving" ? AGREED : this.#add(announcement);
    const before = this.#heard.get(node.nodeId);
    const atMs = this.#deps.clock.nowMs();
    const sinceMs = before?.announcement.phase === phase ? before.sinceMs : atMs;
    this.#heard.set(node.nodeId, { announcement, atMs, sinceMs, isReleased: false });
    void this.#step();
    const verdict = this.#verdictOn(announcement, atMs - sinceMs);
    const isReleased = phase === "leaving" && verdict.kind === "agreed";
    this.#heard.set(node.nodeId, { announcement, atMs, sinceMs, isReleased });
    return verdict;
  }

  /** Whether the roster and the instance disagree on `voter: false`. One that leaves does not tell its setting. */
  #isMarkOutdated({ node, phase, isPermanentLearner }: Announcement): boolean {
    return phase !== "leaving" && this.#deps.roster.isPermanentLearner(node.nodeId) !== (isPermanentLearner === true);
  }

  #updateMark({ node, isPermanentLearner }: Announcement): Promise<void> {
    return this.#deps.roster.setPermanentLearner(node.nodeId, isPermanentLearner === true);
  }

  #verdictOn(announcement: Announcement, askingMs: number): Verdict {
    const { phase } = announcement;
    const { nodeId } = announcement.node;
    const members = this.#members();
    const instance = members.find((member) => member.nodeId === nodeId);
    assert(instance !== undefined, "the leader knows each member");
    const isInvolved =
      this.#change?.promoted?.includes(nodeId) === true ||
      (phase === "leaving" && instance.isVoter && this.#change !== undefined);
    if (isInvolved || !this.#isCommitted) return wait("the members are being changed");
    const isRecorded =
      instance.isInstance && !this.#deps.roster.isInvited(nodeId) && !this.#isMarkOutdated(announcement);
    if (phase !== "leaving" && !isRecorded) return wait("the leader records this instance");
    const verdict = verdictOn(instance, members, askingMs);
    return verdict.kind === "wait" && this.#failure !== undefined
      ? wait(`${verdict.reason}: ${this.#failure.message}`)
      : verdict;
  }

  /**
   * Adds an instance as a learner. One that already has a log needs an invitation in the roster, which alone shows that
   * its log belongs to this cluster: other clusters may have the same secret and id.
   */
  async #add(announcement: Announcement): Promise<Verdict> {
    const { node, phase } = announcement;
    const { state, roster, controller, logger } = this.#deps;
    await state.freshen("linearizable");
    if (!this.#isMember(node)) {
      if (phase !== "empty" && !roster.isInvited(node.nodeId)) throw notMemberError();
      await roster.invite(node.nodeId);
      if (this.#isMarkOutdated(announcement)) await this.#updateMark(announcement);
      await controller.addLearner(node);
      logger.log("info", "an instance has joined", { member: node.nodeId });
    }
    return wait("this node is catching up");
  }

  #isMember({ nodeId, peerId }: NodeRecord): boolean {
    return findNodeRecord(this.#deps.raft.view.membership.membership, nodeId)?.peerId === peerId;
  }

  get #isCommitted(): boolean {
    const { membership, committed } = this.#deps.raft.view;
    return membership.logId.index <= committed && membership.membership.outgoingVoters.length === 0;
  }

  #repeat(): void {
    void this.#step();
    this.#term.setPoll(limits.promotionPollMs, () => this.#repeat());
  }

  async #step(): Promise<void> {
    const { clock, logger } = this.#deps;
    const isPausing = clock.nowMs() - (this.#failure?.atMs ?? -Infinity) < limits.formationPeriodMs;
    if (this.#isBusy || isPausing || !this.#isCommitted) return;
    this.#isBusy = true;
    try {
      await this.#record();
      this.#change = this.isOver ? undefined : planChange(this.#members());
      if (this.#change !== undefined) await this.#carryOut(this.#change);
      this.#failure = undefined;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      const level = error.message === this.#failure?.message ? "debug" : "info";
      logger.log(level, "the members cannot be changed yet", { ...this.#change, reason: error.message });
      this.#failure = { ...this.#change, message: error.message, atMs: clock.nowMs() };
    } finally {
      this.#isBusy = false;
      this.#change = undefined;
    }
  }

  /**
   * Stores the founding id, and records the announced instances in the roster. Their invitations end, so that an
   * instance stays out if an operator removes it later.
   */
  async #record(): Promise<void> {
    const { raft, roster, foundingId, software, clock } = this.#deps;
    if (this.#heard.size > 0 || storesFoundingIdAtOnce(software)) await foundingId.ensure();
    const ids = memberIds(raft.view.membership.membership);
    for (const [nodeId, { atMs }] of this.#heard) {
      if (!ids.includes(nodeId) || clock.nowMs() - atMs > 3 * limits.announcementPeriodMs) this.#heard.delete(nodeId);
    }
    for (const nodeId of this.#substitutes.keys()) if (!ids.includes(nodeId)) this.#substitutes.delete(nodeId);
    const heard = [...this.#heard.keys()];
    await roster.update(({ members, invited, ...rest }) => ({
      members: ids.filter((nodeId) => members.includes(nodeId) || heard.includes(nodeId)),
      invited: invited.filter((nodeId) => !heard.includes(nodeId)),
      ...rest,
    }));
    for (const { announcement } of this.#heard.values()) {
      if (this.#isMarkOutdated(announcement)) await this.#updateMark(announcement);
    }
  }

  async #carryOut(change: VoterChange): Promise<void> {
    const { raft, roster, controller, logger } = this.#deps;
    const { promoted = [], demoted = [], forgotten } = change;
    if (forgotten !== undefined) await roster.invite(forgotten);
    if (demoted.length > 0) {
      const staying = raft.view.membership.membership.voters.filter((voter) => !demoted.includes(voter));
      const voters = [...staying, ...promoted];
      if (change.isUrgent === true) await controller.setVotersWithoutContent(voters);
      else await controller.changeMembership(voters, { retainRemovedAsLearners: forgotten === undefined });
    } else if (promoted[0] !== undefined) await controller.promoteLearner(promoted[0]);
    else if (forgotten !== undefined) await controller.removeNode(forgotten);
    logger.log("info", "the members follow the instances", {
      promoted: promoted.join(),
      demoted: demoted.join(),
      forgotten,
    });
    for (const [position, nodeId] of promoted.entries()) {
      const owner = demoted[position];
      if (owner !== undefined && this.#substitutes.get(nodeId) !== owner) this.#substitutes.set(owner, nodeId);
      this.#substitutes.delete(nodeId);
    }
  }

  /**
   * Describes the members for `planChange`. The leader comes first. An instance whose promotion has just failed comes
   * last, so that another one is tried.
   */
  #members(): readonly Member[] {
    const { raft, roster, transport, config, clock, nodeId: leader } = this.#deps;
    const { membership, leading } = raft.view;
    const { peers } = raft.metrics();
    const { connectedPeers } = transport;
    const awayMs = Math.max(limits.voterAwayMs, 3 * config.electionMsMax);
    const isNewLeader = clock.nowMs() - this.#startMs < timing.rollCallMs;
    const members = membership.membership.nodes.map(({ nodeId, peerId }): Member => {
      const heard = this.#heard.get(nodeId);
      const flow = leading?.peers.find((peer) => peer.nodeId === nodeId)?.flow;
      const contactMs = flow === "lost" ? undefined : peers.find((peer) => peer.nodeId === nodeId)?.lastContactMs;
      const isVoter = membership.membership.voters.includes(nodeId);
      if (connectedPeers.includes(peerId)) this.#earlierAbsencesMs.delete(nodeId);
      const earlierMs = isVoter || isNewLeader ? 0 : (this.#earlierAbsencesMs.get(nodeId) ?? 0);
      // One tick is added, because Raft measures the time of the last contact only in whole ticks.
      const silenceMs = nodeId === leader ? 0 : earlierMs + (contactMs ?? Infinity) + config.tickMs;
      const isPresent = nodeId === leader || (connectedPeers.includes(peerId) && silenceMs < config.electionMsMax);
      return {
        nodeId,
        isVoter,
        isInstance: roster.has(nodeId),
        isPermanentLearner: roster.isPermanentLearner(nodeId) || heard?.announcement.isPermanentLearner === true,
        presence: isPresent ? "present" : silenceMs < awayMs ? "silent" : "away",
        silenceMs,
        isFollowing: nodeId === leader || flow === "replicate",
        announced: heard?.announcement,
        isReleased: heard?.isReleased ?? (isNewLeader && roster.has(nodeId)),
        substitute: this.#substitutes.get(nodeId),
      };
    });
    const rank = ({ nodeId }: Member): number =>
      nodeId === leader ? -1 : Number(this.#failure?.promoted?.includes(nodeId) === true);
    return members.toSorted((left, right) => rank(left) - rank(right));
  }
}
