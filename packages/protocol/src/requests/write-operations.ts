/** Operations that go through the log: writes, their sessions, and the renewal of leases. */
import type { WriteCommand } from "@aspenjs/api";
import { reachOfWrite } from "@aspenjs/api/internal";
import { commandResultRow, readCommandResult } from "../command-results/command-result.ts";
import {
  leaseIdCell,
  leaseStatusRow,
  leaseTtlCell,
  readLeaseId,
  readLeaseStatus,
  readLeaseTtl,
} from "../fields/lease.ts";
import { readSessionReference, sessionReferenceRow, type SessionReference } from "../log-commands/session-reference.ts";
import { readWriteCommand, writeCommandRow } from "../log-commands/write-command.ts";
import { BOOLEAN, cell, ID, KEY, message, nested, optional, type Message } from "../operations/field.ts";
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

const RESULT = nested(commandResultRow, readCommandResult);

export const WRITE_OPERATIONS = [
  // Clients send every write in a session, which recognises a repetition.
  operation({
    request: WRITE,
    answer: RESULT,
    tag: 1,
    access: "write",
    scope: ({ command }) => reachOfWrite(command),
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
    retry: "once",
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
  // The node adds the value. The revision keeps a request that arrives late from changing a later entry.
  operation({
    request: message("setLifetime", { key: KEY, modRevision: ID, ttlMs: optional(cell(leaseTtlCell, readLeaseTtl)) }),
    answer: BOOLEAN,
    tag: 55,
    access: "write",
    scope: ({ key }) => reachOfWrite({ kind: "delete", key }),
    routing: ROUTING.write,
    retry: "repeatable",
  }),
];
