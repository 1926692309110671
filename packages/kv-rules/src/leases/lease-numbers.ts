import { limits, type LeaseId } from "@aspenjs/kv";
import { assert, firstWhere } from "@aspenjs/runtime/internal";

/**
 * The numbers of all leases, in one ascending array. A free number is found by binary search: a few large transactions
 * with times to live take tens of thousands of numbers in a row, which a search one by one would visit each time.
 * Moving the numbers of 100,000 leases takes microseconds.
 */
export class LeaseNumbers {
  readonly #numbers: LeaseId[];

  constructor(leaseIds: Iterable<LeaseId>) {
    this.#numbers = [...leaseIds].sort((left, right) => left - right);
  }

  add(leaseId: LeaseId): void {
    const position = this.#positionOf(leaseId);
    assert(this.#numbers[position] !== leaseId, "a lease is added once");
    this.#numbers.splice(position, 0, leaseId);
  }

  delete(leaseId: LeaseId): void {
    const position = this.#positionOf(leaseId);
    assert(this.#numbers[position] === leaseId, "a lease that is deleted was there");
    this.#numbers.splice(position, 1);
  }

  /** The first `countMax` numbers above `after`. */
  above(after: LeaseId, countMax: number): readonly LeaseId[] {
    const position = firstWhere(this.#numbers, (number) => number > after);
    return this.#numbers.slice(position, position + countMax);
  }

  all(): readonly LeaseId[] {
    return this.#numbers;
  }

  /** The lowest free number from `first` on. After the largest number, the search continues at 1. */
  firstFree(first: LeaseId): LeaseId {
    const start = this.#positionOf(first);
    // Find the first gap: before it, each number exceeds `first` by exactly as much as its position exceeds `start`.
    const end = firstWhere(this.#numbers, (number, position) => position >= start && number - first > position - start);
    const free = first + (end - start);
    return free > limits.leaseIdMax ? this.firstFree(1) : free;
  }

  #positionOf(leaseId: LeaseId): number {
    return firstWhere(this.#numbers, (number) => number >= leaseId);
  }
}
