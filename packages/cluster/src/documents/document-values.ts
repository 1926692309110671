import type { Clock } from "@aspenjs/api";
import type { BlobHold, BlobStore } from "@aspenjs/blobs";
import type { SharedDocument, ValueStore } from "@aspenjs/docs-crdt";

/** The longest time between two renewals of the protection, which leave out values that no entry names any more. */
const RENEWAL_MS_MAX = 60_000;

/** Keeps the large values of documents in the blob store of the node as long as an entry names them. */
export class DocumentValues implements ValueStore {
  readonly #store: BlobStore;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #renewalMs: number;
  readonly #documents: () => Iterable<SharedDocument>;
  /** Holds the values that documents referred to at the last renewal, and those added since. */
  #hold: BlobHold;
  #renewedMs: number;

  /** @param graceMs how long the store keeps a value that nothing protects */
  constructor(
    store: BlobStore,
    clock: Pick<Clock, "nowMs">,
    graceMs: number,
    documents: () => Iterable<SharedDocument>,
  ) {
    this.#renewalMs = Math.min(RENEWAL_MS_MAX, graceMs / 2);
    this.#store = store;
    this.#clock = clock;
    this.#documents = documents;
    this.#hold = store.hold();
    this.#renewedMs = clock.nowMs();
  }

  add(bytes: Uint8Array): Promise<{ readonly hash: string }> {
    return this.#store.add(bytes, { hold: this.#hold });
  }

  read(hash: string): Promise<Uint8Array> {
    return this.#store.read(hash);
  }

  /** Call it regularly. Values that peers have sent are protected from the next renewal on, before they can be collected. */
  review(isDue = this.#clock.nowMs() - this.#renewedMs >= this.#renewalMs, isEveryCopyOpen = true): void {
    if (!isDue) return;
    this.#renewedMs = this.#clock.nowMs();
    const hold = this.#store.hold();
    // The values of a copy that is closed or damaged stay under the old hold.
    const failures: unknown[] = [];
    for (const document of this.#documents()) {
      try {
        for (const reference of document.references()) {
          hold.protect(reference);
          this.#hold.protect(reference);
        }
      } catch (error) {
        failures.push(error);
      }
    }
    if (isEveryCopyOpen && failures.length === 0) {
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
