import { assert } from "@aspenjs/runtime/internal";

/** The budget of all peers together, of which one peer takes a part. */
interface SharedBudget {
  readonly budget: ByteBudget;
  /** What this peer may take beyond the bound of the others. */
  readonly reserveBytes: () => number;
}

/** Counts received bytes against a bound: those of all peers together, or those of one peer as a part of them. */
export class ByteBudget {
  readonly #bytesMax: () => number;
  readonly #shared: SharedBudget | undefined;
  #usedBytes = 0;

  /** @param bytesMax is called at every `tryTake`, because a peer's bound changes when it authenticates */
  constructor(bytesMax: () => number, shared?: SharedBudget) {
    this.#bytesMax = bytesMax;
    this.#shared = shared;
  }

  /** The bound at this moment. */
  get bytesMax(): number {
    return this.#bytesMax();
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** @param reserveBytes may be taken beyond the bound */
  tryTake(byteLength: number, reserveBytes = 0): boolean {
    if (this.#usedBytes + byteLength > this.#bytesMax() + reserveBytes) return false;
    if (this.#shared?.budget.tryTake(byteLength, this.#shared.reserveBytes()) === false) return false;
    this.#usedBytes += byteLength;
    return true;
  }

  giveBack(byteLength: number): void {
    this.#usedBytes -= byteLength;
    this.#shared?.budget.giveBack(byteLength);
    assert(this.#usedBytes >= 0, "no more bytes are given back than were taken");
  }
}
