/**
 * Creates and checks the proof with which a peer shows what it may read. A peer gets no entries without a valid proof
 * (DY1 of SPEC.md).
 */
import type { Row } from "@aspenjs/codec";
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { coveringPrefixes } from "../document/scope.ts";
import type { Replica } from "../document/replica.ts";
import { isGrantGenuine, type Grant } from "../grants/grant.ts";
import { keyBytes, type KeyId } from "../keys/key-id.ts";

export interface PeerProof {
  readonly author: KeyId;
  readonly grants: readonly Grant[];
  /**
   * The author's signature over the ids of sender and receiver. The transport authenticates both, so no other peer can
   * replay the proof.
   */
  readonly signature: Uint8Array;
}

const PROOFS_MAX = 256;
/** Caches the signatures by sender and receiver, because every message to a peer carries the same proof. */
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
 * Verifies a peer's proof, and returns the key prefixes that it may read.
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

/**
 * The error for a peer that may not read a document, which looks the same as for a document that is not here. Only the
 * holder of a genuine but expired ticket gets the reason `expired`.
 */
export function documentNotFound(reason: "missing" | "expired" = "missing"): AspenError {
  return new AspenError("not_found", "this peer does not have the document, or may not share it", {
    details: { reason },
  });
}

function signedRow(document: KeyId, from: PeerId, to: PeerId): Row {
  return ["aspen document peer", keyBytes(document), from, to];
}
