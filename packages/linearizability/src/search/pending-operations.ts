import { assert, at } from "../assert.ts";
import { outputOf } from "../history/operation.ts";
import type { RankedHistory } from "../history/ranked-history.ts";
import type { Model } from "../model.ts";
import { OperationSet } from "./operation-set.ts";

/**
 * A group of pending operations with the same effect, in the order of their calls. The search uses them in this order
 * (HS4).
 */
interface EqualOperations {
  readonly numbers: readonly number[];
  usedCount: number;
}

/**
 * Tracks which pending operations (those without an answer) are in the order, and finds others that could help to
 * continue it.
 */
export class PendingOperations<State, Input, Output> {
  readonly used: OperationSet;
  readonly #model: Model<State, Input, Output>;
  readonly #history: RankedHistory<Input, Output>;
  readonly #groups: readonly EqualOperations[];
  readonly #groupByNumber = new Map<number, EqualOperations>();
  readonly #influences = new Map<number, readonly EqualOperations[]>();
  #questionCount = 0;

  constructor(model: Model<State, Input, Output>, history: RankedHistory<Input, Output>) {
    const { operations, completedCount } = history;
    this.#model = model;
    this.#history = history;
    this.used = new OperationSet(operations.length - completedCount);
    const pending = operations.map((_, number) => number).slice(completedCount);
    const byKey = Map.groupBy(pending, (number) => model.inputKey?.(at(operations, number).input) ?? number);
    this.#groups = [...byKey.values()].map((numbers) => ({ numbers, usedCount: 0 }));
    for (const group of this.#groups) for (const number of group.numbers) this.#groupByNumber.set(number, group);
  }

  /** How many times `Model.mayMatter` was called, which counts towards the search's step limit. */
  get questionCount(): number {
    return this.#questionCount;
  }

  use(number: number): void {
    this.used.toggle(number - this.#history.completedCount);
    this.#groupOf(number).usedCount += 1;
  }

  giveBack(number: number): void {
    this.used.toggle(number - this.#history.completedCount);
    this.#groupOf(number).usedCount -= 1;
  }

  /**
   * Returns the pending operations that are worth trying next. From each group of equal operations it takes the next
   * unused one, if that was called by `callRankMax` and may influence one of the targets, directly or through other
   * pending operations. That target must also depend on all of `run`, the pending operations just placed (HS3).
   */
  useful(targets: readonly number[], callRankMax: number, run: readonly number[]): readonly number[] {
    if (this.#groups.length === 0) return [];
    const inRun = new Set(run.map((number) => this.#groupOf(number)));
    const found = new Set<number>();
    for (const target of targets) {
      const influencing = this.#influencing(
        target,
        (group) => inRun.has(group) || this.#nextOf(group, callRankMax) !== undefined,
      );
      if (![...inRun].every((group) => influencing.has(group))) continue;
      for (const group of influencing) {
        const next = this.#nextOf(group, callRankMax);
        if (next !== undefined) found.add(next);
      }
    }
    return [...found].toSorted((left, right) => left - right);
  }

  /** Whether an unused pending operation that was called by the time `callRankMax` may influence this operation. */
  mayInfluence(number: number, callRankMax: number): boolean {
    return this.#influencesOn(number).some((group) => this.#nextOf(group, callRankMax) !== undefined);
  }

  #nextOf({ numbers, usedCount }: EqualOperations, callRankMax: number): number | undefined {
    const next = numbers[usedCount];
    return next !== undefined && at(this.#history.callRanks, next) <= callRankMax ? next : undefined;
  }

  /** The transitive closure of `#influencesOn` over the available groups. */
  #influencing(target: number, isAvailable: (group: EqualOperations) => boolean): ReadonlySet<EqualOperations> {
    const found = new Set<EqualOperations>();
    const open = [target];
    for (let number = open.pop(); number !== undefined; number = open.pop()) {
      for (const group of this.#influencesOn(number)) {
        if (found.has(group) || !isAvailable(group)) continue;
        found.add(group);
        open.push(at(group.numbers, 0));
      }
    }
    return found;
  }

  #influencesOn(number: number): readonly EqualOperations[] {
    if (this.#model.mayMatter === undefined) return this.#groups;
    const known = this.#influences.get(number);
    if (known !== undefined) return known;
    const influences = this.#groups.filter(({ numbers }) => this.#mayMatter(at(numbers, 0), number));
    this.#influences.set(number, influences);
    return influences;
  }

  #mayMatter(effect: number, number: number): boolean {
    this.#questionCount += 1;
    const { operations } = this.#history;
    const operation = at(operations, number);
    return this.#model.mayMatter?.(at(operations, effect).input, operation.input, outputOf(operation)) !== false;
  }

  #groupOf(number: number): EqualOperations {
    const group = this.#groupByNumber.get(number);
    assert(group !== undefined, "the operation is pending");
    return group;
  }
}
