/**
 * Validates the arguments of calls and converts them into requests, before anything is sent. Every function here throws
 * AspenError `invalid_request` or `key_too_large` for arguments that no request can contain.
 */
import {
  limits,
  type GetLeaseRequest,
  type GetMultiRequest,
  type GetRequest,
  type ListLeasesRequest,
  type ReadConsistency,
  type ReadOptions,
  type ScanRequest,
  type SqlQueryRequest,
} from "@aspenjs/kv";
import {
  assertKeyRange,
  assertLeaseId,
  assertLeasePosition,
  assertReadKeys,
  assertReadOptions,
  assertScanLimit,
  assertSqlDeadline,
  assertSqlQuery,
  assertUserKey,
  invalid,
} from "@aspenjs/kv/internal";
import type { NodeId, NodeRecord } from "@aspenjs/ports";
import { assertNodeRecord, isNodeId } from "@aspenjs/ports/internal";
import { decodeClientTicket, protocolLimits, ticketKindOf, type TicketAccess } from "@aspenjs/protocol";
import {
  ROTATION_STEPS,
  TICKET_ACCESSES,
  ticketError,
  ticketPrefixesOf,
  type GetKeyRequest,
  type GetLeaseStatusRequest,
  type GetMultiKeysRequest,
  type IssueTicketRequest,
  type ListLeaseStatusesRequest,
  type RevokeTicketRequest,
  type RotateSecretRequest,
  type RotationStep,
  type ScanKeysRequest,
  type SqlQueryCallRequest,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { isKeyOfOneTicket } from "./blob-share-keys.ts";
import { copyOf } from "./copy-argument.ts";

const TICKET_ID = /^[0-9a-f]{32}$/;
const SECRET_NAME = /^[0-9a-f]{32}$/;

/** What the bearer of a new ticket may do, with which keys, and for how long. */
export interface IssueTicketOptions {
  readonly access: TicketAccess;
  /**
   * The ticket gives access only to keys that start with one of these prefixes. Each must end in a separator, such as
   * `users/1/`. Leave the option out for a ticket for all keys; an empty list is rejected.
   */
  readonly keyPrefixes?: readonly string[];
  /** The lifetime of the ticket. Without it, the ticket does not expire. */
  readonly ttlMs?: number;
}

/** Which step of replacing the cluster secret to take. */
export interface RotateSecretOptions {
  readonly step: RotationStep;
  /** The name of the secret to replace, which is `current` in the previous response. The step `look` takes no name. */
  readonly secretName?: string;
}

export function getKeyRequest(request: GetRequest): GetKeyRequest {
  assertUserKey(request.key);
  return { kind: "get", key: request.key, consistency: consistencyOf(request) };
}

export function scanKeysRequest(request: ScanRequest): ScanKeysRequest {
  const {
    range,
    limit = limits.scanLimitDefault,
    reverse = false,
    keysOnly = false,
    continuation,
    logTimeMs,
  } = request;
  assertKeyRange(range);
  assertScanLimit(limit);
  if (continuation !== undefined) assertText("a continuation", continuation, protocolLimits.continuationBytesMax);
  if (logTimeMs !== undefined && !(Number.isSafeInteger(logTimeMs) && logTimeMs >= 0)) {
    throw invalid("a log time is a whole number of milliseconds, at least 0");
  }
  return {
    kind: "scan",
    range: copyOf(range),
    limit,
    reverse,
    keysOnly,
    consistency: consistencyOf(request),
    continuation,
    ...(logTimeMs === undefined ? {} : { logTimeMs }),
  };
}

export function getMultiKeysRequest(request: GetMultiRequest): GetMultiKeysRequest {
  assertReadKeys(request.keys);
  return { kind: "getMulti", keys: [...request.keys], consistency: consistencyOf(request) };
}

export function getLeaseStatusRequest(request: GetLeaseRequest): GetLeaseStatusRequest {
  const { leaseId, keysLimit = 0 } = request;
  assertLeaseId(leaseId);
  assertScanLimit(keysLimit);
  return { kind: "getLease", leaseId, keysLimit, consistency: consistencyOf(request) };
}

export function listLeaseStatusesRequest(request: ListLeasesRequest): ListLeaseStatusesRequest {
  const { after = 0, limit = limits.scanLimitDefault } = request;
  assertLeasePosition(after);
  assertScanLimit(limit);
  return { kind: "listLeases", after, limit, consistency: consistencyOf(request) };
}

export function sqlQueryRequest(request: SqlQueryRequest, deadlineMs: number): SqlQueryCallRequest {
  const { sql, parameters = [] } = request;
  assertSqlQuery(sql, parameters);
  assertSqlDeadline(deadlineMs);
  const values = parameters.map((value) => (typeof value === "boolean" ? Number(value) : copyOf(value)));
  return { kind: "query", sql, parameters: values, consistency: consistencyOf(request) };
}

export function issueTicketRequest({ access, keyPrefixes: given, ttlMs }: IssueTicketOptions): IssueTicketRequest {
  // The ticket of a blob names one key. That key needs no separator, because all such keys have the same length.
  const keyPrefixes = given?.length === 1 && given.every(isKeyOfOneTicket) ? [...given] : ticketPrefixesOf(given);
  if (!TICKET_ACCESSES.includes(access)) throw invalid(`an access is one of ${TICKET_ACCESSES.join(", ")}`);
  if (keyPrefixes.length > protocolLimits.ticketKeyPrefixesMax) {
    throw invalid(`a ticket has at most ${protocolLimits.ticketKeyPrefixesMax} key prefixes`);
  }
  for (const prefix of keyPrefixes) assertText("a key prefix", prefix, limits.keyBytesMax);
  if (ttlMs !== undefined && !(Number.isSafeInteger(ttlMs) && ttlMs >= 1 && ttlMs <= protocolLimits.ticketTtlMsMax)) {
    throw invalid(`a time to live is a whole number of milliseconds, at most ${protocolLimits.ticketTtlMsMax}`);
  }
  return { kind: "issueTicket", access, keyPrefixes, ttlMs };
}

export function rotateSecretRequest({ step, secretName }: RotateSecretOptions): RotateSecretRequest {
  if (!ROTATION_STEPS.includes(step)) throw invalid(`a step is one of ${ROTATION_STEPS.join(", ")}`);
  if ((step === "look") !== (secretName === undefined)) throw invalid("every step except look names a secret");
  if (secretName !== undefined && !SECRET_NAME.test(secretName)) throw invalid("a secret's name is 32 hex digits");
  return { kind: "rotateSecret", step, secretName };
}

/** @throws AspenError `invalid_request` or `unsupported` for text that is neither a client ticket nor the id of one */
export function revokeTicketRequest(ticket: string): RevokeTicketRequest {
  const text = ticket.trim();
  if (TICKET_ID.test(text)) return { kind: "revokeTicket", ticketId: text, expiresAtMs: undefined };
  if (ticketKindOf(text) === "aspen") {
    throw invalid("a join ticket cannot be revoked, because it contains the cluster secret; rotate the secret instead");
  }
  const decoded = decodeClientTicket(text);
  if (decoded.kind === "refused") throw ticketError(decoded.reason);
  const { id, expiresAtMs } = decoded.ticket;
  return { kind: "revokeTicket", ticketId: id, expiresAtMs };
}

/**
 * Rejects the ticket of another cluster, where it stays valid although its revocation here has succeeded.
 * @throws AspenError `invalid_request`
 */
export function assertTicketOfCluster(ticket: string, clusterId: string): void {
  const decoded = decodeClientTicket(ticket.trim());
  if (decoded.kind === "refused" || decoded.ticket.clusterId === clusterId) return;
  throw invalid(`this ticket is for cluster ${decoded.ticket.clusterId}, and not for ${clusterId}; revoke it there`);
}

export function assertNodeIds(nodeIds: readonly NodeId[]): void {
  if (nodeIds.length > limits.peersMax) throw invalid(`a cluster has at most ${limits.peersMax} members`);
  for (const nodeId of nodeIds) assertNodeId(nodeId);
}

export function assertNodeId(nodeId: NodeId): void {
  if (!isNodeId(nodeId)) throw invalid("a node id is an integer from 1 to 2^53 - 1");
}

export function assertNodeRecords(records: readonly NodeRecord[]): void {
  if (records.length > limits.peersMax) throw invalid(`a cluster has at most ${limits.peersMax} members`);
  for (const record of records) assertNodeRecord(record);
}

function consistencyOf(request: ReadOptions): ReadConsistency {
  assertReadOptions(request);
  return request.consistency ?? "linearizable";
}

function assertText(what: string, text: string, bytesMax: number): void {
  if (!text.isWellFormed()) throw invalid(`${what} must not hold an unpaired surrogate`);
  const size = utf8ByteLength(text);
  if (size <= bytesMax) return;
  throw new AspenError("invalid_request", `${what} has at most ${bytesMax} bytes`, {
    details: { size, max: bytesMax },
  });
}
