import { assert } from "@aspenjs/runtime/internal";

/** The budget of all peers together, of which one peer takes a part. */
interface SharedBudget {
  readonly budget: ByteBudget;
  /** Returns how many bytes this peer may take beyond the limit of the shared budget. */
  readonly reserveBytes: () => number;
}

/**
 * Counts the memory of received bytes against a limit. One budget covers all peers together. Each peer also has its
 * own, whose bytes count against the shared one too.
 */
export class ByteBudget {
  readonly #limit: () => number;
  readonly #shared: SharedBudget | undefined;
  usedBytes = 0;

  /**
   * @param bytesMax returns the limit. It is called at every `tryTake`, because a peer's limit changes when the peer
   * authenticates
   */
  constructor(bytesMax: () => number, shared?: SharedBudget) {
    this.#limit = bytesMax;
    this.#shared = shared;
  }

  /** The bound at this moment. */
  get bytesMax(): number {
    return this.#limit();
  }

  /**
   * Counts the bytes and returns `true` if they fit this budget and the shared one. Otherwise it counts nothing.
   * @param reserveBytes how far this call may exceed the limit
   */
  tryTake(byteLength: number, reserveBytes = 0): boolean {
    if (this.usedBytes + byteLength > this.#limit() + reserveBytes) return false;
    if (this.#shared?.budget.tryTake(byteLength, this.#shared.reserveBytes()) === false) return false;
    this.usedBytes += byteLength;
    return true;
  }

  giveBack(byteLength: number): void {
    this.usedBytes -= byteLength;
    this.#shared?.budget.giveBack(byteLength);
    assert(this.usedBytes >= 0, "no more bytes are given back than were taken");
  }
}
