/**
 * A node with files for the log, SQLite for the state and libp2p for the network.
 * @packageDocumentation
 */
export { NodeBuilder, openDefaultNode } from "./open-parts.ts";
export type { NodeBackupOptions } from "./open-backups.ts";
export type { LogStoreContext, OpenLogStore } from "./open-log.ts";
export type { DiscoveryOptions } from "./discovery.ts";
export type {
  CreateTransport,
  DefaultNodeOptions,
  NodeBuilderOptions,
  OpenStateMachine,
  StateMachineContext,
  TransportContext,
} from "./open-parts.ts";

export { compactDataDirectory, type CompactDataDirectoryOptions } from "./compaction.ts";
export { readOrCreateSecretFile } from "@aspenjs/data-directory/fs";
