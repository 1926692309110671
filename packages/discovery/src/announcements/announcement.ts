/**
 * An announcement is the signed list of a peer's addresses, which other peers can forward. It is encoded as this
 * canonical row of `@aspenjs/codec`:
 *
 * `[version, publicKey, sequence, expiresAtWallMs, addresses, signature]`
 *
 * The signature covers everything before it, the name of this format and the cluster id (DA1 of SPEC.md). The author's
 * peer id is derived from the public key (DA2), and the addresses are bounded and printable (DA3).
 */
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { peerIdOfPublicKey, PUBLIC_KEY_BYTES } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import type { SigningKey } from "@aspenjs/protocol";
import { SIGNATURE_BYTES, verifierOf } from "@aspenjs/protocol/internal";
import { anArray, anExactObject, anInteger, matching } from "@aspenjs/runtime/internal";
import { checkBytes, checkKey, checkText } from "../arguments.ts";
import { limits } from "../limits.ts";
import { isAddress } from "../peer-address.ts";

const VERSION = 1;
const PURPOSE = "aspen/announcement";
/** The CBOR bytes that begin every announcement: a list of six cells, the version, and the header of the public key. */
const HEAD = [0x86, VERSION, 0x58, PUBLIC_KEY_BYTES] as const;

/** What a node signs: its addresses, and until when they are valid. */
export interface AnnouncementStatement {
  /** A number that is greater than in every earlier announcement of the same author. */
  readonly sequence: number;
  /** When the announcement expires, in milliseconds since 1970 by the author's wall clock. */
  readonly expiresAtWallMs: number;
  readonly addresses: readonly string[];
}

/** The addresses of a peer, signed by that peer. */
export interface Announcement extends AnnouncementStatement {
  /** The author's id. It is derived from `publicKey`, so that no node can announce another peer (DA2). */
  readonly peerId: PeerId;
  readonly publicKey: Uint8Array;
  readonly signature: Uint8Array;
}

const checkStatement = anExactObject({
  sequence: anInteger(),
  expiresAtWallMs: anInteger(),
  addresses: anArray(
    matching(
      `a multiaddr of at most ${limits.addressBytesMax} bytes`,
      (value) => typeof value === "string" && isAddress(value),
    ),
    { itemsMax: limits.addressesMax },
  ),
});

/** Signs a node's addresses for one cluster, and returns the bytes to send to peers. */
export function signAnnouncement(statement: AnnouncementStatement, key: SigningKey, clusterId: string): Uint8Array {
  checkStatement(statement, "statement");
  checkKey(key, "key");
  checkText(clusterId, "clusterId");
  const signature = key.sign(signedBytes(statement, key.publicKey, clusterId));
  return encodeAnnouncement({ ...statement, peerId: key.peerId, publicKey: key.publicKey, signature });
}

export function encodeAnnouncement(announcement: Announcement): Uint8Array {
  const { publicKey, sequence, expiresAtWallMs, addresses, signature } = announcement;
  return encodeRow([VERSION, publicKey, sequence, expiresAtWallMs, addresses, signature]);
}

/**
 * Decodes an announcement without checking its signature, which takes a hundred times longer. Call `isAuthentic` for
 * that.
 * @throws DecodeError
 */
export function decodeAnnouncement(bytes: Uint8Array): Announcement {
  checkBytes(bytes, "bytes");
  const row = decodeRow(bytes, limits.announcementBytesMax);
  row.integer("version", VERSION, VERSION);
  const publicKey = row.fixedBytes("publicKey", PUBLIC_KEY_BYTES);
  const announcement: Announcement = {
    peerId: peerIdOfPublicKey(publicKey),
    publicKey,
    sequence: row.integer("sequence"),
    expiresAtWallMs: row.integer("expiresAtWallMs"),
    addresses: row.list("addresses", limits.addressesMax, (addresses) => {
      const address = addresses.text("address", limits.addressBytesMax);
      if (!isAddress(address)) throw new DecodeError("announcement.address: not an address");
      return address;
    }),
    signature: row.fixedBytes("signature", SIGNATURE_BYTES),
  };
  row.end();
  return announcement;
}

/** Whether the author has signed exactly this announcement, for this cluster (DA1). */
export function isAuthentic(announcement: Announcement, clusterId: string): boolean {
  const { publicKey, signature } = announcement;
  return verifierOf(publicKey)(signedBytes(announcement, publicKey, clusterId), signature);
}

/** The author that these bytes name, without decoding the rest. `undefined` for bytes that are not an announcement. */
export function claimedAuthor(bytes: Uint8Array): PeerId | undefined {
  const end = HEAD.length + PUBLIC_KEY_BYTES;
  if (bytes.byteLength < end || HEAD.some((byte, position) => bytes[position] !== byte)) return undefined;
  return peerIdOfPublicKey(bytes.subarray(HEAD.length, end));
}

function signedBytes(statement: AnnouncementStatement, publicKey: Uint8Array, clusterId: string): Uint8Array {
  const { sequence, expiresAtWallMs, addresses } = statement;
  return encodeRow([PURPOSE, VERSION, clusterId, publicKey, sequence, expiresAtWallMs, addresses]);
}
