import { describeType, unsupportedField } from "@aspenjs/runtime/internal";
import * as is from "./shapes.ts";
import { notASignal, wrongCall } from "./signature.ts";

type OptionShapes = Readonly<Record<string, is.Shape>>;

/** The options that mean the same in every call. */
export const COMMON_OPTIONS = {
  signal: is.where("an AbortSignal", (value) => value instanceof AbortSignal),
  onError: is.callback,
  deadlineMs: is.satisfying("a number of milliseconds above 0", (value) => typeof value === "number" && value > 0),
};

/**
 * Refuses unknown options, because a misspelled option of a caller without type checks would otherwise be ignored. An
 * option that is `undefined` passes.
 * @param known the shape of each option, or only their names if the caller checks all but the common ones itself
 * @throws AspenError `invalid_request`
 */
export function assertKnownOptions(options: unknown, known: readonly string[] | OptionShapes, example: string): void {
  const problem = is.isFields(options)
    ? (notASignal(options) ?? fieldProblem(options, known))
    : is.mismatch("an object", options, describeType);
  if (problem !== undefined) throw wrongCall(`options${problem}`, example);
}

function fieldProblem(options: object, known: readonly string[] | OptionShapes): string | undefined {
  const names = is.isFields(known) ? Object.keys(known) : known;
  const shapes: OptionShapes = is.isFields(known) ? known : COMMON_OPTIONS;
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (!names.includes(name)) return unsupportedField(name, is.onlyFields(names));
    const problem = shapes[name]?.(value);
    if (problem !== undefined) return `.${name}${problem}`;
  }
  return undefined;
}
