import { FIRST_UNIT, Piece, RecordMemory, UNIT_BYTES, unitsFor } from "./record-memory.ts";

/**
 * The size of a memtable's buffers. Few large ones are faster than many, but the first is small, because most memtables
 * need no more.
 */
const PIECE_BYTES = 4_194_304;
const FIRST_PIECE_BYTES = 262_144;
/** What the hash index takes for each record. */
const INDEX_BYTES = 16;

/** One buffer with rows of a memtable. It is shared memory, so the thread that flushes can read it without a copy. */
export interface RowPiece {
  readonly memory: ArrayBufferLike;
  /** Where the last row ends, counted in units of 8 bytes. */
  readonly end: number;
}

/**
 * Keeps the buffers of flushed memtables for later ones. They are never freed: V8 does not count shared memory towards
 * its next collection, so the flushing thread would hold dropped buffers as garbage for hundreds of flushes.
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

/**
 * The memory of a memtable's rows, which grows by whole buffers. A record that exceeds the usual size gets its own
 * buffer.
 */
export class RowMemory extends RecordMemory {
  /** The memory that the records and their index take, including records that are no longer used. */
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

  /** Yields the positions of all records, in the order in which they were allocated. */
  *positions(): Generator<number> {
    for (const [index, piece] of this.pieces.entries()) {
      for (const unit of piece.records()) yield this.positionOf(index, unit);
    }
  }

  all(): readonly RowPiece[] {
    return this.pieces.map(({ memory, end }) => ({ memory, end }));
  }

  /**
   * Adds a buffer of another `RowMemory`, so that this one can read its records. Append the buffers in their original
   * order.
   */
  append({ memory, end }: RowPiece): void {
    this.pieces.push(new Piece(memory, end));
  }

  /** Returns all buffers to the pool. No thread may use them afterwards. */
  release(): void {
    this.#pool.give(this.pieces.splice(0));
  }
}
