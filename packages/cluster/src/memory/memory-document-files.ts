import { SharedDocument, type DocumentOptions, type SortedRow, type SortedStore } from "@aspenjs/docs-crdt";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { ClosedFiles, DocumentFiles, TemporaryFiles } from "../foundation/document-files.ts";

const ALL_ROWS = { from: Uint8Array.of(), before: Uint8Array.of(0xff, 0xff), limit: Infinity };

/** Keeps documents in memory. */
export class MemoryDocumentFiles implements DocumentFiles {
  readonly stores = new Map<string, SortedStore>();
  /** The rows that `copyTo` of a document has written, by the path of the pretended file. */
  readonly copies = new Map<string, readonly SortedRow[]>();
  /**
   * The content of a temporary file is only the bytes of its rows, and not an SQLite file that a restore could open.
   */
  readonly temporary: TemporaryFiles | undefined = {
    sizeOf: async (path) => this.#bytesOf(path).byteLength,
    read: (path) => [this.#bytesOf(path)],
    remove: async (directory) => {
      for (const path of this.copies.keys()) if (path.startsWith(directory)) this.copies.delete(path);
    },
  };
  readonly closed: ClosedFiles = {
    openIndex: async (isReset) => (isReset ? (this.#index = new MemoryStore()) : this.#index),
    list: async () => [...this.stores.keys()],
    sizeOf: async (documentId) => (this.stores.has(documentId) ? 0 : undefined),
  };
  #index = new MemoryStore();
  #progress: Uint8Array | undefined;
  #directoryCount = 0;

  async open(documentId: string, options: DocumentOptions): Promise<SharedDocument> {
    const store: SortedStore = this.stores.getOrInsertComputed(documentId, () => new MemoryStore());
    store.copyTo = (path) => this.writeCopy(path, store.range(ALL_ROWS));
    return new SharedDocument(store, options);
  }

  async remove(documentId: string): Promise<void> {
    this.stores.delete(documentId);
  }

  async readProgress(): Promise<Uint8Array | undefined> {
    return this.#progress;
  }

  async writeProgress(bytes: Uint8Array): Promise<void> {
    this.#progress = bytes;
  }

  async createTemporaryDirectory(): Promise<string> {
    this.#directoryCount += 1;
    return `copies-${this.#directoryCount}.tmp`;
  }

  protected async writeCopy(path: string, rows: readonly SortedRow[]): Promise<void> {
    this.copies.set(path, rows);
  }

  #bytesOf(path: string): Uint8Array {
    const rows = this.copies.get(path);
    assert(rows !== undefined, "a copy is read after it was written");
    return Buffer.concat(rows.flatMap(({ key, value }) => [key, value]));
  }
}
