import type { DocumentOptions, SharedDocument, SortedStore } from "@aspenjs/docs-crdt";

/** Where a node keeps its copies of documents. */
export interface DocumentFiles {
  /** @throws AspenError as `openDocument` of `@aspenjs/docs-crdt/sqlite` */
  open(documentId: string, options: DocumentOptions): Promise<SharedDocument>;
  /** Replaces a damaged copy that is closed. @throws AspenError as `repairDocument` of `@aspenjs/docs-crdt/sqlite` */
  repair?(
    documentId: string,
    options: DocumentOptions & { readonly keys: Uint8Array; readonly fetch: (copy: SharedDocument) => Promise<void> },
  ): Promise<void>;
  /** Resolves when nothing is left of the copy, even if there was none. */
  remove(documentId: string): Promise<void>;
  /** The bytes that `writeProgress` was given last, or `undefined`. They may be lost. */
  readProgress(): Promise<Uint8Array | undefined>;
  writeProgress(bytes: Uint8Array): Promise<void>;
  /** An empty directory that only this user can read. The caller removes it, or else the next start does. */
  createTemporaryDirectory(): Promise<string>;
  /** Without it, a node opens every copy once after each start. */
  readonly closed?: ClosedFiles | undefined;
  /** For temporary directories that are not in the file system. */
  readonly temporary?: TemporaryFiles | undefined;
}

/** What a node needs to know its copies without opening them. */
export interface ClosedFiles {
  /** The store in which the node describes its copies. @param isReset whether to empty it first */
  openIndex(isReset: boolean): Promise<SortedStore>;
  /** The ids of all copies. */
  list(): Promise<readonly string[]>;
  /** `undefined` if there is no copy. */
  sizeOf(documentId: string): Promise<number | undefined>;
  /** As `copyTo` of the document, but for temporary use. @returns false if that takes opening it */
  copy?(documentId: string, path: string): Promise<boolean>;
}

/** Reads and removes the copies that `copyTo` of a document has written. */
export interface TemporaryFiles {
  sizeOf(path: string): Promise<number>;
  read(path: string): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  remove(directory: string): Promise<void>;
}
