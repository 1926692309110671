import { decodeRow, encodeRow } from "@aspenjs/codec";
import { SIGNATURE_BYTES } from "@aspenjs/protocol/internal";
import { grantCell, readGrant } from "../grants/grant.ts";
import { KEY_BYTES, keyBytes, keyText, type KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import { MESSAGE_CELLS_MAX, messageCells, readMessage, type SyncMessage } from "../reconciliation/message.ts";
import type { PeerProof } from "./peer-proof.ts";

/** A message of the reconciliation between peers, in both directions. */
export interface PeerMessage {
  readonly document: KeyId;
  readonly proof: PeerProof;
  /** The key prefixes that the message is about. A receiver that shares different ones responds only with those. */
  readonly prefixes: readonly string[];
  readonly message: SyncMessage;
}

export function encodePeerMessage({ document, proof, prefixes, message }: PeerMessage): Uint8Array {
  const { author, grants, signature } = proof;
  const head = [keyBytes(document), keyBytes(author), grants.map(grantCell), signature, prefixes];
  return encodeRow([...head, ...messageCells(message)]);
}

/** @throws DecodeError */
export function decodePeerMessage(bytes: Uint8Array): PeerMessage {
  const row = decodeRow(bytes, limits.messageBytesMax, MESSAGE_CELLS_MAX);
  const document = keyText(row.fixedBytes("document", KEY_BYTES));
  const author = keyText(row.fixedBytes("author", KEY_BYTES));
  const grants = row.list("grants", limits.grantsMax, (items) => readGrant(items, author));
  const signature = row.fixedBytes("signature", SIGNATURE_BYTES);
  const prefixes = row.list("prefixes", limits.grantsMax, (items) => items.text("prefix", limits.grantPrefixBytesMax));
  const message = readMessage(row);
  row.end();
  return { document, proof: { author, grants, signature }, prefixes, message };
}
