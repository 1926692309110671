import { decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { SIGNATURE_BYTES } from "@aspenjs/protocol/internal";
import { grantCell, readGrant } from "../grants/grant.ts";
import { KEY_BYTES, keyBytes, keyText, type KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import type { PeerProof } from "../sync/peer-proof.ts";

/** What the sender of a message knows about the awareness state of one participant, which is one Yjs client. */
export interface Report {
  /** The key of the Yjs document. */
  readonly key: string;
  readonly client: number;
  /** The version number of the state. Only the participant's own replica increases it. */
  readonly clock: number;
  /** The state as JSON text, or `undefined` if the sender does not have it, or has it only from the receiver. */
  readonly state: string | undefined;
}

export interface ReportBatch {
  /**
   * Whether the sender starts over. The receiver then drops the states that came from the sender, and sends all its
   * other states again.
   */
  readonly isFirst: boolean;
  readonly reports: readonly Report[];
}

export interface PresenceMessage extends ReportBatch {
  readonly document: KeyId;
  readonly proof: PeerProof;
}

const CELLS_PER_ITEM = 5;
const CELLS_MAX = (limits.presenceReportsMax + limits.grantsMax + 2) * CELLS_PER_ITEM;

export function encodePresenceMessage({ document, proof, ...batch }: PresenceMessage): Uint8Array {
  const { author, grants, signature } = proof;
  return encodeRow([keyBytes(document), keyBytes(author), grants.map(grantCell), signature, ...batchCells(batch)]);
}

/** @throws DecodeError */
export function decodePresenceMessage(bytes: Uint8Array): PresenceMessage {
  const row = decodeRow(bytes, limits.presenceMessageBytesMax, CELLS_MAX);
  const document = keyText(row.fixedBytes("document", KEY_BYTES));
  const author = keyText(row.fixedBytes("author", KEY_BYTES));
  const grants = row.list("grants", limits.grantsMax, (items) => readGrant(items, author));
  const signature = row.fixedBytes("signature", SIGNATURE_BYTES);
  return { document, proof: { author, grants, signature }, ...readBatch(row) };
}

/** Encodes reports for another tab. Tabs share one stored replica, so the message needs no proof of grants. */
export function encodeReportBatch(batch: ReportBatch): Uint8Array {
  return encodeRow(batchCells(batch));
}

/** @throws DecodeError */
export function decodeReportBatch(bytes: Uint8Array): ReportBatch {
  return readBatch(decodeRow(bytes, limits.presenceMessageBytesMax, CELLS_MAX));
}

function batchCells({ isFirst, reports }: ReportBatch): Row {
  return [isFirst, reports.map(({ key, client, clock, state }) => [key, client, clock, state ?? null])];
}

function readBatch(row: RowReader): ReportBatch {
  const isFirst = row.boolean("isFirst");
  const reports = row.list("reports", limits.presenceReportsMax, (items): Report => {
    const cells = items.row("report");
    const key = cells.text("key", limits.keyBytesMax);
    const client = cells.integer("client");
    const clock = cells.integer("clock");
    const state = cells.optional((cell) => cell.text("state", limits.presenceStateBytesMax));
    cells.end();
    return { key, client, clock, state };
  });
  row.end();
  return { isFirst, reports };
}
