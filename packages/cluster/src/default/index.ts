/**
 * A node with files for the log, SQLite for the state and libp2p for the network.
 * @packageDocumentation
 */
export { compactDataDirectory } from "./compaction/compact-data-directory.ts";
export { examineDataDirectory } from "./examination/examine-data-directory.ts";
export { prepareRecovery } from "./recovery/recover-directory.ts";
export { restoreBackup } from "./recovery/restore-backup.ts";
export { undoRecovery } from "./recovery/undo-recovery.ts";
export { asOwnerOfDataDirectory } from "./data-directory/file-owners.ts";
export { faultError } from "./fault-error.ts";
export { NodeBuilder, openDefaultNode } from "./node-builder.ts";
export type { DiscoveryOptions } from "./discovery.ts";
export { clusterIdOf, readOrCreateSecretFile, readSecretFile } from "./secrets/secret-file.ts";
export { readOrCreateOwnSecret } from "./secrets/secret-store-file.ts";

export type {
  CompactDataDirectoryOptions,
  CompactedPart,
  CompactionProgress,
  DirectoryCompaction,
} from "./compaction/compact-data-directory.ts";
export type {
  DirectoryExamination,
  ExaminationProgress,
  ExaminedLog,
  ExaminedState,
} from "./examination/examination.ts";
export type { ExamineDataDirectoryOptions } from "./examination/examine-data-directory.ts";
export type { Damage, Finding, Notice, Omission } from "./examination/finding.ts";
export type {
  PreparedRecovery,
  PrepareRecoveryOptions,
  RecoveredNode,
  RecoveryPreview,
} from "./recovery/recover-directory.ts";
export type { RestoreBackupOptions, RestoredNode } from "./recovery/restore-backup.ts";
export type { UndoneRecovery, UndoRecoveryOptions } from "./recovery/undo-recovery.ts";
export type {
  CreateTransport,
  DefaultNodeOptions,
  LogStoreContext,
  NodeBuilderOptions,
  OpenLogStore,
  OpenStateMachine,
  StateMachineContext,
  TransportContext,
} from "./node-builder.ts";
