import type { BlobHold, BlobStore } from "@aspenjs/blobs";
import type { ValueStore } from "@aspenjs/docs-crdt";

type Referrer = { references(): Iterable<Parameters<BlobHold["protect"]>[0]> };

/** Keeps the large values of documents in the blob store of the node for as long as an entry references them. */
export class DocumentValues implements ValueStore {
  readonly #store: BlobStore;
  /**
   * Protects from garbage collection the values that documents referenced at the last `renew`, and those added since.
   */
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

  /**
   * Protects exactly the blobs that these documents reference, including those that peers have sent. Call it before
   * garbage collection. With `isComplete` false, the blobs that were protected before stay so.
   */
  renew(documents: Iterable<Referrer>, isComplete = true): void {
    const hold = this.#store.hold();
    // If a replica is unread or damaged, its references are unknown, so the old hold is kept, and extended, instead of
    // being replaced.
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

  /**
   * Protects every blob until the next complete `renew`. It is for a damaged replica, which cannot say which blobs it
   * references.
   */
  protectAll(): void {
    for (const { hash } of this.#store.list()) this.#hold.protect({ hash, format: "raw" });
  }
}
