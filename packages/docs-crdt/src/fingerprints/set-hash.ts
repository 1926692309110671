/**
 * A hash of a set: LtHash with 1,024 lanes of 16 bits (Bellare and Micciancio 1997; Lewi, Kim, Maykov, Weis 2019). It
 * is the sum of one pseudorandom vector for each element, so elements can be added and removed in any order. No other
 * set with the same sum can be found (DX1 of SPEC.md), whereas the sum or the XOR of short hashes can be forged.
 */
import { assert } from "@aspenjs/runtime/internal";
import { shake128 } from "@aspenjs/runtime/internal/crypto";

const LANES = 1_024;
export const SET_HASH_BYTES = LANES * 2;

export class SetHash {
  readonly #lanes: Uint16Array;
  /** The sum as bytes. This is a view of the lanes, so it changes with them. */
  readonly bytes: Uint8Array;

  private constructor(lanes: Uint16Array) {
    this.#lanes = lanes;
    this.bytes = new Uint8Array(lanes.buffer, lanes.byteOffset, lanes.byteLength);
  }

  static ofNothing(): SetHash {
    return new SetHash(new Uint16Array(LANES));
  }

  static ofElement(element: Uint8Array): SetHash {
    const { buffer, byteOffset } = shake128(element, SET_HASH_BYTES);
    assert(byteOffset % 2 === 0, "the bytes of a hash have memory of their own");
    return new SetHash(new Uint16Array(buffer, byteOffset, LANES));
  }

  static of(bytes: Uint8Array): SetHash {
    const set = SetHash.ofNothing();
    set.bytes.set(bytes);
    return set;
  }

  clear(): void {
    this.#lanes.fill(0);
  }

  /** Adds another sum to this one, lane by lane. Each lane wraps at 2^16, without a carry into the next. */
  add(other: SetHash): void {
    const target = this.#lanes;
    const lanes = other.#lanes;
    for (let lane = 0; lane < LANES; lane += 1) target[lane] = (target[lane] ?? 0) + (lanes[lane] ?? 0);
  }

  subtract(other: SetHash): void {
    const target = this.#lanes;
    const lanes = other.#lanes;
    for (let lane = 0; lane < LANES; lane += 1) target[lane] = (target[lane] ?? 0) - (lanes[lane] ?? 0);
  }
}
