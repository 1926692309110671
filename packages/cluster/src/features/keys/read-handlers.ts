import {
  limits,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type ReadConsistency,
  type ReadLabel,
  type ScanResult,
  type SqlQueryResult,
} from "@aspenjs/kv";
import {
  assertLeaseId,
  assertLeasePosition,
  assertReadEntries,
  assertReadKeys,
  assertScanLimit,
  assertSqlDeadline,
  assertSqlQuery,
  assertUserKey,
  encodeContinuation,
  scanQuery,
} from "@aspenjs/kv/internal";
import type { ScanKeysRequest, SqlQueryCallRequest, TermAnswer } from "@aspenjs/protocol/internal";
import type { RaftView } from "@aspenjs/raft";
import { termToWitness } from "@aspenjs/raft/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { TermGate } from "../../core/replication/term-gate.ts";
import type { TicketChecker } from "../../core/tickets/ticket-checker.ts";
import type { Handlers, RequestContext } from "../../foundation/request-handlers.ts";
import { UNTIL_NOW, type DueKeys } from "../expiry/due-keys.ts";
import { LeaseAccess } from "../leases/lease-access.ts";
import type { LeaseKeeper } from "../leases/lease-keeper.ts";
import { WitnessPolicy } from "./witness-policy.ts";

export interface ReadHandlerDeps {
  readonly raft: { readonly view: RaftView };
  readonly state: ConsensusGateway;
  readonly gate: Pick<TermGate, "isServing">;
  readonly dueKeys: DueKeys;
  readonly leases: LeaseKeeper;
  readonly tickets: Pick<TicketChecker, "clientCount">;
  readonly clock: Pick<Clock, "nowMs">;
}

/**
 * Creates the handlers of reads. Each waits until the state machine is as fresh as the client asks for, and then reads
 * from it. If its answer may have a key that is due, it waits for log time and reads again (KDK1).
 */
export function readHandlers(deps: ReadHandlerDeps): Omit<Handlers<"reads">, "getTime"> {
  const { raft, state, leases, dueKeys } = deps;
  const witnessPolicy = new WitnessPolicy(deps.clock, deps.tickets);
  return {
    async get({ key, consistency }, { incoming }) {
      assertUserKey(key);
      if (consistency === "linearizable") witnessPolicy.noteGet(incoming.peerId);
      const machine = await state.freshen(consistency);
      let entry = machine.get(key);
      const due = entry?.expiry && dueKeys.spanOf([entry], consistency);
      if (due !== undefined) {
        await dueKeys.pass(due);
        entry = machine.get(key);
      }
      return { ...labelOf(deps, consistency), entry };
    },
    // Witnesses are the followers that the client asks for their term in parallel. If the response has a term, the
    // client must confirm with them that this node still leads.
    async getWitnessed({ key, witnesses }, { incoming }) {
      assertUserKey(key);
      witnessPolicy.noteGet(incoming.peerId);
      // After this error, clients of every release repeat the get as an ordinary read, and try reads with witnesses
      // less and less often.
      if (!witnessPolicy.allowsWitnesses) {
        throw new AspenError("resource_exhausted", "this node has too many clients for reads with witnesses");
      }
      const { machine } = state;
      const { index } = machine.appliedState.lastApplied;
      const term = deps.gate.isServing() ? termToWitness(raft.view, index, witnesses) : undefined;
      const entry = term === undefined ? undefined : machine.get(key);
      if (term !== undefined && dueKeys.spanOf([entry], "linearizable") === undefined) {
        return { term, ...labelOf(deps, "linearizable"), entry };
      }
      await state.freshen("linearizable");
      const due = dueKeys.spanOf([machine.get(key)], "linearizable");
      if (due !== undefined) await dueKeys.pass(due);
      return { term: undefined, ...labelOf(deps, "linearizable"), entry: machine.get(key) };
    },
    getTerm: () => termOf(raft.view),
    async getMulti({ keys, consistency }, { incoming }) {
      assertReadKeys(keys);
      if (consistency === "linearizable") witnessPolicy.noteGet(incoming.peerId);
      const machine = await state.freshen(consistency);
      let entries = entriesOf(machine, keys);
      const due = dueKeys.spanOf(entries, consistency);
      if (due !== undefined) {
        await dueKeys.pass(due);
        entries = entriesOf(machine, keys);
      }
      assertReadEntries(entries);
      return { ...labelOf(deps, consistency), entries };
    },
    scan: (request) => scanKeys(deps, request),
    async getLease({ leaseId, keysLimit, consistency }, { ticket }) {
      assertLeaseId(leaseId);
      assertScanLimit(keysLimit);
      const machine = await state.freshen(consistency);
      const access = new LeaseAccess(state, ticket.keyPrefixes);
      const { lease: stored, keyCount, keys } = access.view(machine, leaseId, keysLimit);
      const lease = stored === undefined ? undefined : leases.statusOf(stored);
      return { ...labelOf(deps, consistency), lease, keyCount, keys: keysOfOnePage(keys) };
    },
    listLeases: (request) => listLeases(deps, request),
    query: (request, context) => runQuery(deps, request, context),
  };
}

/**
 * Reads the keys, but stops once the entries exceed a response, so that a refusal does not load all the large values.
 */
function entriesOf(machine: KeyValueStateMachine, keys: readonly string[]): readonly (KeyValueEntry | undefined)[] {
  const entries: (KeyValueEntry | undefined)[] = [];
  let valueBytes = 0;
  for (const key of keys) {
    const entry = machine.get(key);
    entries.push(entry);
    valueBytes += entry?.value.byteLength ?? 0;
    if (valueBytes > limits.scanPageBytesMax) break;
  }
  return entries;
}

async function scanKeys(deps: ReadHandlerDeps, { continuation, ...scan }: ScanKeysRequest): Promise<ScanResult> {
  const { state, dueKeys } = deps;
  const { consistency, logTimeMs = Infinity } = scan;
  const asked = scanQuery(continuation === undefined ? scan : { ...scan, continuation });
  const machine = await state.freshen(consistency);
  // A later page keeps the log time of the first. A time that this node has not applied would hide keys early.
  const isPinned = logTimeMs <= machine.logTimeMs;
  const query = { ...asked, logTimeMs: isPinned ? logTimeMs : undefined };
  let page = machine.scan(query);
  const mayHaveDue = (): boolean =>
    query.limit === 0
      ? dueKeys.mayBeIn(query.range, page.count)
      : dueKeys.spanOf(page.entries, consistency) !== undefined;
  if (!isPinned && consistency !== "stale" && mayHaveDue()) {
    await dueKeys.pass(UNTIL_NOW);
    page = machine.scan(query);
  }
  const result = { ...labelOf(deps, consistency), ...page };
  const last = page.entries.at(-1);
  if (!page.isTruncated || last === undefined) return result;
  return { ...result, continuation: encodeContinuation({ after: last.key, reverse: query.reverse }) };
}

async function listLeases(deps: ReadHandlerDeps, request: Parameters<Handlers<"reads">["listLeases"]>[0]) {
  const { after, limit, consistency } = request;
  assertLeasePosition(after);
  assertScanLimit(limit);
  const machine = await deps.state.freshen(consistency);
  const found = machine.leases(after, limit + 1);
  const page = found.slice(0, limit).map((lease) => deps.leases.statusOf(lease));
  return { ...labelOf(deps, consistency), leases: page, isTruncated: found.length > limit };
}

/**
 * Runs an SQL query in another process, on a snapshot that is at least as new as what a read on this node would see
 * now.
 */
async function runQuery(
  { state, dueKeys, clock }: ReadHandlerDeps,
  request: SqlQueryCallRequest,
  context: RequestContext,
): Promise<SqlQueryResult> {
  const { sql, parameters, consistency } = request;
  const { deadlineMs, ticket, incoming } = context;
  const { keyPrefixes } = ticket;
  assertSqlQuery(sql, parameters);
  assertSqlDeadline(deadlineMs);
  const reader = state.machine.sql;
  if (reader === undefined) throw new AspenError("unsupported", "the state machine of this node has no SQL");
  const endMs = clock.nowMs() + deadlineMs;
  const machine = await state.freshen(consistency);
  if (consistency !== "stale") await dueKeys.passAll();
  const appliedIndexMin = machine.appliedState.lastApplied.index;
  const remainingMs = Math.max(1, endMs - clock.nowMs());
  const reading = { sql, parameters, keyPrefixes, appliedIndexMin, deadlineMs: remainingMs, signal: incoming.signal };
  return { consistency, ...(await reader.read({ ...reading, nowMs: machine.logTimeMs + dueKeys.lagMs })) };
}

function labelOf({ state, dueKeys }: ReadHandlerDeps, consistency: ReadConsistency): ReadLabel {
  const { appliedState, revision, logTimeMs } = state.machine;
  return { consistency, appliedIndex: appliedState.lastApplied.index, revision, logTimeMs, lagMs: dueKeys.lagMs };
}

function termOf({ hardState, leader }: RaftView): TermAnswer {
  return { term: hardState.term, leader };
}

/** Returns as many of the first keys as fit in one response. */
function keysOfOnePage(keys: readonly string[]): readonly string[] {
  let size = 0;
  const end = keys.findIndex((key) => {
    size += utf8ByteLength(key);
    return size > limits.scanPageBytesMax;
  });
  return end < 0 ? keys : keys.slice(0, end);
}
