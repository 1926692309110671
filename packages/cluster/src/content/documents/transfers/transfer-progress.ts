/**
 * How far a node has got in exporting and importing keys. It continues there after a restart, if the history still
 * reaches back that far.
 */
import { hash } from "node:crypto";
import { encodeRow } from "@aspenjs/codec";
import { tryDecodeRow } from "@aspenjs/codec/internal";
import { limits, type Revision } from "@aspenjs/kv";
import { protocolLimits } from "@aspenjs/protocol";

export interface TransferProgress {
  /** A hash of the export and import settings that were in force, which decide which keys were compared. */
  readonly settings: string;
  /** All changes up to this revision of the cluster's state have been exported. */
  readonly revision: Revision;
  /** For each document id, the position in this node's replica up to which all changes have been imported. */
  readonly positions: ReadonlyMap<string, number>;
}

/** The version of the stored progress. Version 1 had no checksum, so it is not trusted. */
const VERSION = 2;
const CHECKSUM_BYTES = 32;
const SETTINGS_BYTES_MAX = 64;
const DOCUMENT_ID_BYTES_MAX = 64;

export function encodeTransferProgress({ settings, revision, positions }: TransferProgress): Uint8Array {
  const row = encodeRow([VERSION, settings, revision, Array.from(positions, ([id, position]) => [id, position])]);
  return new Uint8Array(Buffer.concat([hash("sha256", row, "buffer"), row]));
}

/**
 * Decodes stored progress.
 * @returns `undefined` for anything that `encodeTransferProgress` does not write; all keys are then compared again
 */
export function decodeTransferProgress(bytes: Uint8Array): TransferProgress | undefined {
  const body = bytes.subarray(CHECKSUM_BYTES);
  if (!hash("sha256", body, "buffer").equals(bytes.subarray(0, CHECKSUM_BYTES))) return undefined;
  return tryDecodeRow(body, limits.valueBytesMax, (row) => {
    row.integer("version", VERSION, VERSION);
    const settings = row.text("settings", SETTINGS_BYTES_MAX);
    const revision = row.integer("revision");
    const positions = row.list("positions", protocolLimits.documentsMax, (items) => {
      const cells = items.row("position");
      const position = [cells.text("documentId", DOCUMENT_ID_BYTES_MAX), cells.integer("position")] as const;
      cells.end();
      return position;
    });
    return { settings, revision, positions: new Map(positions) };
  });
}
