// For the other packages of Aspen. Any release may change or remove these names.
export { availableBytes, lockDataDirectory } from "./directory/data-directory.ts";
export { IdentityFile } from "./directory/identity-file.ts";
export { writeNodeFile } from "./directory/node-file.ts";
export { isEmptyLog, openNodeLog } from "./directory/node-log.ts";
export { examine } from "./examination/examination.ts";
export { SecretStoreFile } from "./secrets/secret-store-file.ts";
export { DIRECTORY_VERSION } from "./directory/directory-record.ts";
export { assertLogStore, readLogStore, upgradeDirectory } from "./upgrade/directory-upgrade.ts";
export { asOwnerOrReader, FileOwners } from "./directory/file-owners.ts";
export { closeToGroup, hideFromGit } from "./directory/own-files.ts";
export {
  assertBuiltInMayOpen,
  isForeignLogWritten,
  mayHaveBuiltInLog,
  recordForeignLogWritten,
  recordPart,
} from "./directory/foreign-parts.ts";
export { moveRestoredLog } from "./recovery/move-restored-log.ts";
export { stageRestore } from "./recovery/staged-restore.ts";
export { readUndoneClusterIds } from "./recovery/undone-clusters.ts";
export {
  backupPlaceOf,
  chooseBackups,
  meansChanges,
  withBackupCatalog,
  type BackupCatalog,
} from "./recovery/backup-catalog.ts";
export { destinationAddressOf } from "./destinations/destination-address.ts";
export { readSecretFile } from "./secrets/secret-file.ts";
export { readOrCreateOwnSecret } from "./secrets/secret-store-file.ts";
