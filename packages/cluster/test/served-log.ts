import { createSecretKey } from "node:crypto";
import type { LogAction } from "@aspenjs/kv";
import type { LogEntry, LogIndex, NodeId, NodeRecord } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { connectClient, type AspenClient } from "@aspenjs/client";
import { decodeClientCall, encodeClientAnswer, encodeClientTicket, PROTOCOL_IDS } from "@aspenjs/protocol";
import { NODE_FEATURE, encodeLogCommand } from "@aspenjs/protocol/internal";
import type { CommittedRead } from "@aspenjs/raft";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/transport/memory";
import { LogFeed } from "../src/features/streams/log/log-feed.ts";
import { serveLog } from "../src/features/streams/log/log-service.ts";

const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
/** Small, so that a few entries fill many pages. */
const PAGE_ENTRIES = 3;

/** A node without consensus that holds a part of the log. */
export class LogNode {
  readonly record: NodeRecord;
  readonly feed: LogFeed;
  purged: LogIndex = 0;
  applied: LogIndex = 0;
  hasLeader = true;
  /** The prefixes that the client's ticket allows. Called before each page. */
  authorize: (keyPrefixes: readonly string[]) => readonly string[] = (keyPrefixes) => keyPrefixes;
  /** The last index of each read. */
  readonly reads: LogIndex[] = [];
  readonly #log: readonly LogEntry[];

  constructor(log: readonly LogEntry[], record: NodeRecord) {
    this.#log = log;
    this.record = record;
    this.feed = new LogFeed({ readCommitted: (fromIndex) => this.#read(fromIndex) });
  }

  applyThrough(index: LogIndex): void {
    this.applied = Math.max(this.applied, Math.min(index, this.#log.length));
    this.feed.noteApplied();
  }

  purgeThrough(index: LogIndex): void {
    this.purged = Math.max(this.purged, Math.min(index, this.applied));
  }

  #read(fromIndex: LogIndex): CommittedRead {
    if (fromIndex <= this.purged) return { kind: "compacted", firstIndex: this.purged + 1 };
    const end = Math.min(this.applied, fromIndex - 1 + PAGE_ENTRIES);
    this.reads.push(end);
    return { kind: "entries", entries: this.#log.slice(fromIndex - 1, end) };
  }
}

/**
 * Nodes that serve the same log, each the part that it holds, to real clients over a memory network in virtual time.
 */
export class ServedLog {
  readonly clock = createVirtualClock();
  readonly random = new SeededRandom(1);
  readonly network: MemoryNetwork;
  readonly entries: LogEntry[] = [];
  readonly nodes: LogNode[] = [];

  constructor() {
    this.network = createMemoryNetwork({ clock: this.clock, random: this.random });
    this.network.setDelay({ kind: "fixed", ms: 1 });
  }

  async start(nodeCount: number): Promise<this> {
    for (let nodeId = 1; nodeId <= nodeCount; nodeId += 1) await this.#startNode(nodeId);
    return this;
  }

  commit(action: LogAction): LogIndex {
    const index = this.entries.length + 1;
    this.entries.push({
      index,
      term: 1,
      payload: { kind: "command", command: encodeLogCommand({ logTimeMs: 0, action }) },
    });
    return index;
  }

  node(nodeId: NodeId): LogNode {
    const node = this.nodes[nodeId - 1];
    assert(node !== undefined, `node ${nodeId} is there`);
    return node;
  }

  /** Breaks the connections of the node, which can be reached again at once. */
  reset(nodeId: NodeId): void {
    this.network.resetConnections(this.node(nodeId).record.peerId);
  }

  async connect(): Promise<AspenClient> {
    const transport = this.network.createTransport("client", { gate: OPEN_GATE });
    const ticket = encodeClientTicket(
      {
        id: "00".repeat(16),
        clusterId: "served-log",
        addresses: this.nodes.flatMap(({ record }) => record.addresses),
        access: "read",
        keyPrefixes: [],
        expiresAtMs: undefined,
      },
      createSecretKey(new Uint8Array(32)),
    );
    const { clock, random } = this;
    await clock.settle(transport.start());
    return clock.settle(connectClient({ ticket, transport, clock, random, ownsTransport: true }));
  }

  async #startNode(nodeId: NodeId): Promise<void> {
    const peerId = `peer-${nodeId}`;
    const transport = this.network.createTransport(peerId, { gate: OPEN_GATE });
    const node = new LogNode(this.entries, { nodeId, peerId, addresses: [this.network.addressOf(peerId)] });
    transport.handle(PROTOCOL_IDS.client, {
      onRequest: async ({ body }) => {
        const { request } = decodeClientCall(body);
        if (request.kind === "exchangeFeatures") {
          return encodeClientAnswer(request.kind, { features: [NODE_FEATURE], inlineValueBytesMax: 1_024 });
        }
        if (request.kind !== "hello") throw new AspenError("unsupported", "this node serves only the log");
        const nodes = this.nodes.map(({ record }) => record);
        return encodeClientAnswer("hello", { clusterId: "served-log", nodeId, leader: 1, nodes });
      },
    });
    serveLog({
      transport,
      feed: node.feed,
      clock: this.clock,
      logger: SILENT_LOGGER,
      authorize: (_peerId, keyPrefixes) => node.authorize(keyPrefixes),
      freshIndex: async () => node.applied,
      committedIndex: () => this.entries.length,
      hasLeader: () => node.hasLeader,
    });
    await this.clock.settle(transport.start());
    this.nodes.push(node);
  }
}
