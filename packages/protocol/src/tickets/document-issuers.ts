/**
 * Records which client ticket was used to issue each ticket of a document, or to give the cluster its own ticket for
 * that document. There is one system entry for each document, which needs no write level.
 */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { keyIdCell, readKeyId } from "../documents/document-cells.ts";
import { protocolLimits } from "../limits.ts";
import { encodeHex } from "../text/hex.ts";
import { ticketIdCell } from "./client-ticket.ts";

export interface DocumentIssuer {
  /** The author whose key is in the ticket of the document. */
  readonly author: string;
  /** The id of the client ticket. */
  readonly issuerId: string;
  /** When the document's ticket expires. This record can be dropped after that time. */
  readonly expiresAtMs: number | undefined;
}

const VERSION = 1;
/**
 * The decoder's cell limit. Each issuer counts 10: one for its row, one for a number, and four for each of two byte
 * strings.
 */
const CELLS_MAX = 10 * protocolLimits.documentTicketsMax + 3;

export function documentIssuersKey(documentId: string): string {
  return `${SYSTEM_KEY_PREFIX}document-issuers/${documentId}`;
}

export function encodeDocumentIssuers(issuers: readonly DocumentIssuer[]): Uint8Array {
  const rows = issuers.map((each) => [keyIdCell(each.author), ticketIdCell(each.issuerId), each.expiresAtMs ?? null]);
  return encodeRow([VERSION, rows]);
}

/** @throws DecodeError on anything that `encodeDocumentIssuers` does not write */
export function decodeDocumentIssuers(bytes: Uint8Array): readonly DocumentIssuer[] {
  const row = decodeRow(bytes, limits.valueBytesMax, CELLS_MAX);
  row.integer("version", VERSION, VERSION);
  const issuers = row.list("issuers", protocolLimits.documentTicketsMax, (items) => {
    const cells = items.row("issuer");
    const issuer = {
      author: readKeyId(cells, "author"),
      issuerId: encodeHex(cells.fixedBytes("issuerId", protocolLimits.ticketIdBytes)),
      expiresAtMs: cells.optional((expiry) => expiry.integer("expiresAtMs")),
    };
    cells.end();
    return issuer;
  });
  row.end();
  return issuers;
}
