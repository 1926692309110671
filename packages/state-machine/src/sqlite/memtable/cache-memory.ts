import { FIRST_UNIT, IS_AGING, Piece, RecordMemory, UNIT_BYTES, unitsFor } from "./record-memory.ts";

/** The index of the records, which must know when they lose or change their place. */
export interface RecordOwner {
  isLive(position: number): boolean;
  /** The record can still be read. */
  onDropped(position: number): void;
  onMoved(from: number, to: number): void;
}

/** Gives the memory for the piece with this index. It may have old contents. */
export type NewPiece = (index: number) => ArrayBufferLike;

const NO_PIECE = new Piece(new ArrayBuffer(0));

/**
 * Pieces are filled one after the other. While half of the memory holds removed records, the emptiest piece is compacted and
 * filled again. Otherwise the memory grows, and at its bound the oldest piece is emptied.
 */
export class CacheMemory extends RecordMemory {
  readonly #usedPiecesMax: number;
  readonly #owner: RecordOwner;
  readonly #newPiece: NewPiece;
  /** The pieces that have memory, the newest first. */
  #order: number[] = [];
  /** For each piece. */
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

  /** Makes room for a record. */
  take(byteLength: number, hash: number): number {
    const units = unitsFor(byteLength);
    const end = this.pieces[this.#order[0] ?? 0]?.end;
    if (end === undefined || end + units > 2 ** this.unitsBits) this.#beginPiece();
    const newest = this.#order[0] as number;
    this.#liveBytes[newest] = this.#liveBytesOf(newest) + units * UNIT_BYTES;
    return this.begin(newest, units, hash);
  }

  /** The record must not be read any more. One empty piece is kept besides the newest, and further ones are given up. */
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

  /** Whether the record is among the half that is emptied next. */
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

  /** Moves the live records of a piece to its start, or drops them. */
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
