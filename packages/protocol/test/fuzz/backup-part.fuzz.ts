import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import type { KeyValueEntry } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import * as fc from "fast-check";
import {
  decodeBackupBlob,
  decodeBackupDocument,
  decodeBackupEntries,
  decodeBackupLeases,
  encodeBackupBlob,
  encodeBackupDocument,
  encodeBackupEntries,
  encodeBackupLeases,
  type BackupDocument,
  type BackupLease,
} from "../../src/backup/backup-contents.ts";
import { decodeBackupHead, encodeBackupHead } from "../../src/backup/backup-head.ts";
import { protocolLimits, type BackupHead } from "../../src/index.ts";
import { BACKUP_HEAD } from "../values/backup-values.ts";
import { keyId } from "../values/document-values.ts";
import { keyValueEntry } from "../values/command-values.ts";
import { valueBlob } from "../values/message-values.ts";

/** The content of a part, after a byte that stands for its kind. */
type Part =
  | { readonly kind: "head"; readonly value: BackupHead }
  | { readonly kind: "entries"; readonly value: readonly KeyValueEntry[] }
  | { readonly kind: "leases"; readonly value: readonly BackupLease[] }
  | { readonly kind: "blob"; readonly value: ValueBlob }
  | { readonly kind: "document"; readonly value: BackupDocument };

const KINDS = ["head", "entries", "leases", "blob", "document"] as const;
const lease = fc.record(
  { leaseId: fc.integer({ min: 1 }), ttlMs: fc.integer({ min: 1_000, max: 100_000 }), isOwnedByKey: fc.boolean() },
  { noNullPrototype: true },
);

export const target = defineTarget<Part>({
  name: "protocol/backup-part",
  decodes: "the parts of a backup",
  covers: [
    "decodeBackupBlob",
    "decodeBackupDocument",
    "decodeBackupEntries",
    "decodeBackupHead",
    "decodeBackupLeases",
    "readLeaseTtl",
  ],
  frameBytesMax: protocolLimits.backupPartBytesMax,
  seeds: () => [
    encode({ kind: "head", value: BACKUP_HEAD }),
    encode({
      kind: "entries",
      value: [{ key: "a", value: Uint8Array.of(1), createRevision: 1, modRevision: 4, version: 2, leaseId: 7 }],
    }),
    encode({ kind: "leases", value: [{ leaseId: 7, ttlMs: 60_000, isOwnedByKey: true }] }),
    encode({ kind: "blob", value: { hash: "ab".repeat(32), byteLength: 5 } }),
    encode({ kind: "document", value: { documentId: "cd".repeat(32), byteLength: 3 } }),
  ],
  values: fc.oneof(
    fc.array(keyValueEntry, { maxLength: 3 }).map((value) => ({ kind: "entries" as const, value })),
    fc.array(lease, { maxLength: 3 }).map((value) => ({ kind: "leases" as const, value })),
    valueBlob.map((value) => ({ kind: "blob" as const, value })),
    fc
      .record({ documentId: keyId, byteLength: fc.maxSafeNat() }, { noNullPrototype: true })
      .map((value) => ({ kind: "document" as const, value })),
  ),
  decode: throwing(decode, DecodeError),
  encode: { form: "canonical", write: encode },
  canaries: [
    {
      name: "cells after a lease",
      file: "packages/protocol/src/backup/backup-contents.ts",
      find: "    cells.end();\n",
      replace: "",
    },
    {
      name: "cells after the head",
      file: "packages/protocol/src/backup/backup-head.ts",
      find: "  row.end();\n",
      replace: "",
    },
  ],
});

function decode(bytes: Uint8Array): Part {
  const content = bytes.subarray(1);
  const kind = KINDS[bytes[0] ?? KINDS.length];
  switch (kind) {
    case "head":
      return { kind, value: decodeBackupHead(content) };
    case "entries":
      return { kind, value: decodeBackupEntries(content) };
    case "leases":
      return { kind, value: decodeBackupLeases(content) };
    case "blob":
      return { kind, value: decodeBackupBlob(content) };
    case "document":
      return { kind, value: decodeBackupDocument(content) };
    default:
      throw new DecodeError("no kind of part");
  }
}

function encode(part: Part): Uint8Array {
  return Buffer.concat([Uint8Array.of(KINDS.indexOf(part.kind)), encodeContent(part)]);
}

function encodeContent(part: Part): Uint8Array {
  switch (part.kind) {
    case "head":
      return encodeBackupHead(part.value);
    case "entries":
      return encodeBackupEntries(part.value);
    case "leases":
      return encodeBackupLeases(part.value);
    case "blob":
      return encodeBackupBlob(part.value);
    case "document":
      return encodeBackupDocument(part.value);
  }
}
