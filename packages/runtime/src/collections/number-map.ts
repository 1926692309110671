const CAPACITY_MIN = 16;
const FREE = -1;
/** 2³² divided by the golden ratio. */
const FIBONACCI_FACTOR = 0x9e37_79b9;

/**
 * Returns the home slot of a number, by Fibonacci hashing. Deleting an entry scans all slots up to the next free one,
 * so consecutive numbers must not get consecutive slots. Otherwise each deletion would take time for every other entry.
 * @param capacity a power of two
 */
export function placeOf(number: number, capacity: number): number {
  return Math.imul(number, FIBONACCI_FACTOR) >>> (Math.clz32(capacity) + 1);
}

/**
 * A hash map with non-negative integer keys, for short-lived entries such as requests in flight.
 *
 * A `Map` is slow for this. When V8 replaces a `Map`'s internal table, it links the old table to the new one. After a
 * full garbage collection, that chain keeps alive everything that was ever in the map, until the next full collection.
 * Each minor collection then copies all of it, which takes a hundred times as long. This map reuses its arrays instead.
 */
export class NumberMap<Value> {
  /** The keys, in a table with linear probing that is at most half full. A key is in its home slot or a later one. */
  #numbers = new Float64Array(CAPACITY_MIN).fill(FREE);
  #items = freeValues<Value>(CAPACITY_MIN);
  size = 0;

  get(number: number): Value | undefined {
    return this.#items[this.#find(number)];
  }

  set(number: number, value: Value): this {
    const place = this.#find(number);
    if (this.#numbers[place] === FREE) {
      this.#numbers[place] = number;
      this.size += 1;
    }
    this.#items[place] = value;
    if (2 * this.size > this.#numbers.length) this.#grow();
    return this;
  }

  /** @returns whether there was an entry */
  delete(number: number): boolean {
    let free = this.#find(number);
    if (this.#numbers[free] === FREE) return false;
    this.size -= 1;
    // Later entries that were displaced from their home slots move back into the gap, so that lookups still find them.
    const mask = this.#numbers.length - 1;
    for (let place = (free + 1) & mask; this.#numbers[place] !== FREE; place = (place + 1) & mask) {
      const own = placeOf(this.#numbers[place] as number, this.#numbers.length);
      if (((place - own) & mask) < ((place - free) & mask)) continue;
      this.#numbers[free] = this.#numbers[place] as number;
      this.#items[free] = this.#items[place];
      free = place;
    }
    this.#numbers[free] = FREE;
    this.#items[free] = undefined;
    return true;
  }

  clear(): void {
    this.#numbers.fill(FREE);
    this.#items.fill(undefined);
    this.size = 0;
  }

  /** Returns a copy of the entries in ascending key order, so the map may be changed while the result is iterated. */
  entries(): readonly (readonly [number, Value])[] {
    const entries: [number, Value][] = [];
    for (const [place, number] of this.#numbers.entries()) {
      if (number !== FREE) entries.push([number, this.#items[place] as Value]);
    }
    return entries.sort(([left], [right]) => left - right);
  }

  /** Returns a copy of the values, in the ascending order of their keys. */
  values(): readonly Value[] {
    return this.entries().map(([, value]) => value);
  }

  /** Returns the slot that holds the number, or the free slot where it would be inserted. */
  #find(number: number): number {
    const mask = this.#numbers.length - 1;
    let place = placeOf(number, this.#numbers.length);
    while (this.#numbers[place] !== number && this.#numbers[place] !== FREE) place = (place + 1) & mask;
    return place;
  }

  #grow(): void {
    const entries = this.entries();
    this.#numbers = new Float64Array(2 * this.#numbers.length).fill(FREE);
    this.#items = freeValues(this.#numbers.length);
    for (const [number, value] of entries) {
      const place = this.#find(number);
      this.#numbers[place] = number;
      this.#items[place] = value;
    }
  }
}

function freeValues<Value>(count: number): (Value | undefined)[] {
  return Array.from({ length: count }, () => undefined);
}
