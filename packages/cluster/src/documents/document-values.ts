import type { BlobHold, BlobStore } from "@aspenjs/blobs";
import type { ValueStore } from "@aspenjs/docs-crdt";

type Referrer = { references(): Iterable<Parameters<BlobHold["protect"]>[0]> };

/** Keeps the large values of documents in the blob store of the node as long as an entry names them. */
export class DocumentValues implements ValueStore {
  readonly #store: BlobStore;
  /** Holds the values that documents referred to at the last renewal, and those added since. */
  #hold: BlobHold;

  constructor(store: BlobStore) {
    this.#store = store;
    this.#hold = store.hold();
  }

  add(bytes: Uint8Array): Promise<{ readonly hash: string }> {
    return this.#store.add(bytes, { hold: this.#hold });
  }

  read(hash: string): Promise<Uint8Array> {
    return this.#store.read(hash);
  }

  /** Call it before blobs are removed. Values that peers have sent are protected from then on. */
  renew(documents: Iterable<Referrer>, isComplete = true): void {
    const hold = this.#store.hold();
    // The values of a copy that is unread or damaged stay under the old hold.
    const failures: unknown[] = [];
    for (const document of documents) {
      try {
        for (const reference of document.references()) {
          hold.protect(reference);
          this.#hold.protect(reference);
        }
      } catch (error) {
        failures.push(error);
      }
    }
    if (isComplete && failures.length === 0) {
      this.#hold.release();
      this.#hold = hold;
    } else {
      hold.release();
    }
    if (failures.length > 0) throw failures[0];
  }

  /** Protects every blob until the next complete renewal, for a damaged copy that cannot say which ones it names. */
  protectAll(): void {
    for (let page = this.#store.list(); page.length > 0; page = this.#store.list({ after: page.at(-1)?.hash ?? "" })) {
      for (const { hash } of page) this.#hold.protect({ hash, format: "raw" });
    }
  }
}
