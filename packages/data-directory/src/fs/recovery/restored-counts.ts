import { decodeValueBlob, type KeyValueEntry } from "@aspenjs/kv";
import type { BackupHead } from "@aspenjs/protocol";
import { decodeDocumentCatalog, DOCUMENT_CATALOG_KEY, DOCUMENT_ID_PREFIX } from "@aspenjs/protocol/internal";

export type RestoredCounts = Pick<BackupHead, "keyCount" | "leaseCount" | "blobCount" | "documentCount">;

/** Counts the large values and the documents of a state that changes have carried beyond its full backup. */
export class ContentCounter {
  readonly #blobHashes = new Map<string, string>();
  /** The number of blobs that the keys of the full backup name. It is set when the first change arrives. */
  #namedInBackup: number | undefined;
  #idsInList: readonly string[] = [];
  readonly #idsInRows = new Set<string>();

  /** @param deletedKeys is `undefined` for the entries of the full backup */
  note(entries: readonly KeyValueEntry[], deletedKeys: readonly string[] | undefined): void {
    if (deletedKeys !== undefined) this.#namedInBackup ??= this.#namedCount;
    for (const key of deletedKeys ?? []) {
      this.#blobHashes.delete(key);
      if (key.startsWith(DOCUMENT_ID_PREFIX)) this.#idsInRows.delete(key.slice(DOCUMENT_ID_PREFIX.length));
    }
    for (const { key, value } of entries) {
      const blob = decodeValueBlob(value);
      if (blob === undefined) this.#blobHashes.delete(key);
      else this.#blobHashes.set(key, blob.hash);
      if (key === DOCUMENT_CATALOG_KEY) {
        this.#idsInList = decodeDocumentCatalog(value).documents.map(({ documentId }) => documentId);
      } else if (key.startsWith(DOCUMENT_ID_PREFIX)) {
        // The value is empty after a removal.
        this.#idsInRows[value.byteLength > 0 ? "add" : "delete"](key.slice(DOCUMENT_ID_PREFIX.length));
      }
    }
  }

  /** The blobs of documents and directories have no key, so their number stays that of the head. */
  countsAfter(head: BackupHead): Pick<RestoredCounts, "blobCount" | "documentCount"> {
    const named = this.#namedCount;
    return {
      blobCount: Math.max(0, head.blobCount + named - (this.#namedInBackup ?? named)),
      documentCount: new Set([...this.#idsInList, ...this.#idsInRows]).size,
    };
  }

  get #namedCount(): number {
    return new Set(this.#blobHashes.values()).size;
  }
}
