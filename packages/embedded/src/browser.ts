/**
 * Aspen in a page or a worker. `connect` reaches a running cluster over WebSockets, and `syncDocument` synchronizes a
 * local replica of a document with the cluster. A page cannot be a node.
 * @packageDocumentation
 */
export * from "@aspenjs/client/libp2p";
export { syncDocument } from "./system/start-sync.ts";
export { open, openLazily, openMemory, replicate } from "./without-node.ts";

export type { SyncDocumentOptions, SyncHandle, SyncState } from "./documents/sync-handle.ts";
