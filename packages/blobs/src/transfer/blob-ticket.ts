import { decodeRow, DecodeError, encodeRow } from "@aspenjs/codec";
import type { PeerAddress } from "@aspenjs/ports";
import { nodeLimits } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { anArray, anExactObject, anObject, aText, someBytes } from "@aspenjs/runtime/internal";
import { base32 } from "multiformats/bases/base32";
import { A_FORMAT, A_TEXT, BLOB_FIELDS } from "../arguments/store-arguments.ts";
import { HASH_BYTES } from "../blake3/blake3.ts";
import { BLOB_FORMATS, hashBytes, hashText, parseBlobHash, type BlobReference } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";

/** Names a blob and peers that have it. It is not a secret and grants nothing. */
export interface BlobTicket extends BlobReference {
  readonly providers: readonly PeerAddress[];
}

const KIND = "aspenblob";
const VERSION = 1;
const TICKET_BYTES_MAX = 65_536;

/** The limits are those of `decodeBlobTicket`, so that every ticket that is written can be read. */
const TICKET = anExactObject({
  ...BLOB_FIELDS,
  format: A_FORMAT,
  providers: anArray(
    anObject({
      peerId: aText({ bytesMax: nodeLimits.peerIdBytesMax }),
      addresses: anArray(aText({ bytesMax: nodeLimits.addressBytesMax }), { itemsMax: nodeLimits.nodeAddressesMax }),
    }),
    { itemsMax: limits.providersMax },
  ),
});

const TICKET_BYTES = someBytes({ bytesMax: TICKET_BYTES_MAX });

/** Writes a ticket as text that can be passed to someone who is to fetch the blob. */
export function encodeBlobTicket(ticket: BlobTicket): string {
  TICKET(ticket, "ticket");
  const { hash, format, providers } = ticket;
  const cells = providers.map(({ peerId, addresses }) => [peerId, addresses]);
  const bytes = encodeRow([VERSION, hashBytes(parseBlobHash(hash)), format, cells]);
  TICKET_BYTES(bytes, "the ticket");
  return KIND + base32.baseEncode(bytes);
}

/**
 * Reads from the text of a ticket which blob to fetch, and from which peers.
 * @throws AspenError `invalid_request`, or `unsupported` for a ticket of a later version
 */
export function decodeBlobTicket(text: string): BlobTicket {
  A_TEXT(text, "the ticket");
  if (!text.startsWith(KIND) || text.length > 2 * TICKET_BYTES_MAX) throw refused("it does not begin with aspenblob");
  try {
    const row = decodeRow(base32.baseDecode(text.slice(KIND.length)), TICKET_BYTES_MAX);
    if (row.integer("version") !== VERSION) {
      throw new AspenError(
        "unsupported",
        "the ticket has a version that this release does not know. Upgrade to read it",
      );
    }
    const hash = hashText(row.fixedBytes("hash", HASH_BYTES));
    const format = row.word("format", BLOB_FORMATS);
    const providers = row.list("providers", limits.providersMax, (items) => {
      const provider = items.row("provider");
      const peerId = provider.text("peerId", nodeLimits.peerIdBytesMax);
      const addresses = provider.list("addresses", nodeLimits.nodeAddressesMax, (texts) =>
        texts.text("address", nodeLimits.addressBytesMax),
      );
      provider.end();
      return { peerId, addresses };
    });
    row.end();
    const ticket = { hash, format, providers };
    // Base32 decoding ignores spare bits, so encode the ticket again to accept only its one canonical text.
    if (encodeBlobTicket(ticket) !== text) throw refused("some of its characters were changed");
    return ticket;
  } catch (error) {
    if (error instanceof AspenError) throw error;
    throw refused(error instanceof DecodeError ? error.message : "it contains characters that no ticket has");
  }
}

function refused(reason: string): AspenError {
  return new AspenError("invalid_request", `this is not the ticket of a blob, or it is damaged: ${reason}`);
}
