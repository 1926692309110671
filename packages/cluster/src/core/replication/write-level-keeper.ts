/**
 * Raises the write level of the cluster, the version number that says which kinds of log commands all members can apply
 * (`write-level.ts` of `@aspenjs/kv`). It keeps out commands and nodes that do not fit the level.
 *
 * Invariants
 * KWL1  A command is proposed only when the replicated state has the level that it needs.
 * KWL2  A level is proposed only when every member, learners included, has just said that it supports it. Members need
 *       not be up afterwards.
 * KWL3  A node that does not support the level, or one that is being proposed, does not become a member.
 * KWL4  While a member lists `FIRST_DATA_FORMAT`, the level rises only for a command that needs it, so that the operator
 *       can still undo the upgrade.
 * KWL5  For the same reason, a cluster at `ROLLBACK_LEVEL` stays there until a command needs more. That command is
 *       rejected without waiting for the members.
 */
import { releaseOfCommandLevel, WRITE_LEVEL_MAX, writeLevelIn, writeLevelOfFeatures } from "@aspenjs/kv/internal";
import type { NodeRecord, PeerId } from "@aspenjs/ports";
import { notLeaderError } from "@aspenjs/protocol/internal";
import type { RaftView } from "@aspenjs/raft";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { featuresOfMember } from "../../compat/member-features.ts";
import { FIRST_DATA_FORMAT, ROLLBACK_LEVEL } from "../../compat/rollback.ts";
import { levelTooLowText } from "../../compat/upgrade-advice.ts";
import { limits } from "../../limits.ts";
import type { PeerClient } from "../network/peer-client.ts";
import type { ConsensusGateway } from "./consensus-gateway.ts";
import type { LeaderTerm } from "./leader-terms.ts";

export interface WriteLevelKeeperDeps {
  readonly state: ConsensusGateway;
  readonly raft: { readonly view: Pick<RaftView, "role" | "leader" | "membership"> };
  readonly peers: Pick<PeerClient, "listFeatures">;
  readonly localPeerId: PeerId;
  /** The features that this node supports. */
  readonly features: readonly string[];
  readonly logger: Logger;
}

interface MemberFeatures {
  readonly member: NodeRecord;
  /** The features of the member, or `undefined` if it has not responded. */
  readonly features: readonly string[] | undefined;
}

const NOT_APPLIED = { outcome: "not_applied" } as const;

export class WriteLevelKeeper {
  readonly #deps: WriteLevelKeeperDeps;
  /** The highest write level that this node has seen in its state. */
  #level = 0;
  /**
   * The highest write level that this node has proposed, even if it does not know whether the proposal was committed.
   */
  #proposed = 0;
  /**
   * The features that the initial members have reported. They are kept because a member may stop before the first
   * leader can ask it again.
   */
  #initialMembers = new Map<PeerId, readonly string[]>();
  #asking: Promise<readonly MemberFeatures[]> | undefined;
  #proposing: Promise<void> | undefined;
  /** Whether a command was rejected for its level since the last attempt to raise it (KWL5). */
  #isMoreWanted = false;
  /** The term in which this node has stopped trying to raise the level. */
  #idleTerm: LeaderTerm | undefined;

  constructor(deps: WriteLevelKeeperDeps) {
    this.#deps = deps;
  }

  /** The features that this node reports to others. */
  get features(): readonly string[] {
    return this.#deps.features;
  }

  /** Starts trying to raise the write level, for one term of this node as the leader. */
  beginTerm(term: LeaderTerm): void {
    void this.#raiseInTerm(term);
  }

  /** Whether the replicated state has reached this write level. @throws AspenError if it cannot be read */
  has(level: number): boolean {
    if (level > this.#level) this.#level = writeLevelIn(this.#deps.state.machine);
    return level <= this.#level;
  }

  /**
   * Raises the write level to this one if needed, because a command may be proposed only once the state has its level
   * (KWL1).
   * @throws AspenError `unsupported`, `unavailable`, `not_leader`
   */
  async require(level: number): Promise<void> {
    const { state, raft } = this.#deps;
    if (raft.view.role !== "leader") throw notLeaderError(raft.view.leader);
    await state.freshen("linearizable");
    if (this.has(level)) return;
    const responses = await this.#raise(true);
    if (!this.has(level)) throw refusalOf(responses, level);
  }

  /**
   * Rejects a command whose level the state lacks, and tries to raise the level for later ones (KWL5). It is for
   * commands that the client can do without, and that other writes must not wait for.
   * @throws AspenError `unsupported`, `not_leader`
   */
  rejectAndRaise(level: number): never {
    const { role, leader } = this.#deps.raft.view;
    if (role !== "leader") throw notLeaderError(leader);
    if (this.has(ROLLBACK_LEVEL)) {
      const term = this.#idleTerm;
      this.#idleTerm = undefined;
      this.#isMoreWanted = true;
      if (term?.isOver === false) void this.#raiseInTerm(term);
    }
    throw new AspenError("unsupported", `${needOf(level)}, which is not confirmed yet`, { details: NOT_APPLIED });
  }

  /** Runs the bootstrap of a cluster, and raises the level before it returns. The members must be connected. */
  async bootstrap(members: readonly NodeRecord[], writeFirstEntry: () => Promise<void>): Promise<void> {
    const responses = await Promise.all(members.map((member) => this.#ask(member)));
    if (supportedLevel(responses, false) > 0) {
      this.#initialMembers = new Map(responses.map(({ member, features = [] }) => [member.peerId, features]));
    }
    await writeFirstEntry();
    await this.#tryToRaise();
  }

  /**
   * Asks a connected node that is to become a member whether it supports the cluster's write level, without which it
   * must not join (KWL3).
   * @returns a check, to be called in the same turn as the change of the membership. It throws AspenError `unsupported`
   * @throws AspenError `unavailable`
   */
  async checkNewMember(node: NodeRecord): Promise<() => void> {
    const { features } = await this.#ask(node);
    if (features === undefined) {
      throw new AspenError("unavailable", `node ${node.nodeId} does not answer`, { details: NOT_APPLIED });
    }
    const supported = writeLevelOfFeatures(features);
    if (supported < WRITE_LEVEL_MAX) await this.#deps.state.freshen("linearizable");
    return () => {
      if (this.#proposed <= supported && !this.has(supported + 1)) return;
      const message = levelTooLowText(node.nodeId, supported);
      throw new AspenError("unsupported", message, { details: { ...NOT_APPLIED, nodeId: node.nodeId } });
    };
  }

  async #raiseInTerm(term: LeaderTerm): Promise<void> {
    if (await this.#tryToRaise()) this.#idleTerm = term;
    else term.setTimer(limits.writeLevelPeriodMs, () => void this.#raiseInTerm(term));
  }

  /** Tries once to raise the write level. @returns whether no further attempt is needed until a command asks for one */
  async #tryToRaise(): Promise<boolean> {
    const { features, logger } = this.#deps;
    try {
      const ownLevel = writeLevelOfFeatures(features);
      const isNeeded = this.#isMoreWanted;
      this.#isMoreWanted = false;
      if (this.has(ownLevel)) return true;
      if (!isNeeded && (features.includes(FIRST_DATA_FORMAT) || this.has(ROLLBACK_LEVEL))) return true;
      await this.#raise(isNeeded);
      return this.has(ownLevel);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("debug", "the write level cannot be raised now", { reason: error.message });
      return false;
    }
  }

  /**
   * Asks all members, and raises the write level to the highest that all of them have just said they support (KWL2).
   * @throws AspenError as `RaftNode.propose`
   */
  async #raise(isNeeded: boolean): Promise<readonly MemberFeatures[]> {
    const { raft } = this.#deps;
    const members = () => raft.view.membership.membership.nodes;
    // Writes that wait for the level share one round of questions.
    this.#asking ??= Promise.all(members().map((member) => this.#ask(member))).finally(
      () => (this.#asking = undefined),
    );
    const asked = await this.#asking;
    // Read the members again, because a node may have joined meanwhile. It counts as not having responded.
    const responses = members().map(
      (member) => asked.find((response) => response.member.peerId === member.peerId) ?? { member, features: undefined },
    );
    const level = supportedLevel(responses, isNeeded);
    if (!this.has(level)) await (this.#proposing ??= this.#propose(level).finally(() => (this.#proposing = undefined)));
    return responses;
  }

  async #propose(level: number): Promise<void> {
    const { state, logger } = this.#deps;
    this.#proposed = Math.max(this.#proposed, level);
    await state.propose({ kind: "raiseWriteLevel", level });
    this.#initialMembers.clear();
    logger.log("info", "all members support a higher write level, and the cluster uses it", { writeLevel: level });
  }

  async #ask(member: NodeRecord): Promise<MemberFeatures> {
    const { peers, localPeerId, features } = this.#deps;
    const known = member.peerId === localPeerId ? features : this.#initialMembers.get(member.peerId);
    try {
      return { member, features: known ?? (await featuresOfMember(peers, member)) };
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      return { member, features: undefined };
    }
  }
}

function supportedLevel(responses: readonly MemberFeatures[], isNeeded: boolean): number {
  // While a member has the first data format, the level rises only for a command that needs it (KWL4).
  if (!isNeeded && responses.some(({ features }) => features?.includes(FIRST_DATA_FORMAT))) return 0;
  return Math.min(WRITE_LEVEL_MAX, ...responses.map(({ features = [] }) => writeLevelOfFeatures(features)));
}

function needOf(level: number): string {
  return `this write needs release ${releaseOfCommandLevel(level)} or later on every member`;
}

function refusalOf(responses: readonly MemberFeatures[], level: number): AspenError {
  const named = (members: readonly MemberFeatures[]): string =>
    `${members.length === 1 ? "node" : "nodes"} ${members.map(({ member }) => member.nodeId).join(", ")}`;
  const silent = responses.filter(({ features }) => features === undefined);
  const earlier = responses.filter(({ features }) => features !== undefined && writeLevelOfFeatures(features) < level);
  const need = needOf(level);
  if (earlier.length === 0) {
    const message = `${need}, and the release of ${named(silent)} is not known yet. Start or remove what is down; a removal loses what only that node has`;
    return new AspenError("unavailable", message, { details: NOT_APPLIED });
  }
  const unknown = silent.length === 0 ? "" : `, and start ${named(silent)}`;
  return new AspenError("unsupported", `${need}. Upgrade ${named(earlier)}${unknown}`, { details: NOT_APPLIED });
}
