import { assert, invalidArgument, isBytes } from "@aspenjs/runtime/internal";
import { type Blake3, GROUP_BYTES, HASH_BYTES, PAIR_BYTES } from "../blake3/blake3.ts";
import { outboardBytesOf } from "./geometry.ts";
import { hashSpan, joinSpans, SPAN_BYTES, SPAN_GROUPS, type HashedSpan } from "./span.ts";

export interface HashedContent {
  readonly hash: Uint8Array;
  readonly byteLength: number;
  /** The hash tree of the content. It is empty for content of at most 16 KiB, which is a single leaf. */
  readonly outboard: Uint8Array;
}

/** Hashes content that arrives in pieces of any size. */
export class BlobHasher {
  readonly #blake3: Blake3;
  readonly #spans: HashedSpan[] = [];
  readonly #values = new Uint8Array(SPAN_GROUPS * HASH_BYTES);
  #valueCount = 0;
  /** Buffers the last bytes of the content, up to one group (16 KiB), which have not been hashed yet. */
  readonly #rest = new Uint8Array(GROUP_BYTES);
  #restBytes = 0;
  #byteLength = 0;

  constructor(blake3: Blake3) {
    this.#blake3 = blake3;
  }

  update(bytes: Uint8Array): void {
    if (!isBytes(bytes)) throw invalidArgument("bytes", "a Uint8Array", bytes);
    let offset = 0;
    while (offset < bytes.byteLength) {
      // A full group is hashed only once more bytes follow, because an only group must be hashed as the root instead.
      if (this.#restBytes === GROUP_BYTES) this.#takeGroups(this.#rest);
      const waiting = bytes.byteLength - offset;
      if (this.#restBytes === 0 && waiting > GROUP_BYTES) {
        const room = SPAN_BYTES - this.#valueCount * GROUP_BYTES;
        const whole = Math.min(room, Math.floor((waiting - 1) / GROUP_BYTES) * GROUP_BYTES);
        this.#takeGroups(bytes.subarray(offset, offset + whole));
        offset += whole;
        continue;
      }
      const count = Math.min(GROUP_BYTES - this.#restBytes, waiting);
      this.#rest.set(bytes.subarray(offset, offset + count), this.#restBytes);
      this.#restBytes += count;
      offset += count;
    }
    this.#byteLength += bytes.byteLength;
  }

  /** Returns the hash and the hash tree of the content, and resets the hasher for the next content. */
  finish(): HashedContent {
    const hashed = this.#hashRest();
    this.#spans.length = 0;
    this.#restBytes = 0;
    this.#byteLength = 0;
    return hashed;
  }

  #hashRest(): HashedContent {
    const rest = this.#rest.subarray(0, this.#restBytes);
    const byteLength = this.#byteLength;
    if (byteLength <= GROUP_BYTES) {
      return { hash: this.#blake3.rootOfGroup(rest), byteLength, outboard: new Uint8Array(0) };
    }
    this.#takeGroups(rest);
    if (this.#valueCount > 0) this.#endSpan();
    const outboard = new Uint8Array(outboardBytesOf(byteLength));
    const hash = joinSpans(this.#blake3, byteLength, this.#spans, {
      onPair: (pairIndex, pair) => outboard.set(pair, pairIndex * PAIR_BYTES),
      onSpan: (span, pairIndex) => outboard.set(this.#spans[span]?.pairs ?? [], pairIndex * PAIR_BYTES),
    });
    return { hash, byteLength, outboard };
  }

  /** Hashes the next groups (16 KiB blocks). The bytes must be whole groups, unless they are the end of the content. */
  #takeGroups(bytes: Uint8Array): void {
    const firstGroup = this.#spans.length * SPAN_GROUPS + this.#valueCount;
    const values = this.#blake3.groupValues(bytes, firstGroup);
    assert(this.#valueCount * HASH_BYTES + values.byteLength <= this.#values.byteLength, "the groups fit the span");
    this.#values.set(values, this.#valueCount * HASH_BYTES);
    this.#valueCount += values.byteLength / HASH_BYTES;
    this.#restBytes = 0;
    if (this.#valueCount === SPAN_GROUPS) this.#endSpan();
  }

  #endSpan(): void {
    this.#spans.push(hashSpan(this.#blake3, this.#values.subarray(0, this.#valueCount * HASH_BYTES)));
    this.#valueCount = 0;
  }
}
