/**
 * Aspen inside your application. `open` starts a node, and `connect` reaches a running cluster. Both return the same
 * client. The code of a node is loaded by the first call that needs it.
 * @packageDocumentation
 */
export * from "@aspenjs/client/libp2p";
export { open } from "./open.ts";
export { openLazily } from "./open-lazily.ts";
export { openMemory } from "./open-memory.ts";
export { replicate } from "./replicate.ts";
export { syncDocument } from "./sync-document.ts";

export type { SyncDocumentOptions, SyncHandle, SyncState } from "./documents/sync-handle.ts";
export type { MemoryClient, MemoryClock, MemoryConnectOptions, OpenMemoryOptions } from "./memory/memory-client.ts";
export type { OpenOptions } from "./open-options.ts";
export type { Machine, Replicated, ReplicateOptions, SubmitOptions, Transition } from "@aspenjs/replicate";
