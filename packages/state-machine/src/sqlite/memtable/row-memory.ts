import { FIRST_UNIT, Piece, RecordMemory, UNIT_BYTES, unitsFor } from "./record-memory.ts";

/** Few large pieces are faster than many. Most flushes need the first one only. */
const PIECE_BYTES = 4_194_304;
const FIRST_PIECE_BYTES = 262_144;
/** What the hash index takes for each record. */
const INDEX_BYTES = 16;

/** A part of the memory that has changed rows. The threads of a process share it. */
export interface RowPiece {
  readonly memory: ArrayBufferLike;
  /** In the units of `record-memory.ts`. */
  readonly end: number;
}

/**
 * Memory of rows that were stored, for later ones. It is never given up: V8 does not count shared memory, so the thread that
 * has stored the rows would keep it as garbage for hundreds of flushes.
 */
export class RowMemoryPool {
  readonly #free = new Map<number, ArrayBufferLike[]>([FIRST_PIECE_BYTES, PIECE_BYTES].map((size) => [size, []]));

  take(byteLength: number): ArrayBufferLike {
    return this.#free.get(byteLength)?.pop() ?? new SharedArrayBuffer(byteLength);
  }

  give(pieces: readonly RowPiece[]): void {
    for (const { memory } of pieces) this.#free.get(memory.byteLength)?.push(memory);
  }
}

/** Grows with what it holds. A record that is longer than a piece gets one of its own. */
export class RowMemory extends RecordMemory {
  /** Includes records that are not used any more. */
  byteLength = 0;
  readonly #pool: RowMemoryPool;

  constructor(pool = new RowMemoryPool()) {
    super(PIECE_BYTES);
    this.#pool = pool;
  }

  take(byteLength: number, hash: number): number {
    const units = unitsFor(byteLength);
    const last = this.pieces.at(-1);
    if (last === undefined || (last.end + units) * UNIT_BYTES > last.memory.byteLength) {
      this.pieces.push(new Piece(this.#memoryOf((FIRST_UNIT + units) * UNIT_BYTES)));
    }
    this.byteLength += units * UNIT_BYTES + INDEX_BYTES;
    return this.begin(this.pieces.length - 1, units, hash);
  }

  #memoryOf(byteLength: number): ArrayBufferLike {
    const isFirst = this.pieces.length === 0 && byteLength <= FIRST_PIECE_BYTES;
    return this.#pool.take(isFirst ? FIRST_PIECE_BYTES : Math.max(PIECE_BYTES, byteLength));
  }

  /** In the order in which they were taken. */
  *positions(): Generator<number> {
    for (const [index, piece] of this.pieces.entries()) {
      for (const unit of piece.records()) yield this.positionOf(index, unit);
    }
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
