import type { PeerId } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { protocolLimits } from "../limits.ts";
import type { AdmissionAnswer } from "./admission-message.ts";
import { admissionProof, isAdmissionProof, type AdmissionTranscript } from "./admission-proof.ts";

type Keyed = { readonly admissionKey: Parameters<typeof admissionProof>[0] };

/**
 * The responder's side of admission, in which two nodes prove that they know the cluster secret. It keeps only one
 * challenge for each peer, so that an unauthenticated peer cannot fill the table.
 */
export class AdmissionChallenges {
  readonly #sent = new Map<PeerId, AdmissionTranscript>();

  answer(
    asked: Omit<AdmissionTranscript, "responderNonce">,
    secrets: readonly Keyed[],
    random: Random,
  ): AdmissionAnswer {
    const transcript = { ...asked, responderNonce: random.bytes(protocolLimits.nonceBytes) };
    this.#sent.set(asked.dialerPeerId, transcript);
    const proofs = secrets.map(({ admissionKey }) => admissionProof(admissionKey, "responder", transcript));
    return { kind: "challenge", nonce: transcript.responderNonce, proofs };
  }

  has(peerId: PeerId): boolean {
    return this.#sent.has(peerId);
  }

  /**
   * Returns the secret that the peer's proof was made with, if any. The challenge is used up even if the proof is
   * wrong.
   */
  verify<Secret extends Keyed>(
    peerId: PeerId,
    proof: Uint8Array,
    secrets: readonly Secret[],
    role: "dialer" | "client" = "dialer",
  ): Secret | undefined {
    const transcript = this.#sent.get(peerId);
    this.delete(peerId);
    return transcript && secrets.find(({ admissionKey }) => isAdmissionProof(proof, admissionKey, role, transcript));
  }

  delete(peerId: PeerId): void {
    this.#sent.delete(peerId);
  }
}
