/**
 * The layout of a node's data directory, and the ports through which a node keeps its identity and secrets.
 * `@aspenjs/data-directory/fs` reads and writes the files.
 * @packageDocumentation
 */
export { dataPaths } from "./data-paths.ts";
export type { LogRetention } from "./limits.ts";
export type { LogStoreKind } from "./log-store-kind.ts";
export { createMemoryDestination } from "./memory-destination.ts";
export type { IdentityStore, NodeIdentity } from "./node-identity.ts";
export type { HeldSecrets, SecretStore } from "./secret-store.ts";
