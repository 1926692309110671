/** Finds out whether a connected node has the secret, and which cluster it belongs to (CFO4 in SPEC.md). */
import { mustDecode } from "@aspenjs/codec/internal";
import type { NodeRecord, PeerId, Transport } from "@aspenjs/ports";
import {
  clientTicketBytes,
  encodeClientCall,
  encodeClientTicket,
  PROTOCOL_IDS,
  protocolLimits,
  type AnswerOf,
  type ClientRequest,
  type ClusterSecret,
} from "@aspenjs/protocol";
import {
  admissionProof,
  decodeAdmissionAnswer,
  encodeAdmissionRequest,
  isAdmissionProof,
  isOfOtherCluster,
  isUnknownRequest,
  nodeTooOldError,
  type AdmissionAnswer,
  type AdmissionRequest,
} from "@aspenjs/protocol/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import { assert, bytesToHex } from "@aspenjs/runtime/internal";
import { getKeyRequest } from "../arguments/request-validation.ts";
import { limits } from "../limits.ts";
import { readResponse } from "../sending/read-response.ts";
import type { ClusterIdentity } from "./cluster-choice.ts";

export interface Introduction extends ClusterIdentity {
  readonly members: readonly NodeRecord[];
}

const STEP = { deadlineMs: limits.helloTimeoutMs };

export function isWrongSecret({ details }: AspenError): boolean {
  return details["reason"] === "wrongSecret";
}

export class Introductions {
  readonly #transport: Pick<Transport, "localPeerId" | "request">;
  readonly #secret: ClusterSecret;
  readonly #random: Random;
  readonly #ticketId: string;
  readonly #running = new Map<PeerId, Promise<Introduction>>();

  constructor(transport: Pick<Transport, "localPeerId" | "request">, secret: ClusterSecret, random: Random) {
    this.#transport = transport;
    this.#secret = secret;
    this.#random = random;
    this.#ticketId = bytesToHex(random.bytes(protocolLimits.ticketIdBytes));
  }

  /** Signs the client's own ticket. It allows everything, as the secret does. */
  ticket(clusterId: string, allAddresses: readonly string[]): string {
    const addresses = allAddresses.slice(0, protocolLimits.ticketAddressesMax);
    const rights = { access: "admin", keyPrefixes: [], expiresAtMs: undefined } as const;
    return encodeClientTicket({ id: this.#ticketId, clusterId, addresses, ...rights }, this.#secret.ticketKey());
  }

  /** Concurrent callers share one exchange, because a node keeps only one challenge for each peer. @throws AspenError */
  meet(peerId: PeerId): Promise<Introduction> {
    const running = this.#running.get(peerId) ?? this.#meet(peerId).finally(() => this.#running.delete(peerId));
    this.#running.set(peerId, running);
    return running;
  }

  /** Resolves if the node answers a linearizable read, which takes a majority of its cluster. @throws AspenError */
  async read(peerId: PeerId): Promise<void> {
    await this.#call(peerId, getKeyRequest({ key: "aspen/is-serving" }));
  }

  async #meet(peerId: PeerId): Promise<Introduction> {
    const proof = await this.#challenge(peerId);
    const { clusterId, foundingId } = await this.#ask(peerId, { kind: "identify", proof }).catch((error: unknown) => {
      throw isUnknownRequest(error) ? nodeTooOldError() : error;
    });
    const ticket = clientTicketBytes(this.ticket(clusterId, []));
    assert(ticket.kind === "bytes", "the client can read its own ticket");
    const { nodes } = await this.#call(peerId, { kind: "hello", ticket: ticket.bytes }).catch((cause: unknown) => {
      if (!(cause instanceof AspenError) || !isOfOtherCluster(cause)) throw cause;
      throw new AspenError("unavailable", "the node is joining a cluster", { cause });
    });
    return { clusterId, foundingId, members: nodes, peerIds: nodes.map((node) => node.peerId) };
  }

  /** Checks the node's proof of the secret, and returns the client's. */
  async #challenge(responderPeerId: PeerId): Promise<Uint8Array> {
    const key = this.#secret.admissionKey();
    const dialerNonce = this.#random.bytes(protocolLimits.nonceBytes);
    const { nonce, proofs } = await this.#ask(responderPeerId, { kind: "challenge", nonce: dialerNonce });
    const transcript = {
      dialerPeerId: this.#transport.localPeerId,
      responderPeerId,
      dialerNonce,
      responderNonce: nonce,
    };
    if (proofs.some((proof) => isAdmissionProof(proof, key, "responder", transcript))) {
      return admissionProof(key, "client", transcript);
    }
    const message = "the node has another cluster secret; give connect the secret that the instances use now";
    throw new AspenError("unauthorized", message, { details: { reason: "wrongSecret" } });
  }

  async #ask<Request extends AdmissionRequest>(peerId: PeerId, request: Request) {
    const bytes = await this.#transport.request(peerId, PROTOCOL_IDS.admission, encodeAdmissionRequest(request), STEP);
    const response = mustDecode(decodeAdmissionAnswer, bytes, "unsupported", "the node's answer cannot be read");
    if (response.kind === request.kind) return response as Extract<AdmissionAnswer, { kind: Request["kind"] }>;
    throw new AspenError("unsupported", "the node's answer does not belong to the request");
  }

  async #call<Request extends ClientRequest>(peerId: PeerId, request: Request): Promise<AnswerOf<Request>> {
    const body = encodeClientCall({ ...STEP, request });
    return readResponse<Request["kind"]>(
      request.kind,
      await this.#transport.request(peerId, PROTOCOL_IDS.client, body, STEP),
    );
  }
}
