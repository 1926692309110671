import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { tryDecodeRow } from "@aspenjs/codec/internal";
import type { PeerAddress } from "@aspenjs/ports";
import { SigningKey } from "@aspenjs/protocol";
import { AspenError, type Random } from "@aspenjs/runtime";
import { grantCell, issueGrant, readGrant, type Grant } from "../grants/grant.ts";
import { KEY_BYTES, keyBytes, keyText, type KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import { decodeDocumentTicket, peersCell, readPeers } from "../tickets/document-ticket.ts";

/** The document of this replica, its author, and what that author may do. */
export interface Membership {
  readonly document: KeyId;
  /** The key of the document, which grants and revokes. Only the replica that created the document has it. */
  readonly owner: SigningKey | undefined;
  readonly author: SigningKey;
  readonly grants: readonly Grant[];
}

const VERSION = 1;
const ROW_BYTES_MAX = limits.ticketBytesMax;

export function newMembership(random?: Pick<Random, "bytes">): Membership {
  const owner = SigningKey.generate(random);
  const author = SigningKey.generate(random);
  const terms = { access: "write", author: author.id, prefix: "", expiresAtMs: undefined } as const;
  return { document: owner.id, owner, author, grants: [issueGrant(owner, terms)] };
}

/** @throws AspenError if the text is not a ticket */
export function membershipOfTicket(text: string): Membership {
  return { ...decodeDocumentTicket(text), owner: undefined };
}

export function encodeMembership({ document, owner, author, grants }: Membership): Uint8Array {
  return encodeRow([VERSION, keyBytes(document), owner?.seed ?? null, author.seed, grants.map(grantCell)]);
}

/** @throws AspenError `unsupported` for a later version, `corrupt` */
export function decodeMembership(bytes: Uint8Array): Membership {
  try {
    const row = decodeRow(bytes, ROW_BYTES_MAX);
    if (row.integer("version") !== VERSION) {
      throw new AspenError("unsupported", "a newer release wrote this document. Upgrade to open it");
    }
    const document = keyText(row.fixedBytes("document", KEY_BYTES));
    const owner = row.optional((cells) => new SigningKey(cells.fixedBytes("owner", KEY_BYTES)));
    const author = new SigningKey(row.fixedBytes("author", KEY_BYTES));
    const grants = row.list("grants", limits.grantsMax, (items) => readGrant(items, author.id));
    row.end();
    return { document, owner, author, grants };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new AspenError("corrupt", `the keys of the document are damaged: ${error.message}`, { cause: error });
  }
}

/**
 * Whether an encoded membership contains the document's private key, which only the owner has. This is cheaper than
 * `decodeMembership`, which derives two public keys.
 * @throws DecodeError
 */
export function hasOwnerKey(bytes: Uint8Array): boolean {
  const row = decodeRow(bytes, ROW_BYTES_MAX);
  row.integer("version");
  row.fixedBytes("document", KEY_BYTES);
  return row.optional((cells) => cells.fixedBytes("owner", KEY_BYTES)) !== undefined;
}

export function encodePeers(peers: readonly PeerAddress[]): Uint8Array {
  return encodeRow([VERSION, peersCell(peers)]);
}

/**
 * Decodes the stored peer addresses. Damaged bytes give `undefined` instead of an error, because a replica that knows
 * no peers can still wait for others to connect.
 */
export function decodePeers(bytes: Uint8Array): readonly PeerAddress[] | undefined {
  return tryDecodeRow(bytes, ROW_BYTES_MAX, (row) => {
    row.integer("version", VERSION, VERSION);
    return readPeers(row);
  });
}
