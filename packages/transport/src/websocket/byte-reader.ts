const NO_BYTES = new Uint8Array(0);

/** Reads fields from bytes that arrive in pieces of any length. It holds at most one incomplete field (TW3). */
export class ByteReader {
  #piece: Uint8Array = NO_BYTES;
  #field: Uint8Array | undefined;
  #filledBytes = 0;

  /** Supplies the next piece of input. The previous piece must have been read to its end. */
  push(piece: Uint8Array): void {
    this.#piece = piece;
  }

  get isEmpty(): boolean {
    return this.#piece.byteLength === 0;
  }

  /** Returns up to `byteLength` bytes of the current piece, without waiting for more. */
  readAtMost(byteLength: number): Uint8Array {
    const bytes = this.#piece.subarray(0, byteLength);
    this.#piece = this.#piece.subarray(bytes.byteLength);
    return bytes;
  }

  /**
   * Returns exactly `byteLength` bytes, or `undefined` if they have not all arrived. In that case the caller must ask
   * for the same length again after the next `push`.
   */
  read(byteLength: number): Uint8Array | undefined {
    if (this.#field === undefined && this.#piece.byteLength >= byteLength) return this.readAtMost(byteLength);
    if (this.isEmpty) return undefined;
    const field = (this.#field ??= new Uint8Array(byteLength));
    const bytes = this.readAtMost(byteLength - this.#filledBytes);
    field.set(bytes, this.#filledBytes);
    this.#filledBytes += bytes.byteLength;
    if (this.#filledBytes < byteLength) return undefined;
    this.#field = undefined;
    this.#filledBytes = 0;
    return field;
  }
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
