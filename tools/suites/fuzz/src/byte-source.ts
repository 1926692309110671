import { textOf } from "./text-bytes.ts";

/**
 * Builds typed values from arbitrary bytes, for fuzzing functions that take values. Each method consumes some bytes.
 * When none are left, the methods return their smallest results.
 */
export class ByteSource {
  readonly #bytes: Uint8Array;
  #next = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get remaining(): number {
    return this.#bytes.byteLength - this.#next;
  }

  byte(): number {
    const byte = this.#bytes[this.#next] ?? 0;
    this.#next = Math.min(this.#bytes.byteLength, this.#next + 1);
    return byte;
  }

  isSet(): boolean {
    return this.byte() % 2 === 1;
  }

  pick<Choice>(choices: readonly [Choice, ...Choice[]]): Choice {
    return choices[this.byte() % choices.length] ?? choices[0];
  }

  /** Mostly small numbers, and the limits at which checks of numbers tend to fail. */
  number(): number {
    const byte = this.byte();
    const edges = [-1, 0.5, Number.NaN, Infinity, -0, 2 ** 31, 2 ** 53 - 1, 2 ** 53];
    if (byte < 200) return byte;
    return byte < 208 ? (edges[byte - 200] ?? 0) : (byte - 208) * 256 + this.byte();
  }

  bytes(): Uint8Array {
    const byteLength = this.#byteLength();
    const start = this.#next;
    this.#next = Math.min(this.#bytes.byteLength, start + byteLength);
    return this.#bytes.slice(start, this.#next);
  }

  text(): string {
    return textOf(this.bytes());
  }

  list<Item>(readItem: (source: ByteSource) => Item): Item[] {
    const length = this.byte() % 8;
    return Array.from({ length }, () => readItem(this));
  }

  /**
   * Reads a length. A first byte below 128 is the length. Otherwise a second byte follows, for lengths up to 32,767.
   */
  #byteLength(): number {
    const first = this.byte();
    return first < 128 ? first : (first - 128) * 256 + this.byte();
  }
}
