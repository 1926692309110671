// For the other packages of Aspen. Any release may change or remove these names.
export { SortedKeys } from "./keys/sorted-keys.ts";
export { ExpiryAudit } from "./leases/expiry-audit.ts";
export {
  blockIn,
  blockKey,
  blockOf,
  EXPIRY_LAYOUT,
  expiryEntries,
  findRecord,
  leasesIn,
} from "./leases/expiry-block.ts";
export { raiseWriteLevel, writeLevelEntry } from "./commands/raise-write-level.ts";
export { collectScanPage } from "./keys/scan-page.ts";
export { userKeyBounds } from "./keys/key-bounds.ts";
export { scanBounds } from "./keys/key-bounds.ts";
