/**
 * Finds records by their hash. The hashes are in the table itself, so only the record that is looked for is read: with
 * millions of records, each one costs an access to the main memory.
 *
 * The table uses linear probing. When it is full, each further record moves a few slots to a new one, so it grows without a
 * pause. A removal closes its gap instead of marking the slot, so a table never fills with marks, and is replaced only by a
 * larger one. That matters in shared memory, which the garbage collector frees late.
 */
const SLOTS_MIN = 512;
/** The maximum share of slots in use. Beyond it, searches are slow. */
const USED_SHARE_MAX = 5 / 8;
/** More than enough to empty the old table before the new one is full. */
const SLOTS_PER_MOVE = 16;

export const FREE = 0;
/** In the old table, marks the slot of a record that has left it. Searches continue past it. No record has this position. */
export const REMOVED = 0xffff_ffff;

/** Gives this many words, all zero. */
export type NewWords = (count: number) => Uint32Array;

/** Each slot has two words: a hash, and the position of a record. */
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

  /** @param after the slot that was found last, or -1 @returns the next one whose record has the hash, or -1 */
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

  /** @returns -1 if the record is not in this table */
  slotOf(hash: number, position: number): number {
    let slot = this.find(hash, -1);
    while (slot >= 0 && this.positionAt(slot) !== position) slot = this.find(hash, slot);
    return slot;
  }

  /** Frees the slot. A later record moves into the gap if its search would otherwise end there, and leaves the next gap. */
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

  /** For the old table, whose records must keep their slots until they have moved. */
  markRemoved(slot: number): void {
    this.#words[2 * slot + 1] = REMOVED;
  }
}

export class HashIndex {
  readonly #newWords: NewWords;
  #table: SlotTable;
  /** What is left of it moves to the table. */
  #old: SlotTable | undefined;
  #movedSlots = 0;
  /** The slot that was found last. */
  #slot = -1;
  #isInOld = false;

  /** @param expectedCount this many records need no other table */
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

  /** The position of a record with this hash, or zero. */
  first(hash: number): number {
    this.#slot = -1;
    this.#isInOld = false;
    return this.next(hash);
  }

  /** Another one, after `first` or `next`. */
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

  /** The record must be there. */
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
