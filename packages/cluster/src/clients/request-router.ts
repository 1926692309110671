import {
  AspenError,
  assertLeaseId,
  assertLeasePosition,
  assertReadEntries,
  assertReadKeys,
  assertScanLimit,
  assertSqlDeadline,
  assertSqlQuery,
  assertUserKey,
  assertWriteCommand,
  encodeContinuation,
  limits,
  scanQuery,
  unreachable,
  utf8ByteLength,
  type Clock,
  type ClusterController,
  type CommandResult,
  type GetLeaseResult,
  type GetMultiResult,
  type GetResult,
  type IncomingRequest,
  type KeyValueStateMachine,
  type LeaseStatus,
  type ListLeasesResult,
  type ReadConsistency,
  type ReadLabel,
  type ScanResult,
  type SqlQueryResult,
} from "@aspenjs/api";
import type {
  ActivityRequest,
  AnswerOf,
  CheckStateRequest,
  ClientRequest,
  CloseSessionRequest,
  DocumentRequest,
  ExchangeFeaturesRequest,
  GetKeyRequest,
  GetLeaseStatusRequest,
  GetMultiKeysRequest,
  GetWitnessedAnswer,
  GetWitnessedRequest,
  HelloRequest,
  IssueTicketRequest,
  JoinTicketRequest,
  KeepLeaseAliveRequest,
  ObserveRequest,
  ListLeaseStatusesRequest,
  ListNodesRequest,
  RevokeTicketRequest,
  RotateSecretRequest,
  ScanKeysRequest,
  SqlQueryCallRequest,
  TermAnswer,
  WriteRequest,
} from "@aspenjs/protocol";
import { termToWitness, type RaftView } from "@aspenjs/raft";
import type { BlobRequest, LargeValues } from "../blobs/large-values.ts";
import { writtenBlobs } from "../blobs/written-blobs.ts";
import { LeaseAccess } from "../leases/lease-access.ts";
import type { LeaseKeeper } from "../leases/lease-keeper.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";
import type { SessionNumbers } from "../sessions/session-numbers.ts";
import type { SpaceGuard } from "../space/space-guard.ts";
import type { ShownTicket } from "../tickets/ticket-checker.ts";

/** The requests that `ClientService` does not answer itself. */
export type RoutedRequest = Exclude<
  ClientRequest,
  | ActivityRequest
  | BlobRequest
  | DocumentRequest
  | CheckStateRequest
  | { readonly kind: "checkStateDetails" }
  | ExchangeFeaturesRequest
  | HelloRequest
  | IssueTicketRequest
  | JoinTicketRequest
  | ListNodesRequest
  | ObserveRequest
  | RevokeTicketRequest
  | RotateSecretRequest
>;

export interface RequestRouterDeps {
  readonly raft: { readonly view: RaftView };
  readonly state: ReplicatedState;
  readonly space?: Pick<SpaceGuard, "admitWrite">;
  readonly controller: ClusterController;
  readonly leases: LeaseKeeper;
  readonly sessions: SessionNumbers;
  readonly clock: Pick<Clock, "nowMs">;
  /** Without it the node refuses large values. */
  readonly largeValues: Pick<LargeValues, "write"> | undefined;
}

export interface RequestContext {
  /** The request as it arrived. Its signal is aborted when the client no longer waits. Few requests read it. */
  readonly incoming: Pick<IncomingRequest, "body" | "signal">;
  readonly deadlineMs: number;
  readonly ticket: ShownTicket;
  /** The keys that the client's ticket is for; none: all keys. */
  readonly keyPrefixes: readonly string[];
}

/**
 * Serves requests whose ticket was checked: writes go through consensus, reads to the state machine when it is as fresh
 * as asked for, and cluster calls to the controller. Arguments are validated here, so every replica applies what
 * passes.
 */
export class RequestRouter {
  readonly #deps: RequestRouterDeps;

  constructor(deps: RequestRouterDeps) {
    this.#deps = deps;
  }

  /** Throws, or rejects, with `AspenError`. */
  route(request: RoutedRequest, context: RequestContext): Promise<AnswerOf<RoutedRequest>> {
    const { controller } = this.#deps;
    const { deadlineMs } = context;
    switch (request.kind) {
      case "write":
        return this.#write(request, context);
      case "openSession":
        return this.#openSession(context);
      case "closeSession":
        return this.#closeSession(request, context);
      case "get":
        return this.#get(request);
      case "getWitnessed":
        return this.#getWitnessed(request);
      case "getTerm":
        return Promise.resolve(termOf(this.#deps.raft.view));
      case "getMulti":
        return this.#getMulti(request);
      case "scan":
        return this.#scan(request);
      case "keepLeaseAlive":
        return this.#keepLeaseAlive(request, context);
      case "getLease":
        return this.#getLease(request, context);
      case "listLeases":
        return this.#listLeases(request);
      case "query":
        return this.#query(request, context);
      case "init":
        return controller.init(request.members, { deadlineMs });
      case "addLearner":
        return controller.addLearner(request.node, { waitForCatchUp: request.waitForCatchUp, deadlineMs });
      case "promoteLearner":
        return controller.promoteLearner(request.nodeId, {
          ...(request.replace === undefined ? {} : { replace: request.replace }),
          force: request.force,
          deadlineMs,
        });
      case "changeMembership":
        return controller.changeMembership(request.voters, {
          retainRemovedAsLearners: request.retainRemovedAsLearners,
          deadlineMs,
        });
      case "removeNode":
        return controller.removeNode(request.nodeId, { deadlineMs });
      case "transferLeadership":
        return controller.transferLeadership(request.nodeId, { deadlineMs });
      case "currentState":
        return controller.currentState();
      case "getMetrics":
        return controller.getMetrics();
      case "triggerSnapshot":
        return controller.triggerSnapshot();
      case "getLeader":
        return controller.getLeader();
      default:
        return unreachable(request);
    }
  }

  /** Small writes lose no turn of the event loop here. */
  #write(request: WriteRequest, context: RequestContext): Promise<CommandResult> {
    assertWriteCommand(request.command);
    this.#deps.space?.admitWrite(request.command, context.incoming.body.byteLength);
    const blobs = writtenBlobs(request.command);
    if (blobs === undefined) return this.#propose(request, context);
    const { largeValues } = this.#deps;
    if (context.ticket.knowsLargeValues !== true || largeValues === undefined) {
      throw new AspenError("invalid_request", "a value of this form is a reference to a blob. Use a newer client");
    }
    return largeValues.write(blobs, context.ticket, () => this.#propose(request, context));
  }

  #propose(request: WriteRequest, { incoming, keyPrefixes }: RequestContext): Promise<CommandResult> {
    // Most writes: nothing to check, and no turn of the event loop to lose.
    if (keyPrefixes.length === 0 && request.command.kind !== "leaseRevoke") {
      return this.#deps.state.proposeRequest(incoming.body);
    }
    return this.#proposeChecked(request, keyPrefixes);
  }

  async #proposeChecked(
    { command, session: given }: WriteRequest,
    keyPrefixes: readonly string[],
  ): Promise<CommandResult> {
    const { state, sessions } = this.#deps;
    const session = given && (await sessions.resolve(given, keyPrefixes));
    const access = new LeaseAccess(state, keyPrefixes);
    if (command.kind === "leaseGrant") return access.grant(command, session);
    if (command.kind === "leaseRevoke") return access.revoke(command, session);
    return state.propose(await access.usableCommand(command), session);
  }

  async #openSession({ keyPrefixes }: RequestContext): Promise<number> {
    const { state, sessions } = this.#deps;
    const result = await state.propose({ kind: "openSession" });
    if (result.kind === "sessionOpened") return sessions.numberFor(result.sessionId, keyPrefixes);
    throw new AspenError("internal", `opening a session ended as ${result.kind}`);
  }

  async #closeSession({ session }: CloseSessionRequest, { keyPrefixes }: RequestContext): Promise<CommandResult> {
    const { state, sessions } = this.#deps;
    return state.propose({ kind: "closeSession" }, await sessions.resolve(session, keyPrefixes));
  }

  async #keepLeaseAlive({ leaseId }: KeepLeaseAliveRequest, { keyPrefixes }: RequestContext): Promise<LeaseStatus> {
    assertLeaseId(leaseId);
    const { state, leases } = this.#deps;
    return leases.keepAlive(await new LeaseAccess(state, keyPrefixes).usable(leaseId));
  }

  async #get({ key, consistency }: GetKeyRequest): Promise<GetResult> {
    assertUserKey(key);
    const machine = await this.#deps.state.freshen(consistency);
    return { ...labelOf(machine, consistency), entry: machine.get(key) };
  }

  /** The answer has a term if the client must confirm it by the witnesses. */
  async #getWitnessed({ key, witnesses }: GetWitnessedRequest): Promise<GetWitnessedAnswer> {
    assertUserKey(key);
    const { raft, state } = this.#deps;
    const { machine } = state;
    const term = termToWitness(raft.view, machine.appliedState.lastApplied.index, witnesses);
    if (term === undefined) await state.freshen("linearizable");
    return { term, ...labelOf(machine, "linearizable"), entry: machine.get(key) };
  }

  async #getMulti({ keys, consistency }: GetMultiKeysRequest): Promise<GetMultiResult> {
    assertReadKeys(keys);
    const machine = await this.#deps.state.freshen(consistency);
    const entries = keys.map((key) => machine.get(key));
    assertReadEntries(entries);
    return { ...labelOf(machine, consistency), entries };
  }

  async #getLease(request: GetLeaseStatusRequest, { keyPrefixes }: RequestContext): Promise<GetLeaseResult> {
    const { leaseId, keysLimit, consistency } = request;
    assertLeaseId(leaseId);
    assertScanLimit(keysLimit);
    const machine = await this.#deps.state.freshen(consistency);
    const access = new LeaseAccess(this.#deps.state, keyPrefixes);
    const { lease: stored, keyCount, keys } = access.view(machine, leaseId, keysLimit);
    const lease = stored === undefined ? undefined : this.#deps.leases.statusOf(stored);
    return { ...labelOf(machine, consistency), lease, keyCount, keys: keysOfOnePage(keys) };
  }

  async #listLeases({ after, limit, consistency }: ListLeaseStatusesRequest): Promise<ListLeasesResult> {
    assertLeasePosition(after);
    assertScanLimit(limit);
    const machine = await this.#deps.state.freshen(consistency);
    const found = machine.leases(after, limit + 1);
    const page = found.slice(0, limit).map((lease) => this.#deps.leases.statusOf(lease));
    return { ...labelOf(machine, consistency), leases: page, isTruncated: found.length > limit };
  }

  async #scan({ continuation, ...scan }: ScanKeysRequest): Promise<ScanResult> {
    const { consistency } = scan;
    const query = scanQuery(continuation === undefined ? scan : { ...scan, continuation });
    const machine = await this.#deps.state.freshen(consistency);
    const page = machine.scan(query);
    const result = { ...labelOf(machine, consistency), ...page };
    const last = page.entries.at(-1);
    if (!page.isTruncated || last === undefined) return result;
    return { ...result, continuation: encodeContinuation({ after: last.key, reverse: query.reverse }) };
  }

  /** Another process runs the query, on a snapshot that is at least as new as what a read would see here now. */
  async #query(request: SqlQueryCallRequest, context: RequestContext): Promise<SqlQueryResult> {
    const { sql, parameters, consistency } = request;
    const { deadlineMs, keyPrefixes, incoming } = context;
    const { state, clock } = this.#deps;
    assertSqlQuery(sql, parameters);
    assertSqlDeadline(deadlineMs);
    const reader = state.machine.sql;
    if (reader === undefined) throw new AspenError("unsupported", "the state machine of this node has no SQL");
    const endMs = clock.nowMs() + deadlineMs;
    const machine = await state.freshen(consistency);
    const appliedIndexMin = machine.appliedState.lastApplied.index;
    const remainingMs = Math.max(1, endMs - clock.nowMs());
    const reading = { sql, parameters, keyPrefixes, appliedIndexMin, deadlineMs: remainingMs, signal: incoming.signal };
    return { consistency, ...(await reader.read(reading)) };
  }
}

function labelOf(machine: KeyValueStateMachine, consistency: ReadConsistency): ReadLabel {
  return { consistency, appliedIndex: machine.appliedState.lastApplied.index, revision: machine.revision };
}

function termOf({ hardState, leader }: RaftView): TermAnswer {
  return { term: hardState.term, leader };
}

/** The first keys, as many as fit in an answer. */
function keysOfOnePage(keys: readonly string[]): readonly string[] {
  let size = 0;
  const end = keys.findIndex((key) => {
    size += utf8ByteLength(key);
    return size > limits.scanPageBytesMax;
  });
  return end < 0 ? keys : keys.slice(0, end);
}
