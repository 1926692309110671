/**
 * Open connections to nodes that accepted the ticket.
 *
 * CC1  The first request on every new connection is a hello with the ticket, and the second is the exchange of
 *      features. A node that is too old gets no further request.
 * CC2  A client ticket is a bearer token. It is sent only to a peer that the membership or an address in the ticket
 *      names, and to a peer that has proven the ticket (CC6). A local client leaves that check to its own node.
 * CC3  A node of another cluster gets no further request.
 */
import { mustDecode } from "@aspenjs/codec/internal";
import { limits as apiLimits } from "@aspenjs/kv";
import type { NodeId, PeerId } from "@aspenjs/ports";
import { relayNodeOf, responderAt, type Responder } from "@aspenjs/ports/internal";
import { decodeClientAnswer, encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import {
  CLIENT_FEATURES,
  DEADLINES_FEATURE,
  isOfOtherCluster,
  isTooOld,
  isUnknownRequest,
  NODE_FEATURE,
  nodeTooOldError,
  ticketError,
  type FeaturesAnswer,
  type HelloAnswer,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type ErrorDetails, type Logger, type Random } from "@aspenjs/runtime";
import { outsideContext, withoutToken } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { isUndialable, type ClientTransport } from "./client-transport.ts";
import type { Endpoint, EndpointSelector } from "./endpoint-selector.ts";
import { NodeTrust, type Dialed } from "./node-trust.ts";
import { ReplacedClusterDetector } from "./replaced-cluster-detector.ts";
import { MANY_CLIENTS, StandbyConnections } from "./standby-connections.ts";

export interface NodeConnection {
  readonly kind: "open";
  readonly peerId: PeerId;
  readonly nodeId: NodeId;
  /** Whether the node takes requests and streams of version 2. */
  readonly knowsDeadlines: boolean;
}

export type DialFailure = { readonly kind: "unreachable" | "ticketRefused"; readonly error: AspenError };
export type DialOutcome = NodeConnection | DialFailure;

export interface NodeConnectionsOptions {
  readonly transport: ClientTransport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly endpoints: EndpointSelector;
  /** The ticket for a new connection. */
  readonly ticket: () => Uint8Array;
  /** Whether the ticket comes from a function, and so may be another one at the next dial. */
  readonly isRenewable?: () => boolean;
  /** Called when a node that is not a known member answers at an address, while no member is connected. */
  readonly onForeignNode?: () => void;
  readonly clusterId: () => string;
}

export class NodeConnections {
  readonly #options: NodeConnectionsOptions;
  readonly #byPeer = new Map<PeerId, NodeConnection>();
  readonly #byNode = new Map<NodeId, NodeConnection>();
  /** When each node last answered a request, by the client's clock. */
  readonly #respondedMs = new Map<NodeId, number>();
  readonly #dials = new Map<string, Promise<DialOutcome>>();
  /** Peers that were not connected before this client dialed them. */
  readonly #ownPeers = new Set<PeerId>();
  readonly #stopListening: () => void;
  readonly #standby: StandbyConnections;
  readonly #trust: NodeTrust;
  readonly #replacedCluster = new ReplacedClusterDetector();
  #hasManyClients = false;
  /** When the client last asked a node for its features. It is infinite before that. */
  #askedFeaturesMs = Number.POSITIVE_INFINITY;
  #isClosed = false;
  /**
   * The size up to which a value is sent inside its command, as reported by a node. Larger values are stored as blobs.
   */
  inlineValueBytesMax: number = apiLimits.valueBytesMax;

  constructor(options: NodeConnectionsOptions) {
    this.#options = options;
    this.#trust = new NodeTrust(options);
    this.#standby = new StandbyConnections({
      ...options,
      missing: () => options.endpoints.members.filter((member) => this.find(member) === undefined),
      // The error is only logged, because the next call meets it too, for example if the ticket function throws.
      dial: (endpoint) =>
        this.dial(endpoint).catch((error: unknown) => options.logger.log("warn", "connecting failed", { error })),
    });
    this.#stopListening = options.transport.onPeerEvent((event) => {
      if (event.kind === "disconnected") this.#onDisconnected(event.peerId);
    });
  }

  /**
   * Whether a node has reported that it has many clients. This client then spreads out its retries and reconnections.
   */
  get hasManyClients(): boolean {
    return this.#hasManyClients;
  }

  find(endpoint: Endpoint): NodeConnection | undefined {
    const nodeId = this.#options.endpoints.nodeIdOf(endpoint);
    return nodeId === undefined ? undefined : this.#byNode.get(nodeId);
  }

  /**
   * Chooses the member for a stream if the cluster has many clients: the one with the oldest connection. That member is
   * random, so the streams of all clients spread over the nodes, and only some of them move when a node fails.
   */
  homeEndpoint(tried: ReadonlySet<string>, nowMs: number): Endpoint | undefined {
    if (!this.#hasManyClients) return undefined;
    const { endpoints } = this.#options;
    return Array.from(this.#byNode.keys(), (nodeId) => endpoints.nodeEndpoint(nodeId)).find(
      (endpoint) => endpoint !== undefined && !tried.has(endpoint.key) && !endpoints.isCoolingDown(endpoint, nowMs),
    );
  }

  noteResponse(connection: NodeConnection): void {
    const nowMs = this.#options.clock.nowMs();
    this.#respondedMs.set(connection.nodeId, nowMs);
    this.checkManyClients(connection, nowMs);
  }

  /**
   * Periodically asks a node in use whether it has many clients, because a client that connected early would not learn
   * that otherwise. It then connects to all members in advance (CC4).
   */
  checkManyClients({ peerId }: NodeConnection, nowMs: number): void {
    if (this.#hasManyClients || nowMs < this.#askedFeaturesMs + limits.crowdCheckMs) return;
    this.#exchangeFeatures(peerId).then(
      (answer) => this.#noteFeatures(answer),
      (error: unknown) => this.#options.logger.log("debug", "asking a node for its features failed", { peerId, error }),
    );
  }

  /**
   * Whether the node has answered any request since this time. If so, a timeout means that it is slow, not
   * unresponsive.
   */
  hasRespondedSince({ nodeId }: NodeConnection, sinceMs: number): boolean {
    return (this.#respondedMs.get(nodeId) ?? Number.NEGATIVE_INFINITY) >= sinceMs;
  }

  /** Whether the transport still has the connection. If not, a request cannot arrive. If so, it may still get lost. */
  isConnected(connection: NodeConnection): boolean {
    return this.#options.transport.connectedPeers.includes(connection.peerId);
  }

  /** Connects to the endpoint, and presents the ticket. Concurrent callers share one dial per endpoint. */
  dial(endpoint: Endpoint): Promise<DialOutcome> {
    const pending = this.#dials.get(endpoint.key);
    if (pending !== undefined) return pending;
    // The dial runs outside the caller's AsyncLocalStorage context, because the socket would keep that context for all
    // later calls.
    const dial = outsideContext(() =>
      this.#dial(endpoint).finally(() => {
        this.#dials.delete(endpoint.key);
        this.#planStandby();
      }),
    );
    this.#dials.set(endpoint.key, dial);
    return dial;
  }

  /** Forgets that this node has accepted the ticket, so that the next request to it is preceded by a new `hello`. */
  forget(connection: NodeConnection): void {
    if (this.#byPeer.get(connection.peerId) === connection) this.#byPeer.delete(connection.peerId);
    if (this.#byNode.get(connection.nodeId) === connection) this.#byNode.delete(connection.nodeId);
  }

  /** Closes the connections that this client has opened. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopListening();
    this.#byPeer.clear();
    this.#byNode.clear();
    this.#standby.cancel();
    await Promise.all([...this.#ownPeers].map((peerId) => this.#options.transport.disconnect(peerId)));
    this.#ownPeers.clear();
  }

  async #dial(endpoint: Endpoint): Promise<DialOutcome> {
    const { endpoints, clock, logger } = this.#options;
    let failure: DialOutcome | undefined;
    for (const address of endpoint.addresses) {
      let outcome = await this.#dialAddress(endpoint, address);
      if (outcome.kind === "unreachable") {
        const responder = this.#unknownResponderAt(address, outcome.error);
        if (responder !== undefined) outcome = await this.#dialResponder(endpoint, responder, outcome);
      }
      if (this.#byNode.size > 0) this.#replacedCluster.noteMember();
      if (outcome.kind === "open") return outcome;
      const isForeignNode = this.#isForeignNode(outcome.error);
      if (isForeignNode) this.#options.onForeignNode?.();
      this.#replacedCluster.noteFailure(address, isForeignNode, clock.nowMs());
      logger.log("debug", "connecting to a node failed", {
        address: withoutToken(address),
        code: outcome.error.code,
        error: outcome.error,
      });
      // An earlier failure is kept over an "undialable address" error. That error would make the call give up (CR6),
      // although the node may answer later at its dialable address.
      if (failure === undefined || !isUndialable(outcome.error)) failure = outcome;
      if (outcome.kind === "ticketRefused") break;
    }
    if (failure?.kind === "ticketRefused" && isNodeFull(failure.error)) endpoints.markFull(endpoint, clock.nowMs());
    endpoints.markUnreachable(endpoint, clock.nowMs());
    this.#standby.noteFailure();
    const error = this.#replacedCluster.verdict(clock.nowMs());
    if (error !== undefined) return { kind: "ticketRefused", error };
    return failure ?? unreachable("the node has no address that this client can dial; a page needs one with /ws");
  }

  /**
   * Whether the failed dial reached a node of another cluster. That is not assumed while a member is connected, or if
   * another known member answered, because members may have swapped addresses.
   */
  #isForeignNode(error: AspenError): boolean {
    if (this.#byNode.size > 0) return false;
    const { answeredBy } = error.details;
    if (answeredBy === undefined) return isOfOtherCluster(error);
    return !this.#isMember(answeredBy);
  }

  #isMember(peerId: unknown): boolean {
    return this.#options.endpoints.members.some(({ node }) => node?.peerId === peerId);
  }

  /**
   * Returns the peer that has answered in place of the expected one, if it may be a new member. A pinned address asks
   * for exactly one peer, and a local client gets the members from its own node.
   */
  #unknownResponderAt(address: string, error: AspenError): Responder | undefined {
    const { endpoints, transport } = this.#options;
    const responder = endpoints.isPinned || transport.isLocal === true ? undefined : responderAt(address, error);
    return responder === undefined || this.#isMember(responder.peerId) ? undefined : responder;
  }

  /**
   * Connects to a peer that nothing names, and learns the members from it once it has proven the ticket. The dial of a
   * member still fails, because that member is gone.
   */
  async #dialResponder(endpoint: Endpoint, { peerId, address }: Responder, failure: DialFailure): Promise<DialOutcome> {
    const { endpoints } = this.#options;
    // The reason why connecting has failed is dropped, because it may come from the peer (CC6).
    if ((await this.#connect(address).catch(dialFailureOf)) !== peerId) return failure;
    const outcome = this.#byPeer.get(peerId) ?? (await this.#sendHello(peerId, "responder").catch(dialFailureOf));
    if (outcome.kind !== "open") {
      await this.#dropUnused(peerId);
      // The cluster may have started empty. Calls then keep trying if the ticket function can return a ticket for it.
      return isOfOtherCluster(outcome.error) && this.#options.isRenewable?.() === true ? failure : outcome;
    }
    const reached = endpoint.node === undefined ? endpoint : endpoints.nodeEndpoint(outcome.nodeId);
    if (reached !== undefined) endpoints.markConnected(reached, outcome.nodeId);
    return reached === endpoint ? outcome : failure;
  }

  async #dialAddress(endpoint: Endpoint, address: string): Promise<DialOutcome> {
    try {
      const relay = relayNodeOf(address);
      if (relay !== undefined) await this.#greetRelay(relay);
      const parallel = this.#options.endpoints.parallelAddressesOf(endpoint, address);
      const peerId = await Promise.any(parallel.map((each) => this.#connect(each))).catch(
        ({ errors }: AggregateError) => {
          throw errors[parallel.indexOf(address)] as Error;
        },
      );
      if (endpoint.node !== undefined && endpoint.node.peerId !== peerId) {
        return unreachable("another peer answered at the address of a member", { answeredBy: peerId });
      }
      const open = this.#byPeer.get(peerId) ?? (await this.#sendHello(peerId, endpoint.node ? "member" : "address"));
      if (open.kind !== "open") return open;
      if (endpoint.node !== undefined && endpoint.node.nodeId !== open.nodeId) {
        return unreachable("another node answered at the address of a member");
      }
      this.#options.endpoints.markConnected(endpoint, open.nodeId);
      return open;
    } catch (error) {
      return dialFailureOf(error);
    }
  }

  /**
   * Presents the ticket to a relay node, which relays only for authenticated clients. Failures other than
   * `unauthorized` are only logged, because the dial through the relay then reports them.
   */
  async #greetRelay(relay: string): Promise<void> {
    await this.#connect(relay)
      .then(
        async (peerId) =>
          this.#byPeer.get(peerId) ?? this.#sendHello(peerId, this.#isMember(peerId) ? "member" : "address"),
      )
      .catch((error: unknown) => {
        if (AspenError.isCode(error, "unauthorized")) throw error;
        this.#options.logger.log("debug", "greeting a relay failed", { error });
      });
  }

  async #connect(address: string): Promise<PeerId> {
    const { transport } = this.#options;
    const before = new Set(transport.connectedPeers);
    const peerId = await transport.connect(address, { deadlineMs: limits.dialTimeoutMs });
    if (!before.has(peerId)) this.#ownPeers.add(peerId);
    if (!this.#isClosed) return peerId;
    if (this.#ownPeers.delete(peerId)) await transport.disconnect(peerId);
    throw new AspenError("shutting_down", "the client is closed");
  }

  /** Closes a connection that this client has opened, unless the peer has accepted the ticket. */
  async #dropUnused(peerId: PeerId): Promise<void> {
    if (!this.#byPeer.has(peerId) && this.#ownPeers.delete(peerId)) await this.#options.transport.disconnect(peerId);
  }

  async #sendHello(peerId: PeerId, dialed: Dialed): Promise<DialOutcome> {
    const { transport, endpoints, clusterId, logger } = this.#options;
    // The ticket is read once, because a ticket function may return another one after the proof.
    const ticket = this.#options.ticket();
    if (transport.isLocal !== true && !(dialed === "member" && this.#trust.trustsNamesFor(ticket))) {
      await this.#trust.verify(peerId, ticket, dialed).catch(async (error: unknown) => {
        await this.#dropUnused(peerId);
        throw error;
      });
    }
    const deadlineMs = limits.helloTimeoutMs;
    const body = encodeClientCall({ deadlineMs, request: { kind: "hello", ticket } });
    const greeted = transport.request(peerId, PROTOCOL_IDS.client, body, { deadlineMs });
    // Both requests share one round trip. A failure of the exchange counts only if the hello has succeeded.
    const exchanging = this.#exchangeFeatures(peerId);
    exchanging.catch(() => {});
    const hello = readHello(await greeted);
    if (hello.clusterId !== undefined && hello.clusterId !== clusterId()) {
      return { kind: "ticketRefused", error: ticketError("otherCluster") };
    }
    const answer = await exchanging.catch((error: unknown) => {
      // A transport may let the exchange overtake the hello.
      if (AspenError.isCode(error, "unauthorized")) return this.#exchangeFeatures(peerId);
      throw error;
    });
    if (dialed === "responder") this.#trust.assertContinues(peerId, hello.nodes, answer.features);
    if (!transport.connectedPeers.includes(peerId)) return unreachable("the connection was lost");
    const knowsDeadlines = answer.features.includes(DEADLINES_FEATURE);
    const connection: NodeConnection = { kind: "open", peerId, nodeId: hello.nodeId, knowsDeadlines };
    this.#byPeer.set(peerId, connection);
    this.#byNode.set(hello.nodeId, connection);
    endpoints.learnNodes(hello.nodes);
    endpoints.learnLeader(hello.leader);
    this.#noteFeatures(answer);
    logger.log("debug", "connected", { peerId, nodeId: hello.nodeId });
    return connection;
  }

  /** Sends the client's features, and returns the node's. @throws AspenError `unsupported` if the node is too old */
  async #exchangeFeatures(peerId: PeerId): Promise<FeaturesAnswer> {
    const { transport, clock } = this.#options;
    this.#askedFeaturesMs = clock.nowMs();
    const deadlineMs = limits.helloTimeoutMs;
    const body = encodeClientCall({ deadlineMs, request: { kind: "exchangeFeatures", features: CLIENT_FEATURES } });
    const response = await transport
      .request(peerId, PROTOCOL_IDS.client, body, { deadlineMs })
      .catch((error: unknown) => Promise.reject(isUnknownRequest(error) ? nodeTooOldError() : (error as Error)));
    const answer = readFeatures(response);
    if (!answer.features.includes(NODE_FEATURE)) throw nodeTooOldError();
    return answer;
  }

  #noteFeatures({ features, inlineValueBytesMax }: FeaturesAnswer): void {
    this.inlineValueBytesMax = inlineValueBytesMax;
    this.#trust.noteFeatures(features);
    this.#hasManyClients ||= features.includes(MANY_CLIENTS);
    this.#planStandby();
  }

  #onDisconnected(peerId: PeerId): void {
    const { endpoints, clock, logger } = this.#options;
    this.#ownPeers.delete(peerId);
    const connection = this.#byPeer.get(peerId);
    if (connection === undefined) return;
    this.forget(connection);
    endpoints.markDisconnected(connection.nodeId, clock.nowMs());
    logger.log("debug", "disconnected", { peerId, nodeId: connection.nodeId });
    this.#standby.noteFailure();
    this.#planStandby();
  }

  /**
   * Schedules connections to further members. This stops while no node is connected, so that the timer does not keep
   * the process alive.
   */
  #planStandby(): void {
    if (this.#hasManyClients && !this.#isClosed && this.#byNode.size > 0) this.#standby.plan();
    else this.#standby.cancel();
  }
}

/** Whether the node has rejected the hello because of its limit of clients. */
export function isNodeFull({ code, details }: AspenError): boolean {
  return code === "resource_exhausted" && details["setting"] !== undefined;
}

function readHello(body: Uint8Array): HelloAnswer {
  const message = "the node's answer to hello cannot be read; use the release of the cluster";
  return mustDecode((bytes) => decodeClientAnswer("hello", bytes), body, "unsupported", message);
}

function readFeatures(body: Uint8Array): FeaturesAnswer {
  const decode = (bytes: Uint8Array) => decodeClientAnswer("exchangeFeatures", bytes);
  return mustDecode(decode, body, "unsupported", "the node's features cannot be read");
}

function unreachable(message: string, details: ErrorDetails = {}): DialOutcome {
  return { kind: "unreachable", error: new AspenError("unavailable", message, { details }) };
}

/** Classifies a failed dial: the node rejected the ticket, has no room or is too old, or the connection failed. */
function dialFailureOf(error: unknown): DialOutcome {
  if (!(error instanceof AspenError)) throw error;
  const isRefused = error.code === "unauthorized" || error.code === "forbidden" || isNodeFull(error) || isTooOld(error);
  return { kind: isRefused ? "ticketRefused" : "unreachable", error };
}
