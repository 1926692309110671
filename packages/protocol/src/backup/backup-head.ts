/** The first part of a backup: where it comes from, and how much it holds. SPEC.md, section 11. */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import type { Revision } from "@aspenjs/kv";
import type { LogId } from "@aspenjs/ports";
import { integerCell, textCell } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";

/** The totals of what the parts after the head contain. */
export interface BackupContents {
  readonly entryCount: number;
  /** The number of entries that clients can see. The other entries have system keys, which belong to the cluster. */
  readonly keyCount: number;
  /** The total size of all keys and values, without the content of large values. */
  readonly entryBytes: number;
  readonly leaseCount: number;
  readonly blobCount: number;
  readonly blobBytes: number;
  readonly documentCount: number;
  readonly documentBytes: number;
}

/** The start of a backup: which cluster and moment it shows, and how much it holds. */
export interface BackupHead extends BackupContents {
  readonly clusterId: string;
  /** The release of the node that made the backup. */
  readonly release: string;
  /** When the backup was made, by the wall clock of the node that made it. */
  readonly createdMs: number;
  /** The last entry of the log whose effect is in the backup. */
  readonly lastApplied: LogId;
  readonly revision: Revision;
  readonly logTimeMs: number;
}

export function encodeBackupHead(head: BackupHead): Uint8Array {
  const { lastApplied } = head;
  return encodeRow([
    textCell("a cluster id", head.clusterId, protocolLimits.clusterIdBytesMax),
    textCell("a release", head.release, protocolLimits.releaseBytesMax),
    integerCell("a time", head.createdMs),
    lastApplied.term,
    lastApplied.index,
    head.revision,
    head.logTimeMs,
    head.entryCount,
    head.keyCount,
    head.entryBytes,
    head.leaseCount,
    head.blobCount,
    head.blobBytes,
    head.documentCount,
    head.documentBytes,
  ]);
}

/** @throws DecodeError */
export function decodeBackupHead(bytes: Uint8Array): BackupHead {
  const row = decodeRow(bytes, protocolLimits.backupHeadBytesMax);
  const head = {
    clusterId: row.text("clusterId", protocolLimits.clusterIdBytesMax),
    release: row.text("release", protocolLimits.releaseBytesMax),
    createdMs: row.integer("createdMs"),
    lastApplied: { term: row.integer("term"), index: row.integer("index", 1) },
    revision: row.integer("revision"),
    logTimeMs: row.integer("logTimeMs"),
    entryCount: row.integer("entryCount"),
    keyCount: row.integer("keyCount"),
    entryBytes: row.integer("entryBytes"),
    leaseCount: row.integer("leaseCount"),
    blobCount: row.integer("blobCount"),
    blobBytes: row.integer("blobBytes"),
    documentCount: row.integer("documentCount"),
    documentBytes: row.integer("documentBytes"),
  };
  row.end();
  return head;
}
