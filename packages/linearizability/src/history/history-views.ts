import { unknownOutput, type Model, type UnknownOutput } from "../model.ts";
import { outputOf, type Operation } from "./operation.ts";

/** A history reduced to one view of the object, such as one key of a map. */
export interface HistoryView<Input, Output> {
  readonly name: string;
  readonly operations: readonly Operation<Input, Output>[];
  /** Maps each operation of the view to the recorded operation that it is part of. */
  readonly recorded: ReadonlyMap<Operation<Input, Output>, Operation<Input, Output>>;
  /**
   * What replaces an operation of the view when its answer is disregarded. There may be several: the answer may have
   * told which of several effects the operation had.
   */
  withoutAnswer(operation: Operation<Input, Output>): readonly Operation<Input, Output>[];
}

/**
 * Splits a history into the model's views, such as one for each key. Returns none if the model has no views, or if the
 * only view is the whole history.
 */
export function viewsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): HistoryView<Input, Output>[] {
  const recordedByName = new Map<string, Map<Operation<Input, Output>, Operation<Input, Output>>>();
  for (const operation of operations) {
    for (const { name, input, output } of model.viewsOf?.(operation.input, outputOf(operation)) ?? []) {
      const recorded = recordedByName.get(name) ?? new Map<Operation<Input, Output>, Operation<Input, Output>>();
      recordedByName.set(name, recorded.set(withAnswer(operation, input, output), operation));
    }
  }
  if (recordedByName.size < 2) return [];
  return [...recordedByName].map(([name, recorded]) => ({
    name,
    operations: [...recorded.keys()],
    recorded,
    withoutAnswer: (operation) => {
      const views = model.viewsOf?.((recorded.get(operation) ?? operation).input, unknownOutput) ?? [];
      return views
        .filter((view) => view.name === name)
        .map(({ input }) => ({ ...operation, input, outcome: { kind: "unknown" } }));
    },
  }));
}

function withAnswer<Input, Output>(
  operation: Operation<Input, Output>,
  input: Input,
  output: Output | UnknownOutput,
): Operation<Input, Output> {
  if (operation.outcome.kind === "unknown" || output === unknownOutput) {
    return { ...operation, input, outcome: { kind: "unknown" } };
  }
  return { ...operation, input, outcome: { ...operation.outcome, output } };
}
