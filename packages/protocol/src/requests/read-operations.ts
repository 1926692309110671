/** Operations that read keys, leases and query results, with the consistency that the client asks for. */
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import { limits, type GetResult, type ReadConsistency, type SqlCell } from "@aspenjs/kv";
import type { NodeId, PeerId, Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { keyRangeRow, readKeyRange } from "../fields/key-range.ts";
import { leaseIdCell, readLeaseId } from "../fields/lease.ts";
import { readPeerId } from "../fields/node-identity.ts";
import { integerCell, keyCell, readKey } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import {
  BOOLEAN,
  cell,
  integer,
  list,
  message,
  nested,
  NUMBER,
  optional,
  text,
  type Field,
  type Message,
  type ValueOf,
} from "../operations/field.ts";
import { operation, ROUTING, scopeOfKeys } from "../operations/operation.ts";
import {
  consistencyCell,
  GET_ANSWER,
  GET_MULTI_ANSWER,
  LEASE_ANSWER,
  LEASE_LIST_ANSWER,
  QUERY_ANSWER,
  readConsistency,
  SCAN_ANSWER,
} from "./read-answer.ts";
import { readSqlCell, sqlCell } from "./sql-values.ts";

/** The feature name by which a node announces that it answers `getWitnessed` and `getTerm`. */
export const WITNESSED_READS = "witnessedReads";

export interface GetKeyRequest {
  readonly kind: "get";
  readonly key: string;
  readonly consistency: ReadConsistency;
}

export interface GetWitnessedRequest {
  readonly kind: "getWitnessed";
  readonly key: string;
  /** The voters that the client asks for their current term at the same time, to confirm that this node still leads. */
  readonly witnesses: readonly PeerId[];
}

export interface GetWitnessedAnswer extends GetResult {
  /** The term that the witnesses must confirm. `undefined` when the node has confirmed the read with a quorum itself. */
  readonly term: Term | undefined;
}

export interface TermAnswer {
  readonly term: Term;
  /** The leader of this term, if the node knows it. */
  readonly leader: NodeId | undefined;
}

// Reads of one key are frequent. Their codecs are written out, which saves the arrays that `fields` allocates.
const GET: Message<GetKeyRequest> = {
  kind: "get",
  cells: ({ key, consistency }) => [key, consistencyCell(consistency)],
  read: (row) => ({ kind: "get", key: row.text("key", limits.keyBytesMax), consistency: readConsistency(row) }),
};

const GET_WITNESSED: Message<GetWitnessedRequest> = {
  kind: "getWitnessed",
  cells: ({ key, witnesses }) => {
    assert(witnesses.length <= limits.peersMax, "the witnesses of a read fit their bound");
    return [key, witnesses];
  },
  read: (row) => ({
    kind: "getWitnessed",
    key: row.text("key", limits.keyBytesMax),
    witnesses: row.list("witnesses", limits.peersMax, readPeerId),
  }),
};

const WITNESSED_ANSWER: Field<GetWitnessedAnswer> = {
  cells: (answer) => [
    answer.term === undefined ? null : integerCell("a term", answer.term),
    ...GET_ANSWER.cells(answer),
  ],
  read: (row, name) => ({ term: row.optional((cells) => cells.integer("term")), ...GET_ANSWER.read(row, name) }),
};

const TERM_ANSWER: Field<TermAnswer> = {
  cells: ({ term, leader }) => [integerCell("a term", term), leader ?? null],
  read: (row) => ({ term: row.integer("term"), leader: row.optional((cells) => cells.integer("leader", 1)) }),
};

const CONSISTENCY = cell(consistencyCell, readConsistency);
const LIMIT = cell(limitCell, readLimit);
const PARAMETER = cell<SqlCell>(sqlCell, (row) => readSqlCell(row, limits.sqlParameterBytesMax));
const SCAN_CELLS = message("scan", {
  range: nested(keyRangeRow, readKeyRange),
  limit: LIMIT,
  reverse: BOOLEAN,
  keysOnly: BOOLEAN,
  consistency: CONSISTENCY,
  continuation: optional(text(protocolLimits.continuationBytesMax)),
});
/** A scan skips the keys that have expired by `logTimeMs`. Requests of protocol version 1 lack that field. */
const SCAN: Message<ValueOf<typeof SCAN_CELLS> & { readonly logTimeMs?: number }> = SCAN_CELLS;

export const READ_OPERATIONS = [
  operation({
    request: GET,
    answer: GET_ANSWER,
    tag: 4,
    access: "read",
    scope: ({ key }) => scopeOfKeys([key]),
    routing: ROUTING.read,
    retry: "repeatable",
  }),
  // A linearizable read in one round trip. The client asks the leader for the entry, and other voters (the witnesses) for
  // their term at the same time ("Reads with witnesses" in SPEC.md).
  operation({
    request: GET_WITNESSED,
    answer: WITNESSED_ANSWER,
    tag: 46,
    access: "read",
    scope: ({ key }) => scopeOfKeys([key]),
    routing: { ...ROUTING.read, prefers: "leader", failsOverOn: [] },
    retry: "repeatable",
  }),
  operation({
    request: message("getTerm"),
    answer: TERM_ANSWER,
    tag: 47,
    access: "read",
    scope: () => "noKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  // Asks for the time by the voters' clocks, in milliseconds since 1970. The response is `undefined` if the cluster
  // does not trust those clocks.
  operation({
    request: message("getTime"),
    answer: optional(NUMBER),
    tag: 51,
    access: "read",
    scope: () => "noKeys",
    routing: ROUTING.state,
    retry: "repeatable",
  }),
  // Reads at least one key, and all at one revision. The response has an entry for each key, in their order.
  operation({
    request: message("getMulti", { keys: cell(keysCell, readKeys), consistency: CONSISTENCY }),
    answer: GET_MULTI_ANSWER,
    tag: 18,
    access: "read",
    scope: ({ keys }) => scopeOfKeys(keys),
    routing: ROUTING.read,
    retry: "repeatable",
  }),
  operation({
    request: SCAN,
    answer: SCAN_ANSWER,
    tag: 5,
    access: "read",
    scope: ({ range }) => ({ keys: [], ranges: [range] }),
    routing: ROUTING.read,
    retry: "repeatable",
  }),
  // The response names at most `keysLimit` of the keys that are bound to the lease.
  operation({
    request: message("getLease", {
      leaseId: cell(leaseIdCell, readLeaseId),
      keysLimit: LIMIT,
      consistency: CONSISTENCY,
    }),
    answer: LEASE_ANSWER,
    tag: 20,
    access: "read",
    scope: () => "filteredByHandler",
    routing: ROUTING.read,
    retry: "repeatable",
  }),
  // Lists the leases with ids above `after`, which is 0 for all. It needs a ticket for all keys, because a lease id
  // does not show which keys the lease is for.
  operation({
    request: message("listLeases", { after: integer(0, limits.leaseIdMax), limit: LIMIT, consistency: CONSISTENCY }),
    answer: LEASE_LIST_ANSWER,
    tag: 21,
    access: "read",
    scope: () => "allKeys",
    routing: ROUTING.read,
    retry: "repeatable",
  }),
  // Runs one read-only SQL statement, with one parameter for each `?`. It is retried only if a node's state is damaged.
  operation({
    request: message("query", {
      sql: text(limits.sqlTextBytesMax),
      parameters: list(limits.sqlParametersMax, PARAMETER),
      consistency: CONSISTENCY,
    }),
    answer: QUERY_ANSWER,
    tag: 22,
    access: "read",
    scope: () => "filteredByHandler",
    routing: { ...ROUTING.read, prefers: "leader", failsOverOn: ["corrupt"] },
    retry: "once",
  }),
];

function limitCell(limit: number): number {
  return integerCell("a limit", limit, 0, limits.scanLimitMax);
}

function readLimit(row: RowReader, name: string): number {
  return row.integer(name, 0, limits.scanLimitMax);
}

function keysCell(keys: readonly string[]): Row {
  assert(keys.length >= 1 && keys.length <= limits.batchItemsMax, "a read of many keys fits its bounds");
  return keys.map(keyCell);
}

function readKeys(row: RowReader): string[] {
  const keys = row.list("keys", limits.batchItemsMax, readKey);
  if (keys.length === 0) throw new DecodeError("a read of many keys names at least one");
  return keys;
}
