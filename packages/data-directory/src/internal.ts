// For the other packages of Aspen. Any release may change or remove these names.
export { faultError } from "./fault-error.ts";
export { limits, LOG_RETENTION_DEFAULTS } from "./limits.ts";
export { FOUNDING_LEARNED } from "./node-identity.ts";
export {
  backupName,
  backupOfName,
  backupPrefix,
  markerName,
  recordName,
  writeSmallFile,
  type MarkerState,
} from "./backups/destination-files.ts";
export {
  currentSeries,
  historyOf,
  markersAround,
  mayHaveSecret,
  replacedBy,
  restorableSeries,
  rivalsOf,
  surplusBackups,
  type Marker,
  type Series,
  type StoredBackup,
} from "./backups/lineage.ts";
export { findDamage, isDamageError, listSeries } from "./backups/read-destination.ts";
