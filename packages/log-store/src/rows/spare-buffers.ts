/** How many buffers are kept for reuse. More writes than this are seldom under way at once. */
const SPARE_COUNT_MAX = 4;
/** Larger buffers are not kept for reuse, because they are rarely needed and would occupy their memory for ever. */
const SPARE_BYTES_MAX = 1_048_576;

/**
 * A small pool of buffers that successive writes reuse. V8 counts new buffers towards its next full garbage collection,
 * also if they are garbage a moment later. With large entries, these collections cost more than hashing and writing the
 * entries.
 */
export class SpareBuffers {
  readonly #spare: ArrayBuffer[] = [];

  /**
   * @param byteLength at least 1
   * @returns memory of at least this size, with any content
   */
  take(byteLength: number): ArrayBuffer {
    const spare = this.#spare.pop();
    if (spare !== undefined && spare.byteLength >= byteLength) return spare;
    // A new buffer is rounded up to a power of two, so that it also fits a later write that is slightly larger.
    return new ArrayBuffer(byteLength > SPARE_BYTES_MAX ? byteLength : 2 ** (32 - Math.clz32(byteLength - 1)));
  }

  /** Returns a buffer to the pool. The caller must not use it afterwards. */
  giveBack(buffer: ArrayBuffer): void {
    if (buffer.byteLength <= SPARE_BYTES_MAX && this.#spare.length < SPARE_COUNT_MAX) this.#spare.push(buffer);
  }
}
