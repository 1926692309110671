/**
 * LtHash with 1,024 lanes of 16 bits (Bellare and Micciancio 1997; Lewi, Kim, Maykov, Weis 2019): the sum of one random
 * vector for each element. Elements are added and removed in any order, and no other set with the same sum can be found.
 * Sums of short hashes, and their XOR, can be forged: DX1 of SPEC.md.
 */
import { assert } from "@aspenjs/runtime/internal";
import { shake128 } from "@aspenjs/runtime/internal/crypto";

const LANES = 1_024;
export const SET_HASH_BYTES = LANES * 2;

export class SetHash {
  readonly #lanes: Uint16Array;
  /** Shares the memory of the sum. */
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

  /** Each lane wraps at 2^16 on its own. */
  add(other: SetHash): void {
    const [target, lanes] = [this.#lanes, other.#lanes];
    for (let lane = 0; lane < LANES; lane += 1) target[lane] = (target[lane] ?? 0) + (lanes[lane] ?? 0);
  }

  subtract(other: SetHash): void {
    const [target, lanes] = [this.#lanes, other.#lanes];
    for (let lane = 0; lane < LANES; lane += 1) target[lane] = (target[lane] ?? 0) - (lanes[lane] ?? 0);
  }
}
