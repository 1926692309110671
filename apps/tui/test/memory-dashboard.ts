import type { KeyValueStore, LogRecord, NodeActivity } from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { createMemoryClusterController, createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import type { AspenClient } from "@aspenjs/client";
import { createNamespace, scanAll, withCodec, withStreams } from "@aspenjs/store-kit";
import type { Host } from "../src/cluster/resources.ts";
import { Dashboard } from "../src/dashboard.ts";
import { SCREENS } from "../src/screens/screens.ts";
import { withAnswer, withState } from "../src/state/cluster-view.ts";
import { initialModel } from "../src/state/dashboard-model.ts";
import type { Appearance } from "../src/view/line.ts";

export interface MemoryDashboardOptions {
  readonly columns?: number;
  readonly rows?: number;
  readonly appearance?: Appearance;
  readonly client?: Partial<AspenClient>;
  /** Stands for the user's editor. */
  readonly edit?: Host["edit"];
  readonly upDirectory?: string;
  readonly keyPrefixes?: readonly string[];
  /** The ids of the three members. */
  readonly nodeIds?: readonly number[];
}

const NODE_IDS = [1, 2, 3];
const LATENCY = { count: 10, p50Ms: 1, p99Ms: 5, maxMs: 9 };
const unsupported = (): Promise<never> => Promise.reject(new AspenError("unsupported", "not in memory"));
const NO_BLOBS: AspenClient["blobs"] = {
  tags: { set: unsupported, get: unsupported, list: unsupported, delete: unsupported },
  add: unsupported,
  get: unsupported,
  getDirectory: unsupported,
  list: unsupported,
  status: unsupported,
  delete: unsupported,
  collect: unsupported,
  ticket: unsupported,
  startVerification: unsupported,
  verification: unsupported,
};

const NO_DOCUMENTS: AspenClient["documents"] = {
  open: () => {
    throw new AspenError("unsupported", "not in memory");
  },
  list: () => Promise.resolve([]),
  create: unsupported,
  change: unsupported,
  remove: unsupported,
  originOf: unsupported,
};

export function nodeRecord(nodeId: number): NodeRecord {
  return { nodeId, peerId: `peer-${nodeId}`, addresses: [`/ip4/127.0.0.1/tcp/${7_000 + (nodeId % 10)}`] };
}

/** The dashboard with a cluster in memory and a clock that the test moves. */
export class MemoryDashboard {
  readonly clock = createVirtualClock();
  readonly store: KeyValueStore = createMemoryKeyValueStore({ clock: this.clock });
  readonly controller = createMemoryClusterController();
  readonly files = new Map<string, string | Uint8Array>();
  readonly client: AspenClient;
  readonly dashboard: Dashboard;
  hasQuit = false;

  constructor(options: MemoryDashboardOptions = {}) {
    const { columns = 80, rows = 24, appearance = { hasColour: false, isAscii: false } } = options;
    this.client = { ...memoryClient(this.store, this.controller), ...options.client };
    const host: Host = {
      clock: this.clock,
      workingDirectory: "/nowhere",
      upDirectory: options.upDirectory,
      edit: options.edit ?? unsupported,
      createFile: async (path, content) => {
        this.files.set(path, content);
        return path;
      },
    };
    const model = initialModel(SCREENS, { columns, rows, appearance, nowMs: 0 });
    const ticket = { access: "admin", keyPrefixes: options.keyPrefixes ?? [] } as const;
    this.dashboard = new Dashboard(
      { ...model, cluster: { ...model.cluster, ticket } },
      {
        screens: SCREENS,
        cluster: {
          ticket,
          client: this.client,
          clientOf: () => this.client,
          refresh: () => {},
          useTicket: () => {},
        },
        host,
        onQuit: () => (this.hasQuit = true),
        onRedraw: () => {},
      },
    );
  }

  /** Connected to three healthy nodes. Node 1 leads. */
  static async start(options: MemoryDashboardOptions = {}): Promise<MemoryDashboard> {
    const memory = new MemoryDashboard(options);
    await memory.controller.init((options.nodeIds ?? NODE_IDS).map(nodeRecord));
    memory.dashboard.start();
    await memory.poll(options.nodeIds);
    return memory;
  }

  /** Every node answers. */
  async poll(nodeIds: readonly number[] = NODE_IDS): Promise<void> {
    const state = await this.controller.currentState();
    const metrics = await this.controller.getMetrics();
    this.dashboard.dispatch({ kind: "clusterChanged", update: (view) => withState(view, state) });
    for (const nodeId of nodeIds) {
      const own = nodeId === metrics.nodeId ? metrics : { ...metrics, nodeId, role: "follower" as const, peers: [] };
      const details = { disputedWith: [], node: { hostName: `db-${nodeId % 10}`, peerHosts: [] } };
      const answer = { kind: "answered", metrics: own, observation: undefined, damage: undefined, details } as const;
      const given = { answer, activity: activityOf(nodeId) };
      this.dashboard.dispatch({
        kind: "clusterChanged",
        update: (view, nowMs) => withAnswer(view, nodeId, given, nowMs),
      });
    }
    await this.settle();
  }

  async press(...keys: readonly string[]): Promise<void> {
    for (const press of keys) {
      this.dashboard.dispatch({ kind: "pressed", press });
      await this.settle();
    }
  }

  async type(text: string): Promise<void> {
    await this.press(...Array.from(text));
  }

  /** Effects finish, and a frame is drawn. */
  async settle(): Promise<void> {
    await this.clock.advance(300);
  }

  /** Without attributes such as bold. */
  get lines(): readonly string[] {
    return this.dashboard.frame().map((line) => line.replaceAll(/\u001b\[\d+m/g, "").trimEnd());
  }

  get text(): string {
    return this.lines.join("\n");
  }
}

function activityOf(nodeId: number): NodeActivity {
  const leaderChanges = [{ term: 1, leader: 1, ageMs: 60_000 }];
  return {
    nodeId,
    uptimeMs: 60_000,
    memoryBytes: 2 ** 27,
    writes: LATENCY,
    reads: LATENCY,
    watchCount: 0,
    leaderChanges,
  };
}

function memoryClient(store: KeyValueStore, cluster: AspenClient["cluster"]): AspenClient {
  const close = async (): Promise<void> => {};
  return {
    store: withStreams(store),
    blobs: NO_BLOBS,
    documents: NO_DOCUMENTS,
    cluster,
    sql: { query: unsupported },
    log: { subscribe: unsupported },
    clusterId: "memory",
    namespace: (name) => createNamespace(store, name),
    withCodec: (codec) => withCodec(store, codec),
    scanAll: (request, options) => scanAll(store, request, options),
    issueTicket: async () => "an issued ticket",
    joinTicket: async () => "a join ticket",
    revokeTicket: async () => 1,
    rotateSecret: unsupported,
    observe: unsupported,
    checkState: unsupported,
    listNodes: async () => [],
    activity: unsupported,
    backup: () => {
      throw new AspenError("unsupported", "not in memory");
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** A log that holds these entries. */
export function logOf(records: readonly LogRecord[]): AspenClient["log"] {
  return {
    subscribe: async ({ fromIndex = records.length + 1 } = {}) => {
      const close = async (): Promise<void> => {};
      return {
        fromIndex,
        close,
        [Symbol.asyncDispose]: close,
        async *[Symbol.asyncIterator]() {
          const shown = records.filter(({ index }) => index >= fromIndex);
          yield { records: shown, throughIndex: records.length, committedIndex: records.length };
          return undefined;
        },
      };
    },
  };
}
