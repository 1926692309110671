/** Encodes and decodes the entries, leases, blobs and documents in the parts of a backup. See SPEC.md, section 11. */
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
import type { KeyValueEntry, LeaseId } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { blobCells, readBlob } from "../blobs/blob-cells.ts";
import { keyIdCell, readKeyId } from "../documents/document-cells.ts";
import { encodeEntryList, readEntryList } from "../fields/entry-list.ts";
import { leaseIdCell, leaseTtlCell, readLeaseId, readLeaseTtl } from "../fields/lease.ts";
import { protocolLimits } from "../limits.ts";
import { NODE_REGISTRY_KEY } from "../nodes/node-registry.ts";
import { FOUNDING_ID_KEY, ROSTER_KEY } from "../nodes/roster.ts";
import { SECRET_ROTATION_KEY } from "../secrets/secret-rotation.ts";
import { REVOCATION_CHECKPOINT_KEY, REVOCATIONS_KEY } from "../tickets/revocation-list.ts";
import { SESSION_KEY_KEY } from "../tickets/session-key.ts";

/** A lease in a backup. Its deadline is not stored, so a restored lease starts with its full time to live. */
export interface BackupLease {
  readonly leaseId: LeaseId;
  readonly ttlMs: number;
  /** Whether the lease stands for the time to live of a single key, as below write level 7. It ends with that key. */
  readonly isOwnedByKey: boolean;
}

/**
 * The system keys that a backup leaves out, because they describe the nodes, secrets and clients of one cluster (PB4).
 */
export const KEYS_WITHOUT_BACKUP: readonly string[] = [
  NODE_REGISTRY_KEY,
  ROSTER_KEY,
  FOUNDING_ID_KEY,
  SECRET_ROTATION_KEY,
  REVOCATIONS_KEY,
  REVOCATION_CHECKPOINT_KEY,
  SESSION_KEY_KEY,
];

/** @param entries in key order, up to `backupPartEntriesMax` */
export function encodeBackupEntries(entries: readonly KeyValueEntry[]): Uint8Array {
  assert(entries.length <= protocolLimits.backupPartEntriesMax, "the entries of a part fit their bound");
  return encodeEntryList(entries);
}

/** Decodes the entries of one part from a copy of `content`. @throws DecodeError */
export function decodeBackupEntries(content: Uint8Array): readonly KeyValueEntry[] {
  return viewBackupEntries(new Uint8Array(content));
}

/** Decodes the entries of one part. Their values are views of `content`. @throws DecodeError */
export function viewBackupEntries(content: Uint8Array): readonly KeyValueEntry[] {
  const { backupPartBytesMax, backupPartCellsMax } = protocolLimits;
  if (content.byteLength > backupPartBytesMax) throw new DecodeError("a part is too long");
  const cells = new CellParser(content, backupPartCellsMax, true);
  const entries = readEntryList(cells, backupPartCellsMax);
  if (entries === undefined || !cells.isDone) throw new DecodeError("a part has an invalid entry");
  return entries;
}

/** @param leases in the order of their ids, up to `backupPartEntriesMax` */
export function encodeBackupLeases(leases: readonly BackupLease[]): Uint8Array {
  assert(leases.length <= protocolLimits.backupPartEntriesMax, "the leases of a part fit their bound");
  return encodeRow(
    leases.map(({ leaseId, ttlMs, isOwnedByKey }) => [leaseIdCell(leaseId), leaseTtlCell(ttlMs), isOwnedByKey]),
  );
}

/** Encodes any number of leases as the contents of parts. */
export function encodeLeaseParts(leases: readonly BackupLease[]): Uint8Array[] {
  const { backupPartEntriesMax: countMax } = protocolLimits;
  return Array.from({ length: Math.ceil(leases.length / countMax) }, (_, at) =>
    encodeBackupLeases(leases.slice(at * countMax, (at + 1) * countMax)),
  );
}

/** @throws DecodeError */
export function decodeBackupLeases(content: Uint8Array): readonly BackupLease[] {
  const row = decodeRow(content, protocolLimits.backupPartBytesMax, protocolLimits.backupPartCellsMax);
  const leases: BackupLease[] = [];
  while (row.remaining > 0) {
    const cells = row.row("lease");
    leases.push({
      leaseId: readLeaseId(cells),
      ttlMs: readLeaseTtl(cells),
      isOwnedByKey: cells.boolean("isOwnedByKey"),
    });
    cells.end();
  }
  return leases;
}

export function encodeBackupBlob(blob: ValueBlob): Uint8Array {
  return encodeRow(blobCells(blob));
}

/** @throws DecodeError */
export function decodeBackupBlob(content: Uint8Array): ValueBlob {
  const row = decodeRow(content, protocolLimits.blobRequestBytesMax);
  const blob = readBlob(row);
  row.end();
  return blob;
}

/** Announces the file with one replica of a document. The bytes of the file follow in `content` parts. */
export interface BackupDocument {
  readonly documentId: string;
  readonly byteLength: number;
}

export function encodeBackupDocument({ documentId, byteLength }: BackupDocument): Uint8Array {
  return encodeRow([keyIdCell(documentId), byteLength]);
}

/** @throws DecodeError */
export function decodeBackupDocument(content: Uint8Array): BackupDocument {
  const row = decodeRow(content, protocolLimits.blobRequestBytesMax);
  const document = { documentId: readKeyId(row, "documentId"), byteLength: row.integer("byteLength") };
  row.end();
  return document;
}
