import { at } from "../assert.ts";
import { endOf, outputOf, type Operation } from "../history/operation.ts";
import type { RankedHistory } from "../history/ranked-history.ts";
import { refused, type Model } from "../model.ts";

/**
 * If more than this fraction of all operations could have caused the refused answers, that tells too little, so
 * possible causes are not sorted to the front.
 */
const CAUSE_SHARE_MAX = 1 / 4;

/**
 * Sorts the completed operations by how likely they are to contradict each other. First come the answers that the state
 * refused at the end of the longest order. Then two lists alternate: operations that may have made those answers true
 * or depend on the same operations; and the latest earlier operations, those on the same parts of the object first. The
 * order decides only how soon a small conflict is found.
 */
export function byRelevance<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: RankedHistory<Input, Output>,
  lastReturn: number,
  stuck: readonly number[],
  state: State,
): Operation<Input, Output>[] {
  const end = endOf(at(history.operations, lastReturn));
  const completed = history.operations.slice(0, history.completedCount).filter((operation) => endOf(operation) <= end);
  const suspects = stuck
    .map((number) => at(history.operations, number))
    .filter((operation) => {
      return endOf(operation) <= end && model.step(state, operation.input, outputOf(operation)) === refused;
    });
  const mattering = history.operations.filter((cause) => suspects.some((suspect) => mayMatter(model, cause, suspect)));
  const causes = mattering.length < CAUSE_SHARE_MAX * history.operations.length ? mattering : [];
  const related = completed.filter((operation) => {
    return causes.includes(operation) || causes.some((cause) => mayMatter(model, cause, operation));
  });
  const names = new Set(suspects.flatMap(({ input }) => model.partsOf?.(input) ?? []));
  const isNear = ({ input }: Operation<Input, Output>): boolean => {
    return model.partsOf === undefined || model.partsOf(input).some((name) => names.has(name));
  };
  const start = suspects.reduce((time, { invokedAt }) => Math.max(time, invokedAt), -Infinity);
  const isBefore = (operation: Operation<Input, Output>): number => (endOf(operation) < start ? 0 : 1);
  const latest = completed.toSorted((left, right) => isBefore(left) - isBefore(right) || endOf(right) - endOf(left));
  const nearFirst = [...latest.filter(isNear), ...latest.filter((operation) => !isNear(operation))];
  const causesFirst = related.toSorted((left, right) => Number(causes.includes(right)) - Number(causes.includes(left)));
  return [...new Set([...suspects, ...alternate(causesFirst, nearFirst)])];
}

function mayMatter<State, Input, Output>(
  model: Model<State, Input, Output>,
  effect: Operation<Input, Output>,
  operation: Operation<Input, Output>,
): boolean {
  return model.mayMatter?.(effect.input, operation.input, outputOf(operation)) === true;
}

function alternate<Item>(left: readonly Item[], right: readonly Item[]): Item[] {
  const items: Item[] = [];
  for (let index = 0; index < Math.max(left.length, right.length); index += 1) {
    items.push(...left.slice(index, index + 1), ...right.slice(index, index + 1));
  }
  return items;
}
