import type { DocumentOptions, SharedDocument, SortedStore } from "@aspenjs/docs-crdt";

/** Where a node keeps its replicas of documents. */
export interface DocumentFiles {
  /** Opens the replica of a document. @throws AspenError as `openDocument` of `@aspenjs/docs-crdt/sqlite` */
  open(documentId: string, options: DocumentOptions): Promise<SharedDocument>;
  /**
   * Replaces a damaged replica that is closed.
   * @throws AspenError as `repairDocument` of `@aspenjs/docs-crdt/sqlite`
   */
  repair?(
    documentId: string,
    options: DocumentOptions & { readonly keys: Uint8Array; readonly fetch: (copy: SharedDocument) => Promise<void> },
  ): Promise<void>;
  /** Resolves when nothing is left of the replica, even if there was none. */
  remove(documentId: string): Promise<void>;
  /** Returns the bytes last given to `writeProgress`, or `undefined`. They need not survive a crash. */
  readProgress(): Promise<Uint8Array | undefined>;
  writeProgress(bytes: Uint8Array): Promise<void>;
  /** Creates an empty directory that only this user can read. The caller removes it, or else the next start does. */
  createTemporaryDirectory(): Promise<string>;
  /** Access to replicas that are closed. If it is left out, the node opens every replica once after each start. */
  readonly closed?: ClosedFiles | undefined;
  /** Access to temporary files. It is needed only if the temporary directories are not in the file system. */
  readonly temporary?: TemporaryFiles | undefined;
}

/** What a node needs to learn about its document replicas without opening them. */
export interface ClosedFiles {
  /** The store in which the node describes its replicas. @param isReset whether to empty it first */
  openIndex(isReset: boolean): Promise<SortedStore>;
  /** The ids of all replicas. */
  list(): Promise<readonly string[]>;
  /** Returns the size in bytes of a replica's files, or `undefined` if there is no replica. */
  sizeOf(documentId: string): Promise<number | undefined>;
  /**
   * Copies a closed replica to a temporary file, like `copyTo` of an open document.
   * @returns false if the replica has to be opened for that
   */
  copy?(documentId: string, path: string): Promise<boolean>;
}

/** Reads and removes the temporary files that `copyTo` of a document has written. */
export interface TemporaryFiles {
  sizeOf(path: string): Promise<number>;
  read(path: string): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  remove(directory: string): Promise<void>;
}
