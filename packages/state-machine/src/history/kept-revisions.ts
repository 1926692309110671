import type { Revision } from "@aspenjs/kv";

const CAPACITY_MIN = 64;
/** The ring has two numbers for each revision: its log time, and the total size of all earlier revisions. */
const NUMBERS = 2;

/**
 * The log time and the size of each revision that the history keeps. These numbers decide what is dropped and what fits
 * a page, so neither decision has to read the changes. They are in a ring buffer, indexed by the revision modulo the
 * capacity.
 */
export class KeptRevisions {
  #ring = new Float64Array(NUMBERS * CAPACITY_MIN);
  first: Revision;
  last: Revision;
  #addedBytes = 0;

  /** @param first the revision that is added first */
  constructor(first: Revision) {
    this.first = first;
    this.last = first - 1;
  }

  get count(): number {
    return this.last - this.first + 1;
  }

  add(logTimeMs: number, rowBytes: number): void {
    if (NUMBERS * this.count === this.#ring.length) this.#grow();
    this.last += 1;
    const place = placeOf(this.last, this.#ring);
    this.#ring[place] = logTimeMs;
    this.#ring[place + 1] = this.#addedBytes;
    this.#addedBytes += rowBytes;
  }

  dropFirst(): void {
    this.first += 1;
  }

  logTimeMsAt(revision: Revision): number {
    return this.#ring[placeOf(revision, this.#ring)] as number;
  }

  rowBytesAt(revision: Revision): number {
    return this.bytesFrom(revision) - this.bytesFrom(revision + 1);
  }

  /** The total size of the kept changes from this revision on. */
  bytesFrom(revision: Revision): number {
    const from = Math.max(revision, this.first);
    return from > this.last ? 0 : this.#addedBytes - (this.#ring[placeOf(from, this.#ring) + 1] as number);
  }

  /**
   * Doubles the ring. Both halves get the old contents, because a revision's new index is its old one in either half.
   */
  #grow(): void {
    const ring = new Float64Array(2 * this.#ring.length);
    ring.set(this.#ring);
    ring.set(this.#ring, this.#ring.length);
    this.#ring = ring;
  }
}

/** Returns a revision's index in the ring. The capacity is a power of two, so `&` is the modulo of any safe integer. */
function placeOf(revision: Revision, ring: Float64Array): number {
  return NUMBERS * (revision & (ring.length / NUMBERS - 1));
}
