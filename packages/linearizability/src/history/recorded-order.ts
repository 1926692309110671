import { refused, type Model } from "../model.ts";
import { endOf, outputOf, type Operation } from "./operation.ts";

/**
 * Returns the operations sorted by their recorded positions, if the model accepts that order and it respects real time:
 * no operation comes before one that had returned when it was called. Otherwise it returns `undefined`; the history may
 * still be linearizable in another order.
 */
export function recordedOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): Operation<Input, Output>[] | undefined {
  const placed = operations.filter(({ position, outcome }) => position !== undefined || outcome.kind === "returned");
  if (placed.some(({ position }) => position === undefined)) return undefined;
  placed.sort((left, right) => positionOf(left) - positionOf(right) || left.invokedAt - right.invokedAt);
  let state = model.initialState;
  let latestCall = -Infinity;
  for (const operation of placed) {
    if (endOf(operation) < latestCall) return undefined;
    latestCall = Math.max(latestCall, operation.invokedAt);
    const next = model.step(state, operation.input, outputOf(operation));
    if (next === refused) return undefined;
    state = next;
  }
  return placed;
}

function positionOf({ position = 0 }: Operation<unknown, unknown>): number {
  return position;
}
