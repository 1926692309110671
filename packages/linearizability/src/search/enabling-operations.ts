import { at } from "../assert.ts";
import { outputOf } from "../history/operation.ts";
import type { RankedHistory } from "../history/ranked-history.ts";
import type { Model } from "../model.ts";
import type { OperationSet } from "./operation-set.ts";

/**
 * When the current state refuses an operation's answer, this class finds the completed operations that could still
 * change the state so that the answer becomes true. It asks `Model.mayMatter` about a pair of operations only when that
 * is first needed, and caches the result.
 */
export class EnablingOperations<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #history: RankedHistory<Input, Output>;
  readonly #concurrent = new Map<number, readonly number[]>();
  readonly #concurrentOrEarlier = new Map<number, readonly number[]>();
  /**
   * For each operation, the latest return among it and all operations called before it. This bounds how far back the
   * search for overlapping operations must look.
   */
  readonly #latestReturns: Int32Array;
  #questionCount = 0;

  constructor(model: Model<State, Input, Output>, history: RankedHistory<Input, Output>) {
    this.#model = model;
    this.#history = history;
    let latest = -1;
    this.#latestReturns = history.returnRanks.map((rank) => {
      latest = Math.max(latest, rank);
      return latest;
    });
  }

  /** How many times `Model.mayMatter` was called, which counts towards the search's step limit. */
  get questionCount(): number {
    return this.#questionCount;
  }

  /**
   * Whether an operation that is not in the order yet could make this operation's answer true. This variant is for an
   * operation that may come next, so only overlapping operations can help: earlier ones are in the order already, and
   * later ones must come after it.
   */
  mayEnable(number: number, placed: OperationSet): boolean {
    if (this.#model.mayMatter === undefined) return true;
    return this.#concurrentWith(number).some((enabler) => !placed.has(enabler));
  }

  /**
   * Like `mayEnable`, for an operation that cannot come next yet. Earlier operations that are not in the order can then
   * help as well.
   */
  mayEnableLater(number: number, placed: OperationSet): boolean {
    if (this.#model.mayMatter === undefined) return true;
    return this.#concurrentWithOrBefore(number).some((enabler) => !placed.has(enabler));
  }

  #concurrentWithOrBefore(number: number): readonly number[] {
    const known = this.#concurrentOrEarlier.get(number);
    if (known !== undefined) return known;
    const { completedCount, callRanks, returnRanks } = this.#history;
    const enablers: number[] = [];
    for (let other = 0; other < completedCount && at(callRanks, other) < at(returnRanks, number); other += 1) {
      if (other !== number && this.#mayMatter(other, number)) enablers.push(other);
    }
    this.#concurrentOrEarlier.set(number, enablers);
    return enablers;
  }

  #concurrentWith(number: number): readonly number[] {
    const known = this.#concurrent.get(number);
    if (known !== undefined) return known;
    const enablers = this.#overlapping(number).filter((other) => this.#mayMatter(other, number));
    this.#concurrent.set(number, enablers);
    return enablers;
  }

  #overlapping(number: number): number[] {
    const { completedCount, callRanks, returnRanks } = this.#history;
    const overlapping: number[] = [];
    for (let before = number - 1; before >= 0 && at(this.#latestReturns, before) > at(callRanks, number); before -= 1) {
      if (at(returnRanks, before) > at(callRanks, number)) overlapping.push(before);
    }
    for (let after = number + 1; after < completedCount && at(callRanks, after) < at(returnRanks, number); after += 1) {
      overlapping.push(after);
    }
    return overlapping;
  }

  #mayMatter(effect: number, number: number): boolean {
    this.#questionCount += 1;
    const { operations } = this.#history;
    const operation = at(operations, number);
    return this.#model.mayMatter?.(at(operations, effect).input, operation.input, outputOf(operation)) !== false;
  }
}
