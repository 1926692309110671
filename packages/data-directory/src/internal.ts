// For the other packages of Aspen. Any release may change or remove these names.
export { faultError } from "./fault-error.ts";
export { limits, LOG_RETENTION_DEFAULTS } from "./limits.ts";
export { FOUNDING_LEARNED } from "./node-identity.ts";
export { changeTree } from "./backups/changes/change-paths.ts";
export { readBackupStart } from "./backups/changes/backup-start.ts";
export {
  changeName,
  changesAmong,
  changesPrefix,
  dateOfMoment,
  listFilesBefore,
} from "./backups/changes/change-names.ts";
export { branchEndsOf, gapsOf } from "./backups/changes/change-summary.ts";
export { forkedFilesOf } from "./backups/changes/fork-check.ts";
export { isTooNewError, Replay, type Replayed, type ReplayTarget } from "./backups/changes/replay.ts";
export {
  backupName,
  backupOfName,
  backupPrefix,
  FILE_PREFIX,
  recordName,
  secretFileName,
  writeSmallFile,
  type HeartbeatState,
  type SecretFile,
} from "./backups/destination-files.ts";
export { endLife, latestOf, lifeName, listLives, removeLife, type LifeOwner } from "./backups/life-files.ts";
export {
  currentSeries,
  historyOf,
  heartbeatsAround,
  replacedBy,
  restorableBackups,
  restorableSeries,
  rivalsOf,
  surplusBackups,
  unreadableHeartbeatFiles,
  type Heartbeat,
  type Series,
  type StoredBackup,
} from "./backups/lineage.ts";
export { storeManualBackup } from "./backups/manual-series.ts";
export { findDamage, isDamageError, listSeries, removeHeartbeat } from "./backups/read-destination.ts";
export {
  DOCUMENT_FILES_PREFIX,
  documentsName,
  documentsOfName,
  type DocumentsName,
} from "./backups/documents/document-names.ts";
export {
  hasRetired,
  isForeign,
  missingSecretFiles,
  secretNamesOf,
  sharesSecret,
  type OwnSecrets,
} from "./backups/series-secrets.ts";
export { predecessorIdsOf, successorsOf } from "./backups/succession.ts";
export { LOG_STORE_KINDS } from "./log-store-kind.ts";
export { convertKeyLeases } from "./migrations/key-leases.ts";
