/** The first part of a backup: where it comes from, and how much it holds. SPEC.md, section 11. */
import type { LogId, Revision } from "@aspenjs/api";
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { integerCell, textCell } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";

/** What the other parts of a backup hold together. */
export interface BackupContents {
  readonly entryCount: number;
  /** Entries that clients see. The others belong to the cluster itself. */
  readonly keyCount: number;
  /** Keys and values, without the content of large values. */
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
  /** Wall clock of that node. */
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
