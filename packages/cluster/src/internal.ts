// For the other packages of Aspen. Any release may change or remove these names.
export { assertSettingsApply, cacheBytesOf, resolveNodeConfig } from "./foundation/node-config.ts";
export { DRIFT_BOUNDS_DEFAULT, driftBoundsProblem } from "./core/observation/clock-estimate.ts";
export { MemoryDocumentFiles } from "./memory/memory-document-files.ts";
export { MemoryStorage } from "./memory/memory-storage.ts";
export type { BackupParts } from "./foundation/backup-parts.ts";
export { NODE_CONFIG_DEFAULTS } from "./foundation/node-config.ts";
export { MemorySecretStore } from "./core/secrets/secret-store.ts";
