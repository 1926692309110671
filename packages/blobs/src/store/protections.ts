import { checkedReference } from "../arguments/store-arguments.ts";
import type { BlobReference } from "../hash/blob-hash.ts";

/** Protects blobs from garbage collection until it is released. A hold is not stored, so it ends with the process. */
export interface BlobHold {
  protect(reference: BlobReference): void;
  release(): void;
  [Symbol.dispose](): void;
}

/** Keeps the holds of one store, each of which protects some blobs from garbage collection. */
export class Protections {
  readonly #holds = new Set<Hold>();
  readonly #onProtected: (reference: BlobReference) => void;

  /** @param onProtected called at once with each reference that becomes protected */
  constructor(onProtected: (reference: BlobReference) => void) {
    this.#onProtected = onProtected;
  }

  hold(): BlobHold {
    const hold = new Hold(this.#onProtected, () => this.#holds.delete(hold));
    this.#holds.add(hold);
    return hold;
  }

  *[Symbol.iterator](): Iterator<BlobReference> {
    for (const hold of this.#holds) yield* hold.references;
  }
}

class Hold implements BlobHold {
  readonly references: BlobReference[] = [];
  readonly #onProtected: (reference: BlobReference) => void;
  readonly #onReleased: () => void;

  constructor(onProtected: (reference: BlobReference) => void, onReleased: () => void) {
    this.#onProtected = onProtected;
    this.#onReleased = onReleased;
  }

  protect(given: BlobReference): void {
    const reference = checkedReference(given, "reference");
    this.references.push(reference);
    this.#onProtected(reference);
  }

  release(): void {
    this.references.length = 0;
    this.#onReleased();
  }

  [Symbol.dispose](): void {
    this.release();
  }
}
