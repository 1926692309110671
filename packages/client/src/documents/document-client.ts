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
} from "@aspenjs/api";

/** Whether to start a new document or copy an existing one, and its first settings. */
export interface CreateClusterDocumentOptions extends CallOptions, DocumentSettingsChange {
  /** The ticket of a document that exists. The cluster becomes a copy of it. Left out: a new document. */
  readonly ticket?: string;
}

/** Which documents to list. Default: all. */
export interface ListDocumentsOptions extends CallOptions {
  readonly prefix?: string;
  /** The last name of the list before. */
  readonly after?: string;
  readonly limit?: number;
  /** Leaves out documents that neither transfer keys, nor were joined, nor hold entries back. @internal */
  readonly isWatched?: boolean;
}

/** Asks for one page of the values of a document, in key order. */
export interface DocumentListRequest {
  readonly prefix?: string;
  /** The last key of the page before. */
  readonly after?: string;
  /** At most and by default 1,000. */
  readonly limit?: number;
}

/** One page of the values of a document. */
export interface DocumentList {
  readonly values: readonly DocumentValue[];
  /** More values follow. */
  readonly isTruncated: boolean;
}

/** What the bearer of a new document ticket may do, and for how long. */
export interface ShareOptions extends CallOptions {
  /** Default: read and write everything. */
  readonly grants?: readonly DocumentGrant[];
  /** Default: the ticket does not expire. */
  readonly ttlMs?: number;
}

/**
 * A document of the cluster. Each member has a copy, which it reads and changes without a quorum; the copies become equal
 * soon after.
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
  /** A ticket with which others get a copy, also those that are not members. Needs a ticket with access `admin`. */
  createTicket(options?: ShareOptions): Promise<string>;
  /** Compares the copies of all connected peers now, and exported or imported keys with those of the cluster. */
  synchronize(options?: CallOptions): Promise<DocumentSynchronization>;
}

/**
 * Documents that the cluster shares with others. To a ticket with key prefixes, the key K of the document NAME is the key
 * `documents/NAME/K`.
 */
export interface DocumentClient {
  /** Does not ask the cluster. @throws AspenError `invalid_request` for a name that no document can have */
  open(name: string): ClusterDocument;
  /** As `open`, after it has created the document if there was none. Callers that race all get the same document. */
  ensure(name: string, options?: CallOptions): Promise<ClusterDocument>;
  /** In the order of their names. The deadline is for each page of up to 1,000. */
  list(options?: ListDocumentsOptions): Promise<readonly DocumentStatus[]>;
  /**
   * A new ticket for the document that has this name replaces the old ticket. Its entries stay, and so do the settings that
   * the options do not name.
   * @throws AspenError `conflict` if another document has this name; `invalid_request` for a damaged or expired ticket
   */
  create(name: string, options?: CreateClusterDocumentOptions): Promise<DocumentStatus>;
  /** Exports or imports keys, or changes how. Needs a ticket with access `admin`. */
  change(name: string, settings: DocumentSettingsChange, options?: CallOptions): Promise<DocumentStatus>;
  /**
   * Revokes a ticket of a document that this cluster has created. What its holder has written until now stays. Needs a ticket
   * with access `admin`.
   * @param ticket its text, or its id: the author of its entries, in 64 hexadecimal digits
   */
  revokeTicket(name: string, ticket: string, options?: CallOptions): Promise<void>;
  /** Deletes the copies of all members. Copies of others stay. */
  remove(name: string, options?: CallOptions): Promise<void>;
  /** Which document a key was imported from. `undefined`: the key does not exist, or was not imported. */
  originOf(key: string, options?: CallOptions): Promise<KeyOrigin | undefined>;
}
