import type { Membership, NodeId, PeerId } from "@aspenjs/ports";

/** Returns how many of `count` voters are a majority. */
export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

export type BallotOutcome = "won" | "lost" | "open";

/** Whether the answers so far decide a vote: in a joint membership both halves must agree (section 4.3). */
export function ballotOutcome(membership: Membership, answers: ReadonlyMap<NodeId, boolean>): BallotOutcome {
  const outcomes = voterSets(membership).map((voters) => majorityOutcome(voters, answers));
  if (outcomes.includes("lost")) return "lost";
  return outcomes.every((outcome) => outcome === "won") ? "won" : "open";
}

/**
 * Returns the largest number that a quorum has reached, where `reached` gives the number of each voter: a log index, a
 * read round or a tick. Without voters it is minus infinity.
 */
export function quorumValue(membership: Membership, reached: (nodeId: NodeId) => number): number {
  const { voters, outgoingVoters } = membership;
  const value = majorityValue(voters, reached);
  if (outgoingVoters.length === 0) return value;
  const outgoingValue = majorityValue(outgoingVoters, reached);
  return voters.length === 0 ? outgoingValue : Math.min(value, outgoingValue);
}

/**
 * Whether a node and these peers are a quorum. The others are named by peer id, because a node id may have belonged to an
 * earlier member (R9).
 */
export function isQuorumWith(membership: Membership, ownId: NodeId, peers: readonly PeerId[]): boolean {
  const counts = (nodeId: NodeId): boolean =>
    nodeId === ownId || membership.nodes.some((node) => node.nodeId === nodeId && peers.includes(node.peerId));
  return quorumValue(membership, (nodeId) => (counts(nodeId) ? 1 : 0)) === 1;
}

function voterSets(membership: Membership): readonly (readonly NodeId[])[] {
  return [membership.voters, membership.outgoingVoters].filter((voters) => voters.length > 0);
}

function majorityOutcome(voters: readonly NodeId[], answers: ReadonlyMap<NodeId, boolean>): BallotOutcome {
  const needed = majorityOf(voters.length);
  const granted = voters.filter((voter) => answers.get(voter) === true).length;
  const refused = voters.filter((voter) => answers.get(voter) === false).length;
  if (granted >= needed) return "won";
  return voters.length - refused < needed ? "lost" : "open";
}

function majorityValue(voters: readonly NodeId[], reached: (nodeId: NodeId) => number): number {
  // An insertion sort is used because voters are few, and a leader calls this several times in every step.
  const descending: number[] = [];
  for (const voter of voters) {
    const value = reached(voter);
    let position = descending.length;
    for (; position > 0 && (descending[position - 1] as number) < value; position -= 1) {
      descending[position] = descending[position - 1] as number;
    }
    descending[position] = value;
  }
  return descending[majorityOf(voters.length) - 1] ?? Number.NEGATIVE_INFINITY;
}
