// For the other packages of Aspen. Any release may change or remove these names.
export { SortedKeys } from "./keys/sorted-keys.ts";
export { DeadlineQueue } from "./expiry/deadline-queue.ts";
export { expireKeys } from "./expiry/expire-keys.ts";
export { deadlineOf, entryAt, expiredByMsOf, NEVER, withoutOwnLease } from "./expiry/live-keys.ts";
export { boundLeaseOf, NEXT_LEASE_KEY } from "./leases/key-leases.ts";
export { EXPIRY_INDEX, expiryIndexOf, IndexReader, leasesIn, withExpiryIndex } from "./migrations/expiry-index.ts";
export { raiseWriteLevel, writeLevelEntry } from "./commands/raise-write-level.ts";
export { collectScanPage } from "./keys/scan-page.ts";
export { userKeyBounds } from "./keys/key-bounds.ts";
export { scanBounds } from "./keys/key-bounds.ts";
