/**
 * Sends calls to nodes. It chooses an endpoint, connects, sends the request, and follows the retry policy until there
 * is a response or the call has ended.
 *
 * CD1  Nothing is sent for a call that has ended.
 * CD4  If the call's deadline cuts an attempt short, that timeout does not replace the error of the earlier attempts.
 *      For example, nodes respond "no leader" for 5 s, and the last request is sent 1 ms before the deadline. The call
 *      then fails with `unavailable`, and not with `timeout`.
 */
import type { GetResult, ReadLabel } from "@aspenjs/kv";
import { ASK_NEAREST } from "@aspenjs/kv/internal";
import type { ClusterState, NodeId, PeerId } from "@aspenjs/ports";
import {
  encodeClientCall,
  PROTOCOL_IDS,
  type AnswerOf,
  type AnswerOfKind,
  type ClientRequest,
  type RequestKind,
} from "@aspenjs/protocol";
import {
  isUnknownRequest,
  leaderHintOf,
  operationOf,
  UPGRADE_NODES,
  type GetKeyRequest,
  type Routing,
} from "@aspenjs/protocol/internal";
import { AspenError, type Logger, type Random } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { isUnreachable } from "@aspenjs/store-kit/internal";
import { CallTable, laneOf, type CallTableOptions, type RunOptions } from "../calls/call-table.ts";
import type { PendingCall } from "../calls/pending-call.ts";
import type { AttemptFailure, EndpointStatus } from "../calls/retry-policy.ts";
import type { ClientTransport } from "../connections/client-transport.ts";
import type { Endpoint, EndpointSelector } from "../connections/endpoint-selector.ts";
import { pacedBackOffMs, pacedTimeoutMs } from "../connections/many-clients-pacing.ts";
import type { DialFailure, NodeConnection, NodeConnections } from "../connections/node-connections.ts";
import { limits } from "../limits.ts";
import type { EncodedRequest, FailedAttempt, Route, SentOutcome } from "./attempt.ts";
import { GetBatches } from "./get-batches.ts";
import { MemberRefresh } from "./member-refresh.ts";
import { readResponse } from "./read-response.ts";
import { ReadPacing } from "./read-pacing.ts";
import { MinimumRevision } from "./minimum-revision.ts";
import { SharedBackOffs } from "./shared-back-offs.ts";

/** An aborted call marks its node as unresponsive only if the node has been silent for at least this long. */
const ABORTED_SILENCE_MS_MIN = 200;
/**
 * An application that makes more gets than this will probably go on, so a connection to the leader is worth its cost.
 */
const FIRST_GETS_MAX = 4;

export interface CallDriverOptions extends CallTableOptions {
  readonly transport: ClientTransport;
  readonly random: Random;
  readonly logger: Logger;
  readonly endpoints: EndpointSelector;
  readonly connections: NodeConnections;
}

type AttemptOutcome<Result> =
  | SentOutcome<Result>
  /** Nothing was sent, because the request is large and has to wait until other large requests have ended. */
  | { readonly kind: "mustWait"; readonly requestBytes: number };

type Attempt<Result> = AttemptOutcome<Result> | Promise<AttemptOutcome<Result>>;

const NONE_TRIED: ReadonlySet<string> = new Set();

export class CallDriver extends CallTable {
  readonly minimumRevision: MinimumRevision;
  readonly #options: CallDriverOptions;
  readonly #members: MemberRefresh;
  readonly #backOffs: SharedBackOffs;
  readonly #gets: GetBatches;
  readonly #reads = new ReadPacing();
  /** Stale reads have their own pacing, so that they do not wait behind reads that find no leader. */
  readonly #staleReads = new ReadPacing();
  /** The total size of the requests in flight to each peer. */
  readonly #bytesUnderWay = new Map<PeerId, number>();
  /**
   * Since when each node has been silent: the send time of the first request that timed out after the node's last
   * response.
   */
  readonly #silentSinceMs = new WeakMap<NodeConnection, number>();
  #firstGetsLeft = FIRST_GETS_MAX;

  constructor(options: CallDriverOptions) {
    super(options);
    this.#options = options;
    this.minimumRevision = new MinimumRevision(options.logger);
    this.#members = new MemberRefresh(options, (state) => this.learnState(state));
    this.#backOffs = new SharedBackOffs(options.clock, options.random);
    this.#gets = new GetBatches(this, options.clock);
  }

  /** Whether the node runs on this machine and has no other member to wait for, so that a request costs little. */
  get isLocal(): boolean {
    return this.#options.transport.isLocal === true && this.#options.endpoints.memberCount <= 1;
  }

  /** Runs a call that consists of one request, as most calls do, and resolves with its response. */
  call<Request extends ClientRequest>(
    request: Request,
    options: (Omit<RunOptions, "repeatability"> & { readonly [ASK_NEAREST]?: true }) | undefined,
  ): Promise<AnswerOf<Request>> {
    const { retry: repeatability, routing } = operationOf(request.kind);
    const lane = "consistency" in request ? laneOf(request) : routing.needs === "state" ? "leader" : "anyNode";
    const prefers = options?.[ASK_NEAREST] === true ? "nearest" : routing.prefers;
    const needsNoQuorum = "consistency" in request ? request.consistency === "stale" : prefers !== routing.prefers;
    const candidates = needsNoQuorum ? "servingAlone" : "responsive";
    return this.run({ candidates, ...options, repeatability, lane }, (call) => {
      const isSent = request.kind === "get" && this.#getAtOnce(call as PendingCall<GetResult>, request, prefers);
      return isSent ? undefined : this.request(call, request.kind, () => request, prefers);
    });
  }

  /**
   * Makes the first attempt of a get with callbacks, because the promises of `request` take a tenth of the time that
   * an application spends on a get. Returns `false` if the get has to wait, or is `stale` and so needs its response
   * checked.
   */
  #getAtOnce(call: PendingCall<GetResult>, request: GetKeyRequest, prefers: Routing["prefers"]): boolean {
    if (request.consistency === "stale") return false;
    const endpoint = this.#chooseFirst(call, prefers);
    const connection = this.#options.connections.find(endpoint);
    if (connection === undefined || !this.#reads.tryBegin()) return false;
    const resolve = (outcome: SentOutcome<GetResult>): void => {
      this.#reads.end(call.isEnded ? undefined : outcome);
      if (call.isEnded) return;
      if (outcome.kind !== "response") {
        return call.endWith(this.request(call, "get", () => request, prefers, { endpoint, failure: outcome }));
      }
      this.minimumRevision.raise(outcome.response.revision, outcome.response.logTimeMs);
      call.policy.onResponse();
      call.complete(outcome.response);
    };
    const reject = (error: unknown): void => {
      this.#reads.end(undefined);
      call.fail(error);
    };
    this.#gets.add({ call, request, resolve, reject }, { endpoint, connection }, this.#reads.responseBytes);
    return true;
  }

  /**
   * Sends the request, to one node after another, until a node has answered it.
   * @param failed an attempt that the caller has already made
   */
  async request<Request extends ClientRequest>(
    call: PendingCall,
    kind: Request["kind"],
    request: () => Request,
    prefers = operationOf(kind).routing.prefers,
    failed?: FailedAttempt,
  ): Promise<AnswerOf<Request>> {
    const { retry } = operationOf(kind);
    assert(call.policy.repeatability === retry, "a call is repeated as the definition of its operation says");
    let endpoint = failed
      ? await this.#nextEndpoint(call, failed.endpoint, failed.failure)
      : this.#chooseFirst(call, prefers);
    if (kind === "get" && !failed) endpoint = this.#withoutHandshake(call, endpoint);
    const first = request();
    const pacing = this.#pacingOf(first);
    const refusalOf = this.#revisionCheckOf(first);
    for (;;) {
      let outcome: AttemptOutcome<AnswerOf<Request>> | undefined;
      const waiting = pacing?.begin(call);
      try {
        if (waiting !== undefined) endpoint = await waiting.then(() => this.#chooseFirst(call, prefers));
        outcome = await this.#attempt(call, endpoint, request);
      } finally {
        // The outcome of a call that has already ended is ignored, because its timeout says nothing about the node.
        pacing?.end(call.isEnded ? undefined : outcome);
      }
      call.assertPending();
      if (outcome.kind === "response") {
        const error = refusalOf?.(outcome.response as ReadLabel);
        if (error === undefined) {
          call.policy.onResponse();
          return outcome.response;
        }
        outcome = { kind: "failed", error };
      }
      if (outcome.kind === "mustWait") {
        await this.waitForRoom(call, outcome.requestBytes);
        // The endpoint is chosen again, because the leader may have changed during the wait.
        endpoint = this.#chooseFirst(call, prefers);
      } else {
        endpoint = await this.#nextEndpoint(call, endpoint, outcome);
      }
    }
  }

  /** Connects to one node after another, until a node has accepted the ticket. */
  async connect(call: PendingCall): Promise<void> {
    let endpoint = this.#choose(call);
    let refusal: AspenError | undefined;
    for (;;) {
      const outcome = await this.#connection(call, endpoint);
      call.assertPending();
      if (outcome.kind === "open") return;
      if (outcome.kind === "ticketRefused") refusal ??= outcome.error;
      endpoint = await this.#nextEndpoint(call, endpoint, outcome);
      // Every node has been tried, and none accepted the ticket. Retrying would not help: the ticket was probably
      // issued before a recovery of the cluster.
      if (refusal !== undefined && call.policy.tried.size === 0) throw refusal;
    }
  }

  learnState(state: ClusterState): void {
    this.#options.endpoints.learnNodes(state.membership.nodes);
    this.learnLeader(state.leader);
  }

  learnLeader(leader: NodeId | undefined): void {
    this.#options.endpoints.learnLeader(leader);
  }

  /** The open connection that the next call would use, if there is one. */
  openConnection(): NodeConnection | undefined {
    const { endpoints, connections, clock } = this.#options;
    const endpoint = endpoints.choose(NONE_TRIED, clock.nowMs());
    return endpoint === undefined ? undefined : connections.find(endpoint);
  }

  /** Returns the check that the response to a read must pass (CO8), or `undefined` for any other request. */
  #revisionCheckOf(request: ClientRequest): ReturnType<MinimumRevision["beginRead"]> | undefined {
    if (!("consistency" in request)) return undefined;
    return this.minimumRevision.beginRead(request.consistency === "stale", () =>
      this.call({ ...request, consistency: "linearizable" }, { isBackground: true, isInternal: true }),
    );
  }

  #pacingOf(request: ClientRequest): ReadPacing | undefined {
    if (request.kind !== "get" && request.kind !== "getMulti" && request.kind !== "scan") return undefined;
    return request.consistency === "stale" ? this.#staleReads : this.#reads;
  }

  /**
   * Makes one attempt at this endpoint. The method is not `async`, because each extra promise measurably slows a call.
   */
  #attempt<Request extends ClientRequest>(
    call: PendingCall,
    endpoint: Endpoint,
    build: () => Request,
  ): Attempt<AnswerOf<Request>> {
    const { connections } = this.#options;
    const sendOver = (connection: NodeConnection | DialFailure): Attempt<AnswerOf<Request>> => {
      if (connection.kind !== "open") return connection;
      if (call.policy.repeatability === "once" && !connections.isConnected(connection)) {
        connections.forget(connection);
        return { kind: "unreachable", error: new AspenError("unavailable", "the connection was lost") };
      }
      const request = build();
      if (request.kind === "get" && call.policy.lastError === undefined) {
        const responseBytes = this.#pacingOf(request)?.responseBytes ?? 0;
        // The cast is needed because the compiler does not narrow the type parameter together with the request.
        return new Promise<SentOutcome<GetResult>>((resolve, reject) =>
          this.#gets.add({ call, request, resolve, reject }, { endpoint, connection }, responseBytes),
        ) as Attempt<AnswerOf<Request>>;
      }
      // This throws if the call ended while the client was connecting, so that nothing is sent for an ended call (CD1).
      const body = encodeClientCall({
        deadlineMs: call.remainingMs(),
        request,
        knowsDeadlines: connection.knowsDeadlines,
      });
      if (!this.takeRoom(call, body.byteLength)) return { kind: "mustWait", requestBytes: body.byteLength };
      call.policy.onSent(body.byteLength);
      return this.send<Request["kind"]>(call, { endpoint, connection }, { request, body }, call.signal);
    };
    const open = connections.find(endpoint);
    return open === undefined ? this.#connection(call, endpoint).then(sendOver) : sendOver(open);
  }

  /** Returns the connection for the first attempt of a write, or `undefined` if the client has to connect first. */
  routeOfWrite(call: PendingCall): Route | undefined {
    const endpoint = this.#choose(call);
    const connection = this.#options.connections.find(endpoint);
    return connection && { endpoint, connection };
  }

  /**
   * Connects for the next attempt of a write, which the caller makes itself with `send`.
   * @param failed the previous attempt, from which the retry policy decides when and where to go on
   * @throws AspenError if the policy gives up
   */
  async nextRoute(call: PendingCall, failed?: FailedAttempt): Promise<Route> {
    for (let last = failed; ;) {
      const endpoint = last ? await this.#nextEndpoint(call, last.endpoint, last.failure) : this.#choose(call);
      const connection = await this.#connection(call, endpoint);
      call.assertPending();
      if (connection.kind === "open") return { endpoint, connection };
      last = { endpoint, failure: connection };
    }
  }

  /** Waits before the next attempt of a call, for longer each time. */
  async backOff(call: PendingCall): Promise<void> {
    const pacedMs = this.#options.connections.hasManyClients ? pacedBackOffMs(call.remainingMs(), this.#backOffs) : 0;
    return call.wait(call.policy.nextBackOffMs(this.#backOffs) + pacedMs, this.#backOffs);
  }

  /**
   * Sends the request once, with a timeout from the retry policy, and records whether the node responded and who leads.
   */
  async send<Kind extends RequestKind>(
    call: PendingCall,
    { endpoint, connection }: Route,
    { request, body, isUrgent = false, timeoutMsMin = 0, sharesBytes = call.sharesBytes }: EncodedRequest<Kind>,
    signal: AbortSignal | undefined,
  ): Promise<SentOutcome<AnswerOfKind<Kind>>> {
    const { transport, connections, endpoints, clock } = this.#options;
    const { routing } = operationOf(request.kind);
    const sentMs = clock.nowMs();
    const remainingMs = Math.max(1, Math.ceil(call.expiresAtMs - sentMs));
    const bytesUnderWay = this.#bytesUnderWay.get(connection.peerId) ?? 0;
    const timeoutMs = call.policy.attemptTimeoutMs(remainingMs, body.byteLength, bytesUnderWay);
    const pacedMs = connections.hasManyClients ? pacedTimeoutMs(remainingMs, call.policy.isRedirected) : 0;
    const deadlineMs = Math.max(timeoutMs, pacedMs, Math.min(remainingMs, timeoutMsMin));
    this.#countBytes(connection.peerId, body.byteLength);
    try {
      const sending = signal === undefined ? { deadlineMs, isUrgent } : { deadlineMs, signal };
      const bytes = await transport.request(connection.peerId, PROTOCOL_IDS.client, body, sending);
      if (globalThis.aspenFaultPoint?.("client/answer-lost") === true) {
        throw new AspenError("unavailable", "the answer got lost");
      }
      connections.noteResponse(connection);
      call.slot.lane.isFailing = false;
      this.#members.follow(connection, sentMs);
      if (routing.prefers === "documentNode") endpoints.noteDocumentNode(connection.nodeId);
      return {
        kind: "response",
        response: readResponse(request.kind, bytes, sharesBytes),
        responseBytes: bytes.byteLength,
      };
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#noteError(call, connection, endpoint, error, sentMs);
      await this.#learnFrom(call, connection, error);
      const explained = isUnknownRequest(error) ? withUpgradeAdvice(error, connection) : error;
      return { kind: "failed", error: explained, mayAskAnother: routing.failsOverOn.includes(error.code) };
    } finally {
      this.#countBytes(connection.peerId, -body.byteLength);
    }
  }

  #countBytes(peerId: PeerId, change: number): void {
    this.#bytesUnderWay.set(peerId, (this.#bytesUnderWay.get(peerId) ?? 0) + change);
  }

  /** Waits at most `dialPatienceMs` for a connection. The dial continues for later attempts. */
  async #connection(call: PendingCall, endpoint: Endpoint): Promise<NodeConnection | DialFailure> {
    const { connections } = this.#options;
    const open = connections.find(endpoint);
    if (open !== undefined) return open;
    const outcome = await call.waitAtMost(limits.dialPatienceMs, connections.dial(endpoint));
    if (outcome !== undefined) return outcome;
    return { kind: "unreachable", error: new AspenError("unavailable", "the node does not answer") };
  }

  /** A timeout marks the node as unresponsive, unless it has answered another request meanwhile. */
  #noteError(
    call: PendingCall,
    connection: NodeConnection,
    endpoint: Endpoint,
    error: AspenError,
    sentMs: number,
  ): void {
    const { endpoints, connections, clock } = this.#options;
    if (error.code !== "timeout") return connections.noteResponse(connection);
    if (connections.hasRespondedSince(connection, sentMs)) return;
    const earlierMs = this.#silentSinceMs.get(connection) ?? sentMs;
    const sinceMs = connections.hasRespondedSince(connection, earlierMs) ? sentMs : Math.min(earlierMs, sentMs);
    this.#silentSinceMs.set(connection, sinceMs);
    // An early abort by the caller does not show that the node is unresponsive, because no node could have answered so
    // soon.
    if (call.signal?.aborted === true && clock.nowMs() - sinceMs < ABORTED_SILENCE_MS_MIN) return;
    endpoints.markUnresponsive(endpoint, clock.nowMs(), call.candidates === "responsive");
  }

  /**
   * Learns from a failed attempt for the benefit of all calls: forgets a broken connection, and follows a hint about
   * the leader.
   */
  async #learnFrom(call: PendingCall, connection: NodeConnection, error: AspenError): Promise<void> {
    const { endpoints, connections } = this.#options;
    if (error.code === "unauthorized") connections.forget(connection);
    if (error.code === "unavailable" && !connections.isConnected(connection)) connections.forget(connection);
    if (error.code !== "not_leader") return;
    endpoints.forgetLeader(connection.nodeId);
    const hint = leaderHintOf(error);
    if (hint === undefined || hint === connection.nodeId || endpoints.isPinned) return;
    if (endpoints.nodeEndpoint(hint) === undefined && !call.isEnded) {
      await call.waitAtMost(limits.refreshTimeoutMs, this.#members.refresh(connection));
    }
    if (endpoints.nodeEndpoint(hint) !== undefined) endpoints.learnLeader(hint);
  }

  /**
   * Carries out the decision of the retry policy. A timeout at the call's deadline ends the call instead (CD4).
   * @returns the endpoint for the next attempt
   */
  async #nextEndpoint(call: PendingCall, endpoint: Endpoint, failure: AttemptFailure): Promise<Endpoint> {
    const { endpoints } = this.#options;
    if (isUnreachable(failure.error)) call.slot.lane.isFailing = true;
    if (failure.error.code === "timeout") call.assertBeforeDeadline();
    const decision = call.policy.decide(endpoint, endpoints.nodeIdOf(endpoint), failure, this.#endpointStatus(call));
    switch (decision.kind) {
      case "giveUp":
        throw decision.error;
      case "repeatHello":
        return endpoint;
      case "followHint":
        return endpoints.nodeEndpoint(decision.leader) ?? this.#choose(call);
      case "tryNext":
        return this.#choose(call);
      case "backOff":
        await this.backOff(call);
        return this.#choose(call);
    }
  }

  #endpointStatus({ candidates }: PendingCall): EndpointStatus {
    const { endpoints, clock } = this.#options;
    return {
      isPinned: endpoints.isPinned,
      hasUntried: (tried, among) => endpoints.hasUntried(tried, clock.nowMs(), among ?? candidates),
      isAvailable: (nodeId) => {
        const endpoint = endpoints.nodeEndpoint(nodeId);
        return endpoint !== undefined && !endpoints.isCoolingDown(endpoint, clock.nowMs());
      },
    };
  }

  #chooseFirst(call: PendingCall, prefers: Routing["prefers"]): Endpoint {
    const { endpoints, clock } = this.#options;
    const { tried } = call.policy;
    if (prefers === "nearest") return endpoints.nearest(tried, clock.nowMs(), call.candidates) ?? this.#choose(call);
    if (prefers === "documentNode") return endpoints.documentNode(tried, clock.nowMs()) ?? this.#choose(call);
    return this.#choose(call);
  }

  /**
   * Sends a client's first few gets to the node that it is connected to, because every node answers them, and a second
   * handshake costs as much as dozens of gets. A follower may lag, so the call must have time for another attempt.
   */
  #withoutHandshake(call: PendingCall, chosen: Endpoint): Endpoint {
    if (this.#firstGetsLeft === 0) return chosen;
    this.#firstGetsLeft -= 1;
    const { endpoints, connections, clock } = this.#options;
    const hasTime = call.expiresAtMs - clock.nowMs() > 2 * limits.attemptTimeoutMs;
    if (!hasTime || endpoints.hasNearest || connections.find(chosen) !== undefined) return chosen;
    const other = endpoints.choose(new Set([chosen.key]), clock.nowMs());
    return other !== undefined && connections.find(other) !== undefined ? other : chosen;
  }

  #choose({ policy, candidates }: PendingCall): Endpoint {
    const { endpoints, clock } = this.#options;
    const nowMs = clock.nowMs();
    const endpoint =
      endpoints.choose(policy.tried, nowMs, candidates) ?? endpoints.choose(NONE_TRIED, nowMs, candidates);
    if (endpoint === undefined) throw new AspenError("unavailable", "no address of a node is known");
    return endpoint;
  }
}

/** Explains that a node could not decode a request. Some nodes that are too old list the same features as current ones. */
function withUpgradeAdvice(cause: AspenError, { nodeId }: NodeConnection): AspenError {
  const message = `${cause.message}. If node ${nodeId} is too old to know this request, ${UPGRADE_NODES}`;
  return new AspenError(cause.code, message, { details: cause.details, cause });
}
