/** How a peer proves what it may read. Keeps the invariant DY1 of SPEC.md. */
import { AspenError, type PeerId } from "@aspenjs/api";
import type { Row } from "@aspenjs/codec";
import { coveringPrefixes } from "../document/scope.ts";
import type { Replica } from "../document/replica.ts";
import { isGrantGenuine, type Grant } from "../grants/grant.ts";
import { keyBytes, type KeyId } from "../keys/key-id.ts";

export interface PeerProof {
  readonly author: KeyId;
  readonly grants: readonly Grant[];
  /** By the author, over the two peers. The transport has authenticated them, so the proof is of no use to others. */
  readonly signature: Uint8Array;
}

const PROOFS_MAX = 256;
/** Every message to a peer has the same proof. */
const proofs = new WeakMap<Replica["membership"], Map<string, Uint8Array>>();

export function provePeer({ membership }: Replica, from: PeerId, to: PeerId): PeerProof {
  const { document, author, grants } = membership;
  const known = proofs.get(membership) ?? new Map<string, Uint8Array>();
  const signature = known.get(`${from} ${to}`) ?? author.sign(signedRow(document, from, to));
  if (known.size >= PROOFS_MAX) known.clear();
  proofs.set(membership, known.set(`${from} ${to}`, signature));
  return { author: author.id, grants, signature };
}

/**
 * The prefixes below which the peer may read.
 * @throws AspenError `not_found` without a valid grant, so that other peers do not learn which documents are here;
 * `forbidden` if the author was revoked
 */
export function readablePrefixes(
  { membership, checker, set }: Replica,
  { author, grants, signature }: PeerProof,
  from: PeerId,
  to: PeerId,
  nowMs: number,
): readonly string[] {
  const { document } = membership;
  const genuine = grants.filter((grant) => isGrantGenuine(checker, document, grant));
  if (genuine.length === 0 || !checker.isValidAgain(author, signedRow(document, from, to), signature)) {
    throw documentNotFound();
  }
  const valid = genuine.filter((grant) => (grant.expiresAtMs ?? nowMs) >= nowMs);
  if (valid.length === 0) throw documentNotFound("expired");
  if (set.isRevoked(author)) throw new AspenError("forbidden", "the document has revoked this author");
  return coveringPrefixes(valid.map(({ prefix }) => prefix));
}

/** Only the holder of a genuine ticket gets another reason than for a document that is not here. */
export function documentNotFound(reason: "missing" | "expired" = "missing"): AspenError {
  return new AspenError("not_found", "this peer does not have the document, or may not share it", {
    details: { reason },
  });
}

function signedRow(document: KeyId, from: PeerId, to: PeerId): Row {
  return ["aspen document peer", keyBytes(document), from, to];
}
