/**
 * The next step of replacing a voter, derived from the current membership alone. The command keeps no state of its own,
 * so running it again continues where it was interrupted.
 *
 * IR1  The successor becomes a voter only after it has caught up, in the same change that removes the failed voter. The
 *      cluster never has an additional voter that cannot answer.
 * IR2  A replacement is rejected before any change if too few voters answer, or if the cluster would tolerate fewer
 *      failures afterwards.
 */
import { isMember, isVoter, type Membership, type NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { voterSets, type MemberStatus } from "../members/member-status.ts";
import { showsRunning } from "../members/unreachable-cause.ts";

export interface Replacement {
  readonly failed: NodeId;
  readonly successor: NodeId;
}

export type ReplacementStep =
  /** The successor is not a member yet. */
  | "addLearner"
  /** The successor is a learner. It catches up, then takes over the vote. */
  | "promote"
  /** The successor is already a voter, for example because learners are promoted automatically. */
  | "remove"
  | "done";

/** @throws AspenError `not_found` or `conflict` when there is no vote to take over */
export function replacementStep(membership: Membership, { failed, successor }: Replacement): ReplacementStep {
  if (isVoter(membership, successor)) {
    if (!isMember(membership, failed)) return "done";
    if (canSpareVoter(membership)) return "remove";
    throw new AspenError(
      "conflict",
      `node ${successor} is already a voter, so removing node ${failed} would leave one voter fewer; ` +
        'use a new node as successor, or accept fewer voters with "aspen cluster remove", which loses what only the removed node has',
    );
  }
  if (!isMember(membership, failed)) throw new AspenError("not_found", `node ${failed} is not a member`);
  if (!isVoter(membership, failed)) {
    throw new AspenError(
      "conflict",
      `node ${failed} is not a voter; remove it with "aspen cluster remove", which loses what only it has`,
    );
  }
  return isMember(membership, successor) ? "promote" : "addLearner";
}

/** With an even number of voters, removing one does not reduce the number of tolerated failures. */
function canSpareVoter({ voters }: Membership): boolean {
  return voters.length % 2 === 0;
}

/**
 * Refuses a replacement if too few voters answer now, or would answer without the failed node (IR2). The leader checks
 * again when the successor is promoted.
 * @throws AspenError `unavailable` or `conflict`
 */
export function assertReplaceable(
  members: readonly MemberStatus[],
  { failed }: Replacement,
  mayBeAlive: boolean,
): void {
  for (const voters of voterSets(members)) assertMajority(voters, failed);
  const status = members.find(({ member }) => member.nodeId === failed && member.kind !== "learner");
  const cause = status?.unreachableCause;
  // A node that refuses the ticket, or that only this machine cannot reach, has not failed.
  const isRunning = status?.probe.kind === "answered" || (cause !== undefined && showsRunning(cause));
  if (isRunning && !mayBeAlive) {
    throw new AspenError("conflict", `node ${failed} is running; use --alive to replace it anyway`);
  }
}

function assertMajority(voters: readonly MemberStatus[], failed: NodeId): void {
  const answering = voters.filter(({ probe }) => probe.kind === "answered");
  const needed = Math.floor(voters.length / 2) + 1;
  const others = answering.filter(({ member }) => member.nodeId !== failed);
  const isUnseen = voters.some(({ unreachableCause: cause }) => cause !== undefined && showsRunning(cause));
  const remedy = isUnseen
    ? 'others run, but do not answer this machine or its ticket, as "aspen health --cluster" shows'
    : "start the other voters first";
  if (answering.length < needed) {
    throw new AspenError(
      "unavailable",
      `${answering.length} of ${voters.length} voters answer, and ${needed} must agree to any change; ${remedy}`,
    );
  }
  if (others.length + 1 < needed) {
    throw new AspenError("conflict", `without node ${failed} too few voters would answer; ${remedy}`);
  }
}
