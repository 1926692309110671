/** How far a node has compared keys with documents. It continues there after a restart, if the history still reaches so far. */
import { hash } from "node:crypto";
import { limits, type Revision } from "@aspenjs/api";
import { encodeRow } from "@aspenjs/codec";
import { tryDecodeRow } from "@aspenjs/codec/internal";
import { protocolLimits } from "@aspenjs/protocol";

export interface TransferProgress {
  /** Names the settings that were in force, and so which keys were compared. */
  readonly settings: string;
  /** Everything up to this revision of the state is in the documents. */
  readonly revision: Revision;
  /** Everything up to this position of a copy is in the state, by the id of the document. */
  readonly positions: ReadonlyMap<string, number>;
}

/** Version 1 had no checksum, and is not trusted. */
const VERSION = 2;
const CHECKSUM_BYTES = 32;
const SETTINGS_BYTES_MAX = 64;
const DOCUMENT_ID_BYTES_MAX = 64;

export function encodeTransferProgress({ settings, revision, positions }: TransferProgress): Uint8Array {
  const row = encodeRow([VERSION, settings, revision, Array.from(positions, ([id, position]) => [id, position])]);
  return new Uint8Array(Buffer.concat([hash("sha256", row, "buffer"), row]));
}

/** @returns `undefined` for anything that `encodeTransferProgress` does not write: everything is compared again then */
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
