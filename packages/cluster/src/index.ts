/**
 * Creates a node of a cluster over any transport, log store and state machine. `@aspenjs/cluster/default` creates one
 * with libp2p, log files and SQLite.
 * @packageDocumentation
 */
export { AspenNode } from "./node/aspen-node.ts";
export { createAspenNode } from "./node/add-consensus.ts";
export { limits } from "./limits.ts";
export { PeerDirectory } from "./core/network/peer-directory.ts";

export type { AspenNodeParts } from "./foundation/node-parts.ts";
export type { BackupSettings } from "./foundation/backup-parts.ts";
export type { DriftBounds } from "./core/observation/clock-estimate.ts";
export type { BootstrapOptions, IssueTicketOptions } from "./node/aspen-node.ts";
export type { CreateAspenNodeOutcome } from "./node/add-consensus.ts";
export type { NodeConfig } from "./foundation/node-config.ts";
export type { IdentityStore, NodeIdentity } from "@aspenjs/data-directory";
export type { ObservationParts } from "./core/observation/node-observer.ts";
export type { HeldSecrets, SecretStore } from "@aspenjs/data-directory";
export type { DocumentFiles } from "./foundation/document-files.ts";
export type { NodeDiscovery } from "./foundation/node-discovery.ts";
export type { DiskUsage } from "./core/space/space-budget.ts";
export type { TraceStep } from "./core/replication/trace-step.ts";
