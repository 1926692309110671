import { at } from "./assert.ts";
import { viewsOf } from "./history/history-views.ts";
import { splitIntoParts, type Part } from "./history/independent-parts.ts";
import { withoutAnswer, type Operation } from "./history/operation.ts";
import { rankHistory } from "./history/ranked-history.ts";
import { recordedOrder } from "./history/recorded-order.ts";
import { validateHistory } from "./history/validate-history.ts";
import { limits } from "./limits.ts";
import type { Model } from "./model.ts";
import { OrderSearch, type SearchLimits } from "./search/order-search.ts";
import type { UnfinishedPart, Verdict, Violation } from "./verdict.ts";
import { findConflict, withRecordedOperations } from "./violation/find-conflict.ts";

/** How much work a check may do, and which histories it refuses. */
export interface CheckOptions extends Partial<SearchLimits> {
  /** The most calls of the model to spend on reducing a violation to fewer operations. */
  readonly shrinkStepsMax?: number;
  /**
   * Refuse a history in which a process makes a call before its last one returned. A call with an unknown outcome was
   * given up and does not count.
   */
  readonly areProcessesSequential?: boolean;
}

/**
 * Checks whether the operations can be put in one order that the model accepts, in which an operation that returned
 * before another was called comes first. An operation without an answer may be anywhere after its call, or missing.
 *
 * Independent parts of the history are searched separately, the smallest first, each within `stepsMax` and
 * `configurationsMax`. The check ends with the first bad part. If a part meets a limit and no other part is bad, the
 * verdict is `undecided`.
 *
 * @throws {HistoryError} for a history that cannot have been recorded from such an object
 * @throws {RangeError} for a limit that is NaN, which would never be reached
 * @example
 * const verdict = checkLinearizability(createRegisterModel(0), operations);
 */
export function checkLinearizability<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions = {},
): Verdict<Input, Output> {
  validateHistory(operations, options.areProcessesSequential ?? false);
  const searchLimits: SearchLimits = {
    stepsMax: limitOf(options, "stepsMax"),
    configurationsMax: limitOf(options, "configurationsMax"),
  };
  const shrinkStepsMax = limitOf(options, "shrinkStepsMax");
  const parts = splitIntoParts(model, operations);
  const orders: Operation<Input, Output>[][] = [];
  const unfinished: UnfinishedPart[] = [];
  let steps = 0;
  for (const part of parts.toSorted((left, right) => left.operations.length - right.operations.length)) {
    const checked = checkPart(model, part, searchLimits, shrinkStepsMax);
    steps += checked.steps;
    if (checked.kind === "violation") return { kind: "violation", violation: checked.violation, steps };
    if (checked.kind === "linearizable") orders.push(checked.order);
    else unfinished.push({ partNames: part.names, operationCount: part.operations.length, limit: checked.limit });
  }
  return unfinished.length > 0 ? { kind: "undecided", unfinished, steps } : { kind: "linearizable", orders, steps };
}

function limitOf(options: CheckOptions, name: keyof typeof limits): number {
  const limit = options[name] ?? limits[name];
  if (Number.isNaN(limit)) throw new RangeError(`${name} is not a number`);
  return limit;
}

type PartVerdict<Input, Output> =
  | { readonly kind: "linearizable"; readonly order: Operation<Input, Output>[]; readonly steps: number }
  | { readonly kind: "violation"; readonly violation: Violation<Input, Output>; readonly steps: number }
  | { readonly kind: "undecided"; readonly limit: keyof SearchLimits; readonly steps: number };

/**
 * Checks one independent part of a history, cheapest method first. It tries the recorded order, which needs no search.
 * Then it searches each view (such as one key of a map), because most violations already show in a single view. Only
 * then does it search the whole part, which alone can prove that the part is linearizable.
 */
function checkPart<State, Input, Output>(
  model: Model<State, Input, Output>,
  part: Part<Input, Output>,
  searchLimits: SearchLimits,
  shrinkStepsMax: number,
): PartVerdict<Input, Output> {
  const recorded = recordedOrder(model, part.operations);
  if (recorded !== undefined) return { kind: "linearizable", order: recorded, steps: recorded.length };
  const shrinkLimits = { ...searchLimits, stepsMax: shrinkStepsMax };
  let steps = 0;
  for (const view of viewsOf(model, part.operations)) {
    const history = rankHistory(model, view.operations);
    const result = new OrderSearch(model, history, searchLimits).search();
    steps += result.steps;
    if (result.kind !== "violation") continue;
    const violation = findConflict(model, { ...view, names: [view.name] }, history, result, shrinkLimits);
    return { kind: "violation", violation: withRecordedOperations(violation, view.recorded), steps };
  }
  const history = rankHistory(model, part.operations);
  const result = new OrderSearch(model, history, searchLimits).search();
  steps += result.steps;
  switch (result.kind) {
    case "linearizable":
      return { kind: "linearizable", order: result.order.map((number) => at(history.operations, number)), steps };
    case "undecided":
      return { kind: "undecided", limit: result.limit, steps };
    case "violation": {
      const whole = { ...part, withoutAnswer: (operation: Operation<Input, Output>) => [withoutAnswer(operation)] };
      return { kind: "violation", violation: findConflict(model, whole, history, result, shrinkLimits), steps };
    }
  }
}
