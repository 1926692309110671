import { concatBytes, freeBytes } from "@aspenjs/runtime/internal";

const BLOCK_BYTES_MIN = 4_096;
const BLOCK_BYTES_MAX = 1_048_576;
const NO_BYTES = new Uint8Array(0);

/**
 * Joins the fragments of a body with one copy, and frees them then. Short fragments share blocks, which are at most about twice
 * as large as their bytes: a buffer for each would take more memory than its bytes.
 */
export class BodyAssembly {
  readonly #parts: Uint8Array[] = [];
  #block: Uint8Array = NO_BYTES;
  #blockBytes = 0;
  /** The total size of the fragments that were copied into blocks. */
  #copiedBytes = 0;
  #byteLength = 0;

  get byteLength(): number {
    return this.#byteLength;
  }

  /** @param keep gives a fragment memory of its own; it is used for long ones */
  add(fragment: Uint8Array, keep: (fragment: Uint8Array) => Uint8Array): void {
    const { byteLength } = fragment;
    this.#byteLength += byteLength;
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

  /** The whole body. Called once, at the end. */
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

  /** The rest of the block stays for later fragments. */
  #endPart(): void {
    if (this.#blockBytes > 0) this.#parts.push(this.#block.subarray(0, this.#blockBytes));
    this.#block = this.#block.subarray(this.#blockBytes);
    this.#blockBytes = 0;
  }
}

/** A copy with memory of its own. `slice` does not do: that of a `Buffer`, which libp2p delivers, shares the memory. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}
