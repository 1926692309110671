import { FIRST_UNIT, Piece, RecordMemory, UNIT_BYTES, unitsFor } from "./record-memory.ts";

/** Pieces are filled one after the other. When there are as many as allowed, the oldest one is emptied and used again. */
export class CacheMemory extends RecordMemory {
  readonly #usedPiecesMax: number;
  #newest = -1;

  /** @param pieceBytes a power of two */
  constructor(bytesMax: number, pieceBytes: number) {
    super(pieceBytes);
    this.#usedPiecesMax = Math.min(this.piecesMax, Math.max(2, Math.floor(bytesMax / pieceBytes)));
  }

  /** Makes room for a record. @param onDropped gets each record that loses its place, which can still be read */
  take(byteLength: number, hash: number, onDropped: (position: number) => void): number {
    const units = unitsFor(byteLength);
    const end = this.pieces[this.#newest]?.end;
    if (end === undefined || end + units > 2 ** this.unitsBits) this.#beginPiece(onDropped);
    return this.begin(this.#newest, units, hash);
  }

  clear(): void {
    for (const piece of this.pieces) piece.end = FIRST_UNIT;
    this.#newest = this.pieces.length === 0 ? -1 : 0;
  }

  /** Whether the record is among the half that is emptied next. */
  isAging(position: number): boolean {
    if (this.pieces.length < this.#usedPiecesMax) return false;
    const age = this.#newest - (position >>> this.unitsBits);
    return (age < 0 ? age + this.#usedPiecesMax : age) * 2 >= this.#usedPiecesMax;
  }

  #beginPiece(onDropped: (position: number) => void): void {
    this.#newest = (this.#newest + 1) % this.#usedPiecesMax;
    const used = this.pieces[this.#newest];
    if (used === undefined) {
      this.pieces.push(new Piece(new ArrayBuffer(2 ** this.unitsBits * UNIT_BYTES)));
      return;
    }
    for (const unit of used.records()) onDropped(this.positionOf(this.#newest, unit));
    used.end = FIRST_UNIT;
  }
}
