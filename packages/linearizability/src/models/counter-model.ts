import { HistoryError, refused, unknownInput, unknownOutput, type Model } from "../model.ts";

/** A call to a counter that only grows. */
export type CounterInput =
  | { readonly kind: "read" }
  /** `by` is a whole number from 0 on. */
  | { readonly kind: "increment"; readonly by: number };

/** The value that a read saw, or the new value after an increment. */
export type CounterOutput = number;

/** A number that only grows. Every increment returns the new value. */
export function createCounterModel(initialValue = 0): Model<number, CounterInput, CounterOutput> {
  return {
    name: "counter",
    initialState: initialValue,
    step: (state, input, output) => {
      const next = state + growthOf(input);
      return output === unknownOutput || output === next ? next : refused;
    },
    stateKey: (state) => state,
    stateText: String,
    operationText: (input, output) => {
      return `${inputText(input)} -> ${output === unknownOutput ? "?" : String(output)}`;
    },
    isRead: (input) => input.kind === "read" || input.by === 0,
    inputKey: inputText,
    isLost: (state, input, output) => state + (input.kind === "increment" ? input.by : 0) > output,
    // Two increments without answers lead to the same state in either order.
    mayMatter: (_effect, _input, output) => output !== unknownOutput,
  };
}

function growthOf(input: CounterInput): number {
  switch (input.kind) {
    case "read":
      return 0;
    case "increment":
      // Only whole numbers are allowed, because a floating-point sum of fractions would depend on their order.
      if (Number.isSafeInteger(input.by) && input.by >= 0) return input.by;
      throw new HistoryError(`a counter is incremented by whole numbers from 0 on, not by ${input.by}`);
    default:
      throw unknownInput(input);
  }
}

function inputText(input: CounterInput): string {
  return input.kind === "read" ? "read" : `add ${input.by}`;
}
