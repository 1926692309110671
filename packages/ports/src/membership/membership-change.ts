import { AspenError } from "@aspenjs/runtime";
import { nodeLimits } from "../limits.ts";
import { findNodeRecord, isMember, isVoter, memberIds, type Membership } from "./membership.ts";
import { type NodeRecord, compareNodeIds, type NodeId } from "./node-record.ts";

/*
 * Each membership change is a function from one membership to the next. It refuses changes that are not allowed:
 *
 * - `not_found`: the change names a node that is not a member
 * - `invalid_request`: the change is never valid, or would leave no voter
 * - `conflict`: the change is not valid now, such as promoting a voter
 */

export function withLearner(present: Membership, node: NodeRecord): Membership {
  if (isVoter(present, node.nodeId)) throw new AspenError("conflict", `node ${node.nodeId} is already a voter`);
  const isNew = !isMember(present, node.nodeId);
  if (isNew && memberIds(present).length >= nodeLimits.peersMax) {
    throw new AspenError("resource_exhausted", `a cluster has at most ${nodeLimits.peersMax} members`, {
      retryable: false,
      details: { max: nodeLimits.peersMax },
    });
  }
  const others = present.nodes.filter((record) => record.nodeId !== node.nodeId);
  if (others.some((record) => record.peerId === node.peerId)) {
    throw new AspenError("invalid_request", `the peer id of node ${node.nodeId} belongs to another member`);
  }
  return membershipOf(present.voters, [...present.learners, node.nodeId], [...others, node]);
}

export function withPromoted(present: Membership, learner: NodeId, replaced: NodeId | undefined): Membership {
  requireMember(present, learner);
  if (!present.learners.includes(learner)) throw new AspenError("conflict", `node ${learner} is already a voter`);
  if (replaced !== undefined) requireVoter(present, replaced);
  const voters = [...present.voters.filter((nodeId) => nodeId !== replaced), learner];
  return membershipOf(voters, present.learners, present.nodes);
}

export function withVoters(present: Membership, voters: readonly NodeId[], isRetaining: boolean): Membership {
  if (voters.length === 0) throw new AspenError("invalid_request", "a cluster needs at least one voter");
  if (new Set(voters).size !== voters.length) throw new AspenError("invalid_request", "a voter is named twice");
  for (const nodeId of voters) requireMember(present, nodeId);
  const learners = isRetaining ? [...present.learners, ...present.voters] : present.learners;
  return membershipOf(voters, learners, present.nodes);
}

export function withoutNode(present: Membership, nodeId: NodeId): Membership {
  requireMember(present, nodeId);
  const isOther = (id: NodeId): boolean => id !== nodeId;
  const voters = present.voters.filter(isOther);
  if (voters.length === 0) throw new AspenError("invalid_request", "the last voter cannot be removed");
  return membershipOf(voters, present.learners.filter(isOther), present.nodes);
}

export function requireMember(membership: Membership, nodeId: NodeId): void {
  if (!isMember(membership, nodeId)) throw new AspenError("not_found", `node ${nodeId} is not a member`);
}

export function requireVoter(membership: Membership, nodeId: NodeId): void {
  requireMember(membership, nodeId);
  if (!isVoter(membership, nodeId)) throw new AspenError("invalid_request", `node ${nodeId} is not a voter`);
}

/** Sorts the lists, drops learners that are voters, and keeps the records of members only. */
export function membershipOf(
  voters: readonly NodeId[],
  learners: readonly NodeId[],
  records: readonly NodeRecord[],
): Membership {
  const onlyLearners = new Set(learners.filter((nodeId) => !voters.includes(nodeId)));
  const membership = {
    voters: [...voters].sort(compareNodeIds),
    outgoingVoters: [],
    learners: [...onlyLearners].sort(compareNodeIds),
    nodes: records,
  };
  const nodes = memberIds(membership).map((nodeId) => findNodeRecord(membership, nodeId));
  return { ...membership, nodes: nodes.filter((record) => record !== undefined) };
}
