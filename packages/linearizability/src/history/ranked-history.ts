import { unknownOutput, type Model } from "../model.ts";
import type { Operation } from "./operation.ts";

/**
 * A history as the search reads it. Operations are addressed by number: first the completed ones (with an answer), then
 * the pending ones (without), each in the order of their calls. Calls and returns have ranks, their positions in time;
 * at equal times calls come before returns.
 */
export interface RankedHistory<Input, Output> {
  readonly operations: readonly Operation<Input, Output>[];
  /** Completed operations have the numbers below this, pending ones those from this on. */
  readonly completedCount: number;
  readonly callRanks: Int32Array;
  /** The rank (position in time) of each completed operation's return. Pending operations have none. */
  readonly returnRanks: Int32Array;
}

/**
 * Numbers and ranks the operations for the search. It leaves out reads without an answer: they say nothing and change
 * nothing.
 */
export function rankHistory<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): RankedHistory<Input, Output> {
  const byCall = operations.toSorted((left, right) => left.invokedAt - right.invokedAt);
  const completed = byCall.filter(({ outcome }) => outcome.kind === "returned");
  const pending = byCall.filter(({ input, outcome }) => {
    return outcome.kind === "unknown" && model.isRead?.(input, unknownOutput) !== true;
  });
  const numbered = [...completed, ...pending];
  const calls = numbered.map(({ invokedAt }, number) => ({ number, isReturn: 0, time: invokedAt }));
  const returns = completed.map(({ outcome }, number) => {
    return { number, isReturn: 1, time: outcome.kind === "returned" ? outcome.returnedAt : Infinity };
  });
  const events = [...calls, ...returns].toSorted(
    (left, right) => left.time - right.time || left.isReturn - right.isReturn || left.number - right.number,
  );
  const callRanks = new Int32Array(numbered.length);
  const returnRanks = new Int32Array(completed.length);
  for (const [rank, { number, isReturn }] of events.entries()) {
    if (isReturn === 1) returnRanks[number] = rank;
    else callRanks[number] = rank;
  }
  return { operations: numbered, completedCount: completed.length, callRanks, returnRanks };
}
