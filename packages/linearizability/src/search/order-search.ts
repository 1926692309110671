/**
 * Searches for a linearization of one independent part of a history: an order of its operations that the model accepts.
 * There are far too many orders to try them all. So the search goes depth first over the operations that may come next
 * (Wing and Gong 1993), and remembers each configuration (the placed operations and the resulting state) that it has
 * entered (Lowe 2017). Completed operations have an answer, pending ones do not. A run is a sequence of pending
 * operations at the end of the order. These rules skip branches without changing the verdict:
 *
 * HS1  A read (`Model.isRead`) that the state accepts is placed at once and no other branch is tried: every
 *      continuation without it also works after it.
 * HS2  Each operation of a run must matter to the operation that follows the run. If leaving it out, or moving it
 *      behind that operation, leads to the same state, the branch is skipped, because the other one is tried as well.
 *      So a pending write is placed only where an answer shows its effect.
 * HS3  A run is started or extended only if some operation that may come next depends on all of it, by
 *      `Model.mayMatter`, directly or through other operations of the run.
 * HS4  Of pending operations that do the same, the one called first is used first.
 * HS5  A configuration is entered once, and not at all if it only has more pending operations than one entered before.
 * HS6  A branch ends where an answer is refused and, by `mayMatter` and `isLost`, nothing that is left can make it
 *      true.
 * HS7  HS6 can hold long before the operation may come next. The operations that ended earlier branches are therefore
 *      checked first, ahead of their time.
 */
import { assert, at } from "../assert.ts";
import { outputOf } from "../history/operation.ts";
import type { RankedHistory } from "../history/ranked-history.ts";
import { refused, type Model, type Refused, type StateKey } from "../model.ts";
import { EnablingOperations } from "./enabling-operations.ts";
import { EventList } from "./event-list.ts";
import { OperationSet } from "./operation-set.ts";
import { PendingOperations } from "./pending-operations.ts";
import { VisitedConfigurations } from "./visited-configurations.ts";

const ROOT = -1;
/**
 * How many operations at the end of a run of pending operations are tested for being needless (HS2). A lower number may
 * make the search slower, but changes no verdict.
 */
const RUN_TESTED_MAX = 4;
/**
 * How many of the operations that ended earlier branches are remembered, to be checked first (HS7). A lower number may
 * make the search slower, but changes no verdict.
 */
const BLOCKERS_MAX = 8;

export interface SearchLimits {
  readonly stepsMax: number;
  readonly configurationsMax: number;
}

/** Orders are lists of operation numbers. `steps` counts how often the model was called. */
export type SearchResult =
  | { readonly kind: "linearizable"; readonly order: readonly number[]; readonly steps: number }
  | {
      readonly kind: "violation";
      /** The order with the most completed operations that the search found. */
      readonly longestOrder: readonly number[];
      /**
       * The number of the operation with the latest return that the search looked at. The history up to that return is
       * already not linearizable.
       */
      readonly lastReturn: number;
      readonly steps: number;
    }
  | { readonly kind: "undecided"; readonly limit: keyof SearchLimits; readonly steps: number };

interface Choice<State> {
  readonly number: number;
  readonly state: State;
  readonly stateId: number;
}

interface Node<State> extends Choice<State> {
  /** How many pending operations (those without an answer) are at the end of the order up to this node. */
  readonly runLength: number;
  readonly completedCount: number;
  readonly lastPlaced: number;
  choices: readonly Choice<State>[];
  nextChoice: number;
  arePendingTried: boolean;
}

export class OrderSearch<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #history: RankedHistory<Input, Output>;
  readonly #limits: SearchLimits;
  readonly #events: EventList;
  readonly #completed: OperationSet;
  readonly #pending: PendingOperations<State, Input, Output>;
  readonly #enabling: EnablingOperations<State, Input, Output>;
  readonly #isRead: readonly boolean[];
  readonly #visited = new VisitedConfigurations();
  readonly #stateIds = new Map<StateKey, number>();
  readonly #nodes: Node<State>[] = [];
  readonly #candidates: number[] = [];
  /**
   * The operations whose answers ended earlier branches, the latest first. They are checked first in new branches
   * (HS7).
   */
  #blockers: readonly number[] = [];
  #longestOrder: readonly number[] = [];
  #longestCount = 0;
  #lastReturn = 0;
  #lastReturnRank = -1;
  #steps = 0;

  constructor(model: Model<State, Input, Output>, history: RankedHistory<Input, Output>, limits: SearchLimits) {
    this.#model = model;
    this.#history = history;
    this.#limits = limits;
    this.#events = new EventList(history);
    this.#completed = new OperationSet(history.completedCount);
    this.#pending = new PendingOperations(model, history);
    this.#enabling = new EnablingOperations(model, history);
    this.#isRead = history.operations.map((operation) => model.isRead?.(operation.input, outputOf(operation)) === true);
  }

  /** Runs the search. It may be called only once. */
  search(): SearchResult {
    assert(this.#nodes.length === 0, "a search runs once");
    const { initialState } = this.#model;
    this.#open({ number: ROOT, state: initialState, stateId: this.#stateIdOf(initialState) });
    for (;;) {
      if (this.#top.completedCount === this.#history.completedCount) {
        return { kind: "linearizable", order: this.#order(), steps: this.#stepCount };
      }
      const limit = this.#limitReached();
      if (limit !== undefined) return { kind: "undecided", limit, steps: this.#stepCount };
      const choice = this.#placeNext();
      if (choice !== undefined) {
        this.#open(choice);
        continue;
      }
      this.#close();
      if (this.#nodes.length > 0) continue;
      return {
        kind: "violation",
        longestOrder: this.#longestOrder,
        lastReturn: this.#lastReturn,
        steps: this.#stepCount,
      };
    }
  }

  get #stepCount(): number {
    return this.#steps + this.#pending.questionCount + this.#enabling.questionCount;
  }

  get #top(): Node<State> {
    return at(this.#nodes, this.#nodes.length - 1);
  }

  #limitReached(): keyof SearchLimits | undefined {
    if (this.#stepCount >= this.#limits.stepsMax) return "stepsMax";
    return this.#visited.count >= this.#limits.configurationsMax ? "configurationsMax" : undefined;
  }

  /** Places the next operation that leads to a new configuration. */
  #placeNext(): Choice<State> | undefined {
    const node = this.#top;
    for (;;) {
      while (node.nextChoice < node.choices.length) {
        const choice = at(node.choices, node.nextChoice);
        node.nextChoice += 1;
        if (this.#place(choice, node)) return choice;
      }
      if (node.arePendingTried) return undefined;
      node.arePendingTried = true;
      node.choices = this.#pendingChoices(node);
      node.nextChoice = 0;
    }
  }

  #open(choice: Choice<State>): void {
    const parent = this.#nodes.at(-1);
    const isCompleted = choice.number < this.#history.completedCount;
    const node: Node<State> = {
      ...choice,
      runLength: parent === undefined || isCompleted ? 0 : parent.runLength + 1,
      completedCount: parent === undefined ? 0 : parent.completedCount + (isCompleted ? 1 : 0),
      lastPlaced: parent === undefined ? 0 : Math.max(parent.lastPlaced, isCompleted ? choice.number : 0),
      choices: [],
      nextChoice: 0,
      arePendingTried: false,
    };
    this.#nodes.push(node);
    if (node.completedCount < this.#history.completedCount) this.#findChoices(node);
  }

  #close(): void {
    const node = this.#top;
    if (node.completedCount > this.#longestCount || this.#longestOrder.length === 0) {
      this.#longestCount = node.completedCount;
      this.#longestOrder = this.#order();
    }
    this.#nodes.pop();
    if (node.number !== ROOT) this.#remove(node.number);
  }

  #order(): number[] {
    return this.#nodes.slice(1).map(({ number }) => number);
  }

  /**
   * Appends an operation to the order, unless the search has already entered an equivalent configuration (HS5).
   * @returns false, with nothing placed, if the configuration was covered before
   */
  #place({ number, stateId }: Choice<State>, { completedCount, lastPlaced }: Node<State>): boolean {
    const isCompleted = number < this.#history.completedCount;
    if (isCompleted) {
      this.#events.take(number);
      this.#completed.toggle(number);
      if (completedCount + 1 === this.#history.completedCount) return true;
    } else {
      this.#pending.use(number);
    }
    const isNew = this.#visited.enter({
      completed: this.#completed,
      pending: this.#pending.used,
      stateId,
      firstOpen: this.#events.first,
      lastPlaced: isCompleted ? Math.max(lastPlaced, number) : lastPlaced,
    });
    if (!isNew) this.#remove(number);
    return isNew;
  }

  #remove(number: number): void {
    if (number >= this.#history.completedCount) {
      this.#pending.giveBack(number);
      return;
    }
    this.#events.putBack(number);
    this.#completed.toggle(number);
  }

  #noteReturn(number: number): void {
    const rank = at(this.#history.returnRanks, number);
    if (rank <= this.#lastReturnRank) return;
    this.#lastReturn = number;
    this.#lastReturnRank = rank;
  }

  /**
   * Whether the remaining operations could still make this refused answer true. If not, the branch can end (HS6), even
   * before the operation may come next (HS7).
   */
  #mayComeTrue(state: State, number: number, isNext: boolean): boolean {
    const { input, outcome } = at(this.#history.operations, number);
    if (outcome.kind === "returned" && this.#model.isLost?.(state, input, outcome.output) === true) return false;
    const isEnabled = isNext
      ? this.#enabling.mayEnable(number, this.#completed)
      : this.#enabling.mayEnableLater(number, this.#completed);
    return isEnabled || this.#pending.mayInfluence(number, at(this.#history.returnRanks, number));
  }

  /** Looks among the operations that ended earlier branches for one whose answer can no longer come true (HS7). */
  #blockerAhead(state: State): number | undefined {
    return this.#blockers.find((number) => {
      if (this.#completed.has(number) || this.#step(state, number) !== refused) return false;
      return !this.#mayComeTrue(state, number, false);
    });
  }

  /**
   * Abandons the node, because no continuation from it can explain this operation's answer. The operation is
   * remembered, to be checked first in later branches.
   */
  #endBranch(node: Node<State>, number: number): void {
    this.#noteReturn(number);
    this.#blockers = [number, ...this.#blockers.filter((other) => other !== number)].slice(0, BLOCKERS_MAX);
    node.choices = [];
    node.arePendingTried = true;
  }

  /**
   * Finds the completed operations to try after this node. An accepted read is the only choice (HS1), a choice that
   * makes a preceding pending operation needless is skipped (HS2), and the branch ends if some answer can no longer
   * come true (HS6, HS7).
   */
  #findChoices(node: Node<State>): void {
    const blocker = this.#blockerAhead(node.state);
    if (blocker !== undefined) return this.#endBranch(node, blocker);
    const lastReturn = this.#events.candidates(this.#candidates);
    this.#noteReturn(lastReturn);
    const choices: Choice<State>[] = [];
    for (const number of this.#candidates) {
      const choice = this.#choiceOf(node.state, number);
      if (choice === undefined) {
        if (this.#mayComeTrue(node.state, number, true)) continue;
        return this.#endBranch(node, number);
      }
      if (this.#hasNeedlessOperation(node, choice)) continue;
      if (at(this.#isRead, number) && choice.stateId === node.stateId) {
        node.choices = [choice];
        node.arePendingTried = true;
        return;
      }
      choices.push(choice);
    }
    node.choices = choices;
  }

  /**
   * Finds the pending operations to try after this node. It takes only those that a possible next operation depends on
   * (HS3), only the first of equal ones (HS4), and none that makes a preceding pending operation needless (HS2).
   */
  #pendingChoices(node: Node<State>): Choice<State>[] {
    const lastReturn = this.#events.candidates(this.#candidates);
    const callRankMax = at(this.#history.returnRanks, lastReturn);
    const choices: Choice<State>[] = [];
    for (const number of this.#pending.useful(this.#candidates, callRankMax, this.#runBefore(node))) {
      const choice = this.#choiceOf(node.state, number);
      if (choice === undefined || choice.stateId === node.stateId) continue;
      if (!this.#hasNeedlessOperation(node, choice)) choices.push(choice);
    }
    return choices;
  }

  #runBefore(node: Node<State>): readonly number[] {
    return this.#nodes.slice(this.#nodes.length - node.runLength).map(({ number }) => number);
  }

  /**
   * Whether one of the pending operations at the end of the order is needless for this choice: leaving it out, or
   * moving it behind the choice, leads to the same state (HS2).
   */
  #hasNeedlessOperation(node: Node<State>, choice: Choice<State>): boolean {
    const shortestIndex = this.#nodes.length - Math.min(node.runLength, RUN_TESTED_MAX);
    for (let index = this.#nodes.length - 1; index >= shortestIndex; index -= 1) {
      if (this.#isOmissible(index, choice)) return true;
    }
    return false;
  }

  #isOmissible(index: number, choice: Choice<State>): boolean {
    const { state } = at(this.#nodes, index - 1);
    const rest = this.#nodes.slice(index + 1).map(({ number }) => number);
    const without = this.#stateAfter(state, [...rest, choice.number]);
    if (without === refused) return false;
    if (this.#stateIdOf(without) === choice.stateId) return true;
    if (choice.number >= this.#history.completedCount) return false;
    const swapped = this.#step(without, at(this.#nodes, index).number);
    return swapped !== refused && this.#stateIdOf(swapped) === choice.stateId;
  }

  #stateAfter(start: State, numbers: readonly number[]): State | Refused {
    let state = start;
    for (const number of numbers) {
      const next = this.#step(state, number);
      if (next === refused) return refused;
      state = next;
    }
    return state;
  }

  #choiceOf(state: State, number: number): Choice<State> | undefined {
    const next = this.#step(state, number);
    return next === refused ? undefined : { number, state: next, stateId: this.#stateIdOf(next) };
  }

  #step(state: State, number: number): State | Refused {
    this.#steps += 1;
    const operation = at(this.#history.operations, number);
    return this.#model.step(state, operation.input, outputOf(operation));
  }

  #stateIdOf(state: State): number {
    const key = this.#model.stateKey(state);
    const known = this.#stateIds.get(key);
    if (known !== undefined) return known;
    this.#stateIds.set(key, this.#stateIds.size);
    return this.#stateIds.size - 1;
  }
}
