import type { PeerId } from "@aspenjs/ports";
import { encodeClientCall, PROTOCOL_IDS, type ClusterSecret, type ClientRequest } from "@aspenjs/protocol";
import {
  CLIENT_FEATURES,
  admissionProof,
  decodeAdmissionAnswer,
  encodeAdmissionRequest,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
const DEADLINE_MS = 10_000;
const NONCE_BYTES = 32;

type Transport = Awaited<ReturnType<typeof createLibp2pTransport>>;

/** An unauthenticated peer that follows the transport protocol. */
export class Stranger {
  readonly #transport: Transport;
  /** All attempts use the same nonce, so that a replayed proof would be valid if the node repeated its own nonce. */
  readonly #nonce = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));

  private constructor(transport: Transport) {
    this.#transport = transport;
  }

  static async create(): Promise<Stranger> {
    const transport = await createLibp2pTransport({ listen: [], gate: OPEN_GATE });
    await transport.start();
    return new Stranger(transport);
  }

  get peerId(): PeerId {
    return this.#transport.localPeerId;
  }

  meet(address: string): Promise<PeerId> {
    return this.#transport.connect(address, { deadlineMs: DEADLINE_MS });
  }

  /** Sends a request, and returns the code of the error, or "answered" if it succeeded. */
  ask(node: PeerId, protocol: string, body: Uint8Array): Promise<string> {
    return outcomeOf(this.#transport.request(node, protocol, body, { deadlineMs: DEADLINE_MS }));
  }

  async greet(node: PeerId, ticket: Uint8Array): Promise<string> {
    const ask = (request: ClientRequest) =>
      this.ask(node, PROTOCOL_IDS.client, encodeClientCall({ deadlineMs: DEADLINE_MS, request }));
    const outcome = await ask({ kind: "hello", ticket });
    return outcome === "answered" ? ask({ kind: "exchangeFeatures", features: CLIENT_FEATURES }) : outcome;
  }

  /** Sends a one-way message, and waits while the send queue is full. */
  async tell(node: PeerId, protocol: string, body: Uint8Array): Promise<void> {
    for (;;) {
      const outcome = this.#transport.send(node, protocol, body);
      if (outcome === "queued") return;
      if (outcome === "not_connected") throw new Error("the node has ended the connection");
      await pause(1);
    }
  }

  /** Runs the handshake that admits a node to the cluster, with any secret and node id. Returns the same as `ask`. */
  async proveItself(node: PeerId, secret: ClusterSecret, nodeId: number): Promise<string> {
    return outcomeOf(this.#request(node, await this.proofFor(node, secret, nodeId)));
  }

  /** Asks the node for a challenge. @returns the request that answers it */
  async proofFor(node: PeerId, secret: ClusterSecret, nodeId: number): Promise<Uint8Array> {
    const dialerNonce = this.#nonce;
    const challenge = encodeAdmissionRequest({ kind: "challenge", nonce: dialerNonce });
    const answer = decodeAdmissionAnswer(await this.#request(node, challenge));
    if (answer.kind !== "challenge") throw new Error("a challenge is answered with one");
    const transcript = {
      dialerPeerId: this.peerId,
      responderPeerId: node,
      dialerNonce,
      responderNonce: answer.nonce,
    };
    const proof = admissionProof(secret.admissionKey(), "dialer", transcript);
    return encodeAdmissionRequest({ kind: "prove", proof, node: { nodeId, clusterId: undefined } });
  }

  async close(): Promise<void> {
    await this.#transport.stop();
  }

  #request(node: PeerId, body: Uint8Array): Promise<Uint8Array> {
    return this.#transport.request(node, PROTOCOL_IDS.admission, body, { deadlineMs: DEADLINE_MS });
  }
}

async function outcomeOf(answer: Promise<unknown>): Promise<string> {
  try {
    await answer;
    return "answered";
  } catch (error) {
    if (error instanceof AspenError) return error.code;
    throw error;
  }
}
