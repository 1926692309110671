/**
 * Finds records by their hash. The hashes are in the table itself, so only the record that is looked for is read: with
 * millions of records, each one costs an access to the main memory.
 *
 * The table uses linear probing. When it is full, each further record moves a few slots to a new one, so it grows without a
 * pause.
 */
const SLOTS_MIN = 512;
/** The maximum share of slots in use. Beyond it, searches are slow. */
const USED_SHARE_MAX = 5 / 8;
/**
 * A full table grows only if more than this share of its slots hold records. The other used slots are removed records.
 */
const GROWING_SHARE_MIN = USED_SHARE_MAX / 2;
/** More than enough to empty the old table before the new one is full. */
const SLOTS_PER_MOVE = 16;

const FREE = 0;
/** Marks the slot of a record that was removed or moved. Searches continue past it. No record has this position. */
const REMOVED = 0xffff_ffff;

/** Each slot has two words: a hash, and the position of a record. */
class SlotTable {
  readonly slots: number;
  readonly #words: Uint32Array;
  readonly #mask: number;
  /** Slots that are not free. */
  usedCount = 0;

  /** @param slots a power of two */
  constructor(slots: number) {
    this.slots = slots;
    this.#words = new Uint32Array(2 * slots);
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

  /** @returns whether it was there */
  remove(hash: number, position: number): boolean {
    for (let slot = this.find(hash, -1); slot >= 0; slot = this.find(hash, slot)) {
      if (this.positionAt(slot) !== position) continue;
      this.empty(slot);
      return true;
    }
    return false;
  }

  empty(slot: number): void {
    this.#words[2 * slot + 1] = REMOVED;
  }
}

export class HashIndex {
  #table: SlotTable;
  /** What is left of it moves to the table. */
  #old: SlotTable | undefined;
  #movedSlots = 0;
  #count = 0;
  /** The slot that was found last. */
  #slot = -1;
  #isInOld = false;

  /** @param expectedCount this many records need no other table */
  constructor(expectedCount = 0) {
    this.#table = new SlotTable(slotsFor(expectedCount));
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
    this.#count += 1;
    if (this.#old !== undefined) this.#move(this.#old);
    else if (this.#table.isFull) this.#beginTable();
    this.#table.add(hash, position);
  }

  /** The record must be there. */
  remove(hash: number, position: number): void {
    this.#count -= 1;
    if (!this.#table.remove(hash, position)) this.#old?.remove(hash, position);
  }

  clear(): void {
    this.#table = new SlotTable(SLOTS_MIN);
    this.#old = undefined;
    this.#count = 0;
  }

  #beginTable(): void {
    const { slots } = this.#table;
    this.#old = this.#table;
    this.#movedSlots = 0;
    this.#table = new SlotTable(this.#count <= slots * GROWING_SHARE_MIN ? slots : 2 * slots);
  }

  #move(old: SlotTable): void {
    const end = Math.min(old.slots, this.#movedSlots + SLOTS_PER_MOVE);
    for (let slot = this.#movedSlots; slot < end; slot += 1) {
      const position = old.positionAt(slot);
      if (position === FREE || position === REMOVED) continue;
      this.#table.add(old.hashAt(slot), position);
      old.empty(slot);
    }
    this.#movedSlots = end;
    if (end === old.slots) this.#old = undefined;
  }
}

function slotsFor(count: number): number {
  return Math.max(SLOTS_MIN, 2 ** Math.ceil(Math.log2(Math.max(1, count / USED_SHARE_MAX))));
}
