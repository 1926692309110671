/**
 * Creates a node of a cluster over any transport, log store and state machine. `@aspenjs/cluster/default` creates one
 * with libp2p, log files and SQLite.
 * @packageDocumentation
 */
export { AspenNode } from "./node/aspen-node.ts";
export { createAspenNode } from "./node/add-consensus.ts";
export { limits } from "./limits.ts";
export { NODE_CONFIG_DEFAULTS } from "./node-config.ts";
export { PeerDirectory } from "./admission/peer-directory.ts";
export { MemorySecretStore } from "./secrets/secret-store.ts";

export type { AspenNodeParts } from "./node/node-parts.ts";
export type { DriftBounds } from "./observation/clock-estimate.ts";
export type { BootstrapOptions, IssueTicketOptions } from "./node/aspen-node.ts";
export type { CreateAspenNodeOutcome } from "./node/add-consensus.ts";
export type { NodeConfig } from "./node-config.ts";
export type { IdentityStore, NodeIdentity } from "@aspenjs/data-directory";
export type { ObservationParts } from "./observation/node-observer.ts";
export type { HeldSecrets, SecretStore } from "@aspenjs/data-directory";
export type { DocumentFiles } from "./documents/document-files.ts";
export type { NodeDiscovery } from "./peers/known-peers.ts";
export type { DiskUsage } from "./space/space-budget.ts";
export type { TraceStep } from "./replication/trace-step.ts";
export * from "./deprecated.ts";
