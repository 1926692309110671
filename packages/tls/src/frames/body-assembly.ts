import { concatBytes, freeBytes } from "@aspenjs/runtime/internal";

const BLOCK_BYTES_MIN = 4_096;
const BLOCK_BYTES_MAX = 1_048_576;
const NO_BYTES = new Uint8Array(0);

/**
 * Collects the fragments of a body, joins them in one copy at the end, and then frees them. Short fragments are packed
 * into shared blocks, because the overhead of a buffer for each would exceed its bytes. The blocks take at most about
 * twice the memory of the bytes in them.
 */
export class BodyAssembly {
  readonly #parts: Uint8Array[] = [];
  #block: Uint8Array = NO_BYTES;
  #blockBytes = 0;
  /** The total size of the fragments that were copied into blocks. */
  #copiedBytes = 0;
  byteLength = 0;

  /**
   * Adds the next fragment of the body.
   * @param keep returns the fragment in memory that stays valid after this call; only long fragments are passed to it
   */
  add(fragment: Uint8Array, keep: (fragment: Uint8Array) => Uint8Array): void {
    const { byteLength } = fragment;
    this.byteLength += byteLength;
    if (byteLength >= BLOCK_BYTES_MIN) {
      this.#endPart();
      this.#parts.push(keep(fragment));
      return;
    }
    const fitting = fragment.subarray(0, this.#block.byteLength - this.#blockBytes);
    this.#append(fitting);
    if (fitting.byteLength === byteLength) return;
    this.#endPart();
    this.#block = new Uint8Array(Math.min(Math.max(this.#copiedBytes, BLOCK_BYTES_MIN), BLOCK_BYTES_MAX));
    this.#append(fragment.subarray(fitting.byteLength));
  }

  /** Joins the fragments and returns the whole body. Call it only once, after the last fragment. */
  body(): Uint8Array {
    this.#endPart();
    const parts = this.#parts.splice(0);
    const body = concatBytes(parts);
    for (const part of parts) freeBytes(part);
    return body;
  }

  #append(bytes: Uint8Array): void {
    this.#block.set(bytes, this.#blockBytes);
    this.#blockBytes += bytes.byteLength;
    this.#copiedBytes += bytes.byteLength;
  }

  /** Moves the filled part of the current block to `parts`. The rest of the block stays for later fragments. */
  #endPart(): void {
    if (this.#blockBytes > 0) this.#parts.push(this.#block.subarray(0, this.#blockBytes));
    this.#block = this.#block.subarray(this.#blockBytes);
    this.#blockBytes = 0;
  }
}

/**
 * Copies the bytes into new memory. `slice` is not enough, because libp2p delivers `Buffer`s, and `Buffer.slice` shares
 * the memory.
 */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}
