/**
 * Finds the watchers of a key. A look-up costs a step for each match and for each length of watched prefixes, however
 * many watches there are.
 */
import { compareKeys, type WatchFilter } from "@aspenjs/kv";
import { RangeIndex } from "./range-index.ts";

export class WatchIndex<Watcher> {
  readonly #byKey = new Map<string, Set<Watcher>>();
  readonly #byPrefix = new Map<string, Set<Watcher>>();
  /** How many watched prefixes have each length, in UTF-16 code units. */
  readonly #prefixLengths = new Map<number, number>();
  readonly #byRange = new RangeIndex<Watcher>();
  /** Watchers of empty ranges. */
  readonly #withoutKeys = new Set<Watcher>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Adds a watcher. Each may be added only once, with one filter. */
  add(filter: WatchFilter, watcher: Watcher): void {
    this.#size += 1;
    switch (filter.kind) {
      case "key":
        addTo(this.#byKey, filter.key, watcher);
        return;
      case "prefix":
        if (addTo(this.#byPrefix, filter.prefix, watcher)) this.#countLength(filter.prefix.length, 1);
        return;
      case "range":
        if (isEmptyRange(filter)) this.#withoutKeys.add(watcher);
        else this.#byRange.add(filter.start, filter.end, watcher);
    }
  }

  remove(filter: WatchFilter, watcher: Watcher): void {
    this.#size -= 1;
    switch (filter.kind) {
      case "key":
        removeFrom(this.#byKey, filter.key, watcher);
        return;
      case "prefix":
        if (removeFrom(this.#byPrefix, filter.prefix, watcher)) this.#countLength(filter.prefix.length, -1);
        return;
      case "range":
        if (isEmptyRange(filter)) this.#withoutKeys.delete(watcher);
        else this.#byRange.remove(filter.start, filter.end, watcher);
    }
  }

  /** All watchers, each once. */
  watchers(): Watcher[] {
    const sets = [...this.#byKey.values(), ...this.#byPrefix.values(), ...this.#byRange.sets(), this.#withoutKeys];
    return [...new Set(sets.flatMap((set) => [...set]))];
  }

  forEachMatch(key: string, visit: (watcher: Watcher) => void): void {
    this.#byKey.get(key)?.forEach(visit);
    for (const length of this.#prefixLengths.keys()) {
      if (length <= key.length) this.#byPrefix.get(key.slice(0, length))?.forEach(visit);
    }
    this.#byRange.forEachMatch(key, visit);
  }

  #countLength(length: number, by: 1 | -1): void {
    const count = (this.#prefixLengths.get(length) ?? 0) + by;
    if (count === 0) this.#prefixLengths.delete(length);
    else this.#prefixLengths.set(length, count);
  }
}

function isEmptyRange({ start, end }: Extract<WatchFilter, { readonly kind: "range" }>): boolean {
  return compareKeys(start, end) >= 0;
}

/** Adds a watcher to the set with this name. @returns whether that set had to be created */
function addTo<Watcher>(sets: Map<string, Set<Watcher>>, name: string, watcher: Watcher): boolean {
  const known = sets.get(name);
  if (known === undefined) sets.set(name, new Set([watcher]));
  else known.add(watcher);
  return known === undefined;
}

/** Removes a watcher from the set with this name. @returns whether that emptied and deleted the set */
function removeFrom<Watcher>(sets: Map<string, Set<Watcher>>, name: string, watcher: Watcher): boolean {
  const known = sets.get(name);
  if (known?.delete(watcher) !== true || known.size > 0) return false;
  return sets.delete(name);
}
