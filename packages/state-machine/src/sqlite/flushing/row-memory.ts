import { FIRST_UNIT, Piece, RecordMemory, UNIT_BYTES, unitsFor } from "../entry-memory/record-memory.ts";

/** Few large pieces are faster than many. Most flushes need the first one only. */
const PIECE_BYTES = 4_194_304;
const FIRST_PIECE_BYTES = 262_144;
/** Of the index that finds a record. */
const INDEX_BYTES = 16;
/** The heads of so many records stay in the caches of the processor. */
const GROUP_RECORDS_MAX = 256;

/** A part of the memory that has changed rows. The threads of a process share it. */
export interface RowPiece {
  readonly memory: ArrayBufferLike;
  /** In the units of `entry-memory/record-memory.ts`. */
  readonly end: number;
}

/** Records are named by their position in the memory that has all these pieces. */
export interface RowSelection {
  readonly pieces: readonly RowPiece[];
  readonly positions: Uint32Array<ArrayBuffer>;
  /** Of the records at these positions. */
  readonly byteLength: number;
}

/** Memory of rows that were stored, for later ones. New memory takes the system twenty times as long as its use does. */
export class RowMemoryPool {
  readonly #free: ArrayBufferLike[] = [];

  take(): ArrayBufferLike {
    return this.#free.pop() ?? new SharedArrayBuffer(PIECE_BYTES);
  }

  give(pieces: readonly RowPiece[]): void {
    for (const { memory } of pieces) if (memory.byteLength === PIECE_BYTES) this.#free.push(memory);
  }

  clear(): void {
    this.#free.length = 0;
  }
}

/** Grows with what it holds. A record that is longer than a piece gets one of its own. */
export class RowMemory extends RecordMemory {
  /** Of all records, those included that are not used any more. */
  byteLength = 0;
  readonly #pool: RowMemoryPool;
  /** Records that are not used any more, by their length in units. */
  readonly #free = new Map<number, number[]>();

  constructor(pool = new RowMemoryPool()) {
    super(PIECE_BYTES);
    this.#pool = pool;
  }

  /** @param mayReuse whether a record may take the place of one that was given back */
  take(byteLength: number, hash: number, mayReuse: boolean): number {
    const units = unitsFor(byteLength);
    const free = mayReuse ? this.#free.get(units)?.pop() : undefined;
    if (free !== undefined) {
      this.setHash(free, hash);
      return free;
    }
    const last = this.pieces.at(-1);
    if (last === undefined || (last.end + units) * UNIT_BYTES > last.memory.byteLength) {
      this.pieces.push(new Piece(this.#memoryOf((FIRST_UNIT + units) * UNIT_BYTES)));
    }
    this.byteLength += units * UNIT_BYTES + INDEX_BYTES;
    return this.begin(this.pieces.length - 1, units, hash);
  }

  giveBack(position: number): void {
    const units = unitsFor(this.capacityAt(position));
    const free = this.#free.get(units);
    if (free === undefined) this.#free.set(units, [position]);
    else free.push(position);
  }

  #memoryOf(byteLength: number): ArrayBufferLike {
    if (this.pieces.length === 0 && byteLength <= FIRST_PIECE_BYTES) return new SharedArrayBuffer(FIRST_PIECE_BYTES);
    return byteLength <= PIECE_BYTES ? this.#pool.take() : new SharedArrayBuffer(byteLength);
  }

  /** In the order in which they were taken. */
  *positions(): Generator<number> {
    for (const group of this.positionGroups()) yield* group;
  }

  /** The same in groups, which is faster for many. */
  *positionGroups(): Generator<readonly number[]> {
    for (const [index, { end }] of this.pieces.entries()) {
      let position = end > FIRST_UNIT ? this.positionOf(index, FIRST_UNIT) : 0;
      while (position !== 0) {
        const group: number[] = [];
        for (; position !== 0 && group.length < GROUP_RECORDS_MAX; position = this.after(position)) {
          group.push(position);
        }
        yield group;
      }
    }
  }

  get pieceCount(): number {
    return this.pieces.length;
  }

  all(): readonly RowPiece[] {
    return this.pieces.map(({ memory, end }) => ({ memory, end }));
  }

  /** Those of another memory, in the same order. */
  append({ memory, end }: RowPiece): void {
    this.pieces.push(new Piece(memory, end));
  }

  /** Nothing of it may be used any more, by any thread. */
  release(): void {
    this.#pool.give(this.pieces.splice(0));
  }
}
