/** Reads a stream of pieces in the portions that its caller asks for. */
export class PieceReader {
  readonly #pieces: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(pieces: AsyncIterable<Uint8Array>) {
    this.#pieces = pieces[Symbol.asyncIterator]();
  }

  /** Returns the next bytes, at most `byteLengthMax` of them, or `undefined` at the end of the stream. */
  async take(byteLengthMax: number): Promise<Uint8Array | undefined> {
    while (this.#rest.byteLength === 0) {
      const next = await this.#pieces.next();
      if (next.done === true) return undefined;
      this.#rest = next.value;
    }
    const taken = this.#rest.subarray(0, byteLengthMax);
    this.#rest = this.#rest.subarray(taken.byteLength);
    return taken;
  }

  /** Returns exactly `byteLength` bytes, or fewer if the stream ends first. */
  async takeAll(byteLength: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    let takenBytes = 0;
    while (takenBytes < byteLength) {
      const part = await this.take(byteLength - takenBytes);
      if (part === undefined) break;
      parts.push(part);
      takenBytes += part.byteLength;
    }
    return Buffer.concat(parts);
  }

  /** Puts bytes back, so that the next read returns them first. */
  putBack(bytes: Uint8Array): void {
    this.#rest = this.#rest.byteLength === 0 ? bytes : Buffer.concat([bytes, this.#rest]);
  }

  async *rest(pieceBytesMax: number): AsyncGenerator<Uint8Array, undefined> {
    for (let piece = await this.take(pieceBytesMax); piece !== undefined; piece = await this.take(pieceBytesMax)) {
      yield piece;
    }
  }

  /** Closes the stream without reading the rest of it. */
  async close(): Promise<void> {
    await this.#pieces.return?.();
  }
}
