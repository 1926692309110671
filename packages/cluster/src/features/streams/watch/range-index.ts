import { compareKeys } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";

/** The keys from `start` to the next segment. */
interface Segment<Watcher> {
  readonly start: string;
  /** How many watched ranges begin or end at `start`. */
  boundCount: number;
  readonly watchers: Set<Watcher>;
}

/**
 * Finds the watchers whose range holds a key. The bounds of all ranges cut the keys into segments. A look-up is one
 * binary search; adding a range costs a step for each segment that it covers.
 */
export class RangeIndex<Watcher> {
  /** The segments in key order. Keys before the first segment are in no range. */
  readonly #segments: Segment<Watcher>[] = [];

  /**
   * Adds a watcher of the keys from `start` (included) to `end` (excluded), which must be greater. Each watcher may be
   * added only once.
   */
  add(start: string, end: string, watcher: Watcher): void {
    this.#addBound(start);
    this.#addBound(end);
    for (const segment of this.#segmentsOf(start, end)) segment.watchers.add(watcher);
  }

  remove(start: string, end: string, watcher: Watcher): void {
    for (const segment of this.#segmentsOf(start, end)) segment.watchers.delete(watcher);
    this.#removeBound(start);
    this.#removeBound(end);
  }

  forEachMatch(key: string, visit: (watcher: Watcher) => void): void {
    this.#segments[this.#positionAfter(key) - 1]?.watchers.forEach(visit);
  }

  sets(): Set<Watcher>[] {
    return this.#segments.map((segment) => segment.watchers);
  }

  #segmentsOf(start: string, end: string): Segment<Watcher>[] {
    return this.#segments.slice(this.#positionAfter(start) - 1, this.#positionAfter(end) - 1);
  }

  #addBound(key: string): void {
    const position = this.#positionAfter(key);
    const before = this.#segments[position - 1];
    if (before?.start === key) before.boundCount += 1;
    else this.#segments.splice(position, 0, { start: key, boundCount: 1, watchers: new Set(before?.watchers) });
  }

  /** Merges the segments on both sides when no range begins or ends between them: their watchers are the same. */
  #removeBound(key: string): void {
    const position = this.#positionAfter(key) - 1;
    const segment = this.#segments[position];
    assert(segment?.start === key, "only a range that was added is removed");
    segment.boundCount -= 1;
    if (segment.boundCount === 0) this.#segments.splice(position, 1);
  }

  /** The position of the first segment that begins after the key. */
  #positionAfter(key: string): number {
    let from = 0;
    let to = this.#segments.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      const segment = this.#segments[middle];
      if (segment !== undefined && compareKeys(segment.start, key) <= 0) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}
