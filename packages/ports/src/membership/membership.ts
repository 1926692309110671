import { assert } from "@aspenjs/runtime/internal";
import { compareNodeIds, isNodeId, type NodeId, type NodeRecord } from "./node-record.ts";

/**
 * The voters and learners of a cluster. While `outgoingVoters` is not empty, the membership is *joint*: every decision
 * needs a majority of both sets of voters (dissertation, section 4.3). All lists are sorted by node id, without
 * duplicates.
 */
export interface Membership {
  readonly voters: readonly NodeId[];
  readonly outgoingVoters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** One record for each voter and learner. */
  readonly nodes: readonly NodeRecord[];
}

/** The membership of a node that does not belong to a cluster yet. */
export const MEMBERSHIP_EMPTY: Membership = { voters: [], outgoingVoters: [], learners: [], nodes: [] };

/** Whether the voters are being changed, so that decisions need a majority of both the old and the new ones. */
export function isJoint(membership: Membership): boolean {
  return membership.outgoingVoters.length > 0;
}

/** Whether the node votes. While the voters are being changed, both the old and the new ones do. */
export function isVoter(membership: Membership, nodeId: NodeId): boolean {
  return membership.voters.includes(nodeId) || membership.outgoingVoters.includes(nodeId);
}

/** Whether the node is a voter or a learner. */
export function isMember(membership: Membership, nodeId: NodeId): boolean {
  return isVoter(membership, nodeId) || membership.learners.includes(nodeId);
}

/** All voters and learners, sorted. */
export function memberIds(membership: Membership): readonly NodeId[] {
  const ids = new Set([...membership.voters, ...membership.outgoingVoters, ...membership.learners]);
  return [...ids].sort(compareNodeIds);
}

/** The peer id and addresses of a node, or `undefined` if the membership has no record of it. */
export function findNodeRecord(membership: Membership, nodeId: NodeId): NodeRecord | undefined {
  return membership.nodes.find((record) => record.nodeId === nodeId);
}

/**
 * Describes what is wrong with a membership, or returns `undefined` if it is valid. The empty membership is not valid.
 */
export function membershipProblem(membership: Membership): string | undefined {
  const { voters, outgoingVoters, learners, nodes } = membership;
  if (voters.length === 0) return "a membership needs at least one voter";
  for (const ids of [voters, outgoingVoters, learners, nodes.map((record) => record.nodeId)]) {
    if (!ids.every(isNodeId)) return "a node id is an integer from 1 to 2^53 - 1";
    if (!ids.every((id, position) => position === 0 || (ids[position - 1] ?? 0) < id)) {
      return "node ids must be sorted and distinct";
    }
  }
  const voter = learners.find((id) => voters.includes(id));
  if (voter !== undefined) return `node ${voter} cannot be a voter and a learner at once`;
  const expected = memberIds(membership);
  if (nodes.length !== expected.length || !nodes.every((record, position) => record.nodeId === expected[position])) {
    return "every member needs exactly one node record";
  }
  if (new Set(nodes.map((record) => record.peerId)).size !== nodes.length) return "two nodes share one peer id";
  return undefined;
}

export function assertMembership(membership: Membership): void {
  const problem = membershipProblem(membership);
  assert(problem === undefined, problem ?? "");
}
