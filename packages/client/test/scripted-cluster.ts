import { limits } from "@aspenjs/kv";
import type {
  ClusterState,
  IncomingRequest,
  NodeId,
  NodeRecord,
  PeerId,
  Transport,
  TransportStream,
} from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import {
  ClusterSecret,
  decodeClientCall,
  encodeClientAnswer,
  encodeClientTicket,
  PROTOCOL_IDS,
  type ClientCall,
  type ClientRequest,
  type ClientTicket,
} from "@aspenjs/protocol";
import {
  decodeBatchItems,
  NODE_FEATURE,
  notLeaderError,
  ticketError,
  verifyClientTicket,
  type TermAnswer,
} from "@aspenjs/protocol/internal";
import { encodeWireError } from "@aspenjs/transport/internal";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/transport/memory";
import { connectClient, type AspenClient, type ConnectClientOptions } from "../src/index.ts";
import { ScriptedLog } from "./scripted-log.ts";

/** What a node does with a request instead of just answering it, in the order of the fields. */
export interface Fault {
  /** Answer this error, and do nothing else. */
  readonly refuse?: AspenError;
  /** Carry out the request, and lose the connection before the response is sent. */
  readonly loseAnswer?: boolean;
  /** Carry out the request twice, as if a delayed copy had arrived. */
  readonly repeat?: boolean;
  /** Carry out the request, and never answer. */
  readonly isUnanswered?: boolean;
  /** Delay the response. */
  readonly delayMs?: number;
}

/** A request as a node saw it. */
export interface SeenRequest {
  readonly nodeId: NodeId;
  readonly atMs: number;
  readonly call: ClientCall;
}

interface ScriptedNode {
  readonly record: NodeRecord;
  readonly transport: Transport;
  readonly tickets: Map<PeerId, ClientTicket>;
}

const CLUSTER_ID = "scripted";
const secret = ClusterSecret.fromBytes(new Uint8Array(32).fill(3));
export const set = (key: string, text = "v") => ({ kind: "set", key, value: Buffer.from(text) }) as const;

const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };

/** Nodes on an in-memory network that share one log without consensus. A test decides which faults requests meet. */
export class ScriptedCluster {
  readonly clock = createVirtualClock();
  readonly random: SeededRandom;
  readonly network: MemoryNetwork;
  readonly log = new ScriptedLog();
  readonly seen: SeenRequest[] = [];
  readonly nodes = new Map<NodeId, ScriptedNode>();
  /** The revisions that lagging nodes name in their responses to reads. */
  readonly frozenRevisions = new Map<NodeId, number>();
  /** The log times that nodes name in their responses to reads and writes. Without one, a node responds in version 1. */
  readonly logTimesMs = new Map<NodeId, number>();
  leader: NodeId | undefined = 1;
  clusterId: string | undefined = CLUSTER_ID;
  /** The members that nodes name. Default: all nodes. */
  namedMembers: readonly NodeRecord[] | undefined;
  /** What nodes answer as witnesses. Default: the term and the leader. */
  witnessAnswer: TermAnswer | undefined;
  /** The only node that gives that answer. Default: all. */
  dissentingWitness: NodeId | undefined;
  /** The fault for a request, or for the write at this position of a batch. Default: none. */
  faultOf: (request: ClientRequest, nodeId: NodeId, position: number) => Fault | undefined = () => undefined;

  /** How nodes serve streams of the log, if they are started later. @param count the number of earlier streams */
  serveLog: ((stream: TransportStream, count: number) => Promise<void>) | undefined;
  #logStreamCount = 0;
  /** The features that nodes list, or the error with which they reject the exchange. */
  features: readonly string[] | AspenError = [NODE_FEATURE];
  /** How many exchanges of features fail before the first one succeeds. */
  failingExchanges = 0;
  /** How nodes serve streams of content. Default: they take it, and never answer. */
  serveValues = async (stream: TransportStream): Promise<void> => {
    for await (const _chunk of stream);
    await new Promise(() => {});
  };
  /** How nodes serve streams of watches, if they are started later. */
  serveWatches: ((stream: TransportStream, nodeId: NodeId) => Promise<void>) | undefined;

  constructor(seed = 1) {
    this.random = new SeededRandom(seed);
    this.network = createMemoryNetwork({ clock: this.clock, random: this.random });
    this.network.setDelay({ kind: "fixed", ms: 1 });
  }

  async start(nodeCount: number): Promise<this> {
    for (let nodeId = 1; nodeId <= nodeCount; nodeId += 1) await this.startNode(nodeId);
    return this;
  }

  async startNode(nodeId: NodeId, peerId = `peer-${nodeId}`): Promise<void> {
    const transport = this.network.createTransport(peerId, { gate: OPEN_GATE });
    const addresses = [this.network.addressOf(peerId)];
    const node: ScriptedNode = { record: { nodeId, peerId, addresses }, transport, tickets: new Map() };
    transport.handle(PROTOCOL_IDS.client, { onRequest: (request) => this.#onRequest(node, request) });
    transport.handle(PROTOCOL_IDS.values, { onStream: (stream) => this.serveValues(stream) });
    if (this.serveLog !== undefined) {
      transport.handle(PROTOCOL_IDS.log, {
        onStream: async (stream) => this.serveLog?.(stream, this.#logStreamCount++),
      });
    }
    if (this.serveWatches !== undefined) {
      transport.handle(PROTOCOL_IDS.watch, { onStream: async (stream) => this.serveWatches?.(stream, nodeId) });
    }
    transport.onPeerEvent((event) => {
      if (event.kind === "disconnected") node.tickets.delete(event.peerId);
    });
    await transport.start();
    this.nodes.set(nodeId, node);
  }

  ticket(overrides: Partial<ClientTicket> = {}): string {
    return encodeClientTicket(
      {
        id: "00".repeat(16),
        clusterId: CLUSTER_ID,
        addresses: [...this.nodes.values()].flatMap((node) => node.record.addresses),
        access: "admin",
        keyPrefixes: [],
        expiresAtMs: undefined,
        ...overrides,
      },
      secret.ticketKey(),
    );
  }

  async transport(peerId: PeerId): Promise<Transport> {
    const transport = this.network.createTransport(peerId, { gate: OPEN_GATE });
    await transport.start();
    return transport;
  }

  async connect(options: Partial<ConnectClientOptions> = {}): Promise<AspenClient> {
    const transport = options.transport ?? (await this.transport("client"));
    const { clock, random } = this;
    return this.clock.settle(connectClient({ ticket: this.ticket(), clock, random, ...options, transport }));
  }

  crash(nodeId: NodeId): Promise<void> {
    return this.network.crash(this.peerIdOf(nodeId));
  }

  peerIdOf(nodeId: NodeId): PeerId {
    return this.nodes.get(nodeId)?.record.peerId ?? "";
  }

  seenOf(kind: ClientRequest["kind"]): SeenRequest[] {
    return this.seen.filter(({ call }) => call.request.kind === kind);
  }

  /** The keys of all ordinary gets, whether they came alone or shared a request. */
  get askedKeys(): string[] {
    return [...this.seenOf("get"), ...this.seenOf("getMulti")].flatMap(
      ({ call: { request } }) => request.keys ?? request.key,
    );
  }

  get state(): ClusterState {
    const nodes = this.namedMembers ?? [...this.nodes.values()].map((node) => node.record);
    const voters = nodes.map((node) => node.nodeId);
    return {
      clusterId: CLUSTER_ID,
      term: 1,
      leader: this.leader,
      membership: { voters, outgoingVoters: [], learners: [], nodes },
      membershipLogId: { term: 1, index: 1 },
    };
  }

  #features(): Uint8Array {
    if (this.failingExchanges > 0) {
      this.failingExchanges -= 1;
      throw new AspenError("unavailable", "the node is busy");
    }
    if (this.features instanceof AspenError) throw this.features;
    const answer = { features: this.features, inlineValueBytesMax: limits.valueBytesMax };
    return encodeClientAnswer("exchangeFeatures", answer);
  }

  /** Each write of a batch is seen, and meets its fault, as if it had come alone. */
  async #onRequest(node: ScriptedNode, incoming: IncomingRequest): Promise<Uint8Array> {
    const call = decodeClientCall(incoming.body);
    if (call.request.kind === "exchangeFeatures") return this.#features();
    if (call.request.kind !== "writeBatch") return this.#serve(node, incoming, call);
    const answers = decodeBatchItems(call.request.items).map(({ session, command }, position) =>
      this.#serve(
        node,
        incoming,
        { ...call, request: { kind: "write", command, ...(session && { session }) } },
        position,
      ),
    );
    const outcomes = await Promise.allSettled(answers);
    if (outcomes.every(({ status }) => status === "rejected")) await Promise.all(answers);
    return encodeClientAnswer(
      "writeBatch",
      outcomes.map((outcome) =>
        outcome.status === "fulfilled"
          ? { isError: false, bytes: outcome.value }
          : { isError: true, bytes: encodeWireError(outcome.reason as AspenError) },
      ),
    );
  }

  async #serve(
    node: ScriptedNode,
    { peerId, signal }: IncomingRequest,
    call: ClientCall,
    position = 0,
  ): Promise<Uint8Array> {
    const { request } = call;
    const { nodeId } = node.record;
    this.seen.push({ nodeId, atMs: this.clock.nowMs(), call });
    const fault = this.faultOf(request, nodeId, position) ?? {};
    if (fault.refuse !== undefined) throw fault.refuse;
    let answer = this.#answer(node, peerId, request);
    if (fault.repeat === true) answer = this.#answer(node, peerId, request);
    if (fault.loseAnswer === true) this.network.resetConnections(node.record.peerId, peerId);
    if (fault.isUnanswered === true) await new Promise((resolve) => signal.addEventListener("abort", resolve));
    if (fault.delayMs !== undefined) await this.#delay(fault.delayMs);
    return answer;
  }

  #answer(node: ScriptedNode, peerId: PeerId, request: ClientRequest): Uint8Array {
    if (request.kind === "hello") return this.#hello(node, peerId, request.ticket);
    const ticket = node.tickets.get(peerId);
    if (ticket === undefined) throw new AspenError("unauthorized", "no hello yet");
    if (ticket.expiresAtMs !== undefined && this.clock.wallMs() >= ticket.expiresAtMs) throw ticketError("expired");
    switch (request.kind) {
      case "get":
        return encodeClientAnswer("get", { ...this.#labelAt(node), entry: this.log.entries.get(request.key) });
      case "getWitnessed":
        return encodeClientAnswer("getWitnessed", {
          term: 1,
          ...this.#labelAt(node),
          entry: this.log.entries.get(request.key),
        });
      case "getTerm": {
        const isDissenting = (this.dissentingWitness ?? node.record.nodeId) === node.record.nodeId;
        const answer = isDissenting ? this.witnessAnswer : undefined;
        return encodeClientAnswer("getTerm", answer ?? { term: 1, leader: this.leader });
      }
      case "scan":
        return encodeClientAnswer("scan", { ...this.#labelAt(node), entries: [], count: 0, isTruncated: false });
      case "getMulti":
        return encodeClientAnswer("getMulti", {
          ...this.#labelAt(node),
          entries: request.keys.map((key) => this.log.entries.get(key)),
        });
      case "getLease":
        return encodeClientAnswer("getLease", { ...this.#labelAt(node), lease: undefined, keyCount: 0, keys: [] });
      case "listLeases":
        return encodeClientAnswer("listLeases", { ...this.#labelAt(node), leases: [], isTruncated: false });
      case "currentState":
        return encodeClientAnswer("currentState", this.state);
      case "getLeader":
        return encodeClientAnswer(
          "getLeader",
          this.leader === undefined ? undefined : { nodeId: this.leader, addresses: [] },
        );
      case "joinTicket":
        return encodeClientAnswer("joinTicket", "aspenq");
      case "revokeTicket":
        return encodeClientAnswer("revokeTicket", 1);
      case "rotateSecret": {
        const rotation = { phase: "settled", current: secret.name(), retired: [] } as const;
        return encodeClientAnswer("rotateSecret", { rotation, missing: [] });
      }
      case "issueTicket":
        return encodeClientAnswer(
          "issueTicket",
          this.ticket({ access: request.access, keyPrefixes: request.keyPrefixes }),
        );
      default:
        return this.#change(node.record.nodeId, request);
    }
  }

  #change(nodeId: NodeId, request: ClientRequest): Uint8Array {
    if (this.leader !== nodeId) throw notLeaderError(this.leader);
    switch (request.kind) {
      case "openSession":
        return encodeClientAnswer("openSession", this.log.openSession());
      case "closeSession":
        return encodeClientAnswer("closeSession", this.log.closeSession(request.session));
      case "write":
        return encodeClientAnswer("write", {
          ...this.log.write(request.command, request.session),
          ...this.#timeAt(nodeId),
        });
      case "removeNode":
        return encodeClientAnswer("removeNode", this.state);
      case "init":
        return encodeClientAnswer("init", this.state);
      default:
        throw new AspenError("unsupported", `not scripted: ${request.kind}`);
    }
  }

  #hello(node: ScriptedNode, peerId: PeerId, ticketBytes: Uint8Array): Uint8Array {
    const outcome = verifyClientTicket(ticketBytes, { ticketKey: secret.ticketKey(), nowMs: this.clock.wallMs() });
    if (outcome.kind === "refused") throw ticketError(outcome.reason);
    node.tickets.set(peerId, outcome.ticket);
    return encodeClientAnswer("hello", {
      clusterId: this.clusterId,
      nodeId: node.record.nodeId,
      leader: this.leader,
      nodes: this.state.membership.nodes,
    });
  }

  #labelAt({ record }: ScriptedNode) {
    const revision = this.frozenRevisions.get(record.nodeId) ?? this.log.revision;
    return {
      consistency: "linearizable",
      appliedIndex: this.log.index,
      revision,
      ...this.#timeAt(record.nodeId),
    } as const;
  }

  #timeAt(nodeId: NodeId) {
    const logTimeMs = this.logTimesMs.get(nodeId);
    return logTimeMs === undefined ? {} : { logTimeMs };
  }

  #delay(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.clock.setTimer(delayMs, resolve));
  }
}

/** The fault for the first requests of a kind, and none afterwards. */
export function firstRequests(
  count: number,
  kind: ClientRequest["kind"],
  fault: Fault,
): (request: ClientRequest) => Fault | undefined {
  let left = count;
  return (request) => {
    if (request.kind !== kind || left === 0) return undefined;
    left -= 1;
    return fault;
  };
}
