/**
 * Encodes and decodes tickets. A ticket is a text with the private key of one author and that author's grants, which
 * are signed, so that it cannot be changed to allow more (DG3 of SPEC.md).
 */
import { DecodeError, decodeRow, encodeRow, type Cell, type Row, type RowReader } from "@aspenjs/codec";
import { limits as apiLimits } from "@aspenjs/kv";
import type { PeerAddress } from "@aspenjs/ports";
import { SigningKey } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { base64UrlToBytes, bytesToBase64Url } from "@aspenjs/runtime/internal";
import { assertText } from "../document/arguments.ts";
import { grantCell, readGrant, type Grant } from "../grants/grant.ts";
import { KEY_BYTES, keyBytes, keyText, type KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";

/** Makes its holder an author of a document. Keep it secret: it contains the private key of that author. */
export interface DocumentTicket {
  readonly document: KeyId;
  readonly author: SigningKey;
  readonly grants: readonly Grant[];
  /** Peers that have the document. */
  readonly peers: readonly PeerAddress[];
}

const KIND = "aspendoc";
const VERSION = 1;

export function encodeDocumentTicket({ document, author, grants, peers }: DocumentTicket): string {
  const row: Row = [VERSION, keyBytes(document), author.seed, grants.map(grantCell), peersCell(peers)];
  const bytes = encodeRow(row);
  if (bytes.byteLength <= limits.ticketBytesMax) return KIND + bytesToBase64Url(bytes);
  throw new AspenError("value_too_large", `a ticket has at most ${limits.ticketBytesMax} bytes: name fewer addresses`);
}

/**
 * Reads from the text of a ticket which document it opens, what it allows, and which peers have it.
 * @throws AspenError `invalid_request`, or `unsupported` for a ticket of a later version
 */
export function decodeDocumentTicket(text: string): DocumentTicket {
  assertText("the ticket", text, "{ ticket: await response.text() }");
  if (!text.startsWith(KIND) || text.length > 2 * limits.ticketBytesMax) throw refused(`it begins with ${KIND}`);
  const bytes = base64UrlToBytes(text.slice(KIND.length));
  if (bytes === undefined) throw refused("some of its characters were changed");
  try {
    const row = decodeRow(bytes, limits.ticketBytesMax);
    if (row.integer("version") !== VERSION) {
      throw new AspenError("unsupported", "this release does not know the version of the ticket. Upgrade to read it");
    }
    const document = keyText(row.fixedBytes("document", KEY_BYTES));
    const author = new SigningKey(row.fixedBytes("author", KEY_BYTES));
    const grants = row.list("grants", limits.grantsMax, (items) => readGrant(items, author.id));
    const peers = readPeers(row);
    row.end();
    return { document, author, grants, peers };
  } catch (error) {
    if (error instanceof DecodeError) throw refused(error.message);
    throw error;
  }
}

export function peersCell(peers: readonly PeerAddress[]): Cell {
  return peers.map(({ peerId, addresses }) => [peerId, addresses]);
}

/** @throws DecodeError */
export function readPeers(row: RowReader): readonly PeerAddress[] {
  return row.list("peers", limits.ticketPeersMax, readPeer);
}

function readPeer(items: RowReader): PeerAddress {
  const cells = items.row("peer");
  const peerId = cells.text("peerId", apiLimits.peerIdBytesMax);
  const addresses = cells.list("addresses", apiLimits.nodeAddressesMax, (texts) =>
    texts.text("address", apiLimits.addressBytesMax),
  );
  cells.end();
  return { peerId, addresses };
}

function refused(reason: string): AspenError {
  return new AspenError("invalid_request", `this is not the ticket of a document, or it is damaged: ${reason}`);
}
