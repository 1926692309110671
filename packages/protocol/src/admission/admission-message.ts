/** Requests and responses of `/aspen/admission/1`: rows `[version, kind, ...fields]`. SPEC.md, section 5. */
import type { NodeId } from "@aspenjs/ports";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { readClusterId } from "../fields/node-identity.ts";
import { protocolLimits } from "../limits.ts";
import { readTicketCells, ticketCells, type ClientTicket } from "../tickets/client-ticket.ts";

/** The sender of a message. A node discloses this only to a peer whose proof it has accepted. */
export interface AdmittedNode {
  readonly nodeId: NodeId;
  /** `undefined` until the node belongs to a cluster. */
  readonly clusterId: string | undefined;
}

export type AdmissionRequest =
  | { readonly kind: "challenge"; readonly nonce: Uint8Array }
  | { readonly kind: "prove"; readonly proof: Uint8Array; readonly node: AdmittedNode }
  /** The dialer holds no secret that fits the responder's proofs. The responder sends `unauthorized`. */
  | { readonly kind: "decline" }
  /** A client with the secret sends this in place of `prove`, to learn the node's cluster. It is not admitted. */
  | { readonly kind: "identify"; readonly proof: Uint8Array }
  /** A client asks a node that its ticket does not name to prove that it belongs to the ticket's cluster. */
  | { readonly kind: "proveTicket"; readonly nonce: Uint8Array; readonly claims: ClientTicket };

export type AdmissionAnswer =
  /** One proof for each secret that the responder accepts: two during a secret rotation. */
  | { readonly kind: "challenge"; readonly nonce: Uint8Array; readonly proofs: readonly Uint8Array[] }
  | { readonly kind: "prove"; readonly node: AdmittedNode }
  | { readonly kind: "identify"; readonly clusterId: string; readonly foundingId: string | undefined }
  /** One proof for each secret that the node accepts. */
  | { readonly kind: "proveTicket"; readonly proofs: readonly Uint8Array[] };

const VERSION = 1;
const CHALLENGE = 0;
const PROVE = 1;
const DECLINE = 2;
const IDENTIFY = 3;
const PROVE_TICKET = 4;
const FOUNDING_ID_BYTES_MAX = 64;
/** The size of the largest message, which contains the claims of the largest ticket. */
export const ADMISSION_BYTES_MAX = protocolLimits.admissionMessageBytesMax + protocolLimits.ticketBytesMax;

export function encodeAdmissionRequest(request: AdmissionRequest): Uint8Array {
  switch (request.kind) {
    case "challenge":
      return encodeRow([VERSION, CHALLENGE, nonceCell(request.nonce)]);
    case "prove": {
      const { nodeId, clusterId } = request.node;
      return encodeRow([VERSION, PROVE, proofCell(request.proof), nodeId, clusterId ?? null]);
    }
    case "decline":
      return encodeRow([VERSION, DECLINE]);
    case "identify":
      return encodeRow([VERSION, IDENTIFY, proofCell(request.proof)]);
    case "proveTicket":
      return encodeRow([VERSION, PROVE_TICKET, nonceCell(request.nonce), ...ticketCells(request.claims)]);
    default:
      return unreachable(request);
  }
}

/** @throws DecodeError on anything that `encodeAdmissionRequest` does not write */
export function decodeAdmissionRequest(bytes: Uint8Array): AdmissionRequest {
  const { row, kind } = open(bytes);
  const request = readRequest(row, kind);
  row.end();
  return request;
}

function readRequest(row: RowReader, kind: number): AdmissionRequest {
  switch (kind) {
    case CHALLENGE:
      return { kind: "challenge", nonce: readNonce(row) };
    case PROVE:
      return { kind: "prove", proof: readProof(row), node: readNode(row) };
    case IDENTIFY:
      return { kind: "identify", proof: readProof(row) };
    case PROVE_TICKET:
      return { kind: "proveTicket", nonce: readNonce(row), claims: readClaims(row) };
    default:
      return { kind: "decline" };
  }
}

export function encodeAdmissionAnswer(answer: AdmissionAnswer): Uint8Array {
  if (answer.kind === "identify") return encodeRow([VERSION, IDENTIFY, answer.clusterId, answer.foundingId ?? null]);
  if (answer.kind === "proveTicket") return encodeRow([VERSION, PROVE_TICKET, ...proofCells(answer.proofs)]);
  return answer.kind === "challenge"
    ? encodeRow([VERSION, CHALLENGE, nonceCell(answer.nonce), ...proofCells(answer.proofs)])
    : encodeRow([VERSION, PROVE, answer.node.nodeId, answer.node.clusterId ?? null]);
}

/** @throws DecodeError on anything that `encodeAdmissionAnswer` does not write */
export function decodeAdmissionAnswer(bytes: Uint8Array): AdmissionAnswer {
  const { row, kind } = open(bytes);
  const answer = readAnswer(row, kind);
  row.end();
  return answer;
}

function readAnswer(row: RowReader, kind: number): AdmissionAnswer {
  switch (kind) {
    case CHALLENGE:
      return { kind: "challenge", nonce: readNonce(row), proofs: readProofs(row) };
    case PROVE:
      return { kind: "prove", node: readNode(row) };
    case IDENTIFY:
      return {
        kind: "identify",
        clusterId: readClusterId(row),
        foundingId: row.optional((cells) => cells.text("foundingId", FOUNDING_ID_BYTES_MAX)),
      };
    case PROVE_TICKET:
      return { kind: "proveTicket", proofs: readProofs(row) };
    default:
      throw new DecodeError("a decline has no answer");
  }
}

function open(bytes: Uint8Array): { readonly row: RowReader; readonly kind: number } {
  const row = decodeRow(bytes, ADMISSION_BYTES_MAX);
  row.integer("version", VERSION, VERSION);
  return { row, kind: row.integer("kind", CHALLENGE, PROVE_TICKET) };
}

function readNode(row: RowReader): AdmittedNode {
  return { nodeId: row.integer("nodeId", 1), clusterId: row.optional((cells) => readClusterId(cells)) };
}

function readClaims(row: RowReader): ClientTicket {
  const read = readTicketCells(row);
  if (read.kind === "refused") throw new DecodeError(`the claims are not those of a ticket: ${read.reason}`);
  return read.ticket;
}

function readNonce(row: RowReader): Uint8Array {
  return row.fixedBytes("nonce", protocolLimits.nonceBytes);
}

function readProof(row: RowReader): Uint8Array {
  return row.fixedBytes("proof", protocolLimits.proofBytes);
}

function readProofs(row: RowReader): readonly Uint8Array[] {
  const { secretsMax } = protocolLimits;
  if (row.remaining > secretsMax) throw new DecodeError(`a challenge has at most ${secretsMax} proofs`);
  const proofs = [readProof(row)];
  while (row.remaining > 0) proofs.push(readProof(row));
  return proofs;
}

function nonceCell(nonce: Uint8Array): Uint8Array {
  assert(nonce.byteLength === protocolLimits.nonceBytes, "a nonce has its full length");
  return nonce;
}

function proofCell(proof: Uint8Array): Uint8Array {
  assert(proof.byteLength === protocolLimits.proofBytes, "a proof has its full length");
  return proof;
}

function proofCells(proofs: readonly Uint8Array[]): Row {
  assert(proofs.length >= 1 && proofs.length <= protocolLimits.secretsMax, "the number of proofs fits its bounds");
  return proofs.map(proofCell);
}
