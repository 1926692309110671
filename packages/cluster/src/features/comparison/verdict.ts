/**
 * Decides what the checksums of one comparison mean for one member. A state is called wrong only if a majority of the
 * voters has one other checksum (KCS1). A repair takes its snapshot from that majority, or from the undamaged voters if
 * they all agree (KCS2).
 */
import type { Membership, NodeId } from "@aspenjs/ports";

/**
 * A member's response in a comparison: its checksum, or that its state is damaged. A member that has not responded has
 * no ballot.
 */
export type Ballot = { readonly kind: "damaged" } | { readonly kind: "computed"; readonly checksum: string };

export type Verdict =
  | { readonly kind: "matches" }
  | { readonly kind: "differs"; readonly sources: readonly NodeId[] }
  /** This member already knew that its state is damaged, and may take a snapshot from one of the `sources`. */
  | { readonly kind: "repairable"; readonly sources: readonly NodeId[] }
  /** The `others` have a checksum that differs from this member's, and no checksum has a majority. */
  | { readonly kind: "disputed"; readonly others: readonly NodeId[] }
  | { readonly kind: "unknown" };

type Voters = Pick<Membership, "voters" | "outgoingVoters">;

export function judge(self: NodeId, ballots: ReadonlyMap<NodeId, Ballot>, membership: Voters): Verdict {
  const own = ballots.get(self);
  if (own === undefined) return { kind: "unknown" };
  const voters = [...new Set([...membership.voters, ...membership.outgoingVoters])];
  const checksumOf = (nodeId: NodeId): string | undefined => {
    const ballot = ballots.get(nodeId);
    return ballot?.kind === "computed" ? ballot.checksum : undefined;
  };
  const computed = voters.filter((voter) => checksumOf(voter) !== undefined);
  const groups = computed.map((voter) => computed.filter((other) => checksumOf(other) === checksumOf(voter)));
  const majority = groups.find((group) => isMajority(group, membership));
  if (own.kind === "damaged") {
    const undamaged = voters.filter((voter) => ballots.get(voter)?.kind !== "damaged");
    const sources = majority ?? groups.find((group) => group.length === undamaged.length);
    return sources === undefined ? { kind: "unknown" } : { kind: "repairable", sources };
  }
  const others = computed.filter((voter) => checksumOf(voter) !== own.checksum);
  if (majority === undefined) return others.length > 0 ? { kind: "disputed", others } : { kind: "unknown" };
  return majority.some((voter) => others.includes(voter))
    ? { kind: "differs", sources: majority }
    : { kind: "matches" };
}

/**
 * Whether the group is a majority of the voters. During a joint membership change, it must be a majority of both the
 * old and the new voters.
 */
function isMajority(group: readonly NodeId[], { voters, outgoingVoters }: Voters): boolean {
  const isMajorityOf = (set: readonly NodeId[]) => 2 * set.filter((voter) => group.includes(voter)).length > set.length;
  return isMajorityOf(voters) && (outgoingVoters.length === 0 || isMajorityOf(outgoingVoters));
}
