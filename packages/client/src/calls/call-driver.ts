/**
 * Sends calls to nodes. It chooses an endpoint, connects, sends the request, and follows the retry policy until there is an
 * answer or the call has ended.
 *
 * CD1  Nothing is sent for a call that has ended.
 * CD2  A call ends immediately at its deadline, when its signal aborts and when the client is closed, even while an
 *      attempt is pending.
 */
import {
  AspenError,
  type CallOptions,
  type Clock,
  type ClusterState,
  type Logger,
  type NodeId,
  type PeerId,
  type Random,
  type WriteCommand,
} from "@aspenjs/api";
import { BORROWS_VALUES } from "@aspenjs/api/internal";
import {
  encodeClientCall,
  PROTOCOL_IDS,
  type AnswerOf,
  type AnswerOfKind,
  type ClientRequest,
  type RequestKind,
} from "@aspenjs/protocol";
import { leaderHintOf, operationOf, type Repeatability, type Routing } from "@aspenjs/protocol/internal";
import { abandonedError, assert, DeadlineTimer, NumberMap } from "@aspenjs/runtime/internal";
import type { ClientTransport } from "../client-transport.ts";
import { startAfter, type ConnectionGate } from "../connections/connection-gate.ts";
import { pacedBackOffMs, pacedTimeoutMs } from "../connections/many-clients-pacing.ts";
import type { Candidates, Endpoint, EndpointSelector } from "../connections/endpoint-selector.ts";
import type { DialFailure, NodeConnection, NodeConnections } from "../connections/node-connections.ts";
import { limits } from "../limits.ts";
import { CallSlots, type Slot } from "./call-slots.ts";
import { explainRefusal } from "./earlier-node.ts";
import { LargeRequests } from "./large-requests.ts";
import { MemberRefresh } from "./member-refresh.ts";
import { deadlineOf, PendingCall, sharedCallOf } from "./pending-call.ts";
import { readAnswer } from "./read-answer.ts";
import type { AttemptFailure, EndpointStatus } from "./retry-policy.ts";

/** Calls that their callers abort show that a node is unresponsive only once it has been silent for this long. */
const ABORTED_SILENCE_MS_MIN = 200;

export interface CallDriverOptions {
  readonly transport: ClientTransport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly endpoints: EndpointSelector;
  readonly connections: NodeConnections;
  readonly deadlineMsDefault: number;
  readonly obstacle?: (() => AspenError | undefined) | undefined;
  readonly gate?: ConnectionGate | undefined;
}

export interface RunOptions extends CallOptions {
  readonly repeatability: Repeatability;
  /**
   * Whether the call bypasses the limit on concurrent calls. The client's own calls do, because other calls wait for
   * them.
   */
  readonly isInternal?: boolean;
  /**
   * Whether the call is the last step of a lazy client's start. Such a call does not wait for the start to end, and
   * does not keep the process alive.
   */
  readonly isStart?: boolean;
  /** Which nodes the call may try. The default, `responsive`, skips nodes that have recently stopped answering. */
  readonly candidates?: Candidates;
}

/** A node with an open connection, and the endpoint by which it was chosen. */
export interface Route {
  readonly endpoint: Endpoint;
  readonly connection: NodeConnection;
}

interface EncodedRequest<Kind extends RequestKind> {
  readonly request: { readonly kind: Kind; readonly command?: WriteCommand };
  readonly body: Uint8Array;
  /** Whether the transport sends the request at once, instead of at the end of the current turn of the event loop. */
  readonly isUrgent?: boolean;
}

type SentOutcome<Answer> = { readonly kind: "answer"; readonly answer: Answer } | AttemptFailure;

type AttemptOutcome<Answer> =
  | SentOutcome<Answer>
  /** Nothing was sent, because the request is large and has to wait until other large requests have ended. */
  | { readonly kind: "mustWait"; readonly requestBytes: number };

type Attempt<Answer> = AttemptOutcome<Answer> | Promise<AttemptOutcome<Answer>>;

export interface FailedAttempt {
  readonly endpoint: Endpoint;
  readonly failure: AttemptFailure;
}

const NONE_TRIED: ReadonlySet<string> = new Set();

export class CallDriver {
  readonly #options: CallDriverOptions;
  readonly #slots = new CallSlots(limits.callsInFlightMax, limits.callsQueuedMax);
  readonly #calls = new NumberMap<PendingCall>();
  #lastNumber = 0;
  #hasLastBegunAlone = false;
  readonly #deadlines: DeadlineTimer;
  readonly #largeRequests = new LargeRequests<PendingCall>(limits.largeRequestsBytesMax);
  readonly #members: MemberRefresh;
  /** The total size of the unanswered requests to each peer. */
  readonly #bytesUnderWay = new Map<PeerId, number>();
  /**
   * Since when each node has been silent: the send time of the first request that timed out after the node's last
   * answer.
   */
  readonly #silentSinceMs = new WeakMap<NodeConnection, number>();
  #isClosed = false;
  #failure: AspenError | undefined;

  constructor(options: CallDriverOptions) {
    this.#options = options;
    this.#members = new MemberRefresh(options, (state) => this.learnState(state));
    this.#deadlines = new DeadlineTimer(options.clock, (nowMs) => this.#expire(nowMs));
  }

  /** Whether the node runs on this machine, so that a request costs little. */
  get isLocal(): boolean {
    return this.#options.transport.isLocal === true;
  }

  get callCount(): number {
    return this.#calls.size;
  }

  /** Whether the program makes one call at a time: none is under way, and none was when the last one began. */
  get isSequential(): boolean {
    return this.#hasLastBegunAlone && this.#calls.size === 0;
  }

  /** Runs a call that consists of one request, as most calls do, and resolves with its answer. */
  call<Request extends ClientRequest>(request: Request, options: CallOptions | undefined): Promise<AnswerOf<Request>> {
    const repeatability = operationOf(request.kind).retry;
    return this.run({ ...options, repeatability }, (call) => this.request(call, request.kind, () => request));
  }

  /** Runs the body as one call. The call ends with the body's result, unless it has ended before. */
  run<Answer>(options: RunOptions, body: (call: PendingCall) => Promise<Answer>): Promise<Answer> {
    return new Promise((resolve, reject) => {
      this.begin(options, resolve, reject, (call: PendingCall<Answer>) => {
        body(call).then(
          (answer) => call.answer(answer),
          (error: unknown) => call.fail(error),
        );
      });
    });
  }

  /**
   * Creates a call, and starts it when the limit on concurrent calls allows. This method never throws, and the call
   * ends with exactly one of `resolve` and `reject`.
   * @param start must ensure that the call is eventually answered or fails
   */
  begin<Answer>(
    options: RunOptions,
    resolve: (answer: Answer) => void,
    reject: (error: unknown) => void,
    start: (call: PendingCall<Answer>) => void,
  ): void {
    let made: PendingCall<Answer> | undefined;
    try {
      if (this.#isClosed) throw this.#failure ?? new AspenError("shutting_down", "the client is closed");
      const { repeatability, candidates = "responsive" } = options;
      // A JavaScript caller may pass `null` for no signal.
      const signal = options.signal ?? undefined;
      const deadlineMs = deadlineOf(options, this.#options.deadlineMsDefault);
      if (signal?.aborted === true) throw abandonedError(signal, { outcome: "not_applied" });
      const { clock, obstacle } = this.#options;
      const number = this.#lastNumber + 1;
      this.#lastNumber = number;
      const gate = options.isStart === true ? undefined : this.#options.gate;
      let slot: Slot | undefined;
      const release = (): void => {
        this.#calls.delete(number);
        this.#largeRequests.release(call);
        if (slot !== undefined) this.#slots.release(slot);
        gate?.endWork();
      };
      const given = { clock, deadlineMs, signal, repeatability, candidates, obstacle, resolve, reject };
      const call = new PendingCall(given, release);
      made = call;
      gate?.beginWork();
      call.sharesBytes = BORROWS_VALUES in options;
      this.#hasLastBegunAlone = this.#calls.size === 0;
      this.#calls.set(number, call);
      this.#deadlines.ensure(call.expiresAtMs);
      if (options.isInternal === true) startAfter(gate, call, start);
      else slot = this.#slots.take(() => startAfter(gate, call, start));
      // If the call ended synchronously in `start`, `release` ran before `slot` was assigned, so the slot is released
      // here.
      if (slot !== undefined && call.isEnded) this.#slots.release(slot);
    } catch (error) {
      if (made === undefined) reject(error);
      else made.fail(error);
    }
  }

  /**
   * Sends the request, to one node after another, until a node has answered it.
   * @param failed an attempt that the caller has made itself, with `send`
   */
  async request<Request extends ClientRequest>(
    call: PendingCall,
    kind: Request["kind"],
    request: () => Request,
    failed?: FailedAttempt,
  ): Promise<AnswerOf<Request>> {
    const { retry, routing } = operationOf(kind);
    assert(call.policy.repeatability === retry, "a call is repeated as the definition of its operation says");
    let endpoint =
      failed === undefined
        ? this.#chooseFirst(call, routing)
        : await this.#nextEndpoint(call, failed.endpoint, failed.failure);
    for (;;) {
      for (let wait = call.order?.wait(); wait !== undefined; wait = call.order?.wait()) {
        await wait;
        call.assertPending();
        // The endpoint is chosen again, because the earlier write that this call waited for may have found the leader.
        call.policy.beginRound();
        endpoint = this.#chooseFirst(call, routing);
      }
      const outcome = await this.#attempt(call, endpoint, request);
      call.assertPending();
      if (outcome.kind === "answer") {
        call.policy.onAnswered();
        return outcome.answer;
      }
      if (outcome.kind === "mustWait") {
        call.blockedBy = sharedCallOf(this.#largeRequests.running);
        await this.#largeRequests.wait(call, outcome.requestBytes);
        // The endpoint is chosen again, because the leader may have changed during the wait.
        endpoint = this.#chooseFirst(call, routing);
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

  /** Ends all pending calls, and refuses new ones, with `shutting_down` or this failure. */
  close(failure?: AspenError): void {
    this.#failure ??= failure;
    this.#isClosed = true;
    this.#deadlines.stop();
    this.failAll(failure);
  }

  /** Ends all pending calls with this failure, or else with `shutting_down`. */
  failAll(failure?: AspenError): void {
    // The newest calls are failed first, so that a slot that a running call releases does not start a call that still
    // waits.
    for (const call of this.#calls.values().toReversed()) {
      call.fail(failure ?? new AspenError("shutting_down", "the client was closed"));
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

  #expire(nowMs: number): number | undefined {
    let nextMs: number | undefined;
    for (const call of this.#calls.values()) {
      if (call.expiresAtMs <= nowMs) call.expire();
      else if (nextMs === undefined || call.expiresAtMs < nextMs) nextMs = call.expiresAtMs;
    }
    return nextMs;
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
      // This throws if the call ended while the client was connecting, so that nothing is sent for an ended call (CD1).
      const deadlineMs = call.remainingMs();
      const request = build();
      const body = encodeClientCall({ deadlineMs, request });
      if (!this.takeTurn(call, body.byteLength)) return { kind: "mustWait", requestBytes: body.byteLength };
      call.policy.onSent(body.byteLength);
      call.order?.onSent?.(body.byteLength);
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

  /** Whether the request may be sent now: it is small, or it has its turn among the large ones. */
  takeTurn(call: PendingCall, requestBytes: number): boolean {
    return requestBytes <= limits.smallRequestBytesMax || this.#largeRequests.take(call, requestBytes);
  }

  /**
   * Sends the request once, with a timeout from the retry policy, and records whether the node responded and who leads.
   */
  async send<Kind extends RequestKind>(
    call: PendingCall,
    { endpoint, connection }: Route,
    { request, body, isUrgent = false }: EncodedRequest<Kind>,
    signal: AbortSignal | undefined,
  ): Promise<SentOutcome<AnswerOfKind<Kind>>> {
    const { transport, connections, endpoints, clock } = this.#options;
    const { routing } = operationOf(request.kind);
    const sentMs = clock.nowMs();
    const remainingMs = Math.max(1, Math.ceil(call.expiresAtMs - sentMs));
    const bytesUnderWay = this.#bytesUnderWay.get(connection.peerId) ?? 0;
    const patienceMs = call.policy.attemptTimeoutMs(remainingMs, body.byteLength, bytesUnderWay);
    const pacedMs = connections.hasManyClients ? pacedTimeoutMs(remainingMs, call.policy.isRedirected) : 0;
    const deadlineMs = Math.max(patienceMs, pacedMs);
    this.#countBytes(connection.peerId, body.byteLength);
    try {
      const sending = signal === undefined ? { deadlineMs, isUrgent } : { deadlineMs, signal };
      const bytes = await transport.request(connection.peerId, PROTOCOL_IDS.client, body, sending);
      if (globalThis.aspenFaultPoint?.("client/answer-lost") === true) {
        throw new AspenError("unavailable", "the answer got lost");
      }
      connections.noteAnswer(connection);
      this.#members.follow(connection, sentMs);
      if (routing.prefers === "documentNode") endpoints.noteDocumentNode(connection.nodeId);
      return { kind: "answer", answer: readAnswer(request.kind, bytes, call.sharesBytes) };
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#noteResponse(call, connection, endpoint, error, sentMs);
      await this.#learnFrom(call, connection, error);
      const explained =
        error.code === "invalid_request" ? await explainRefusal(error, request.command, connection) : error;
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
  #noteResponse(
    call: PendingCall,
    connection: NodeConnection,
    endpoint: Endpoint,
    error: AspenError,
    sentMs: number,
  ): void {
    const { endpoints, connections, clock } = this.#options;
    if (error.code !== "timeout") return connections.noteAnswer(connection);
    if (connections.hasAnsweredSince(connection, sentMs)) return;
    const earlierMs = this.#silentSinceMs.get(connection) ?? sentMs;
    const sinceMs = connections.hasAnsweredSince(connection, earlierMs) ? sentMs : Math.min(earlierMs, sentMs);
    this.#silentSinceMs.set(connection, sinceMs);
    // An early abort by the caller does not show that the node is unresponsive, because no node could have answered so
    // soon.
    if (call.signal?.aborted === true && clock.nowMs() - sinceMs < ABORTED_SILENCE_MS_MIN) return;
    endpoints.markUnresponsive(endpoint, clock.nowMs());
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

  /** Carries out the decision of the retry policy. @returns the endpoint for the next attempt */
  async #nextEndpoint(call: PendingCall, endpoint: Endpoint, failure: AttemptFailure): Promise<Endpoint> {
    const { endpoints, connections, random } = this.#options;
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
      case "backOff": {
        const pacedMs = connections.hasManyClients ? pacedBackOffMs(call.remainingMs(), random) : 0;
        await call.wait(call.policy.nextBackOffMs(random) + pacedMs);
        return this.#choose(call);
      }
    }
  }

  #endpointStatus({ candidates }: PendingCall): EndpointStatus {
    const { endpoints, clock } = this.#options;
    return {
      isPinned: endpoints.isPinned,
      hasUntried: (tried) => endpoints.hasUntried(tried, clock.nowMs(), candidates),
      isAvailable: (nodeId) => {
        const endpoint = endpoints.nodeEndpoint(nodeId);
        return endpoint !== undefined && !endpoints.isCoolingDown(endpoint, clock.nowMs());
      },
    };
  }

  #chooseFirst(call: PendingCall, { prefers }: Routing): Endpoint {
    const { endpoints, clock } = this.#options;
    const { tried } = call.policy;
    if (prefers === "nearest") return endpoints.nearest(tried, clock.nowMs()) ?? this.#choose(call);
    if (prefers === "documentNode") return endpoints.documentNode(tried, clock.nowMs()) ?? this.#choose(call);
    return this.#choose(call);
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
