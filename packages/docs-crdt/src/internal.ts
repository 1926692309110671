// For the other packages of Aspen. Any release may change or remove these names.
export { News } from "./document/news.ts";
export { coveringPrefixes } from "./document/scope.ts";
export { visibleChanges, visibleValue } from "./document/visible-changes.ts";
export { hasOwnerKey } from "./document/membership.ts";
export { mergeReplica } from "./document/merge-replica.ts";
export { Table } from "./rows/table.ts";
export { connectToIssuer } from "./sync/connect-to-issuer.ts";
export { documentNotFound, readablePrefixes, type PeerProof } from "./sync/peer-proof.ts";
export { placeOf } from "./snapshots/spans.ts";
export { decodeDocumentTicket } from "./tickets/document-ticket.ts";
export { connectToPeer } from "./sync/connect-to-peer.ts";
export { MemoryStore } from "./memory/memory-store.ts";
