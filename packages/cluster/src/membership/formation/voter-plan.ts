/**
 * Decides how the leader changes the membership as instances come and go. An instance is a node with a list of members,
 * or a search for them.
 *
 * Invariants
 * MF3  A voter loses its vote only to an instance that has the log, so the number of voters never drops by itself. A
 *      voter that comes back while the same node leads gets its vote back.
 * MF5  An instance without a vote is not ready while a voter is missing, since a deploy would then stop the next one.
 * MF8  The leader lets a voter leave with its vote only if a majority of the voters serves without it. A voter that
 *      closes counts as serving until the leader has let it go, so of several that close together, some leave at once
 *      and the others wait.
 * MF9  A vote moves without a wait for content only if the voters that stay are no majority. A voter that closes has
 *      seconds, and the fetch may take hours.
 * MF11 A permanent learner, an instance with `voter: false`, gets no vote. It is added only after the roster marks it,
 *      at a write level that keeps out the releases that would ignore the mark.
 */
import type { NodeId } from "@aspenjs/ports";
import type { ClusterMessage } from "@aspenjs/protocol/internal";
import { limits } from "../../limits.ts";

export type Announcement = Extract<ClusterMessage, { readonly kind: "announceCopy" }>;

/** What the leader knows of a member, or of itself. */
export interface Member {
  readonly nodeId: NodeId;
  readonly isVoter: boolean;
  readonly isInstance: boolean;
  /** Whether it has `voter: false`. It may still have a vote from an earlier start without that setting. */
  readonly isPermanentLearner: boolean;
  /** `present`: it has just responded. `away`: it has been silent for longer than a restart takes. */
  readonly presence: "present" | "silent" | "away";
  readonly silenceMs: number;
  /** Whether the member is the leader, or keeps up with the log without needing a snapshot. */
  readonly isFollowing: boolean;
  readonly announced: Omit<Announcement, "kind" | "node"> | undefined;
  /** Whether the leader has allowed the member to leave, or a former leader may have. */
  readonly isReleased: boolean;
  /** The voter that has taken over this member's vote. */
  readonly substitute: NodeId | undefined;
}

export interface VoterChange {
  /**
   * The nodes that become voters. Each takes the vote of the node at the same position in `demoted`, if there is one.
   */
  readonly promoted?: readonly NodeId[];
  readonly demoted?: readonly NodeId[];
  readonly forgotten?: NodeId;
  /**
   * Whether the change skips waiting for the promoted nodes to fetch their content, because the majority is at stake
   * (MF9).
   */
  readonly isUrgent?: boolean;
}

/** The leader's response to whether an instance may become ready, or may leave. */
export type Verdict = { readonly kind: "agreed" } | { readonly kind: "wait"; readonly reason: string };

const VOTERS_DEFAULT = 3;
export const AGREED: Verdict = { kind: "agreed" };

const KEEPS_VOTE =
  'this directory has a vote, which it keeps despite "voter: false" until another instance takes it. Start a further instance ' +
  'that may vote, lower "voters" on the others, or remove the setting';

export function planChange(members: readonly Member[]): VoterChange | undefined {
  return planRescue(members) ?? planUsualChange(members);
}

/**
 * Plans an urgent move of votes when the voters that stay are no majority (MF9). Instances that have their content take
 * as many votes as they can. Those that still fetch take only as many as the majority lacks.
 */
function planRescue(members: readonly Member[]): VoterChange | undefined {
  const voters = members.filter(({ isVoter }) => isVoter);
  const leaving = voters.filter(isLeaving);
  const old = [...voters.filter((voter) => voter.presence === "away" && !isLeaving(voter)), ...leaving];
  const lackingCount = Math.floor(voters.length / 2) + 1 - (voters.length - old.length);
  if (leaving.length === 0 || lackingCount <= 0) return undefined;
  const spares = members.filter((member) => isSpare(member) && member.presence === "present" && member.isFollowing);
  const inPhase = (phase: Announcement["phase"]) => spares.filter(({ announced }) => announced?.phase === phase);
  const complete = inPhase("complete");
  const count = Math.min(old.length, Math.max(complete.length, lackingCount));
  const promoted = [...complete, ...inPhase("fetching")].slice(0, count).map(({ nodeId }) => nodeId);
  const demoted = old.slice(0, promoted.length).map(({ nodeId }) => nodeId);
  return promoted.length === 0 ? undefined : { promoted, demoted, isUrgent: true };
}

function planUsualChange(members: readonly Member[]): VoterChange | undefined {
  const voters = members.filter(({ isVoter }) => isVoter);
  const spares = members.filter(
    (member) =>
      isSpare(member) && member.presence === "present" && member.isFollowing && member.announced?.phase === "complete",
  );
  const [spare] = spares;
  const isUnlisted = ({ nodeId, presence }: Member): boolean =>
    presence !== "present" &&
    spares.some(({ announced }) => announced?.isNew === true && announced.unlisted.includes(nodeId));
  const unlisted = voters.find(isUnlisted)?.nodeId;
  const old = [...new Set([...voters.filter(({ presence }) => presence === "away"), ...voters.filter(isLeaving)])];
  const shortage = wantedVoters(members) - voters.length;
  const unwilling = voters.find(({ isPermanentLearner }) => isPermanentLearner);
  if (spare !== undefined) {
    if (unlisted !== undefined) return { promoted: [spare.nodeId], demoted: [unlisted], forgotten: unlisted };
    // All votes move in one membership change, because instances that stop together have little time.
    const firstOf = (all: readonly Member[]) =>
      all.slice(0, Math.min(old.length, spares.length)).map(({ nodeId }) => nodeId);
    if (old.length > 0) return { promoted: firstOf(spares), demoted: firstOf(old) };
    if (shortage > 0) return { promoted: [spare.nodeId] };
    if (unwilling !== undefined) return { promoted: [spare.nodeId], demoted: [unwilling.nodeId] };
  }
  const back = spares.find(({ substitute }) => voters.some(({ nodeId }) => nodeId === substitute));
  if (back?.substitute !== undefined) return { promoted: [back.nodeId], demoted: [back.substitute] };
  // If there are too many voters, demote a silent one first. If a running one lost its vote, the silent one might be
  // needed for the majority.
  const surplus = voters.find(({ presence }) => presence !== "present") ?? old[0] ?? unwilling ?? voters.at(-1);
  if (shortage < 0 && surplus !== undefined) return { demoted: [surplus.nodeId] };
  // Two voters survive no more failures than one, so a permanent learner needs no successor among two.
  const willing = voters.filter((each) => !each.isPermanentLearner && each.presence === "present" && !isLeaving(each));
  if (unwilling !== undefined && voters.length === 2 && willing.length === 1) return { demoted: [unwilling.nodeId] };
  const gone = members.find((member) => isGone(member, members));
  return gone && { forgotten: gone.nodeId };
}

/**
 * Whether a non-voter has been silent for so long that it is removed. An instance that never announces itself is
 * not on the roster. It counts as an instance if another node has taken its vote, and it is missing from some member's list.
 */
function isGone(
  { nodeId, isVoter, isInstance, presence, silenceMs, substitute }: Member,
  members: readonly Member[],
): boolean {
  if (isVoter || presence !== "away" || silenceMs < limits.copyGoneMs) return false;
  return (
    isInstance || (substitute !== undefined && members.some(({ announced }) => announced?.unlisted.includes(nodeId)))
  );
}

/**
 * Decides whether an instance may become ready, or may leave.
 * @param askingMs for how long it has been asking. A voter that has not responded in that time may have just been
 * stopped.
 */
export function verdictOn(instance: Member, members: readonly Member[], askingMs: number): Verdict {
  if (isLeaving(instance)) return instance.isVoter ? verdictOnLeavingVoter(instance, members, askingMs) : AGREED;
  if (instance.isPermanentLearner) return instance.isVoter ? wait(KEEPS_VOTE) : AGREED;
  if (instance.isVoter || instance.announced?.phase !== "complete") return AGREED;
  const voters = members.filter(({ isVoter }) => isVoter);
  const isNeeded =
    voters.length < wantedVoters(members) ||
    voters.some((voter) => isLeaving(voter) || voter.isPermanentLearner || voter.nodeId === instance.substitute);
  if (isNeeded) return wait("this instance is about to become a voter");
  // An instance without a vote is not ready while a voter is missing, because a deploy would then stop the next one
  // (MF5).
  return voters.some(({ silenceMs }) => silenceMs > askingMs)
    ? wait("the leader checks whether all voters run")
    : AGREED;
}

/**
 * A voter may leave with its vote only if no other instance can take it, and a majority of the voters serves without it
 * (MF8).
 */
function verdictOnLeavingVoter(instance: Member, members: readonly Member[], askingMs: number): Verdict {
  // Wait even for a spare instance that is silent for a moment, because it may be all that is left after a scale-down.
  if (members.some((member) => isSpare(member) && member.presence !== "away")) {
    return wait("another instance takes over the vote");
  }
  const voters = members.filter(({ isVoter }) => isVoter);
  const serving = voters.filter(
    (voter) =>
      voter !== instance &&
      !voter.isReleased &&
      voter.presence === "present" &&
      voter.isFollowing &&
      voter.silenceMs <= askingMs,
  );
  if (2 * serving.length > voters.length) return AGREED;
  return wait("the other voters are no majority, and no new or restarted instance has come");
}

export function wait(reason: string): Verdict {
  return { kind: "wait", reason };
}

/**
 * Returns the highest number of voters that any member asks for, so that the number drops only when all have the lower
 * setting. Permanent learners have no say.
 */
function wantedVoters(members: readonly Member[]): number {
  const count = members.filter(({ isVoter }) => isVoter).length;
  const deciding = members.filter(({ isPermanentLearner }) => !isPermanentLearner);
  const wishes = deciding.map(({ announced, isVoter, presence }) => {
    if (announced !== undefined) return announced.voters ?? Math.max(VOTERS_DEFAULT, count);
    return isVoter && presence !== "away" ? count : 0;
  });
  return Math.max(0, ...wishes) || count;
}

function isSpare(member: Member): boolean {
  return !member.isVoter && member.isInstance && !member.isPermanentLearner && !isLeaving(member);
}

function isLeaving({ announced }: Member): boolean {
  return announced?.phase === "leaving";
}
