/**
 * Stores records in large buffers, called "pieces". Millions of small objects would keep the garbage collector busy,
 * and take twice the space. A record is identified by its position: a positive number that combines the index of its
 * piece and its offset there.
 */
import { Buffer } from "node:buffer";

/**
 * The position of a record counts units of this size, so that its 64-bit numbers are aligned. A 32-bit position can
 * then address 32 GiB, which is the largest cache.
 */
export const UNIT_BYTES = 8;
const POSITION_BITS = 32;
export const WORDS_PER_UNIT = 2;
/** The first record of a buffer starts at unit 1, so that no record has position 0. */
export const FIRST_UNIT = 1;
/**
 * The index of the first word of a cache's buffer. That word is 1 while the buffer is in the older half, which is
 * evicted next.
 */
export const IS_AGING = 0;

/** Every record begins with two words: the hash of its key, and its length in units. */
const HASH = 0;
const UNITS = 1;
export const HEAD_WORDS = 2;

export class Piece {
  readonly memory: ArrayBufferLike;
  readonly words: Uint32Array;
  readonly numbers: Float64Array;
  readonly bytes: Buffer;
  /** Where the next record begins. */
  end: number;

  constructor(memory: ArrayBufferLike, end = FIRST_UNIT) {
    this.memory = memory;
    this.end = end;
    this.words = new Uint32Array(memory);
    this.numbers = new Float64Array(memory);
    this.bytes = Buffer.from(memory);
  }

  /** Yields the offset of each record in this buffer, counted in units. */
  *records(): Generator<number> {
    for (let unit = FIRST_UNIT; unit < this.end;) {
      const units = this.words[unit * WORDS_PER_UNIT + UNITS] as number;
      yield unit;
      unit += units;
    }
  }
}

/** Reads and writes the fields of records in large buffers. The subclasses decide where a new record goes. */
export abstract class RecordMemory {
  protected readonly pieces: Piece[] = [];
  protected readonly unitsBits: number;
  readonly #unitMask: number;
  /** The most buffers that a 32-bit position can address. */
  protected readonly piecesMax: number;

  /** @param pieceBytes a power of two */
  constructor(pieceBytes: number) {
    this.unitsBits = Math.log2(pieceBytes / UNIT_BYTES);
    this.#unitMask = pieceBytes / UNIT_BYTES - 1;
    this.piecesMax = 2 ** (POSITION_BITS - this.unitsBits);
  }

  /** How many bytes the record can hold. */
  capacityAt(position: number): number {
    return this.word(position, UNITS) * UNIT_BYTES;
  }

  hashAt(position: number): number {
    return this.word(position, HASH);
  }

  word(position: number, index: number): number {
    return this.pieceOf(position).words[this.unitOf(position) * WORDS_PER_UNIT + index] as number;
  }

  setWord(position: number, index: number, word: number): void {
    this.pieceOf(position).words[this.unitOf(position) * WORDS_PER_UNIT + index] = word;
  }

  /** Copies the first `count` words to the record, from `index` on. */
  setWords(position: number, index: number, words: Uint32Array, count: number): void {
    const own = this.pieceOf(position).words;
    const start = this.unitOf(position) * WORDS_PER_UNIT + index;
    for (let at = 0; at < count; at += 1) own[start + at] = words[at] as number;
  }

  number(position: number, index: number): number {
    return this.pieceOf(position).numbers[this.unitOf(position) + index] as number;
  }

  /** Allocates a record at the end of a piece of memory, which must have room for it. Returns the record's position. */
  protected begin(pieceIndex: number, units: number, hash: number): number {
    const piece = this.pieces[pieceIndex] as Piece;
    const unit = piece.end;
    piece.end += units;
    piece.words[unit * WORDS_PER_UNIT + HASH] = hash;
    piece.words[unit * WORDS_PER_UNIT + UNITS] = units;
    return this.positionOf(pieceIndex, unit);
  }

  protected positionOf(pieceIndex: number, unit: number): number {
    return ((pieceIndex << this.unitsBits) | unit) >>> 0;
  }

  pieceOf(position: number): Piece {
    return this.pieces[position >>> this.unitsBits] as Piece;
  }

  /** Returns where the record begins in its piece, in units. */
  unitOf(position: number): number {
    return position & this.#unitMask;
  }
}

export function unitsFor(byteLength: number): number {
  return Math.ceil(byteLength / UNIT_BYTES);
}
