import { concatBytes, freeBytes } from "@aspenjs/runtime/internal";
import { BodyAssembly } from "../frames/body-assembly.ts";

const KEPT_BYTES_MIN = 4_096;

/** Joins the fragments of a chunk with one copy, and frees them then. */
export class ChunkAssembly {
  readonly #keep: (fragment: Uint8Array) => Uint8Array;
  readonly #kept: Uint8Array[] = [];
  /** From the first short fragment on, fragments share blocks: a buffer for each would take more memory than its bytes. */
  #rest: BodyAssembly | undefined;
  #byteLength = 0;

  /** @param keep gives a fragment memory of its own */
  constructor(keep: (fragment: Uint8Array) => Uint8Array) {
    this.#keep = keep;
  }

  get byteLength(): number {
    return this.#byteLength;
  }

  add(fragment: Uint8Array): void {
    this.#byteLength += fragment.byteLength;
    if (this.#rest === undefined && fragment.byteLength >= KEPT_BYTES_MIN) this.#kept.push(this.#keep(fragment));
    else (this.#rest ??= new BodyAssembly()).add(fragment);
  }

  /** The whole chunk. Called once, with the last fragment. */
  finish(last: Uint8Array): Uint8Array {
    const parts = [...this.#kept, ...(this.#rest === undefined ? [] : [this.#rest.body()]), this.#keep(last)];
    const chunk = concatBytes(parts);
    for (const part of parts) freeBytes(part);
    return chunk;
  }
}
