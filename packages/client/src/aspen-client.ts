import type { ClientNamespace, Primitives } from "@aspenjs/coordination";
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
import type { AnswerOfKind, SecretRotationStatus } from "@aspenjs/protocol";
import type { Lease, LeaseOptions, Namespace, TextView } from "@aspenjs/store-kit";
import type { IssueTicketOptions, RotateSecretOptions } from "./arguments/request-validation.ts";
import type { BackupOptions } from "./backup/remote-backup.ts";
import type { BlobClient } from "./blobs/blob-client.ts";
import type { DocumentClient } from "./documents/document-client.ts";

/**
 * A client of a cluster, with the access that its ticket allows. `get`, `put` and the other convenience methods have
 * text values.
 */
export interface AspenClient extends Primitives, TextView, AsyncDisposable {
  /** The key-value store in full, with request objects and values as bytes: transactions, ranges and streams. */
  readonly store: LargeValueStore;
  /** Stores content of any size under its hash. Large values are kept as such blobs. */
  readonly blobs: BlobClient;
  /** Replicated documents, which can be changed offline and shared with peers that are not members of the cluster. */
  readonly documents: DocumentClient;
  /** Runs SQL queries over the keys of the store and their leases. */
  readonly sql: SqlStore;
  /** The committed entries of the replicated log, for tools and exporters. */
  readonly log: ReplicatedLog;
  readonly cluster: ClusterController;
  readonly clusterId: string;
  /** The keys that start with `name/`, as a store of their own with its own primitives. @throws AspenError `invalid_request` */
  namespace(name: string): ClientNamespace;
  /** A lease that renews itself until it is revoked or lost, or the client is closed. */
  lease(options?: LeaseOptions): Promise<Lease>;
  /** Issues a client ticket to hand out. Needs a ticket with access `admin`. */
  issueTicket(options: IssueTicketOptions & CallOptions): Promise<string>;
  /**
   * Revokes a ticket. Every node that can be reached ends connections with this ticket within a second. Needs a ticket
   * with access `admin`.
   * @param ticket the text of a client ticket, or its id of 32 hex digits
   * @returns the number of revoked tickets that have not expired
   */
  revokeTicket(ticket: string, options?: CallOptions): Promise<number>;
  /** A ticket that makes a node a member. It contains the cluster secret. Needs a ticket with access `admin`. */
  joinTicket(options?: CallOptions): Promise<string>;
  /** Returns what the answering node has observed of the other members, of their clocks and of its own disk. */
  observe(options?: CallOptions): Promise<NodeObservation>;
  /**
   * All current and former members: their addresses, release and status, and when they were last seen. Any node
   * answers, from the state that it has applied.
   * @throws AspenError `invalid_request` if the node does not support this call, and so keeps no registry
   */
  listNodes(options?: CallOptions): Promise<readonly RegisteredNode[]>;
  /**
   * What the answering node has done since its start: requests with their latencies, open watches, changes of leader.
   * @throws AspenError `invalid_request` if the node does not support this call, and so does not count them
   */
  activity(options?: CallOptions): Promise<NodeActivity>;
  /**
   * Whether the answering node has found its replica of the state damaged. With `withDetails` the response also has the
   * results of its comparisons with other members and the lost large values, if the node supports them.
   * @throws AspenError `invalid_request` if the node does not support this call
   */
  checkState(options?: CallOptions & { readonly withDetails?: boolean }): Promise<StateCheck>;
  /**
   * Takes the next step of rotating the cluster secret, or reads the state of the rotation. A repeated step has no effect.
   * Needs a ticket with access `admin`.
   * @throws AspenError `conflict` if the step is not possible now
   */
  rotateSecret(step: RotateSecretOptions, options?: CallOptions): Promise<SecretRotationStatus>;
  /** For `aspen cluster resume-writes`. @returns whether the cluster was read-only @internal */
  resumeWrites(options?: CallOptions): Promise<boolean>;
  /** For `aspen cluster backup DESTINATION`. @internal */
  describeBackups(options: CallOptions): Promise<AnswerOfKind<"describeBackups">>;
  /** For `aspen cluster backup DESTINATION`. @internal */
  requestBackup(after: string | undefined, options: CallOptions): Promise<AnswerOfKind<"requestBackup">>;
  /**
   * Writes a backup to a file that only its owner can read. An earlier file is replaced when the new one is complete.
   * @throws AspenError `unsupported` unless the client is from `open`, or from `connect` on Node.js
   */
  backup(path: string, options?: BackupOptions): Promise<void>;
  /**
   * The bytes of a backup of the whole cluster, as of one moment after this call: keys with their revisions, leases and the
   * content of large values. They are the file that `aspen-node restore` reads. What arrives is checked, and the last piece
   * comes only if all of it is complete. Needs a ticket with access `admin` to all keys.
   * @throws AspenError `unsupported` if no node supports backups
   */
  backup(options?: BackupOptions): AsyncGenerator<Uint8Array, void>;
  /**
   * Finishes the calls that were made before, ends the client's mirrors, revokes the leases of `lease`, and closes it.
   * Calls that are still pending after 5 s end with `shutting_down`. May be repeated.
   */
  close(): Promise<void>;
}

/**
 * A client without locks, queues, `transact` and the other primitives of coordination. `coordinate(client.store)`
 * provides them, to an application that imports it.
 */
export interface CoreClient extends Omit<AspenClient, keyof Primitives | "namespace"> {
  /** The keys that start with `name/`, as a store of their own. @throws AspenError `invalid_request` */
  namespace(name: string): Namespace;
}
