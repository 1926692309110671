import { AspenError } from "@aspenjs/runtime";
import * as is from "./shapes.ts";

/** The parameters of one method, which has at most four. It can serve as a row of a table of methods. */
export interface Signature<Count = number> {
  readonly parameterCount: Count;
  /** @throws AspenError `invalid_request` */
  readonly check: (first?: unknown, second?: unknown, third?: unknown, fourth?: unknown) => void;
}

/** The number of members of the union `Names`, which the compiler finds by removing one member after the other. */
type CountOf<Names, Counted extends unknown[] = [], Name = Names> = [Names] extends [never]
  ? Counted["length"]
  : Name extends unknown
    ? CountOf<Exclude<Names, Name>, [...Counted, Name]>
    : never;

/**
 * Describes the parameters of one method.
 * @param example a correct call, which every error message shows; if it is a function, it gets the first argument
 * @param parameters the name and the shape of each parameter, in order
 */
export function signature<Name extends string>(
  example: string | ((first: unknown) => string),
  parameters: Readonly<Record<Name, is.Shape>>,
): Signature<CountOf<Name>> {
  const names = Object.keys(parameters);
  const shapes = Object.values<is.Shape>(parameters);
  const [one = is.anything, two = is.anything, three = is.anything, four = is.anything] = shapes;
  const check: Signature["check"] = (first, second, third, fourth) => {
    const problem = one(first) ?? two(second) ?? three(third) ?? four(fourth);
    if (problem === undefined) return;
    const name = names[[one(first), two(second), three(third), problem].findIndex((found) => found !== undefined)];
    throw wrongCall(`${name}${problem}`, typeof example === "string" ? example : example(first));
  };
  return { parameterCount: names.length as CountOf<Name>, check };
}

export function wrongCall(problem: string, example: string): AspenError {
  return new AspenError("invalid_request", `${problem}. Example: ${example}`, { details: { outcome: "not_applied" } });
}

/** Recognises an `AbortSignal` by its members, because it may come from a polyfill or from another realm. */
const signal = is.where(
  "an AbortSignal",
  (value) => is.isFields(value) && typeof value["addEventListener"] === "function" && "aborted" in value,
);

export const CALL_FIELDS = { deadlineMs: is.optional(is.number), signal: is.optional(signal) };

/**
 * Refuses an `AbortSignal` that is passed in place of the options. It would otherwise pass as empty options and be
 * ignored.
 */
export const notASignal: is.Shape = (value) =>
  signal(value) === undefined ? " must be { signal }, not a signal" : undefined;

/** Returns the check for the options argument of a call, which may be omitted. */
export function options(shape: is.Shape): is.Shape {
  return is.optional(is.allOf(notASignal, shape));
}
