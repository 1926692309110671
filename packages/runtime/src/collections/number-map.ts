const CAPACITY_MIN = 16;
const FREE = -1;
/** 2³² divided by the golden ratio. */
const FIBONACCI_FACTOR = 0x9e37_79b9;

/**
 * Fibonacci hashing. Deleting an entry reads all places up to the next free one, so consecutive numbers must not have
 * consecutive places: each answer would take time for every other request under way.
 * @param capacity a power of two
 */
export function placeOf(number: number, capacity: number): number {
  return Math.imul(number, FIBONACCI_FACTOR) >>> (Math.clz32(capacity) + 1);
}

/**
 * Values by whole numbers from zero on, for entries that stay for a moment, such as requests under way.
 *
 * V8 links each table of a `Map` that has become too small or too full to the next one. Once a full garbage collection has
 * passed, that chain keeps alive what was ever in the map, until the next full collection. Each small collection then
 * copies all of it, which takes a hundred times as long. This map uses its memory again instead.
 */
export class NumberMap<Value> {
  /** Twice as many places as entries, at least. An entry is at the place of its number, or after it. */
  #numbers = new Float64Array(CAPACITY_MIN).fill(FREE);
  #values = freeValues<Value>(CAPACITY_MIN);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(number: number): Value | undefined {
    return this.#values[this.#find(number)];
  }

  set(number: number, value: Value): this {
    const place = this.#find(number);
    if (this.#numbers[place] === FREE) {
      this.#numbers[place] = number;
      this.#size += 1;
    }
    this.#values[place] = value;
    if (2 * this.#size > this.#numbers.length) this.#grow();
    return this;
  }

  /** @returns whether there was an entry */
  delete(number: number): boolean {
    let free = this.#find(number);
    if (this.#numbers[free] === FREE) return false;
    this.#size -= 1;
    // Entries after it that are not at their own place move up, so that they are still found.
    const mask = this.#numbers.length - 1;
    for (let place = (free + 1) & mask; this.#numbers[place] !== FREE; place = (place + 1) & mask) {
      const own = placeOf(this.#numbers[place] as number, this.#numbers.length);
      if (((place - own) & mask) < ((place - free) & mask)) continue;
      this.#numbers[free] = this.#numbers[place] as number;
      this.#values[free] = this.#values[place];
      free = place;
    }
    this.#numbers[free] = FREE;
    this.#values[free] = undefined;
    return true;
  }

  clear(): void {
    this.#numbers.fill(FREE);
    this.#values.fill(undefined);
    this.#size = 0;
  }

  /** A copy, by ascending numbers: the map may change while it is read. */
  entries(): readonly (readonly [number, Value])[] {
    const entries: [number, Value][] = [];
    for (const [place, number] of this.#numbers.entries()) {
      if (number !== FREE) entries.push([number, this.#values[place] as Value]);
    }
    return entries.sort(([left], [right]) => left - right);
  }

  /** A copy, by ascending numbers. */
  values(): readonly Value[] {
    return this.entries().map(([, value]) => value);
  }

  /** The place of the number, or the free place where it belongs. */
  #find(number: number): number {
    const mask = this.#numbers.length - 1;
    let place = placeOf(number, this.#numbers.length);
    while (this.#numbers[place] !== number && this.#numbers[place] !== FREE) place = (place + 1) & mask;
    return place;
  }

  #grow(): void {
    const entries = this.entries();
    this.#numbers = new Float64Array(2 * this.#numbers.length).fill(FREE);
    this.#values = freeValues(this.#numbers.length);
    for (const [number, value] of entries) {
      const place = this.#find(number);
      this.#numbers[place] = number;
      this.#values[place] = value;
    }
  }
}

function freeValues<Value>(count: number): (Value | undefined)[] {
  return Array.from({ length: count }, () => undefined);
}
