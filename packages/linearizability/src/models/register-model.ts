import { refused, unknownInput, unknownOutput, type Model } from "../model.ts";
import { isSameScalar, scalarText, type Scalar } from "./scalar.ts";

/** A call to a register, which holds one value. */
export type RegisterInput<Value extends Scalar = Scalar> =
  | { readonly kind: "read" }
  | { readonly kind: "write"; readonly value: Value };

/** The value that a read saw. A write returns `undefined`. */
export type RegisterOutput<Value extends Scalar = Scalar> = Value | undefined;

/** One value: a read returns what was written last. */
export function createRegisterModel<Value extends Scalar = Scalar>(
  initialValue: NoInfer<Value>,
): Model<Value, RegisterInput<Value>, RegisterOutput<Value>> {
  return {
    name: "register",
    initialState: initialValue,
    step: (state, input, output) => {
      switch (input.kind) {
        case "read":
          return output === unknownOutput || isSameScalar(state, output) ? state : refused;
        case "write":
          return input.value;
        default:
          throw unknownInput(input);
      }
    },
    stateKey: (state) => state,
    stateText: scalarText,
    operationText: (input, output) => {
      if (input.kind === "write") return `write ${scalarText(input.value)}${output === unknownOutput ? " -> ?" : ""}`;
      return `read -> ${output === unknownOutput ? "?" : scalarText(output)}`;
    },
    isRead: (input) => input.kind === "read",
    inputKey: (input) => (input.kind === "read" ? "read" : `write ${scalarText(input.value)}`),
    // A write matters only to a following read that returns its value. A following write simply replaces it.
    mayMatter: (effect, input, output) => {
      if (effect.kind === "read" || input.kind === "write" || output === unknownOutput) return false;
      return isSameScalar(effect.value, output);
    },
  };
}
