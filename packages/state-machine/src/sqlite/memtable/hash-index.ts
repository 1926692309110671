/**
 * Finds records by their hash. The hashes are in the table itself, so only the record that is looked for is read: with
 * millions of records, each one costs an access to the main memory.
 *
 * The table uses linear probing. When it is full, each further record moves a few slots to a new one, so it grows without a
 * pause. A removal closes its gap instead of marking the slot, so a table never fills with marks, and is replaced only by a
 * larger one. That matters in shared memory, which the garbage collector frees late.
 */
const SLOTS_MIN = 512;
/** A hash table counts as full when this share of its slots is used, because searches get slow beyond it. */
const USED_SHARE_MAX = 5 / 8;
/**
 * While the index grows, each insertion moves this many slots of the old table to the new one. That is more than enough
 * to empty the old table before the new one is full.
 */
const SLOTS_PER_MOVE = 16;

export const FREE = 0;
/** In the old table, marks the slot of a record that has left it. Searches continue past it. No record has this position. */
export const REMOVED = 0xffff_ffff;

/** Allocates an array of `count` 32-bit words, all zero, for a hash table. */
export type NewWords = (count: number) => Uint32Array;

/** A hash table with linear probing. Each slot has two words: a hash, and the position of a record. */
class SlotTable {
  readonly slots: number;
  readonly #words: Uint32Array;
  readonly #mask: number;
  /** Slots that are not free. */
  usedCount = 0;

  /** @param slots a power of two */
  constructor(slots: number, newWords: NewWords) {
    this.slots = slots;
    this.#words = newWords(2 * slots);
    this.#mask = 2 * slots - 1;
  }

  get isFull(): boolean {
    return this.usedCount >= this.slots * USED_SHARE_MAX;
  }

  hashAt(slot: number): number {
    return this.#words[2 * slot] as number;
  }

  positionAt(slot: number): number {
    return this.#words[2 * slot + 1] as number;
  }

  /**
   * Returns the next slot whose record has this hash, or -1. `after` is the slot that was found last, or -1 to begin.
   */
  find(hash: number, after: number): number {
    const words = this.#words;
    let at = after < 0 ? (2 * hash) & this.#mask : (2 * after + 2) & this.#mask;
    for (;;) {
      const position = words[at + 1] as number;
      if (position === FREE) return -1;
      if (words[at] === hash && position !== REMOVED) return at >>> 1;
      at = (at + 2) & this.#mask;
    }
  }

  add(hash: number, position: number): void {
    const words = this.#words;
    let at = (2 * hash) & this.#mask;
    while (words[at + 1] !== FREE) at = (at + 2) & this.#mask;
    words[at] = hash;
    words[at + 1] = position;
    this.usedCount += 1;
  }

  /** Returns the slot of the record at `position`, or -1 if the record is not in this table. */
  slotOf(hash: number, position: number): number {
    let slot = this.find(hash, -1);
    while (slot >= 0 && this.positionAt(slot) !== position) slot = this.find(hash, slot);
    return slot;
  }

  /**
   * Frees a slot by backward-shift deletion: a later record moves into the gap if a search for it would otherwise stop
   * there, and so leaves the next gap.
   */
  free(slot: number): void {
    const words = this.#words;
    const mask = this.#mask;
    let gap = 2 * slot;
    for (let at = (gap + 2) & mask; words[at + 1] !== FREE; at = (at + 2) & mask) {
      const hash = words[at] as number;
      const searchedWords = (at - 2 * hash) & mask;
      if (searchedWords < ((at - gap) & mask)) continue;
      words[gap] = hash;
      words[gap + 1] = words[at + 1] as number;
      gap = at;
    }
    words[gap + 1] = FREE;
    this.usedCount -= 1;
  }

  /**
   * Marks a slot as removed without shifting others. It is for the old table while the index grows: a shifted record
   * could land among the slots that were already moved, and get lost.
   */
  markRemoved(slot: number): void {
    this.#words[2 * slot + 1] = REMOVED;
  }
}

export class HashIndex {
  readonly #newWords: NewWords;
  #table: SlotTable;
  /** The previous, smaller table while the index grows. Its records move to `table` a few at a time. */
  #old: SlotTable | undefined;
  #movedSlots = 0;
  /** The slot at which the last call of `first` or `next` found a record. */
  #slot = -1;
  #isInOld = false;

  /** @param expectedCount how many records the index can take before it has to grow */
  constructor(expectedCount = 0, newWords: NewWords = (count) => new Uint32Array(count)) {
    this.#newWords = newWords;
    this.#table = new SlotTable(slotsFor(expectedCount), newWords);
  }

  get wordCount(): number {
    return 2 * this.#table.slots;
  }

  /** Whether the old table, which has half as many words, still has records. */
  get isGrowing(): boolean {
    return this.#old !== undefined;
  }

  /** Returns the position of the first record with this hash, or 0 if there is none. */
  first(hash: number): number {
    this.#slot = -1;
    this.#isInOld = false;
    return this.next(hash);
  }

  /** Continues the search of `first`: returns the position of the next record with this hash, or 0. */
  next(hash: number): number {
    if (!this.#isInOld) {
      this.#slot = this.#table.find(hash, this.#slot);
      if (this.#slot >= 0) return this.#table.positionAt(this.#slot);
      if (this.#old === undefined) return 0;
      this.#isInOld = true;
    }
    if (this.#old === undefined) return 0;
    this.#slot = this.#old.find(hash, this.#slot);
    return this.#slot < 0 ? 0 : this.#old.positionAt(this.#slot);
  }

  add(hash: number, position: number): void {
    if (this.#old !== undefined) this.#move(this.#old);
    else if (this.#table.isFull) this.#beginTable();
    this.#table.add(hash, position);
  }

  /** Removes a record, which must be in the index. */
  remove(hash: number, position: number): void {
    const slot = this.#table.slotOf(hash, position);
    if (slot >= 0) this.#table.free(slot);
    else this.#old?.markRemoved(this.#old.slotOf(hash, position));
  }

  clear(): void {
    this.#table = new SlotTable(SLOTS_MIN, this.#newWords);
    this.#old = undefined;
  }

  #beginTable(): void {
    this.#old = this.#table;
    this.#movedSlots = 0;
    this.#table = new SlotTable(2 * this.#old.slots, this.#newWords);
  }

  #move(old: SlotTable): void {
    const end = Math.min(old.slots, this.#movedSlots + SLOTS_PER_MOVE);
    for (let slot = this.#movedSlots; slot < end; slot += 1) {
      const position = old.positionAt(slot);
      if (position === FREE || position === REMOVED) continue;
      this.#table.add(old.hashAt(slot), position);
      old.markRemoved(slot);
    }
    this.#movedSlots = end;
    if (end === old.slots) this.#old = undefined;
  }
}

function slotsFor(count: number): number {
  return Math.max(SLOTS_MIN, 2 ** Math.ceil(Math.log2(Math.max(1, count / USED_SHARE_MAX))));
}
