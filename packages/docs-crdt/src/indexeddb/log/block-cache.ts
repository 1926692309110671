import type { Block } from "./block.ts";

/** A least-recently-used cache of blocks, limited by their total size. */
export class BlockCache {
  readonly #bytesMax: number;
  /** The cached blocks by name. The least recently used block comes first. */
  readonly #blocks = new Map<string, Block>();
  #byteLength = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  has(name: string): boolean {
    return this.#blocks.has(name);
  }

  get(name: string): Block | undefined {
    const block = this.#blocks.get(name);
    if (block === undefined) return undefined;
    this.#blocks.delete(name);
    this.#blocks.set(name, block);
    return block;
  }

  set(name: string, block: Block): void {
    this.delete(name);
    this.#blocks.set(name, block);
    this.#byteLength += block.byteLength;
    for (const oldest of this.#blocks.keys()) {
      if (this.#byteLength <= this.#bytesMax) break;
      this.delete(oldest);
    }
  }

  delete(name: string): void {
    this.#byteLength -= this.#blocks.get(name)?.byteLength ?? 0;
    this.#blocks.delete(name);
  }
}
