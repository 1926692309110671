import { hash } from "node:crypto";

const KEPT_MAX = 65_536;
const HASH_DIGITS = 12;

/**
 * Counts keys that join and leave, in bounded memory: exactly up to 65,536, and then by a sample, to within about one
 * percent. A key may join and leave repeatedly.
 */
export class KeyCount {
  readonly #keptMax: number;
  readonly #kept = new Set<number>();
  #step = 1;

  /** @param keptMax beyond this many keys, only a sample is kept: every second key, then every fourth, and so on */
  constructor(keptMax = KEPT_MAX) {
    this.#keptMax = keptMax;
  }

  get count(): number {
    return this.#kept.size * this.#step;
  }

  note(key: string, isMember: boolean): void {
    if (!isMember && this.#kept.size === 0) return;
    const place = Number.parseInt(hash("sha256", key).slice(0, HASH_DIGITS), 16);
    if (!isMember) this.#kept.delete(place);
    else if (place % this.#step === 0) this.#kept.add(place);
    if (this.#kept.size <= this.#keptMax) return;
    this.#step *= 2;
    for (const kept of this.#kept) if (kept % this.#step > 0) this.#kept.delete(kept);
  }
}

/** One `KeyCount` for each of several documents. */
export class KeyCounts {
  readonly #counts = new Map<string, KeyCount>();

  of(documentId: string): number {
    return this.#counts.get(documentId)?.count ?? 0;
  }

  note(documentId: string, key: string, isMember: boolean): void {
    this.#counts.getOrInsertComputed(documentId, () => new KeyCount()).note(key, isMember);
  }
}
