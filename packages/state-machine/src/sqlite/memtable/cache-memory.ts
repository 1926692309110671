import { FIRST_UNIT, IS_AGING, Piece, RecordMemory, UNIT_BYTES, unitsFor } from "./record-memory.ts";

/** The callbacks by which the cache's memory tells its index that a record is evicted or moved. */
export interface RecordOwner {
  isLive(position: number): boolean;
  /** Called when a record is evicted. The record can still be read during the call. */
  onDropped(position: number): void;
  onMoved(from: number, to: number): void;
}

/** Allocates the buffer for the cache's piece of memory with this index. The buffer may have old contents. */
export type NewPiece = (index: number) => ArrayBufferLike;

const NO_PIECE = new Piece(new ArrayBuffer(0));

/**
 * The memory of the cache: large buffers ("pieces") that are filled with records one after the other. When the newest
 * piece is full and half of the memory holds removed records, the emptiest piece is compacted and filled again.
 * Otherwise a piece is added or, once the memory is at its bound, the records of the oldest piece are evicted.
 */
export class CacheMemory extends RecordMemory {
  readonly #usedPiecesMax: number;
  readonly #owner: RecordOwner;
  readonly #newPiece: NewPiece;
  /** The indexes of the pieces (buffers) that are allocated, the most recently begun first. */
  #order: number[] = [];
  /** The size of the records that are still in use, for each piece of memory. */
  readonly #liveBytes: number[] = [];

  /** @param pieceBytes a power of two, and at least twice as much as a record */
  constructor(bytesMax: number, pieceBytes: number, owner: RecordOwner, newPiece?: NewPiece) {
    super(pieceBytes);
    this.#usedPiecesMax = Math.min(this.piecesMax, Math.max(2, Math.floor(bytesMax / pieceBytes)));
    this.#owner = owner;
    this.#newPiece = newPiece ?? (() => new ArrayBuffer(pieceBytes));
  }

  get byteLength(): number {
    return this.#order.length * 2 ** this.unitsBits * UNIT_BYTES;
  }

  /** Allocates a record, which may evict others, and returns its position. */
  take(byteLength: number, hash: number): number {
    const units = unitsFor(byteLength);
    const end = this.pieces[this.#order[0] ?? 0]?.end;
    if (end === undefined || end + units > 2 ** this.unitsBits) this.#beginPiece();
    const newest = this.#order[0] as number;
    this.#liveBytes[newest] = this.#liveBytesOf(newest) + units * UNIT_BYTES;
    return this.begin(newest, units, hash);
  }

  /**
   * Frees a record, which must not be read any more. If that empties its buffer, the buffer is released, unless it is
   * the newest one or the only empty one.
   */
  free(position: number): void {
    const index = position >>> this.unitsBits;
    this.#liveBytes[index] = this.#liveBytesOf(index) - this.capacityAt(position);
    if (this.#liveBytes[index] > 0 || index === this.#order[0]) return;
    const others = this.#order.filter((other) => other !== index);
    if (!others.slice(1).some((other) => this.#liveBytesOf(other) === 0)) return;
    this.pieces[index] = NO_PIECE;
    this.#setOrder(others);
  }

  clear(): void {
    this.pieces.length = 0;
    this.#setOrder([]);
  }

  /** Whether the record is in the older half of a full cache, which is evicted next. */
  isAging(position: number): boolean {
    return (this.pieces[position >>> this.unitsBits] as Piece).words[IS_AGING] === 1;
  }

  #beginPiece(): void {
    const sizes = this.#order.map((index) => this.#liveBytesOf(index));
    const leastBytes = Math.min(...sizes);
    const isSparse = leastBytes === 0 || 2 * sizes.reduce((sum, size) => sum + size, 0) < this.byteLength;
    const used = this.#order[isSparse ? sizes.indexOf(leastBytes) : this.#usedPiecesMax - 1];
    const index = used ?? [...this.pieces, NO_PIECE].indexOf(NO_PIECE);
    if (used === undefined) this.pieces[index] = new Piece(this.#newPiece(index));
    this.#sweep(index, isSparse);
    this.#setOrder([index, ...this.#order.filter((other) => other !== index)]);
  }

  /**
   * Makes room in a piece of memory: with `isKept` it moves the live records to the start, and otherwise it evicts
   * them.
   */
  #sweep(index: number, isKept: boolean): void {
    const piece = this.pieces[index] as Piece;
    let end = FIRST_UNIT;
    for (const unit of piece.records()) {
      const position = this.positionOf(index, unit);
      if (!this.#owner.isLive(position)) continue;
      if (isKept) {
        const byteLength = this.capacityAt(position);
        piece.bytes.copyWithin(end * UNIT_BYTES, unit * UNIT_BYTES, unit * UNIT_BYTES + byteLength);
        this.#owner.onMoved(position, this.positionOf(index, end));
        end += unitsFor(byteLength);
      } else this.#owner.onDropped(position);
    }
    piece.end = end;
    this.#liveBytes[index] = (end - FIRST_UNIT) * UNIT_BYTES;
  }

  #setOrder(order: number[]): void {
    this.#order = order;
    const isFull = order.length === this.#usedPiecesMax;
    for (const [age, index] of order.entries()) {
      (this.pieces[index] as Piece).words[IS_AGING] = Number(isFull && 2 * age >= order.length);
    }
  }

  #liveBytesOf(index: number): number {
    return this.#liveBytes[index] as number;
  }
}
