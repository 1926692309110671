/**
 * Aspen in a page or a worker. `connect` reaches a running cluster over WebSockets, and `syncDocument` keeps a document
 * equal to the cluster's. A page cannot be a node.
 * @packageDocumentation
 */
export * from "@aspenjs/client/libp2p";
export { syncDocument } from "./system/start-sync.ts";
export { open, openLazily, openMemory, replicate } from "./without-node.ts";

export type { SyncDocumentOptions, SyncHandle, SyncState } from "./documents/sync-handle.ts";
