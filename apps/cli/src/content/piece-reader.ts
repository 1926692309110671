/** Reads a stream of pieces in the portions that its caller asks for. */
export class PieceReader {
  readonly #pieces: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(pieces: AsyncIterable<Uint8Array>) {
    this.#pieces = pieces[Symbol.asyncIterator]();
  }

  /** The next bytes, at most this many; `undefined` at the end. */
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

  /** This many bytes, or fewer at the end. */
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

  /** Puts bytes back in front of the others. */
  putBack(bytes: Uint8Array): void {
    this.#rest = this.#rest.byteLength === 0 ? bytes : Buffer.concat([bytes, this.#rest]);
  }

  async *rest(pieceBytesMax: number): AsyncGenerator<Uint8Array, undefined> {
    for (let piece = await this.take(pieceBytesMax); piece !== undefined; piece = await this.take(pieceBytesMax)) {
      yield piece;
    }
  }

  /** Gives up the rest of the stream. */
  async close(): Promise<void> {
    await this.#pieces.return?.();
  }
}
