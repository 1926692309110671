/** The keys of a document that a cluster takes over as keys of its own. */
export interface DocumentImport {
  /** If several documents have a key, the one with the lowest number provides it. */
  readonly priority: number;
  /** While it is `false`, the imported keys stay as they are. */
  readonly isEnabled: boolean;
  /** Empty: all keys. */
  readonly prefixes: readonly string[];
  readonly excludedPrefixes: readonly string[];
}

/** Which keys the cluster copies into a document, and which it copies out of it. */
export interface DocumentSettings {
  /** The cluster keeps the document equal to its keys with these prefixes. Empty: the document is not an export. */
  readonly exportedPrefixes: readonly string[];
  /** `undefined`: no key is imported. */
  readonly imported: DocumentImport | undefined;
}

/** How far the leader is with copying keys between the cluster and a document. */
export interface KeyTransfer {
  /** Keys that still have to be compared. */
  readonly waitingKeys: number;
  /** Since when both sides have been equal. `undefined`: they are not known to be. */
  readonly equalForMs: number | undefined;
  /** Keys that were set or deleted since this leader began. */
  readonly changedKeys: number;
  /** Imported keys that were set in this cluster, which keeps its own value. Above 65,536 keys, counts are estimates. */
  readonly localKeys: number;
  /** Keys that another document provides. */
  readonly outrankedKeys: number;
  /** Keys that the other side cannot have: directories, and values that are too large or damaged. */
  readonly unfitKeys: number;
  /** Why the transfer makes no progress. */
  readonly problem: string | undefined;
}

/** A document as the answering node has it. */
export interface DocumentStatus extends DocumentSettings {
  readonly name: string;
  /** The same for all copies, in all clusters. */
  readonly documentId: string;
  /** Whether this cluster can issue tickets for it. */
  readonly isOwned: boolean;
  /** Values and deletions of all authors. */
  readonly entryCount: number;
  /** Equal for equal copies. */
  readonly fingerprint: string;
  /** Connected peers outside of the cluster that share the document. */
  readonly peerCount: number;
  /** Only from the leader, and only of a document that is exported or imported. */
  readonly transfer: KeyTransfer | undefined;
  /** In lists: what this copy or a connected peer holds back, and why. Absent if there is nothing. */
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
  /** `undefined` in lists and changes, if the value is large: get the key to read it. */
  readonly value: Uint8Array | undefined;
}

/** An entry of a document that deletes one key, or all keys with a prefix. */
export interface DocumentDeletion extends DocumentEntryHead {
  /** `deletePrefix` deletes every key that starts with this one. */
  readonly kind: "delete" | "deletePrefix";
}

/** A new value or a deletion, as reported to those who follow a document. */
export type DocumentChange = DocumentValue | DocumentDeletion;

/** One of the changes that a write makes together. */
export type DocumentWrite =
  | { readonly kind: "put"; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: "delete" | "deletePrefix"; readonly key: string };

/** All values of {@link DocumentAccess}. */
export const DOCUMENT_ACCESSES = ["read", "write"] as const;
/** What a ticket allows in a document. `write` includes reading. */
export type DocumentAccess = (typeof DOCUMENT_ACCESSES)[number];

/** What the holder of a ticket for a document may do. */
export interface DocumentGrant {
  /** `write` includes reading. */
  readonly access: DocumentAccess;
  /** Empty: all keys. */
  readonly prefix: string;
}

/** Where an imported key comes from. */
export interface KeyOrigin {
  /** The name of the document in this cluster. `undefined`: it was removed. */
  readonly document: string | undefined;
  readonly documentId: string;
  /** `false` after the key was changed in this cluster, which keeps its own value. */
  readonly isCurrent: boolean;
}

/** The result of comparing a node's copy of a document with those of its peers. */
export interface DocumentSynchronization {
  /** Peers outside of the cluster and other members whose copies are equal to that of the answering node now. */
  readonly equalPeers: number;
  /** Connected peers that did not answer. */
  readonly failedPeers: number;
  /** What this copy or a peer that has answered holds back, in one sentence for each reason. */
  readonly heldBack?: readonly string[];
}

/** Changes the settings that it names. Naming one of an import makes the document one. */
export interface DocumentSettingsChange extends Partial<DocumentImport> {
  readonly exportedPrefixes?: readonly string[];
}
