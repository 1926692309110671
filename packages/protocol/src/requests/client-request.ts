/**
 * Requests of clients over `/aspen/client/1`: rows `[version, kind, deadlineMs, ...fields]`. SPEC.md, section 2, says what
 * a node does with each. PE1 to PE3 hold for the bytes.
 */
import { assert, type LeaseId, type WriteCommand } from "@aspenjs/api";
import { decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { BLOB_REQUEST_CODECS, type BlobRequestByKind } from "../blobs/blob-request.ts";
import { DOCUMENT_REQUEST_CODECS, type DocumentRequestByKind } from "../documents/document-request.ts";
import { leaseIdCell, readLeaseId } from "../fields/lease.ts";
import { emptyMessage, type MessageCodec } from "../fields/message-codec.ts";
import { enumCell, readEnum } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { cellsOf, encodePlainSet, isInteger, readPlainSet } from "../log-commands/plain-set.ts";
import { readSessionReference, sessionReferenceRow, type SessionReference } from "../log-commands/session-reference.ts";
import { readWriteCommand, writeCommandRow } from "../log-commands/write-command.ts";
import { ROTATE_SECRET_CODEC, type RotateSecretRequest } from "../secrets/secret-rotation.ts";
import { encodeHex } from "../text/hex.ts";
import { readKeyPrefixes, TICKET_ACCESSES, ticketIdCell, type TicketAccess } from "../tickets/client-ticket.ts";
import { CLUSTER_REQUEST_CODECS, type ClusterRequestByKind } from "./cluster-request.ts";
import { READ_REQUEST_CODECS, type ReadRequestByKind } from "./read-request.ts";
import { REQUEST_KINDS, type RequestKind } from "./request-kind.ts";
import type { CheckStateDetailsRequest } from "./state-details.ts";
import { WITNESS_REQUEST_CODECS, type WitnessRequestByKind } from "./witnessed-read.ts";

/** The first request on every connection. */
export interface HelloRequest {
  readonly kind: "hello";
  /** The binary form of a client ticket. */
  readonly ticket: Uint8Array;
}

export interface WriteRequest {
  readonly kind: "write";
  /** Without a session, a retried write may take effect twice. */
  readonly session?: SessionReference;
  readonly command: WriteCommand;
}

export interface OpenSessionRequest {
  readonly kind: "openSession";
}

export interface CloseSessionRequest {
  readonly kind: "closeSession";
  readonly session: SessionReference;
}

export interface KeepLeaseAliveRequest {
  readonly kind: "keepLeaseAlive";
  readonly leaseId: LeaseId;
}

/** An administrator asks for a client ticket to hand out. */
export interface IssueTicketRequest {
  readonly kind: "issueTicket";
  readonly access: TicketAccess;
  /** Empty for every key. */
  readonly keyPrefixes: readonly string[];
  /** `undefined` for a ticket that does not expire. */
  readonly ttlMs: number | undefined;
}

/** An administrator asks for a join ticket. It contains the cluster secret. */
export interface JoinTicketRequest {
  readonly kind: "joinTicket";
}

/** An administrator revokes a ticket. */
export interface RevokeTicketRequest {
  readonly kind: "revokeTicket";
  /** 16 bytes as lower-case hex. */
  readonly ticketId: string;
  /** When the ticket expires. `undefined` if it does not, or if the time is not known. */
  readonly expiresAtMs: number | undefined;
}

/** Asks for the node's observation of its peers. */
export interface ObserveRequest {
  readonly kind: "observe";
}

/** Asks for the registry of nodes, as the answering node has applied it. */
export interface ListNodesRequest {
  readonly kind: "listNodes";
}

/** Asks for what the node has done since its start. */
export interface ActivityRequest {
  readonly kind: "activity";
}

/** Asks whether the node has found its copy of the state damaged. */
export interface CheckStateRequest {
  readonly kind: "checkState";
}

export interface RequestByKind
  extends BlobRequestByKind, ClusterRequestByKind, DocumentRequestByKind, ReadRequestByKind, WitnessRequestByKind {
  readonly hello: HelloRequest;
  readonly write: WriteRequest;
  readonly openSession: OpenSessionRequest;
  readonly closeSession: CloseSessionRequest;
  readonly keepLeaseAlive: KeepLeaseAliveRequest;
  readonly issueTicket: IssueTicketRequest;
  readonly joinTicket: JoinTicketRequest;
  readonly revokeTicket: RevokeTicketRequest;
  readonly observe: ObserveRequest;
  readonly rotateSecret: RotateSecretRequest;
  readonly listNodes: ListNodesRequest;
  readonly activity: ActivityRequest;
  readonly checkState: CheckStateRequest;
  readonly checkStateDetails: CheckStateDetailsRequest;
}

export type ClientRequest = RequestByKind[RequestKind];

/** A request with the remaining time of its call. */
export interface ClientCall {
  /** Whole milliseconds, from 1. */
  readonly deadlineMs: number;
  readonly request: ClientRequest;
}

const VERSION = 1;
const WRITE = REQUEST_KINDS.indexOf("write");
const WRITE_CELLS = 5;

const CODECS: { readonly [Kind in RequestKind]: MessageCodec<RequestByKind[Kind]> } = {
  ...BLOB_REQUEST_CODECS,
  ...CLUSTER_REQUEST_CODECS,
  ...DOCUMENT_REQUEST_CODECS,
  ...READ_REQUEST_CODECS,
  ...WITNESS_REQUEST_CODECS,
  hello: {
    cells: ({ ticket }) => [ticket],
    read: (row) => ({ kind: "hello", ticket: row.bytes("ticket", protocolLimits.ticketBytesMax) }),
  },
  write: {
    cells: ({ session, command }) => [
      session === undefined ? null : sessionReferenceRow(session),
      writeCommandRow(command),
    ],
    read: readWrite,
  },
  openSession: emptyMessage({ kind: "openSession" }),
  closeSession: {
    cells: ({ session }) => [sessionReferenceRow(session)],
    read: (row) => ({ kind: "closeSession", session: readSessionReference(row.row("session")) }),
  },
  keepLeaseAlive: {
    cells: ({ leaseId }) => [leaseIdCell(leaseId)],
    read: (row) => ({ kind: "keepLeaseAlive", leaseId: readLeaseId(row) }),
  },
  issueTicket: {
    cells: ({ access, keyPrefixes, ttlMs }) => [access, keyPrefixes, ttlMs ?? null],
    read: (row) => ({
      kind: "issueTicket",
      access: row.word("access", TICKET_ACCESSES),
      keyPrefixes: readKeyPrefixes(row),
      ttlMs: row.optional((cells) => cells.integer("ttlMs", 1, protocolLimits.ticketTtlMsMax)),
    }),
  },
  joinTicket: emptyMessage({ kind: "joinTicket" }),
  revokeTicket: {
    cells: ({ ticketId, expiresAtMs }) => [ticketIdCell(ticketId), expiresAtMs ?? null],
    read: (row) => ({
      kind: "revokeTicket",
      ticketId: encodeHex(row.fixedBytes("ticketId", protocolLimits.ticketIdBytes)),
      expiresAtMs: row.optional((cells) => cells.integer("expiresAtMs")),
    }),
  },
  observe: emptyMessage({ kind: "observe" }),
  rotateSecret: ROTATE_SECRET_CODEC,
  listNodes: emptyMessage({ kind: "listNodes" }),
  activity: emptyMessage({ kind: "activity" }),
  checkState: emptyMessage({ kind: "checkState" }),
  checkStateDetails: emptyMessage({ kind: "checkStateDetails" }),
};

/** Asserts the bounds of the request: the client has validated it before. */
export function encodeClientCall({ deadlineMs, request }: ClientCall): Uint8Array {
  assert(Number.isSafeInteger(deadlineMs), "a deadline is whole milliseconds");
  assert(deadlineMs >= 1 && deadlineMs <= protocolLimits.deadlineMsMax, "a deadline fits its bounds");
  const plain = request.kind === "write" ? encodePlainSet([VERSION, WRITE, deadlineMs], request) : undefined;
  const bytes = plain ?? encodeAnyCall(deadlineMs, request);
  assert(bytes.byteLength <= protocolLimits.clientRequestBytesMax, "an encoded request fits its bound");
  return bytes;
}

function encodeAnyCall(deadlineMs: number, request: ClientRequest): Uint8Array {
  return encodeRow([
    VERSION,
    enumCell(REQUEST_KINDS, request.kind),
    deadlineMs,
    ...requestCells(request.kind, request),
  ]);
}

/**
 * @param sharesBytes values are views of the given bytes, which must not change; by default they are copies
 * @throws DecodeError on anything that `encodeClientCall` does not write
 */
export function decodeClientCall(bytes: Uint8Array, sharesBytes = false): ClientCall {
  return decodePlainSet(bytes, sharesBytes) ?? decodeAnyCall(bytes, sharesBytes);
}

function decodePlainSet(bytes: Uint8Array, sharesBytes: boolean): ClientCall | undefined {
  const cells = cellsOf(bytes, WRITE_CELLS, sharesBytes);
  if (cells?.cell() !== VERSION || cells.cell() !== WRITE) return undefined;
  const deadlineMs = cells.cell();
  if (!isInteger(deadlineMs, 1, protocolLimits.deadlineMsMax)) return undefined;
  const set = readPlainSet(cells);
  if (set === undefined) return undefined;
  const { session, command } = set;
  return {
    deadlineMs,
    request: session === undefined ? { kind: "write", command } : { kind: "write", session, command },
  };
}

function decodeAnyCall(bytes: Uint8Array, sharesBytes: boolean): ClientCall {
  const row = decodeRow(bytes, protocolLimits.clientRequestBytesMax, undefined, sharesBytes);
  row.integer("version", VERSION, VERSION);
  const kind = readEnum(row, "kind", REQUEST_KINDS);
  const deadlineMs = row.integer("deadlineMs", 1, protocolLimits.deadlineMsMax);
  const request = CODECS[kind].read(row);
  row.end();
  return { deadlineMs, request };
}

function requestCells<Kind extends RequestKind>(kind: Kind, request: RequestByKind[Kind]): Row {
  return CODECS[kind].cells(request);
}

function readWrite(row: RowReader): WriteRequest {
  const session = row.optional((cells) => readSessionReference(cells.row("session")));
  const command = readWriteCommand(row.row("command"));
  return session === undefined ? { kind: "write", command } : { kind: "write", session, command };
}
