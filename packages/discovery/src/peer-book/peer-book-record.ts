/**
 * The bytes of a saved peer book. The node signs them, so that it notices damage and the book of another node:
 *
 *     [version, announcements, [[peerId, addresses], …], signature]
 */
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import type { PeerId } from "@aspenjs/ports";
import type { SigningKey } from "@aspenjs/protocol";
import { SIGNATURE_BYTES, verifierOf } from "@aspenjs/protocol/internal";
import { limits } from "../limits.ts";
import { isAddress, isPeerId } from "../peer-address.ts";
import type { PeerBookContents } from "./peer-book.ts";

const VERSION = 1;
const PURPOSE = "aspen/peer-book";

export function encodePeerBook(contents: PeerBookContents, key: SigningKey): Uint8Array {
  const cells = cellsOf(contents);
  return encodeRow([VERSION, ...cells, key.sign(encodeRow([PURPOSE, VERSION, ...cells]))]);
}

/**
 * Decodes a saved book and verifies its signature. Its announcements stay encoded: `PeerBook.restore` checks them.
 * @throws DecodeError
 */
export function decodePeerBook(bytes: Uint8Array, key: Pick<SigningKey, "publicKey">): PeerBookContents {
  const row = decodeRow(bytes, limits.bookBytesMax);
  row.integer("version", VERSION, VERSION);
  const contents: PeerBookContents = {
    announcements: row.list("announcements", limits.peersMax, (announcements) =>
      announcements.bytes("announcement", limits.announcementBytesMax),
    ),
    proven: row.list("proven", limits.peersMax, (peers) => readProven(peers.row("peer"))),
  };
  const signature = row.fixedBytes("signature", SIGNATURE_BYTES);
  row.end();
  const statement = encodeRow([PURPOSE, VERSION, ...cellsOf(contents)]);
  if (!verifierOf(key.publicKey)(statement, signature)) throw new DecodeError("peer book: not signed by this node");
  return contents;
}

function cellsOf({ announcements, proven }: PeerBookContents): Row {
  return [announcements, proven.map(({ peerId, addresses }) => [peerId, addresses])];
}

function readProven(row: RowReader): { readonly peerId: PeerId; readonly addresses: readonly string[] } {
  const peerId = row.text("peerId", limits.peerIdBytesMax);
  if (!isPeerId(peerId)) throw new DecodeError("peer book: not a peer id");
  const addresses = row.list("addresses", limits.provenAddressesMax, (items) => {
    const address = items.text("address", limits.addressBytesMax);
    if (!isAddress(address)) throw new DecodeError("peer book: not an address");
    return address;
  });
  row.end();
  return { peerId, addresses };
}
