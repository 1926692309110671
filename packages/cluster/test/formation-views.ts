/** What a node may know while it looks for its cluster. */
import { addressOf, recordOf } from "./member-fakes.ts";

/** The report of a listed address, which by default is that of the node with this id. */
export const reportOf = (nodeId, kind, fields = {}) => ({ address: addressOf(nodeId), kind, ...fields });
export const SELF = reportOf(1, "self");
export const empty = (nodeId, fields) =>
  reportOf(nodeId, "node", { node: { ...recordOf(nodeId), isInitialized: false }, ...fields });
export const withLog = (nodeId, fields) =>
  reportOf(nodeId, "node", { node: { ...recordOf(nodeId), isInitialized: true }, ...fields });
export const down = (nodeId, fields) => reportOf(nodeId, "unreachable", { reason: "down", ...fields });
export const strangerOf = (nodeId, foundingId, hasLeader = true) => ({ node: recordOf(nodeId), foundingId, hasLeader });

/** The view of node 1. By default it has an empty log. With a membership, it has a leader and reaches all members. */
export function viewOf(reports, fields = {}) {
  const { membership } = fields;
  const connectedPeers = membership?.nodes.flatMap(({ nodeId, peerId }) => (nodeId === 1 ? [] : peerId)) ?? [];
  return {
    self: recordOf(1),
    reports,
    connectedPeers,
    hasLeader: membership !== undefined,
    isRemoved: false,
    ...fields,
  };
}
