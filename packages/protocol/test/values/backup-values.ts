import type { BackupHead } from "../../src/index.ts";

/** The head of a backup with two keys, a lease, a blob and a document. */
export const BACKUP_HEAD: BackupHead = {
  clusterId: "c",
  release: "0.8.0",
  createdMs: 1_700_000_000_000,
  lastApplied: { term: 3, index: 9 },
  revision: 4,
  logTimeMs: 12,
  entryCount: 2,
  keyCount: 2,
  entryBytes: 8,
  leaseCount: 1,
  blobCount: 1,
  blobBytes: 5,
  documentCount: 1,
  documentBytes: 3,
};
