/**
 * Examines, compacts, restores and recovers the data directory of a stopped node.
 * @packageDocumentation
 */
export { compactDataDirectory } from "./compaction/compact-data-directory.ts";
export { openBackupDestination } from "./destinations/open-destination.ts";
export { asOwnerOfDataDirectory } from "./directory/file-owners.ts";
export { examineDataDirectory, type ExamineDataDirectoryOptions } from "./examination/examine-data-directory.ts";
export { prepareRecovery } from "./recovery/recover-directory.ts";
export { restoreBackup, type RestoreBackupOptions, type RestoredNode } from "./recovery/restore-backup.ts";
export { undoRecovery, type UndoneRecovery, type UndoRecoveryOptions } from "./recovery/undo-recovery.ts";
export { readOrCreateSecretFile } from "./secrets/secret-file.ts";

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
export type { Damage, Finding, Notice, Omission } from "./examination/finding.ts";
export type {
  PreparedRecovery,
  PrepareRecoveryOptions,
  RecoveredNode,
  RecoveryPreview,
} from "./recovery/recover-directory.ts";
