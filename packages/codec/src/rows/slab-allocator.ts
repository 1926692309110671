/** An allocation larger than this fraction of a slab gets an `ArrayBuffer` of its own. */
const SLAB_SHARE_MAX = 1 / 2;

/**
 * Allocates short rows from shared slabs, because a separate `ArrayBuffer` costs more than a short row itself. A slab
 * stays in memory as long as any of its rows, so its size bounds the memory that one row can retain.
 */
export class SlabAllocator {
  readonly #slabBytes: number;
  #slab = new ArrayBuffer(0);
  #taken = 0;

  constructor(slabBytes: number) {
    this.#slabBytes = slabBytes;
  }

  /** Returns unused memory of this length, filled with zeros. */
  take(byteLength: number): Uint8Array<ArrayBuffer> {
    if (byteLength > this.#slabBytes * SLAB_SHARE_MAX) return new Uint8Array(byteLength);
    if (this.#taken + byteLength > this.#slab.byteLength) {
      this.#slab = new ArrayBuffer(this.#slabBytes);
      this.#taken = 0;
    }
    const bytes = new Uint8Array(this.#slab, this.#taken, byteLength);
    this.#taken += byteLength;
    return bytes;
  }
}
