import { concatBytes } from "@aspenjs/runtime/internal";

const BLOCK_BYTES_MIN = 4_096;
const BLOCK_BYTES_MAX = 1_048_576;
const NO_BYTES = new Uint8Array(0);

/**
 * Joins the fragments of a body. Until it is complete, they are in blocks, which are at most about twice as large as the bytes
 * received. A single buffer that grows would move a large body several times.
 */
export class BodyAssembly {
  readonly #full: Uint8Array[] = [];
  #block: Uint8Array = NO_BYTES;
  #blockBytes = 0;
  #byteLength = 0;

  get byteLength(): number {
    return this.#byteLength;
  }

  /** @param keep gives a fragment memory that lasts; it is used for long ones, which are then not copied again */
  add(fragment: Uint8Array, keep?: (fragment: Uint8Array) => Uint8Array): void {
    const isBlockFull = this.#blockBytes === this.#block.byteLength;
    if (keep !== undefined && isBlockFull && fragment.byteLength >= BLOCK_BYTES_MIN) {
      if (this.#blockBytes > 0) this.#full.push(this.#block);
      this.#block = keep(fragment);
      this.#blockBytes = fragment.byteLength;
      this.#byteLength += fragment.byteLength;
      return;
    }
    const fitting = fragment.subarray(0, this.#block.byteLength - this.#blockBytes);
    this.#append(fitting);
    if (fitting.byteLength === fragment.byteLength) return;
    const rest = fragment.subarray(fitting.byteLength);
    if (this.#blockBytes > 0) this.#full.push(this.#block);
    const likely = Math.min(Math.max(this.#byteLength, BLOCK_BYTES_MIN), BLOCK_BYTES_MAX);
    this.#block = new Uint8Array(Math.max(rest.byteLength, likely));
    this.#blockBytes = 0;
    this.#append(rest);
  }

  /** The whole body. Called once, at the end. */
  body(): Uint8Array {
    const last = this.#block.subarray(0, this.#blockBytes);
    if (this.#full.length === 0) return last;
    const body = concatBytes([...this.#full, last]);
    this.#full.length = 0;
    return body;
  }

  #append(bytes: Uint8Array): void {
    this.#block.set(bytes, this.#blockBytes);
    this.#blockBytes += bytes.byteLength;
    this.#byteLength += bytes.byteLength;
  }
}

/** A copy with memory of its own. `slice` does not do: that of a `Buffer`, which libp2p delivers, shares the memory. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}
