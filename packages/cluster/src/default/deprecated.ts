// Earlier releases exported these names from `@aspenjs/cluster/default`.
export {
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type CompactedPart,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type CompactionProgress,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type Damage,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type DirectoryCompaction,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type DirectoryExamination,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type ExaminationProgress,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ examineDataDirectory,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type ExamineDataDirectoryOptions,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type ExaminedLog,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type ExaminedState,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type Finding,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type Notice,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type Omission,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type PreparedRecovery,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ prepareRecovery,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type PrepareRecoveryOptions,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ readOrCreateOwnSecret,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type RecoveredNode,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type RecoveryPreview,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ restoreBackup,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type RestoreBackupOptions,
  /** @deprecated Use `@aspenjs/data-directory/fs`. */ type RestoredNode,
} from "@aspenjs/data-directory/fs";
export { /** @deprecated Internal. */ faultError } from "@aspenjs/data-directory/internal";
export { /** @deprecated Use `@aspenjs/protocol`. */ clusterIdOf } from "@aspenjs/protocol";
