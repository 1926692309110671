/** Operations that go through the log: writes, their sessions, and the renewal of leases. */
import type { RowReader } from "@aspenjs/codec";
import { limits, type CommandResult, type WriteCommand } from "@aspenjs/kv";
import { keySetOfWrite } from "@aspenjs/kv/internal";
import { commandResultRow, readCommandResult } from "../command-results/command-result.ts";
import {
  leaseIdCell,
  leaseStatusRow,
  leaseTtlCell,
  readLeaseId,
  readLeaseStatus,
  readLeaseTtl,
} from "../fields/lease.ts";
import { WRITE_BATCH_MAX } from "../limits.ts";
import { readSessionReference, sessionReferenceRow, type SessionReference } from "../log-commands/session-reference.ts";
import { readWriteCommand, writeCommandRow } from "../log-commands/write-command.ts";
import {
  BOOLEAN,
  cell,
  ID,
  KEY,
  list,
  message,
  nested,
  optional,
  plain,
  type Field,
  type Message,
} from "../operations/field.ts";
import { operation, ROUTING } from "../operations/operation.ts";

export interface WriteRequest {
  readonly kind: "write";
  /** Without a session, a retried write may take effect twice. */
  readonly session?: SessionReference;
  readonly command: WriteCommand;
}

const WRITE: Message<WriteRequest> = {
  kind: "write",
  cells: ({ session, command }) => [
    session === undefined ? null : sessionReferenceRow(session),
    writeCommandRow(command),
  ],
  read: (row) => {
    const session = row.optional((cells) => readSessionReference(cells.row("session")));
    const command = readWriteCommand(row.row("command"));
    return session === undefined ? { kind: "write", command } : { kind: "write", session, command };
  },
};

/**
 * The response to a write. One that may have changed nothing has a log time that is not before that of the write, because
 * its revision does not show which keys it has found expired.
 */
export type WriteAnswer = CommandResult & { readonly logTimeMs?: number };

const RESULT = nested(commandResultRow, readCommandResult);
const WRITE_ANSWER: Field<WriteAnswer> = RESULT;

/**
 * The feature name by which a node announces that it answers `writeBatch`, and can serve the log with one record for
 * each write of a batch.
 */
export const WRITE_BATCHES = "writeBatches";

/**
 * The response to one write of a batch. A number is the revision of a `set` that returns no entry. Otherwise the bytes
 * are what the node would have sent for that write alone: its response, or its error as the transport encodes it.
 */
export type BatchedAnswer = number | { readonly isError: boolean; readonly bytes: Uint8Array };

const ENCODED = plain((row, name) => row.bytes(name, limits.commandBytesMax));

const readRevision = (row: RowReader): number => row.integer("revision");

const BATCHED_ANSWER: Field<BatchedAnswer> = {
  cells: (answer) => (typeof answer === "number" ? [answer] : [null, answer.isError, answer.bytes]),
  read: (row, name) =>
    row.optional(readRevision) ?? { isError: row.boolean("isError"), bytes: ENCODED.read(row, name) },
};

export const WRITE_OPERATIONS = [
  // Writes may be retried, because clients send each one in a session, by which the cluster recognises a duplicate.
  operation({
    request: WRITE,
    answer: WRITE_ANSWER,
    tag: 1,
    access: "write",
    scope: ({ command }) => keySetOfWrite(command),
    routing: ROUTING.write,
    retry: "repeatable",
  }),
  operation({
    request: message("openSession"),
    answer: ID,
    tag: 2,
    access: "write",
    scope: () => "filteredByHandler",
    routing: ROUTING.state,
    retry: "repeatable",
  }),
  operation({
    request: message("closeSession", { session: nested(sessionReferenceRow, readSessionReference) }),
    answer: RESULT,
    tag: 3,
    access: "write",
    scope: () => "filteredByHandler",
    routing: ROUTING.state,
    retry: "repeatable",
  }),
  operation({
    request: message("keepLeaseAlive", { leaseId: cell(leaseIdCell, readLeaseId) }),
    answer: nested(leaseStatusRow, readLeaseStatus),
    tag: 19,
    access: "write",
    scope: () => "filteredByHandler",
    routing: ROUTING.write,
    retry: "repeatable",
  }),
  // Changes the time to live of a key. The node supplies the current value, so the client need not send it.
  // `modRevision` keeps a delayed request from changing a newer entry.
  operation({
    request: message("setLifetime", { key: KEY, modRevision: ID, ttlMs: optional(cell(leaseTtlCell, readLeaseTtl)) }),
    answer: BOOLEAN,
    tag: 55,
    access: "write",
    scope: ({ key }) => keySetOfWrite({ kind: "delete", key }),
    routing: ROUTING.write,
    retry: "repeatable",
  }),
  // `items` has the encoding that `log-batch.ts` describes. The node checks and answers each write as if it had come
  // alone.
  operation({
    request: message("writeBatch", { items: ENCODED }),
    // The limit of a list counts cells, and the response to one write has up to three cells.
    answer: list(3 * WRITE_BATCH_MAX, BATCHED_ANSWER),
    tag: 56,
    access: "write",
    scope: () => "filteredByHandler",
    routing: ROUTING.state,
    retry: "repeatable",
  }),
];
