/** The `.meta` file of a snapshot: CRC-32 (4 bytes, big-endian) and the row of its meta. */
import { Buffer } from "node:buffer";
import { tryDecode } from "@aspenjs/codec/internal";
import type { SnapshotMeta } from "@aspenjs/ports";
import { fileLength, readFile } from "@aspenjs/runtime/internal/fs";
import { decodeSnapshotMeta, encodeSnapshotMeta } from "../../snapshots/snapshot-meta.ts";
import { contentCrc, plainBytes } from "../database/checksums.ts";

const CRC_BYTES = 4;

export function sealSnapshotMeta(meta: SnapshotMeta): Uint8Array {
  const row = encodeSnapshotMeta(meta);
  const bytes = Buffer.alloc(CRC_BYTES + row.byteLength);
  bytes.writeUInt32BE(contentCrc(row), 0);
  bytes.set(row, CRC_BYTES);
  return bytes;
}

/** Reads the `.meta` file of a snapshot. Returns `undefined` if the file does not exist or is damaged. */
export async function readSnapshotMeta(path: string): Promise<SnapshotMeta | undefined> {
  if ((await fileLength(path)) === undefined) return undefined;
  const bytes = await readFile(path);
  if (bytes.byteLength <= CRC_BYTES) return undefined;
  const row = plainBytes(bytes.subarray(CRC_BYTES));
  if (contentCrc(row) !== bytes.readUInt32BE(0)) return undefined;
  return tryDecode(decodeSnapshotMeta, row);
}

export function logFieldsOf({
  lastIncluded,
  byteLength,
}: SnapshotMeta): Record<"index" | "term" | "byteLength", number> {
  return { index: lastIncluded.index, term: lastIncluded.term, byteLength };
}
