import type { NodeRecord } from "@aspenjs/ports";
import type { NodeDescription } from "@aspenjs/protocol/internal";

export interface BootstrapView {
  readonly self: NodeRecord;
  /** Reachable nodes that have proved the secret of this cluster, as they describe themselves. */
  readonly others: readonly NodeDescription[];
  /**
   * The reasons with which nodes that know the secret have rejected this node. Such nodes may be members of a cluster.
   */
  readonly refusals?: readonly string[];
  /**
   * A reason to believe that a cluster exists although discovery has found no member. It prevents bootstrapping one.
   */
  readonly blockingReason?: string | undefined;
  /** How many new nodes bootstrap a cluster together. `undefined`: this node only joins one. */
  readonly foundingNodeCount: number | undefined;
}

export type BootstrapPlan =
  /** There is a cluster: ask its members to add this node. */
  | { readonly kind: "join"; readonly addresses: readonly string[] }
  | { readonly kind: "bootstrap"; readonly members: readonly NodeRecord[] }
  | { readonly kind: "wait"; readonly reason: string };

/**
 * Decides what a node without a cluster does next. A node only ever agrees to one list of initial members, so all
 * nodes must compute the same list.
 *
 * Invariants
 * KB1  A node bootstraps no cluster while it can reach a member of one, or a node with the secret that rejects it, or
 *      after it has seen the DHT of another cluster id.
 * KB2  Exactly `foundingNodeCount` new nodes bootstrap a cluster. With more of them, nodes could choose different ones.
 * KB3  The new node with the lowest id asks the others. The others wait for it.
 */
export function planBootstrap({
  self,
  others,
  refusals = [],
  blockingReason,
  foundingNodeCount,
}: BootstrapView): BootstrapPlan {
  const members = others.filter(({ isInitialized }) => isInitialized);
  if (members.length > 0) return { kind: "join", addresses: members.flatMap(({ addresses }) => addresses) };
  const [refusal] = refusals.toSorted();
  if (refusal !== undefined) return { kind: "wait", reason: `a node with the secret refuses this one: ${refusal}` };
  if (blockingReason !== undefined) return { kind: "wait", reason: blockingReason };
  if (foundingNodeCount === undefined) return { kind: "wait", reason: "no member of the cluster can be reached" };
  const initialMembers = others.filter(({ isPermanentLearner }) => isPermanentLearner !== true);
  const candidates = [self, ...initialMembers.map(recordOf)].toSorted((left, right) => left.nodeId - right.nodeId);
  const found = `${candidates.length} of ${foundingNodeCount} founding nodes can be reached`;
  if (candidates.length < foundingNodeCount) return { kind: "wait", reason: found };
  if (candidates.length > foundingNodeCount) {
    const nodeIds = candidates.map(({ nodeId }) => nodeId).join(", ");
    return { kind: "wait", reason: `${found}: ${nodeIds}; stop the surplus nodes until there is a cluster` };
  }
  const [initiator] = candidates;
  if (initiator !== self) return { kind: "wait", reason: `node ${initiator?.nodeId} founds the cluster` };
  return { kind: "bootstrap", members: candidates };
}

function recordOf({ nodeId, peerId, addresses }: NodeDescription): NodeRecord {
  return { nodeId, peerId, addresses };
}
