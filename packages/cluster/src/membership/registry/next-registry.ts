/** Computes the node registry that the leader writes next, and what a node lists of it. */
import type { RegisteredNode, RegisteredStatus } from "@aspenjs/kv";
import { findNodeRecord, type Membership, type NodeId, type NodeRecord, type Term } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import { encodeNodeRegistry, type NodeRegistry, type ReportMessage } from "@aspenjs/protocol/internal";
import { limits } from "../../limits.ts";

export type NodeReport = Omit<ReportMessage, "kind">;

/** What the leader knows of the members at one moment. */
export interface ClusterView {
  readonly term: Term;
  readonly membership: Membership;
  readonly wallMs: number;
  /**
   * Time since the last response from each member, including the leader itself. Only members that responded in this
   * term.
   */
  readonly contactAgesMs: ReadonlyMap<NodeId, number>;
  /** What members have reported in this term. */
  readonly reports: ReadonlyMap<NodeId, NodeReport>;
  /** Whether the leader has led for long enough that a member without a response counts as offline. */
  readonly isSilenceConclusive: boolean;
}

export function nextRegistry(present: NodeRegistry | undefined, view: ClusterView): NodeRegistry {
  const { term, membership } = view;
  const known = present?.nodes ?? [];
  const members = membership.nodes.map((record) => nextMember(record, knownMember(known, record), view));
  const removed = known
    .filter(({ nodeId }) => findNodeRecord(membership, nodeId) === undefined)
    .map((node) => ({ ...node, status: "removed" as const }))
    .toSorted((left, right) => (right.lastSeenWallMs ?? 0) - (left.lastSeenWallMs ?? 0))
    .slice(0, protocolLimits.removedNodesMax);
  return { term, nodes: inOrder([...members, ...removed]) };
}

/** Compares everything but the times at which nodes were last seen. */
export function isSameExceptLastSeen(left: NodeRegistry, right: NodeRegistry): boolean {
  return Buffer.compare(withoutLastSeen(left), withoutLastSeen(right)) === 0;
}

/**
 * The registered nodes, with the members that this node's membership names now.
 * @param isCurrent the leader that wrote the registry still leads; otherwise the status of members is unknown
 */
export function listedNodes(
  registry: NodeRegistry | undefined,
  membership: Membership,
  isCurrent: boolean,
): readonly RegisteredNode[] {
  const known = registry?.nodes ?? [];
  const members = membership.nodes.map((record): RegisteredNode => {
    const node = knownMember(known, record) ?? newMember(record);
    return isCurrent ? node : { ...node, status: "unknown" };
  });
  const removed = known
    .filter(({ nodeId }) => findNodeRecord(membership, nodeId) === undefined)
    .map((node) => ({ ...node, status: "removed" as const }));
  return inOrder([...members, ...removed]);
}

/**
 * Finds the registry's entry for a member. It ignores an entry from before a removal of the member, and one of another
 * node with the same id.
 */
function knownMember(known: readonly RegisteredNode[], { nodeId, peerId }: NodeRecord): RegisteredNode | undefined {
  return known.find((node) => node.nodeId === nodeId && node.peerId === peerId && node.status !== "removed");
}

function newMember({ nodeId, peerId, addresses }: NodeRecord): RegisteredNode {
  return { nodeId, peerId, addresses, status: "starting", software: undefined, lastSeenWallMs: undefined };
}

function nextMember(record: NodeRecord, known: RegisteredNode | undefined, view: ClusterView): RegisteredNode {
  const { nodeId, peerId } = record;
  const report = view.reports.get(nodeId);
  const contactAgeMs = view.contactAgesMs.get(nodeId);
  const seenWallMs = contactAgeMs === undefined ? undefined : Math.max(0, Math.floor(view.wallMs - contactAgeMs));
  return {
    nodeId,
    peerId,
    addresses: report?.addresses ?? known?.addresses ?? record.addresses,
    status: nextStatus(known, report, contactAgeMs, view),
    software: report?.software ?? known?.software,
    lastSeenWallMs: seenWallMs ?? known?.lastSeenWallMs,
  };
}

function nextStatus(
  known: RegisteredNode | undefined,
  report: NodeReport | undefined,
  contactAgeMs: number | undefined,
  { isSilenceConclusive }: ClusterView,
): RegisteredStatus {
  if (report?.isStopping === true) return "stopped";
  if (contactAgeMs !== undefined && contactAgeMs < limits.memberSilenceMs) return "online";
  if (known?.status === "stopped") return "stopped";
  if (contactAgeMs !== undefined) return "offline";
  if (known === undefined || known.status === "starting") return "starting";
  return isSilenceConclusive ? "offline" : known.status;
}

function withoutLastSeen({ term, nodes }: NodeRegistry): Uint8Array {
  return encodeNodeRegistry({ term, nodes: nodes.map((node) => ({ ...node, lastSeenWallMs: undefined })) });
}

export function inOrder(nodes: readonly RegisteredNode[]): readonly RegisteredNode[] {
  return nodes.toSorted((left, right) => left.nodeId - right.nodeId);
}
