/**
 * Open connections to nodes that accepted the ticket.
 *
 * CC1  The first request on every new connection is a hello with the ticket.
 * CC2  A client ticket is a bearer token. It is sent only to the peer that the membership names, or to the peer at an
 *      address in the ticket, and to the node that such an address names as its relay.
 * CC3  A node of another cluster gets no further request.
 */
import {
  AspenError,
  limits as apiLimits,
  type Clock,
  type Logger,
  type NodeId,
  type PeerId,
  type Random,
} from "@aspenjs/api";
import { relayNodeOf, WRITE_LEVELS, writeLevelFeatures } from "@aspenjs/api/internal";
import { DecodeError } from "@aspenjs/codec";
import { mustDecode } from "@aspenjs/codec/internal";
import { decodeClientAnswer, encodeClientCall, PROTOCOL_IDS, ticketError } from "@aspenjs/protocol";
import { isOfOtherCluster, LARGE_VALUES, WRITE_BATCHES, type HelloAnswer } from "@aspenjs/protocol/internal";
import type { ErrorDetails } from "@aspenjs/runtime";
import { outsideContext, withoutToken } from "@aspenjs/runtime/internal";
import { isUndialable } from "../calls/retry-policy.ts";
import type { ClientTransport } from "../client-transport.ts";
import { limits } from "../limits.ts";
import type { Endpoint, EndpointSelector } from "./endpoint-selector.ts";
import { MANY_CLIENTS, StandbyConnections } from "./standby-connections.ts";
import { Strangers } from "./strangers.ts";

export interface NodeConnection {
  readonly kind: "open";
  readonly peerId: PeerId;
  readonly nodeId: NodeId;
  /** What the node understands besides the requests of release 0.1.0. @throws AspenError if it does not say so in time */
  readonly features: () => Promise<readonly string[]>;
  /** Whether the node has said that it takes several writes in one request. */
  hasBatches?: boolean;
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
  /** An unknown node has answered while no member is connected. */
  readonly onStranger?: () => void;
  readonly clusterId: () => string;
}

export class NodeConnections {
  readonly #options: NodeConnectionsOptions;
  readonly #byPeer = new Map<PeerId, NodeConnection>();
  readonly #byNode = new Map<NodeId, NodeConnection>();
  /** When each node last answered a request, by the client's clock. */
  readonly #answeredMs = new Map<NodeId, number>();
  readonly #dials = new Map<string, Promise<DialOutcome>>();
  /** Peers that were not connected before this client dialed them. */
  readonly #ownPeers = new Set<PeerId>();
  readonly #stopListening: () => void;
  readonly #standby: StandbyConnections;
  readonly #strangers = new Strangers();
  #isOneOfMany = false;
  /** Infinite if the node would not know the request. */
  #askedFeaturesMs = Number.POSITIVE_INFINITY;
  #isClosed = false;
  /** Larger values are stored as blobs. */
  inlineValueBytesMax: number = apiLimits.valueBytesMax;

  constructor(options: NodeConnectionsOptions) {
    this.#options = options;
    this.#standby = new StandbyConnections({
      ...options,
      missing: () => options.endpoints.members.filter((member) => this.find(member) === undefined),
      // A call would get the same error, for example from the function that gives the ticket.
      dial: (endpoint) =>
        this.dial(endpoint).catch((error: unknown) => options.logger.log("warn", "connecting failed", { error })),
    });
    this.#stopListening = options.transport.onPeerEvent((event) => {
      if (event.kind === "disconnected") this.#onDisconnected(event.peerId);
    });
  }

  /** Whether a node has said that it has many clients, which would all do the same at the same time. */
  get isOneOfMany(): boolean {
    return this.#isOneOfMany;
  }

  find(endpoint: Endpoint): NodeConnection | undefined {
    const nodeId = this.#options.endpoints.nodeIdOf(endpoint);
    return nodeId === undefined ? undefined : this.#byNode.get(nodeId);
  }

  /**
   * The member for a stream of one of many clients: the one with the oldest connection. That is a random one, so the nodes share
   * the streams, and only a part of them has to move when one fails.
   */
  homeEndpoint(tried: ReadonlySet<string>, nowMs: number): Endpoint | undefined {
    if (!this.#isOneOfMany) return undefined;
    const { endpoints } = this.#options;
    return Array.from(this.#byNode.keys(), (nodeId) => endpoints.nodeEndpoint(nodeId)).find(
      (endpoint) => endpoint !== undefined && !tried.has(endpoint.key) && !endpoints.isCoolingDown(endpoint, nowMs),
    );
  }

  noteAnswer(connection: NodeConnection): void {
    const nowMs = this.#options.clock.nowMs();
    this.#answeredMs.set(connection.nodeId, nowMs);
    this.checkCrowd(connection, nowMs);
  }

  /** (CC4) Call it while the connection is in use. The first clients of a node learn in this way that many have followed. */
  checkCrowd({ peerId }: NodeConnection, nowMs: number): void {
    if (this.#isOneOfMany || nowMs < this.#askedFeaturesMs + limits.crowdCheckMs) return;
    this.#exchangeFeatures(peerId).catch((error: unknown) => {
      this.#options.logger.log("debug", "asking a node for its features failed", { peerId, error });
    });
  }

  /** A node that has answered another request meanwhile is slow, not unresponsive. */
  hasAnsweredSince({ nodeId }: NodeConnection, sinceMs: number): boolean {
    return (this.#answeredMs.get(nodeId) ?? Number.NEGATIVE_INFINITY) >= sinceMs;
  }

  /** The next request cannot arrive when this is `false`, and may still get lost when it is `true`. */
  isConnected(connection: NodeConnection): boolean {
    return this.#options.transport.connectedPeers.includes(connection.peerId);
  }

  /** All callers share one dial per endpoint. */
  dial(endpoint: Endpoint): Promise<DialOutcome> {
    const pending = this.#dials.get(endpoint.key);
    if (pending !== undefined) return pending;
    // A socket keeps the context in which it was opened, and this one serves all later calls.
    const dial = outsideContext(() =>
      this.#dial(endpoint).finally(() => {
        this.#dials.delete(endpoint.key);
        this.#planStandby();
      }),
    );
    this.#dials.set(endpoint.key, dial);
    return dial;
  }

  /** The next request to this node sends a hello first. */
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
      const outcome = await this.#dialAddress(endpoint, address);
      if (this.#byNode.size > 0) this.#strangers.noteMember();
      if (outcome.kind === "open") return outcome;
      const isStranger = this.#isStranger(outcome.error);
      if (isStranger) this.#options.onStranger?.();
      this.#strangers.noteFailure(address, isStranger, clock.nowMs());
      logger.log("debug", "connecting to a node failed", {
        address: withoutToken(address),
        code: outcome.error.code,
        error: outcome.error,
      });
      // The node may answer later at an address that can be dialed, so the call must not give up (CR6).
      if (failure === undefined || !isUndialable(outcome.error)) failure = outcome;
      if (outcome.kind === "ticketRefused") break;
    }
    if (failure?.kind === "ticketRefused" && isNodeFull(failure.error)) endpoints.markFull(endpoint, clock.nowMs());
    endpoints.markUnreachable(endpoint, clock.nowMs());
    this.#standby.noteFailure();
    const error = this.#strangers.verdict(clock.nowMs());
    if (error !== undefined) return { kind: "ticketRefused", error };
    return failure ?? unreachable("the node has no address that this client can dial; a page needs one with /ws");
  }

  /** While a member is connected, or where members have swapped addresses, the cluster still exists. */
  #isStranger(error: AspenError): boolean {
    if (this.#byNode.size > 0) return false;
    const { answeredBy } = error.details;
    if (answeredBy === undefined) return isOfOtherCluster(error);
    return !this.#options.endpoints.members.some(({ node }) => node?.peerId === answeredBy);
  }

  async #dialAddress(endpoint: Endpoint, address: string): Promise<DialOutcome> {
    try {
      const relay = relayNodeOf(address);
      if (relay !== undefined) await this.#greetRelay(relay);
      const rivals = this.#options.endpoints.rivalsOf(endpoint, address);
      const peerId = await Promise.any(rivals.map((rival) => this.#connect(rival))).catch(
        ({ errors }: AggregateError) => {
          throw errors[rivals.indexOf(address)] as Error;
        },
      );
      if (endpoint.node !== undefined && endpoint.node.peerId !== peerId) {
        return unreachable("another peer answered at the address of a member", { answeredBy: peerId });
      }
      const open = this.#byPeer.get(peerId) ?? (await this.#sendHello(peerId));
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

  /** A relay serves only clients that have shown their ticket. If that fails, the dial through it reports the outcome. */
  async #greetRelay(relay: string): Promise<void> {
    await this.#connect(relay)
      .then(async (peerId) => this.#byPeer.get(peerId) ?? this.#sendHello(peerId))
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

  async #sendHello(peerId: PeerId): Promise<DialOutcome> {
    const { transport, endpoints, ticket, clusterId, logger } = this.#options;
    const deadlineMs = limits.helloTimeoutMs;
    const body = encodeClientCall({ deadlineMs, request: { kind: "hello", ticket: ticket() } });
    const hello = readHello(await transport.request(peerId, PROTOCOL_IDS.client, body, { deadlineMs }));
    if (hello.clusterId !== undefined && hello.clusterId !== clusterId()) {
      return { kind: "ticketRefused", error: ticketError("otherCluster") };
    }
    if (!transport.connectedPeers.includes(peerId)) return unreachable("the connection was lost");
    const features = this.#learnFeatures(peerId);
    const connection: NodeConnection = { kind: "open", peerId, nodeId: hello.nodeId, features };
    this.#byPeer.set(peerId, connection);
    this.#byNode.set(hello.nodeId, connection);
    endpoints.learnNodes(hello.nodes);
    endpoints.learnLeader(hello.leader);
    logger.log("debug", "connected", { peerId, nodeId: hello.nodeId });
    return connection;
  }

  /** Asks at once, since the node has to know the client's features before its next requests, and again if that fails. */
  #learnFeatures(peerId: PeerId): NodeConnection["features"] {
    let asked = this.#exchangeFeatures(peerId);
    asked.catch(() => {});
    return () => {
      asked = asked.catch(() => this.#exchangeFeatures(peerId));
      return asked;
    };
  }

  /** A node of release 0.1.0 refuses the request, and understands nothing more than its own. */
  async #exchangeFeatures(peerId: PeerId): Promise<readonly string[]> {
    this.#askedFeaturesMs = this.#options.clock.nowMs();
    const deadlineMs = limits.featuresTimeoutMs;
    const request = {
      kind: "exchangeFeatures",
      features: [LARGE_VALUES, ...writeLevelFeatures(WRITE_LEVELS.coordination)],
    } as const;
    try {
      const body = encodeClientCall({ deadlineMs, request });
      const answer = await this.#options.transport.request(peerId, PROTOCOL_IDS.client, body, { deadlineMs });
      const { features, inlineValueBytesMax } = decodeClientAnswer("exchangeFeatures", answer);
      this.inlineValueBytesMax = inlineValueBytesMax;
      const connection = this.#byPeer.get(peerId);
      if (connection !== undefined) connection.hasBatches = features.includes(WRITE_BATCHES);
      this.#isOneOfMany ||= features.includes(MANY_CLIENTS);
      this.#planStandby();
      return features;
    } catch (error) {
      const isRefusal = error instanceof AspenError && !error.retryable;
      if (!isRefusal && !(error instanceof DecodeError)) throw error;
      this.#askedFeaturesMs = Number.POSITIVE_INFINITY;
      return [];
    }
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

  /** Without any connection, the timer must not keep the process alive. */
  #planStandby(): void {
    if (this.#isOneOfMany && !this.#isClosed && this.#byNode.size > 0) this.#standby.plan();
    else this.#standby.cancel();
  }
}

/** Whether the node has refused the hello because of its limit of clients. */
export function isNodeFull({ code, details }: AspenError): boolean {
  return code === "resource_exhausted" && details["setting"] !== undefined;
}

function readHello(body: Uint8Array): HelloAnswer {
  const message = "the node's answer to hello cannot be read; use the release of the cluster";
  return mustDecode((bytes) => decodeClientAnswer("hello", bytes), body, "unsupported", message);
}

function unreachable(message: string, details: ErrorDetails = {}): DialOutcome {
  return { kind: "unreachable", error: new AspenError("unavailable", message, { details }) };
}

/** The node refused the ticket or has no room, or the connection failed. A call retries only in the second case. */
function dialFailureOf(error: unknown): DialOutcome {
  if (!(error instanceof AspenError)) throw error;
  const isRefused = error.code === "unauthorized" || error.code === "forbidden" || isNodeFull(error);
  return { kind: isRefused ? "ticketRefused" : "unreachable", error };
}
