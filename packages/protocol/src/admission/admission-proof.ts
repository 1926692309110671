/**
 * Two nodes prove to each other that they know the cluster secret, before either discloses anything.
 *
 * 1. The dialer sends a fresh nonce.
 * 2. The responder sends its own nonce and its proof.
 * 3. The dialer checks that proof and sends its own. When the proof is wrong it sends a decline, so that the responder
 *    learns why the dialer disconnects.
 *
 * The transport has authenticated both peer ids. A proof discloses nothing about the key (PA1). It is bound to both
 * peer ids, both nonces and the role, so that it cannot be replayed (PA2). Proofs are compared in constant time (PA3).
 */
import type { PeerId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { encodeRow } from "@aspenjs/codec";
import { equalSecrets, hmacSha256, type KeyObject } from "@aspenjs/runtime/internal/crypto";
import { protocolLimits } from "../limits.ts";

/** A `client` dials too, but its proof does not admit it as a node. */
export type AdmissionRole = "dialer" | "responder" | "client";

/** The values of one exchange, which both sides know. */
export interface AdmissionTranscript {
  readonly dialerPeerId: PeerId;
  readonly responderPeerId: PeerId;
  readonly dialerNonce: Uint8Array;
  readonly responderNonce: Uint8Array;
}

const LABEL = "aspen/admission-proof/1";

export function admissionProof(
  admissionKey: KeyObject,
  role: AdmissionRole,
  transcript: AdmissionTranscript,
): Uint8Array {
  const { dialerPeerId, responderPeerId, dialerNonce, responderNonce } = transcript;
  assert(dialerNonce.byteLength === protocolLimits.nonceBytes, "the dialer's nonce has its full length");
  assert(responderNonce.byteLength === protocolLimits.nonceBytes, "the responder's nonce has its full length");
  const statement = encodeRow([LABEL, role, dialerPeerId, responderPeerId, dialerNonce, responderNonce]);
  return hmacSha256(admissionKey, statement);
}

/** Whether a peer that holds the key made this proof, in this role and for this exchange. */
export function isAdmissionProof(
  proof: Uint8Array,
  admissionKey: KeyObject,
  role: AdmissionRole,
  transcript: AdmissionTranscript,
): boolean {
  return equalSecrets(proof, admissionProof(admissionKey, role, transcript));
}
