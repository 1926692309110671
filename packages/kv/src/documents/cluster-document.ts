/** The keys of a document that a cluster takes over as keys of its own. */
export interface DocumentImport {
  /** If several documents have a key, the one with the lowest number provides it. */
  readonly priority: number;
  /** While it is `false`, the imported keys stay as they are. */
  readonly isEnabled: boolean;
  /**
   * Only keys with one of these prefixes are imported. A status has an empty list if there is no such filter. A change
   * refuses an empty list, and removes the filter with `[""]`.
   */
  readonly prefixes: readonly string[];
  readonly excludedPrefixes: readonly string[];
}

/** Which keys the cluster copies into a document, and which it copies out of it. */
export interface DocumentSettings {
  /** The cluster keeps the document equal to its keys with these prefixes. Empty: the document is not an export. */
  readonly exportedPrefixes: readonly string[];
  /** How the document's keys are imported into the cluster, or `undefined` if they are not. */
  readonly imported: DocumentImport | undefined;
}

/** The leader's progress in copying keys between the cluster and a document. */
export interface KeyTransfer {
  /** Keys that still have to be compared. */
  readonly waitingKeys: number;
  /** For how long the cluster's keys and the document have been equal, or `undefined` if they are not known to be. */
  readonly equalForMs: number | undefined;
  /** Keys that were set or deleted since this leader began. */
  readonly changedKeys: number;
  /**
   * The number of imported keys that were overwritten in this cluster, which keeps its own values for them. Above
   * 65,536 keys, counts are estimates.
   */
  readonly localKeys: number;
  /** The number of keys that are imported from another document instead, because that one has priority. */
  readonly outrankedKeys: number;
  /** The number of keys that cannot be copied: directories, and values that are too large or damaged. */
  readonly unfitKeys: number;
  /** Why the transfer makes no progress. */
  readonly problem: string | undefined;
}

/** A document as the answering node has it. */
export interface DocumentStatus extends DocumentSettings {
  readonly name: string;
  /** The id of the document, which is the same for all its replicas in all clusters. */
  readonly documentId: string;
  /** Whether this cluster can issue tickets for it. */
  readonly isOwned: boolean;
  /** The number of entries, counting the values and deletions of all authors. */
  readonly entryCount: number;
  /** A hash of the entries, which is the same on replicas with equal content. */
  readonly fingerprint: string;
  /** Connected peers outside of the cluster that share the document. */
  readonly peerCount: number;
  /** The progress of the export or import. Only the leader reports it, and only for a document that has one. */
  readonly transfer: KeyTransfer | undefined;
  /**
   * The reasons why this replica or a connected peer holds back entries. It appears only in lists, and only if there
   * are any.
   */
  readonly heldBack?: readonly string[];
}

interface DocumentEntryHead {
  readonly key: string;
  /** The id of the author, in 64 hexadecimal digits. */
  readonly author: string;
  /** Microseconds since 1970, by the clock of the author. */
  readonly timeUs: number;
}

/** The newest value of a key. */
export interface DocumentValue extends DocumentEntryHead {
  readonly kind: "put";
  readonly byteLength: number;
  /** The value. In lists and changes it is `undefined` for a large value, which must be read with `get`. */
  readonly value: Uint8Array | undefined;
}

/** An entry of a document that deletes one key, or all keys with a prefix. */
export interface DocumentDeletion extends DocumentEntryHead {
  /** `deletePrefix` deletes every key that starts with this one. */
  readonly kind: "delete" | "deletePrefix";
}

/** A new value or a deletion, as reported to those who follow a document. */
export type DocumentChange = DocumentValue | DocumentDeletion;

/** One change to a document. A write applies a list of such changes together. */
export type DocumentWrite =
  | { readonly kind: "put"; readonly key: string; readonly value: Uint8Array }
  /** `all` allows `deletePrefix` with the empty prefix, which deletes every key. */
  | { readonly kind: "delete" | "deletePrefix"; readonly key: string; readonly all?: boolean };

/** All values of {@link DocumentAccess}. */
export const DOCUMENT_ACCESSES = ["read", "write"] as const;
/** What a ticket allows in a document. `write` includes reading. */
export type DocumentAccess = (typeof DOCUMENT_ACCESSES)[number];

/** What the holder of a ticket for a document may do. */
export interface DocumentGrant {
  /** `write` includes reading. */
  readonly access: DocumentAccess;
  /** The grant covers the keys with this prefix. The empty prefix means all keys. */
  readonly prefix: string;
}

/** Where an imported key comes from. */
export interface KeyOrigin {
  /** The name of the document in this cluster, or `undefined` if the document was removed. */
  readonly document: string | undefined;
  readonly documentId: string;
  /** Whether the key still has the imported value. It is `false` after the key was changed in this cluster. */
  readonly isCurrent: boolean;
}

/** The result of comparing a node's replica of a document with those of its peers. */
export interface DocumentSynchronization {
  /** The number of members and outside peers whose replicas now equal that of the answering node. */
  readonly equalPeers: number;
  /** Connected peers that did not answer. */
  readonly failedPeers: number;
  /** The reasons why this replica or a peer that has answered holds back entries, with one sentence for each. */
  readonly heldBack?: readonly string[];
}

/**
 * A change to a document's settings, in which omitted fields keep their values. Giving any import setting makes the
 * cluster import the document.
 */
export interface DocumentSettingsChange extends Partial<DocumentImport> {
  readonly exportedPrefixes?: readonly string[];
}
