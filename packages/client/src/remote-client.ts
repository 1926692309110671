import type {
  CallOptions,
  ClusterController,
  LargeValueStore,
  NodeActivity,
  NodeObservation,
  RegisteredNode,
  ReplicatedLog,
  SqlStore,
  StateCheck,
} from "@aspenjs/kv";
import { refusalOfOptions, type NodeSummary } from "@aspenjs/kv/internal";
import { encodeClientCall, PROTOCOL_IDS, type AnswerOfKind, type SecretRotationStatus } from "@aspenjs/protocol";
import { AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { bindCallbacks } from "@aspenjs/runtime/internal";
import { createNamespace, openLease, type Lease, type LeaseOptions, type Namespace } from "@aspenjs/store-kit";
import { ClientEnvironment, Keyspace, publicClass, TextCalls, type Tracer } from "@aspenjs/store-kit/internal";
import type { HandlerGrace } from "@aspenjs/store-kit/internal/primitives";
import {
  assertTicketOfCluster,
  issueTicketRequest,
  revokeTicketRequest,
  rotateSecretRequest,
  type IssueTicketOptions,
  type RotateSecretOptions,
} from "./arguments/request-validation.ts";
import type { CoreClient } from "./aspen-client.ts";
import { namesFile, readRemoteBackup, type BackupOptions, type WriteFile } from "./backup/remote-backup.ts";
import type { BlobClient } from "./blobs/blob-client.ts";
import { RemoteBlobs, shareKeyOf } from "./blobs/remote-blobs.ts";
import { ValueReferences } from "./blobs/value-references.ts";
import type { ValueStreams } from "./blobs/value-streams.ts";
import {
  BACKUP_OPTIONS,
  checkedBlobs,
  checkedCluster,
  checkedDocuments,
  checkedLog,
  checkedSql,
  CLIENT_METHODS,
} from "./client-methods.ts";
import type { ClientTransport } from "./connections/client-transport.ts";
import type { NodeConnections } from "./connections/node-connections.ts";
import type { DocumentClient } from "./documents/document-client.ts";
import { RemoteDocuments } from "./documents/remote-documents.ts";
import { createStores } from "./keys/checked-store.ts";
import { KeyRequests } from "./keys/key-requests.ts";
import { limits } from "./limits.ts";
import type { CallPipeline } from "./pipeline/call-pipeline.ts";
import { RemoteClusterController } from "./remote-cluster-controller.ts";
import { RemoteSqlStore } from "./remote-sql-store.ts";
import type { CallDriver } from "./sending/call-driver.ts";
import type { RemoteLog } from "./streams/remote-log.ts";
import type { WatchMultiplexer } from "./streams/watch-multiplexer.ts";
import type { WriteSession } from "./writes/write-session.ts";

export interface RemoteClientParts {
  readonly driver: CallDriver;
  readonly watches: WatchMultiplexer;
  readonly log: RemoteLog;
  readonly streams: ValueStreams;
  readonly connections: NodeConnections;
  readonly session: WriteSession;
  readonly pipeline: CallPipeline;
  readonly transport: ClientTransport;
  readonly logger: Logger;
  readonly tracer: Tracer | undefined;
  readonly clock: Clock;
  readonly retryClock?: Clock | undefined;
  readonly random: Random;
  readonly currentEpoch: (() => AbortSignal) | undefined;
  readonly currentGrace: () => HandlerGrace | undefined;
  readonly writeFile: WriteFile | undefined;
  /** Whether `close` also stops the transport. */
  readonly ownsTransport: boolean;
}

export function createRemoteClient(parts: RemoteClientParts, clusterId: string): CoreClient {
  return new RemoteClient(parts, clusterId);
}

class RemoteClient extends TextCalls {
  static {
    const own = this.prototype as Omit<RemoteClient, keyof TextCalls>;
    publicClass(CLIENT_METHODS, own, (client: RemoteClient) => client.methodScope);
  }

  readonly store: LargeValueStore;
  readonly blobs: BlobClient;
  readonly documents: DocumentClient;
  readonly sql: SqlStore;
  readonly log: ReplicatedLog;
  readonly cluster: ClusterController;
  readonly clusterId: string;
  readonly #parts: RemoteClientParts;
  readonly #driver: CallDriver;
  /** The store for the sub-requests of other calls. It makes no spans. */
  readonly #innerStore: LargeValueStore;
  readonly #environment: ClientEnvironment;
  #closing: Promise<void> | undefined;

  constructor(parts: RemoteClientParts, clusterId: string) {
    super();
    this.#parts = parts;
    this.#driver = parts.driver;
    this.clusterId = clusterId;
    const references = new ValueReferences(parts.pipeline);
    this.#environment = new ClientEnvironment(parts);
    const requests = new KeyRequests({ ...parts, references, environment: this.#environment });
    const { tracer } = parts;
    const { checked, unchecked } = createStores(requests, tracer);
    const keyspace = new Keyspace(unchecked, this.#environment, parts.pipeline);
    this.#innerStore = keyspace.attachTo(unchecked);
    this.store = keyspace.attachTo(checked);
    this.blobs = checkedBlobs(new RemoteBlobs({ ...parts, references, store: unchecked }), tracer);
    this.documents = checkedDocuments(new RemoteDocuments(parts.driver), tracer);
    this.sql = checkedSql(new RemoteSqlStore(parts.driver), tracer);
    this.log = checkedLog(parts.log, tracer);
    this.cluster = checkedCluster(new RemoteClusterController(parts.driver), tracer);
    this.traceCalls(keyspace);
  }

  async issueTicket(options: IssueTicketOptions & CallOptions): Promise<string> {
    return this.#driver.call(issueTicketRequest(options), options);
  }

  async revokeTicket(ticket: string, options?: CallOptions): Promise<number> {
    return this.#parts.pipeline.runSubRequests(options, async (subOptions) => {
      const revokedCount = await this.#driver.call(revokeTicketRequest(ticket), subOptions);
      // This check follows the call, because a lazy client knows the id of its cluster only after it has started.
      assertTicketOfCluster(ticket, this.clusterId);
      const key = shareKeyOf(ticket);
      if (key !== undefined) await this.#innerStore.write({ kind: "delete", key }, subOptions);
      return revokedCount;
    });
  }

  async rotateSecret(step: RotateSecretOptions, options?: CallOptions): Promise<SecretRotationStatus> {
    return this.#driver.call(rotateSecretRequest(step), options);
  }

  resumeWrites(options?: CallOptions): Promise<boolean> {
    return this.#driver.call({ kind: "resumeWrites" }, options);
  }

  describeBackups(options: CallOptions): Promise<AnswerOfKind<"describeBackups">> {
    return this.#driver.call({ kind: "describeBackups" }, options);
  }

  requestBackup(after: string | undefined, options: CallOptions): Promise<AnswerOfKind<"requestBackup">> {
    return this.#driver.call({ kind: "requestBackup", after }, options);
  }

  async joinTicket(options?: CallOptions): Promise<string> {
    return this.#driver.call({ kind: "joinTicket" }, options);
  }

  async observe(options?: CallOptions): Promise<NodeObservation> {
    return this.#driver.call({ kind: "observeLinks" }, options);
  }

  async listNodes(options?: CallOptions): Promise<readonly RegisteredNode[]> {
    return this.#driver.call({ kind: "listNodes" }, options);
  }

  async activity(options?: CallOptions): Promise<NodeActivity> {
    return this.#driver.call({ kind: "activity" }, options);
  }

  async checkState(options?: CallOptions & { readonly withDetails?: boolean }): Promise<StateCheck> {
    const check = await this.#driver.call({ kind: "checkState" }, options);
    if (options?.withDetails !== true) return check;
    const [state, backups, summary] = await Promise.all([
      this.#driver.call({ kind: "checkStateDetails" }, options),
      this.#driver.call({ kind: "checkBackups" }, options),
      this.#driver.call({ kind: "describeNode" }, options),
    ]);
    const stored = backups.backups && (await this.#driver.call({ kind: "checkChanges" }, options));
    const { nodeId, ...found } = { ...state, ...backups };
    if ([check, state, stored, summary].some((response) => response !== undefined && response.nodeId !== nodeId)) {
      throw new AspenError("unavailable", "the connection changed to another node during the call");
    }
    const details = { ...found, node: withoutNodeId(summary) };
    if (details.backups === undefined || stored?.changes === undefined) return { ...check, details };
    return { ...check, details: { ...details, backups: { ...details.backups, changes: stored.changes } } };
  }

  backup(path: string, options?: BackupOptions): Promise<void>;
  backup(options?: BackupOptions): AsyncGenerator<Uint8Array, void>;
  backup(first?: string | BackupOptions, options?: BackupOptions): Promise<void> | AsyncGenerator<Uint8Array, void> {
    if (typeof first === "string") return this.#writeBackup(first, options);
    // These arguments suggest that the caller expects a file. It would never iterate the generator, and so would
    // silently get no backup.
    if (options !== undefined || namesFile(first)) {
      throw new AspenError(
        "invalid_request",
        'the path must be a string, and come first. Example: await backup("nightly.backup")',
      );
    }
    return this.#backupBytes(bindCallbacks(first));
  }

  async #writeBackup(path: string, options: BackupOptions | undefined): Promise<void> {
    BACKUP_OPTIONS.check(options);
    const { writeFile } = this.#parts;
    if (writeFile === undefined) {
      throw new AspenError(
        "unsupported",
        "this client writes no files. Example: await writeFile(path, client.backup())",
      );
    }
    await this.#parts.pipeline.runSubRequests(options, (subOptions) =>
      writeFile(path, this.#backupBytes(bindCallbacks(subOptions)), subOptions.signal),
    );
  }

  async *#backupBytes(options: BackupOptions | undefined): AsyncGenerator<Uint8Array, void> {
    BACKUP_OPTIONS.check(options);
    yield* readRemoteBackup(this.#parts.streams, options ?? {});
  }

  protected keyValueStore(): LargeValueStore {
    return this.store;
  }

  namespace(name: string): Namespace {
    return createNamespace(this.store, name);
  }

  lease(options?: LeaseOptions): Promise<Lease> {
    return openLease(this.#innerStore, options);
  }

  close(): Promise<void> {
    return refusalOfOptions("close", arguments) ?? (this.#closing ??= this.#close());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    const { pipeline, watches, log, streams, connections, transport, ownsTransport } = this.#parts;
    // Without workers nothing is awaited here, so that an idle client rejects new calls synchronously.
    const handlers = this.#environment.finishHandlers();
    if (handlers !== undefined) await handlers;
    await pipeline.close(
      () => this.#environment.close(),
      () => [watches, log, streams].forEach((each) => each.close()),
    );
    await closeSession(this.#parts);
    await connections.close();
    if (ownsTransport) await transport.stop();
  }
}

function withoutNodeId({ nodeId: _nodeId, ...summary }: AnswerOfKind<"describeNode">): NodeSummary {
  return summary;
}

/** Frees the session on the cluster early. Without this request it would expire after some time without writes. */
export async function closeSession({ session, driver, transport, logger }: RemoteClientParts): Promise<void> {
  const reference = session.leave();
  const connection = driver.openConnection();
  if (reference === undefined || connection === undefined) return;
  const deadlineMs = limits.closeSessionTimeoutMs;
  const body = encodeClientCall({ deadlineMs, request: { kind: "closeSession", session: reference } });
  try {
    await transport.request(connection.peerId, PROTOCOL_IDS.client, body, { deadlineMs });
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    logger.log("debug", "closing the session failed; it will expire by itself", { code: error.code });
  }
}
