import {
  limits,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type LeaseId,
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
import type { OverdueKeys } from "../expiry/overdue-keys.ts";
import { SLICE_KEYS } from "../expiry/overdue-search.ts";
import { ALL_KEYS } from "../expiry/touched-keys.ts";
import { LeaseAccess } from "../leases/lease-access.ts";
import type { LeaseKeeper } from "../leases/lease-keeper.ts";
import { WitnessPolicy } from "./witness-policy.ts";

export interface ReadHandlerDeps {
  readonly raft: { readonly view: RaftView };
  readonly state: ConsensusGateway;
  readonly gate: Pick<TermGate, "isServing">;
  readonly overdue: OverdueKeys;
  readonly leases: LeaseKeeper;
  readonly tickets: Pick<TicketChecker, "clientCount">;
  readonly clock: Pick<Clock, "nowMs">;
}

/**
 * Creates the handlers of reads. Each waits until the state machine is as fresh as the client asks for, and then reads
 * from it. If it has met an overdue key, it ends the key and reads again (KOV1).
 */
export function readHandlers(deps: ReadHandlerDeps): Omit<Handlers<"reads">, "getTime"> {
  const { raft, state, leases, overdue } = deps;
  const witnessPolicy = new WitnessPolicy(deps.clock, deps.tickets);
  return {
    async get({ key, consistency }, { incoming }) {
      assertUserKey(key);
      if (consistency === "linearizable") witnessPolicy.noteGet(incoming.peerId);
      const machine = await state.freshen(consistency);
      let entry = machine.get(key);
      if (overdue.mayBeOverdue(entry?.leaseId, consistency)) {
        await overdue.end({ keys: [key] });
        entry = machine.get(key);
      }
      return { ...labelOf(machine, consistency), entry };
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
      if (term !== undefined && !overdue.mayBeOverdue(entry?.leaseId, "linearizable")) {
        return { term, ...labelOf(machine, "linearizable"), entry };
      }
      await state.freshen("linearizable");
      await overdue.end({ keys: [key] });
      return { term: undefined, ...labelOf(machine, "linearizable"), entry: machine.get(key) };
    },
    getTerm: () => termOf(raft.view),
    async getMulti({ keys, consistency }, { incoming }) {
      assertReadKeys(keys);
      if (consistency === "linearizable") witnessPolicy.noteGet(incoming.peerId);
      const machine = await state.freshen(consistency);
      let entries = entriesOf(machine, keys);
      if (entries.some((entry) => overdue.mayBeOverdue(entry?.leaseId, consistency))) {
        await overdue.end({ keys });
        entries = entriesOf(machine, keys);
      }
      assertReadEntries(entries);
      return { ...labelOf(machine, consistency), entries };
    },
    scan: (request, context) => scanKeys(deps, request, context),
    async getLease({ leaseId, keysLimit, consistency }, { ticket }) {
      assertLeaseId(leaseId);
      assertScanLimit(keysLimit);
      const machine = await state.freshen(consistency);
      if (overdue.mayBeOverdue(leaseId, consistency)) await overdue.end({ leaseIds: [leaseId] });
      const access = new LeaseAccess(state, ticket.keyPrefixes);
      const { lease: stored, keyCount, keys } = access.view(machine, leaseId, keysLimit);
      const lease = stored === undefined ? undefined : leases.statusOf(stored);
      return { ...labelOf(machine, consistency), lease, keyCount, keys: keysOfOnePage(keys) };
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

async function scanKeys(
  { state, overdue }: ReadHandlerDeps,
  { continuation, ...scan }: ScanKeysRequest,
  { incoming }: RequestContext,
): Promise<ScanResult> {
  const { consistency } = scan;
  const query = scanQuery(continuation === undefined ? scan : { ...scan, continuation });
  const machine = await state.freshen(consistency);
  const isCount = query.limit === 0;
  let page = isCount && overdue.mayHaveOverdue(consistency) ? undefined : machine.scan(query);
  if (page === undefined || page.entries.some(({ leaseId }) => overdue.mayBeOverdue(leaseId, consistency))) {
    const ranges = [{ ...query, limit: isCount ? Infinity : query.limit + 1 }];
    const newlyDue = await overdue.finderOfDue();
    let leaseIds: readonly LeaseId[] = [];
    // If keys of the page are deleted while the scan waits, the page reaches further than the search has looked.
    do {
      await overdue.end({ leaseIds, ranges }, incoming.signal);
      page = machine.scan(query);
      leaseIds = newlyDue(page.entries);
    } while (leaseIds.length > 0);
  }
  const result = { ...labelOf(machine, consistency), ...page };
  const last = page.entries.at(-1);
  if (!page.isTruncated || last === undefined) return result;
  return { ...result, continuation: encodeContinuation({ after: last.key, reverse: query.reverse }) };
}

async function listLeases(deps: ReadHandlerDeps, request: Parameters<Handlers<"reads">["listLeases"]>[0]) {
  const { after, limit, consistency } = request;
  assertLeasePosition(after);
  assertScanLimit(limit);
  const machine = await deps.state.freshen(consistency);
  if (deps.overdue.mayHaveOverdue(consistency)) {
    const newlyDue = await deps.overdue.finderOfDue();
    // The search looks beyond the page, so that each round ends many leases. It repeats, because others move up.
    const search = (): readonly LeaseId[] => newlyDue(machine.leases(after, 2 * limit + SLICE_KEYS));
    for (let leaseIds = search(); leaseIds.length > 0; leaseIds = search()) await deps.overdue.end({ leaseIds });
  }
  const found = machine.leases(after, limit + 1);
  const page = found.slice(0, limit).map((lease) => deps.leases.statusOf(lease));
  return { ...labelOf(machine, consistency), leases: page, isTruncated: found.length > limit };
}

/**
 * Runs an SQL query in another process, on a snapshot that is at least as new as what a read on this node would see
 * now.
 */
async function runQuery(
  { state, overdue, clock }: ReadHandlerDeps,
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
  if (overdue.mayHaveOverdue(consistency)) {
    const ranges = reader.rangesOf?.({ sql, parameters, keyPrefixes }).map((range) => ({ range, limit: Infinity }));
    await overdue.end(ranges === undefined ? ALL_KEYS : { ranges }, incoming.signal);
  }
  const appliedIndexMin = machine.appliedState.lastApplied.index;
  const remainingMs = Math.max(1, endMs - clock.nowMs());
  const reading = { sql, parameters, keyPrefixes, appliedIndexMin, deadlineMs: remainingMs, signal: incoming.signal };
  return { consistency, ...(await reader.read(reading)) };
}

function labelOf(machine: KeyValueStateMachine, consistency: ReadConsistency): ReadLabel {
  return { consistency, appliedIndex: machine.appliedState.lastApplied.index, revision: machine.revision };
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
