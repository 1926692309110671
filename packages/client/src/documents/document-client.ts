import type {
  CallOptions,
  DocumentChange,
  DocumentGrant,
  DocumentSettingsChange,
  DocumentStatus,
  DocumentSynchronization,
  DocumentValue,
  DocumentWrite,
  KeyOrigin,
} from "@aspenjs/kv";

/**
 * Options of `documents.create`: whether to start a new document or replicate an existing one, and its first settings.
 */
export interface CreateClusterDocumentOptions extends CallOptions, DocumentSettingsChange {
  /**
   * The ticket of an existing document, of which the cluster then holds replicas. Without it, a new document is
   * created.
   */
  readonly ticket?: string;
}

/** Which documents to list. Default: all. */
export interface ListDocumentsOptions extends CallOptions {
  readonly prefix?: string;
  /** Continues the list after this name, which is the last one of the previous list. */
  readonly after?: string;
  readonly limit?: number;
  /** Lists only documents that export or import keys, were joined with a ticket, or hold entries back. @internal */
  readonly isWatched?: boolean;
}

/** Asks for one page of the values of a document, in key order. */
export interface DocumentListRequest {
  readonly prefix?: string;
  /** Continues the list after this key, which is the last one of the previous page. */
  readonly after?: string;
  /** The size of the page. The default and the maximum are 1,000. */
  readonly limit?: number;
}

/** One page of the values of a document. */
export interface DocumentList {
  readonly values: readonly DocumentValue[];
  /** Whether more values follow this page. */
  readonly isTruncated: boolean;
}

/** What the bearer of a new document ticket may do, and for how long. */
export interface ShareOptions extends CallOptions {
  /** What the ticket allows. By default, it allows reading and writing all keys. */
  readonly grants?: readonly DocumentGrant[];
  /** The lifetime of the ticket. By default, it does not expire. */
  readonly ttlMs?: number;
}

/**
 * A document of the cluster. Each member has a replica, which it reads and changes without a quorum. The replicas
 * converge shortly after a change.
 */
export interface ClusterDocument {
  readonly name: string;
  get(key: string, options?: CallOptions): Promise<DocumentValue | undefined>;
  /** Resolves when the value is durable on the answering node, and on another voter if one can be reached. */
  put(key: string, value: string | Uint8Array, options?: CallOptions): Promise<void>;
  delete(key: string, options?: CallOptions): Promise<void>;
  /** Makes up to 1,000 changes together, all or none. */
  write(changes: readonly DocumentWrite[], options?: CallOptions): Promise<void>;
  /** The current values in the order of their keys. */
  list(request?: DocumentListRequest, options?: CallOptions): Promise<DocumentList>;
  /**
   * The changes from now on, as they come to the answering node. When another node has to continue, it repeats the newest
   * change of each key. The deadline is for the time in which no node answers.
   */
  changes(options?: CallOptions): AsyncGenerator<DocumentChange, void>;
  /**
   * Creates a ticket with which any peer, member or not, can hold a replica of the document. Needs a ticket with access
   * `admin`.
   */
  createTicket(options?: ShareOptions): Promise<string>;
  /**
   * Synchronizes now with the replicas of all connected peers, and compares exported or imported keys with those of the
   * cluster.
   */
  synchronize(options?: CallOptions): Promise<DocumentSynchronization>;
}

/**
 * Manages the documents that the cluster shares with other peers. For access control by a ticket's key prefixes, the
 * key K of the document NAME counts as `documents/NAME/K`.
 */
export interface DocumentClient {
  /**
   * Returns a handle for a document, without contacting the cluster.
   * @throws AspenError `invalid_request` for an invalid name
   */
  open(name: string): ClusterDocument;
  /** Creates the document unless it exists, and returns its handle. Concurrent callers all get the same document. */
  ensure(name: string, options?: CallOptions): Promise<ClusterDocument>;
  /** Lists the documents in the order of their names. The deadline applies to each page of up to 1,000. */
  list(options?: ListDocumentsOptions): Promise<readonly DocumentStatus[]>;
  /**
   * Creates a document, or joins one by its ticket. If the same document already exists under this name, the new ticket
   * replaces the old one. Its entries stay, and so do the settings that the options do not name.
   * @throws AspenError `conflict` if another document has this name; `invalid_request` for a damaged or expired ticket
   */
  create(name: string, options?: CreateClusterDocumentOptions): Promise<DocumentStatus>;
  /** Changes a document's settings, such as which keys it exports or imports. Needs a ticket with access `admin`. */
  change(name: string, settings: DocumentSettingsChange, options?: CallOptions): Promise<DocumentStatus>;
  /**
   * Revokes a ticket of a document that this cluster has created. What its holder has written until now stays. Needs a ticket
   * with access `admin`.
   * @param ticket its text, or its id: the author of its entries, in 64 hexadecimal digits
   */
  revokeTicket(name: string, ticket: string, options?: CallOptions): Promise<void>;
  /** Deletes the document's replicas on all members. Replicas of peers outside the cluster stay. */
  remove(name: string, options?: CallOptions): Promise<void>;
  /**
   * Returns the document that a key was imported from, or `undefined` if the key does not exist or was not imported.
   */
  originOf(key: string, options?: CallOptions): Promise<KeyOrigin | undefined>;
}
