/**
 * Reduces a violation to a few answers that contradict each other. Removing operations from a history would be unsound:
 * a read of a removed write would look wrong. Instead answers are disregarded. An operation whose answer is disregarded
 * may have taken effect at any time after its call, or never, which allows more orders and never fewer. If the history
 * is still bad, the remaining answers are to blame.
 */
import { AssertionFailure, at } from "../assert.ts";
import type { Part } from "../history/independent-parts.ts";
import { endOf, outputOf, type Operation } from "../history/operation.ts";
import { rankHistory, type RankedHistory } from "../history/ranked-history.ts";
import { refused, type Model } from "../model.ts";
import { OrderSearch, type SearchLimits, type SearchResult } from "../search/order-search.ts";
import type { Violation } from "../verdict.ts";
import { byRelevance } from "./relevance.ts";

type BadResult = Extract<SearchResult, { kind: "violation" }>;

interface BadPart<Input, Output> extends Part<Input, Output> {
  /** What replaces an operation of this part when its answer is disregarded. */
  withoutAnswer(operation: Operation<Input, Output>): readonly Operation<Input, Output>[];
}

/** A history that is not linearizable even if only the answers of the operations in `answers` count. */
interface Conflict<Input, Output> {
  readonly answers: readonly Operation<Input, Output>[];
  /** Operations whose answers are disregarded. */
  readonly others: readonly Operation<Input, Output>[];
  /** Maps the stand-ins without an answer that `history` contains back to the operations in `others`. */
  readonly recorded: ReadonlyMap<Operation<Input, Output>, Operation<Input, Output>>;
  readonly history: RankedHistory<Input, Output>;
  readonly result: BadResult;
}

/** The share of the remaining steps that one attempt may take, so that one hard attempt does not use up all of them. */
const ATTEMPT_SHARE = 1 / 8;
const STEPS_LEFT_MIN = 1_000;

export function findConflict<State, Input, Output>(
  model: Model<State, Input, Output>,
  part: BadPart<Input, Output>,
  history: RankedHistory<Input, Output>,
  result: BadResult,
  limits: SearchLimits,
): Violation<Input, Output> {
  const completed = history.operations.slice(0, history.completedCount);
  const pending = history.operations.slice(history.completedCount);
  const state = stateAfter(model, history, result.longestOrder);
  const stuck = stuckAfter(history, result.longestOrder);
  const relevant = byRelevance(model, history, result.lastReturn, stuck, state);
  const attempts = new BoundedAttempts(model, part, limits);
  const whole: Conflict<Input, Output> = {
    answers: completed,
    others: pending,
    recorded: new Map(),
    history,
    result,
  };
  return toViolation(model, part, shrink(grow(relevant, attempts) ?? whole, attempts));
}

/** Checks whether a history is still bad when only some answers count. */
class BoundedAttempts<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #part: BadPart<Input, Output>;
  readonly #limits: SearchLimits;
  #stepsLeft: number;

  constructor(model: Model<State, Input, Output>, part: BadPart<Input, Output>, limits: SearchLimits) {
    this.#model = model;
    this.#part = part;
    this.#limits = limits;
    this.#stepsLeft = limits.stepsMax;
  }

  get areSpent(): boolean {
    return this.#stepsLeft < STEPS_LEFT_MIN;
  }

  /**
   * Searches the history in which only these answers count, and returns the conflict if it is still not linearizable.
   * Operations that were called after all of these had returned are left out.
   * @returns `undefined` if the history is not bad, or not decided within its share of the steps
   */
  try(answers: readonly Operation<Input, Output>[]): Conflict<Input, Output> | undefined {
    if (this.areSpent || answers.length === 0) return undefined;
    const counted = new Set(answers);
    const endsAt = lastEndOf(answers);
    const { operations } = this.#part;
    const others = operations.filter((operation) => operation.invokedAt <= endsAt && !counted.has(operation));
    const recorded = new Map(
      others.flatMap((operation) => this.#withoutAnswer(operation).map((relaxed) => [relaxed, operation] as const)),
    );
    const history = rankHistory(this.#model, [...answers, ...recorded.keys()]);
    const stepsMax = Math.ceil(this.#stepsLeft * ATTEMPT_SHARE);
    const result = new OrderSearch(this.#model, history, { ...this.#limits, stepsMax }).search();
    this.#stepsLeft -= result.steps + operations.length;
    return result.kind === "violation" ? { answers, others, recorded, history, result } : undefined;
  }

  #withoutAnswer(operation: Operation<Input, Output>): readonly Operation<Input, Output>[] {
    return operation.outcome.kind === "unknown" ? [{ ...operation }] : this.#part.withoutAnswer(operation);
  }
}

/** Doubles the number of answers that count until the history is bad. Few answers are quick to check. */
function grow<State, Input, Output>(
  candidates: readonly Operation<Input, Output>[],
  attempts: BoundedAttempts<State, Input, Output>,
): Conflict<Input, Output> | undefined {
  for (let count = 1; count < 2 * candidates.length; count *= 2) {
    const conflict = attempts.try(
      candidates.slice(0, count).toSorted((left, right) => left.invokedAt - right.invokedAt),
    );
    if (conflict !== undefined) return conflict;
  }
  return undefined;
}

/** Delta debugging (Zeller 2002): disregards stretches of answers, halves first and single answers last. */
function shrink<State, Input, Output>(
  start: Conflict<Input, Output>,
  attempts: BoundedAttempts<State, Input, Output>,
): Conflict<Input, Output> {
  let smallest = start;
  let size = start.answers.length;
  while (size > 1) {
    size = Math.ceil(size / 2);
    let from = 0;
    while (from < smallest.answers.length) {
      if (attempts.areSpent) return smallest;
      const found = attempts.try(smallest.answers.toSpliced(from, size));
      if (found === undefined) from += size;
      else smallest = found;
    }
  }
  return smallest;
}

function toViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  part: Part<Input, Output>,
  { answers, others, recorded, history, result }: Conflict<Input, Output>,
): Violation<Input, Output> {
  const numbers = result.longestOrder;
  const { operations } = history;
  return {
    partNames: part.names,
    conflict: answers,
    others,
    startsAt: answers.reduce((start, { invokedAt }) => Math.min(start, invokedAt), Infinity),
    endsAt: lastEndOf(answers),
    deadEnd: {
      order: numbers.map((number) => {
        const operation = at(operations, number);
        return recorded.get(operation) ?? operation;
      }),
      stateText: model.stateText(stateAfter(model, history, numbers)),
      stuck: stuckAfter(history, numbers).map((number) => at(operations, number)),
    },
  };
}

/** Replaces the operations of a view by the recorded ones. */
export function withRecordedOperations<Input, Output>(
  { conflict, others, deadEnd, ...rest }: Violation<Input, Output>,
  recorded: ReadonlyMap<Operation<Input, Output>, Operation<Input, Output>>,
): Violation<Input, Output> {
  const originals = (operations: readonly Operation<Input, Output>[]): readonly Operation<Input, Output>[] => {
    return operations.map((operation) => recorded.get(operation) ?? operation);
  };
  return {
    ...rest,
    conflict: originals(conflict),
    others: [...new Set(originals(others))],
    deadEnd: { ...deadEnd, order: originals(deadEnd.order), stuck: originals(deadEnd.stuck) },
  };
}

/** Returns the completed operations of which one would have to come next after this order. */
function stuckAfter<Input, Output>(history: RankedHistory<Input, Output>, order: readonly number[]): number[] {
  const { completedCount, callRanks, returnRanks } = history;
  const placed = new Set(order);
  const open = [...returnRanks.keys()].filter((number) => number < completedCount && !placed.has(number));
  const firstReturn = open.reduce((rank, number) => Math.min(rank, at(returnRanks, number)), Infinity);
  return open.filter((number) => at(callRanks, number) < firstReturn);
}

function stateAfter<State, Input, Output>(
  model: Model<State, Input, Output>,
  { operations }: RankedHistory<Input, Output>,
  numbers: readonly number[],
): State {
  let state = model.initialState;
  for (const number of numbers) {
    const operation = at(operations, number);
    const next = model.step(state, operation.input, outputOf(operation));
    if (next === refused) throw new AssertionFailure("the model accepts an order that the search found");
    state = next;
  }
  return state;
}

/**
 * Returns the latest return time. It does not spread into `Math.max`, because a history may have more operations than a
 * call may have arguments.
 */
function lastEndOf(operations: readonly Operation<unknown, unknown>[]): number {
  return operations.reduce((end, operation) => Math.max(end, endOf(operation)), -Infinity);
}
