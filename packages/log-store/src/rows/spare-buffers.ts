/** More writes than this are seldom under way at once. */
const SPARE_COUNT_MAX = 4;
/** Larger buffers are rare, and would occupy their memory for ever. */
const SPARE_BYTES_MAX = 1_048_576;

/**
 * Memory that one write after the other uses. V8 counts new buffers towards its next full garbage collection, also if they are
 * garbage a moment later. With large entries, these collections cost more than hashing and writing the entries.
 */
export class SpareBuffers {
  /** Ascending by size. */
  readonly #spare: ArrayBuffer[] = [];

  /**
   * @param byteLength at least 1
   * @returns memory of at least this size, with any content
   */
  take(byteLength: number): ArrayBuffer {
    const position = this.#spare.findIndex((buffer) => buffer.byteLength >= byteLength);
    const spare = position === -1 ? undefined : this.#spare.splice(position, 1)[0];
    // With a power of two, the buffer also fits a later write that is slightly larger.
    return spare ?? new ArrayBuffer(byteLength > SPARE_BYTES_MAX ? byteLength : 2 ** (32 - Math.clz32(byteLength - 1)));
  }

  /** Nothing may use the buffer afterwards. */
  giveBack(buffer: ArrayBuffer): void {
    if (buffer.byteLength > SPARE_BYTES_MAX) return;
    const position = this.#spare.findLastIndex((spare) => spare.byteLength < buffer.byteLength);
    this.#spare.splice(position + 1, 0, buffer);
    if (this.#spare.length > SPARE_COUNT_MAX) this.#spare.shift();
  }
}
