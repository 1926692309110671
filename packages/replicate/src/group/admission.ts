import type { KeyObject } from "node:crypto";
import { mustDecode } from "@aspenjs/codec/internal";
import type { PeerGate, PeerId, Transport } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import {
  AdmissionChallenges,
  admissionProof,
  decodeAdmissionAnswer,
  decodeAdmissionRequest,
  encodeAdmissionAnswer,
  encodeAdmissionRequest,
  isAdmissionProof,
  mustDecodeRequest,
  type AdmissionAnswer,
  type AdmissionRequest,
} from "@aspenjs/protocol/internal";
import { AspenError, type CancelTimer, type Clock, type Random } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import { nodeIdOf } from "./node-id.ts";

/**
 * This name differs from the key-value store's admission protocol, so that a node of such a store is not admitted even
 * if it has the same secret.
 */
const PROTOCOL = "/aspen/replicate/admission/1";

/** Lets a peer use only the admission protocol until it has proved that it knows the shared secret. */
export class AdmissionGate implements PeerGate {
  readonly admitted = new Set<PeerId>();

  mayConnect(): boolean {
    return true;
  }

  mayUse(peerId: PeerId, protocol: string): boolean {
    return protocol === PROTOCOL || this.admitted.has(peerId);
  }

  heldBytesMax(peerId: PeerId): number | undefined {
    return this.admitted.has(peerId) ? undefined : limits.strangerBytesMax;
  }
}

export interface AdmissionDeps {
  readonly transport: Transport;
  readonly gate: AdmissionGate;
  readonly admissionKey: KeyObject;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Runs the challenge-response exchange of `@aspenjs/protocol`, in which two peers prove to each other that they know
 * the shared secret. The proofs are bound to their identities and to fresh nonces.
 */
export class Admission {
  readonly #deps: AdmissionDeps;
  readonly #challenges = new AdmissionChallenges();
  readonly #strangers = new Map<PeerId, CancelTimer>();

  constructor(deps: AdmissionDeps) {
    this.#deps = deps;
    const { transport, gate, clock } = deps;
    transport.handle(PROTOCOL, {
      onRequest: async ({ peerId, body }) => encodeAdmissionAnswer(this.#answer(peerId, body)),
    });
    transport.onPeerEvent(({ kind, peerId }) => {
      this.#strangers.get(peerId)?.();
      this.#strangers.delete(peerId);
      if (kind === "disconnected") {
        this.#challenges.delete(peerId);
        gate.admitted.delete(peerId);
        return;
      }
      const dropStranger = () => void (gate.admitted.has(peerId) || transport.disconnect(peerId));
      this.#strangers.set(peerId, clock.setTimer(limits.strangerMs, dropStranger));
    });
  }

  stop(): void {
    for (const cancel of this.#strangers.values()) cancel();
  }

  /**
   * Checks that the peer knows the shared secret, and proves the same to it.
   * @throws AspenError `unauthorized` if the peer has another secret, or an error of the transport
   */
  async prove(peerId: PeerId): Promise<void> {
    const { transport, gate, admissionKey, random } = this.#deps;
    const dialerNonce = random.bytes(protocolLimits.nonceBytes);
    const answer = await this.#request(peerId, { kind: "challenge", nonce: dialerNonce });
    if (answer.kind !== "challenge") throw new AspenError("unsupported", "the peer has sent no challenge");
    const transcript = {
      dialerPeerId: transport.localPeerId,
      responderPeerId: peerId,
      dialerNonce,
      responderNonce: answer.nonce,
    };
    if (!answer.proofs.some((proof) => isAdmissionProof(proof, admissionKey, "responder", transcript))) {
      throw new AspenError("unauthorized", "the peer has another secret");
    }
    gate.admitted.add(peerId);
    await this.#request(peerId, {
      kind: "prove",
      proof: admissionProof(admissionKey, "dialer", transcript),
      node: this.#self,
    });
  }

  get #self() {
    return { nodeId: nodeIdOf(this.#deps.transport.localPeerId), clusterId: undefined };
  }

  async #request(peerId: PeerId, request: AdmissionRequest): Promise<AdmissionAnswer> {
    const body = encodeAdmissionRequest(request);
    const answer = await this.#deps.transport.request(peerId, PROTOCOL, body, { deadlineMs: limits.attemptMs });
    return mustDecode(decodeAdmissionAnswer, answer, "unsupported", "the peer's answer cannot be read");
  }

  #answer(peerId: PeerId, body: Uint8Array): AdmissionAnswer {
    const { transport, gate, admissionKey, random } = this.#deps;
    const request = mustDecodeRequest("admission", decodeAdmissionRequest, body);
    if (request.kind === "challenge") {
      const asked = { dialerPeerId: peerId, responderPeerId: transport.localPeerId, dialerNonce: request.nonce };
      return this.#challenges.answer(asked, [{ admissionKey }], random);
    }
    if (request.kind !== "prove" || this.#challenges.verify(peerId, request.proof, [{ admissionKey }]) === undefined) {
      throw new AspenError("invalid_request", "the proof does not answer the last challenge");
    }
    gate.admitted.add(peerId);
    return { kind: "prove", node: this.#self };
  }
}
