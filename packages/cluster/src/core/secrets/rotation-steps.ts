/** Each step of replacing the cluster secret, as a function of what the replicated state says. */
import type { Membership, NodeId } from "@aspenjs/ports";
import { compareNodeIds } from "@aspenjs/ports/internal";
import { protocolLimits, type OpenRotation, type SecretRotation, type SettledSecret } from "@aspenjs/protocol";

/** Offers a new secret to the members. A secret that was offered before but never came into use is retired. */
export function withOffer(present: SecretRotation, next: string): OpenRotation {
  const { current } = present;
  const retired = present.phase === "settled" ? present.retired : withRetired(present.retired, present.next);
  return { phase: "offered", current, retired, next, holders: [] };
}

/**
 * Records which members hold both the old and the new secret. When all do, the new one comes into use (`shared`), and
 * stays so even if more nodes join later.
 */
export function withHolders(
  present: OpenRotation,
  holding: readonly NodeId[],
  members: readonly NodeId[],
): OpenRotation {
  const holders = members
    .filter((nodeId) => holding.includes(nodeId) || present.holders.includes(nodeId))
    .toSorted(compareNodeIds);
  return { ...present, phase: holders.length === members.length ? "shared" : present.phase, holders };
}

/**
 * Puts the new secret into use before all members hold it. The others get it later, while the old one is still valid.
 */
export function withSharing(present: OpenRotation): OpenRotation {
  return { ...present, phase: "shared" };
}

export function withCurrentRetired({ current, next, retired }: OpenRotation): SettledSecret {
  return { phase: "settled", current: next, retired: withRetired(retired, current) };
}

/**
 * Whether these nodes are a majority of the voters. A new secret needs that many holders, because nodes talk to each
 * other only with a secret that both hold.
 */
export function isQuorum({ voters, outgoingVoters }: Membership, nodeIds: readonly NodeId[]): boolean {
  return [voters, outgoingVoters].every(
    (half) => half.length === 0 || half.filter((nodeId) => nodeIds.includes(nodeId)).length * 2 > half.length,
  );
}

export function withRetired(retired: readonly string[], ...names: readonly string[]): readonly string[] {
  return [...retired, ...names].slice(-protocolLimits.secretsRetiredMax);
}
