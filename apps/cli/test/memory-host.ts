import type {
  ClusterController,
  KeyValueStore,
  NodeObservation,
  RegisteredNode,
  ReplicatedLog,
  SqlStore,
  StateCheck,
} from "@aspenjs/kv";
import { createMemoryClusterController, createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import type { AspenClient, IssueTicketOptions } from "@aspenjs/client";
import type { NodeRecord } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { createNamespace, scanAll, withCodec } from "@aspenjs/store-kit";
import type { ExitCode } from "../src/exit-code.ts";
import type { ConnectOptions, Host, OutputStream, Prompt } from "../src/terminal/host.ts";
import { runProgram } from "../src/program.ts";
import { MemoryBlobs } from "./memory-blobs.ts";
import { MemoryDocuments } from "./memory-documents.ts";

export interface MemoryHostOptions {
  readonly store?: KeyValueStore;
  /** Wraps the default store. */
  readonly wrapStore?: (store: KeyValueStore) => KeyValueStore;
  readonly cluster?: ClusterController;
  /** By default queries fail, since the in-memory store has no SQL. */
  readonly sql?: SqlStore;
  /** By default the node observes no peers. */
  readonly observation?: NodeObservation;
  /** By default the state is whole. */
  readonly backup?: (...options: Parameters<AspenClient["backup"]>) => ReturnType<AspenClient["backup"]>;
  readonly stateCheck?: StateCheck;
  /** The node registry, empty by default. */
  readonly nodes?: readonly RegisteredNode[];
  /** By default subscriptions fail, since the in-memory store has no log. */
  readonly log?: ReplicatedLog;
  /** By default it fails, since the in-memory cluster has no secret. */
  readonly rotateSecret?: AspenClient["rotateSecret"];
  readonly prompt?: Prompt;
  readonly variables?: Readonly<Record<string, string>>;
  readonly workingDirectory?: string;
  readonly input?: readonly Uint8Array[];
  readonly isTty?: boolean;
  readonly columns?: number;
  /** Returns the exit code of a program that a command runs. */
  readonly runProgram?: Host["runProgram"];
  /** Called at the end of each wait. */
  readonly onWait?: (host: MemoryHost) => Promise<void> | void;
  /** Replaces the client of the in-memory store and cluster. */
  readonly connect?: (options: ConnectOptions) => Promise<AspenClient>;
}

export interface ProgramRun {
  readonly exitCode: ExitCode;
  readonly output: string;
  readonly outputBytes: Buffer;
  readonly errors: string;
}

export class MemoryStream implements OutputStream {
  readonly isTty: boolean;
  readonly hasColor = false;
  readonly columns: number;
  readonly #chunks: Uint8Array[] = [];

  constructor(isTty: boolean, columns = 100) {
    this.columns = columns;
    this.isTty = isTty;
  }

  get bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  async write(chunk: string | Uint8Array): Promise<void> {
    this.#chunks.push(Buffer.from(chunk));
  }

  show(text: string): void {
    this.#chunks.push(Buffer.from(text));
  }
}

/** Runs commands against an in-memory cluster, without processes or a network. */
export class MemoryHost {
  readonly store: KeyValueStore;
  readonly cluster: ClusterController;
  readonly blobs: MemoryBlobs;
  readonly documents = new MemoryDocuments();
  readonly connections: ConnectOptions[] = [];
  readonly issued: IssueTicketOptions[] = [];
  readonly revoked: string[] = [];
  closedClients = 0;
  /** The clock of the host and of the leases in the default store. */
  nowMs = 0;
  exits = 0;
  readonly #options: MemoryHostOptions;
  readonly #interruptListeners = new Set<() => void>();

  constructor(options: MemoryHostOptions = {}) {
    this.#options = options;
    const { wrapStore = (store) => store } = options;
    this.store = options.store ?? wrapStore(createMemoryKeyValueStore({ clock: this.clock() }));
    this.blobs = new MemoryBlobs(this.store);
    this.cluster = options.cluster ?? createMemoryClusterController();
  }

  interrupt(): void {
    for (const listener of [...this.#interruptListeners]) listener();
  }

  clock(): Clock {
    const never = (): never => {
      throw new Error("the in-memory store sets no timers");
    };
    return { nowMs: () => this.nowMs, wallMs: () => this.nowMs, setTimer: never, defer: never };
  }

  /** Runs a command line. By default the environment has a ticket. */
  async run(...words: string[]): Promise<ProgramRun> {
    const { isTty = false, columns } = this.#options;
    const output = new MemoryStream(isTty, columns);
    const errors = new MemoryStream(isTty, columns);
    const exitCode = await runProgram(words, this.host(output, errors));
    return { exitCode, output: output.bytes.toString(), outputBytes: output.bytes, errors: errors.bytes.toString() };
  }

  host(output: OutputStream = new MemoryStream(false), errors: OutputStream = new MemoryStream(false)): Host {
    const { isTty = false, input = [], workingDirectory = "/nowhere", variables } = this.#options;
    return {
      terminal: { input: { isTty, chunks: () => chunksOf(input) }, output, errors },
      variables: variables ?? { ASPEN_TICKET: "a ticket" },
      workingDirectory,
      connect: async (options) => {
        this.connections.push(options);
        return this.#options.connect === undefined ? this.client() : this.#options.connect(options);
      },
      onInterrupt: (listener) => {
        this.#interruptListeners.add(listener);
        return () => this.#interruptListeners.delete(listener);
      },
      openPrompt: () => {
        if (this.#options.prompt === undefined) throw new Error("the test needs a prompt");
        return this.#options.prompt;
      },
      runProgram: this.#options.runProgram ?? (() => Promise.reject(new Error("the test needs programs"))),
      nowMs: () => this.nowMs,
      wait: async (durationMs, signal) => {
        // Let pending work that needs no time finish first.
        await new Promise((resolve) => setImmediate(resolve));
        if (signal.aborted) return;
        this.nowMs += durationMs;
        await this.#options.onWait?.(this);
      },
      exitNow: () => {
        this.exits += 1;
      },
    };
  }

  client(): AspenClient {
    const close = async (): Promise<void> => {
      this.closedClients += 1;
    };
    return {
      // Only the default store runs on the clock of this host.
      store: { ...this.blobs.store, ...(this.#options.store === undefined && { clusterTime: async () => this.nowMs }) },
      blobs: this.blobs.client,
      documents: this.documents.client,
      sql: this.#options.sql ?? { query: () => Promise.reject(new AspenError("unsupported", "SQL is not supported")) },
      log: this.#options.log ?? {
        subscribe: () => Promise.reject(new AspenError("unsupported", "the log is not supported")),
      },
      cluster: this.cluster,
      clusterId: "memory",
      namespace: (name) => createNamespace(this.store, name),
      withCodec: (codec) => withCodec(this.store, codec),
      scanAll: (request, options) => scanAll(this.store, request, options),
      issueTicket: async (options) => {
        this.issued.push(options);
        return "an issued ticket";
      },
      joinTicket: async () => "a join ticket",
      observe: async () =>
        this.#options.observation ?? { nodeId: 1, diskAvailableBytes: undefined, peers: [], reach: undefined },
      activity: () => Promise.reject(new AspenError("unsupported", "activity is not counted")),
      checkState: async () =>
        this.#options.stateCheck ?? { nodeId: 1, damage: undefined, damagedBlobs: 0, repairedBlobs: 0 },
      listNodes: async () => this.#options.nodes ?? [],
      revokeTicket: async (ticket) => this.revoked.push(ticket),
      rotateSecret:
        this.#options.rotateSecret ??
        (() => Promise.reject(new AspenError("unsupported", "secrets are not supported"))),
      backup: (this.#options.backup ?? (() => unsupportedBackup())) as AspenClient["backup"],
      close,
      [Symbol.asyncDispose]: close,
    };
  }
}

async function* unsupportedBackup(): AsyncGenerator<Uint8Array, void> {
  yield* [];
  throw new AspenError("unsupported", "backups are not supported");
}

export function nodeRecord(nodeId: number): NodeRecord {
  return { nodeId, peerId: `peer-${nodeId}`, addresses: [`/ip4/127.0.0.1/tcp/${7_000 + (nodeId % 1_000)}`] };
}

export function textBytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** A store whose calls all fail with this error. */
export function failingStore(error: AspenError): KeyValueStore {
  const fail = async (): Promise<never> => {
    throw error;
  };
  return {
    write: fail,
    get: fail,
    getMulti: fail,
    scan: fail,
    keepLeaseAlive: fail,
    getLease: fail,
    listLeases: fail,
    watch: fail,
  };
}

/** Replaces some methods of the store. */
export function storeWith(store: KeyValueStore, methods: Partial<KeyValueStore>): KeyValueStore {
  return {
    write: store.write.bind(store),
    get: store.get.bind(store),
    getMulti: store.getMulti.bind(store),
    scan: store.scan.bind(store),
    keepLeaseAlive: store.keepLeaseAlive.bind(store),
    getLease: store.getLease.bind(store),
    listLeases: store.listLeases.bind(store),
    watch: store.watch.bind(store),
    ...methods,
  };
}

export async function collected<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = [];
  for await (const item of items) list.push(item);
  return list;
}

async function* chunksOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
