import { AspenError } from "@aspenjs/runtime";
import * as is from "./shapes.ts";

/** Checks the arguments of one method, which has at most four. @throws AspenError `invalid_request` */
export type Signature = ((first?: unknown, second?: unknown, third?: unknown, fourth?: unknown) => void) & {
  readonly parameterCount?: number;
};

/**
 * @param example a right call, which every refusal shows; a function chooses it by the first argument
 * @param parameters the name and the shape of each parameter, in order
 */
export function signature(
  example: string | ((first: unknown) => string),
  parameters: Readonly<Record<string, is.Shape>>,
): Signature {
  const names = Object.keys(parameters);
  const [one = is.anything, two = is.anything, three = is.anything, four = is.anything] = Object.values(parameters);
  const check: Signature = (first, second, third, fourth) => {
    const problem = one(first) ?? two(second) ?? three(third) ?? four(fourth);
    if (problem === undefined) return;
    const name = names[[one(first), two(second), three(third), problem].findIndex((found) => found !== undefined)];
    throw wrongCall(`${name}${problem}`, typeof example === "string" ? example : example(first));
  };
  return Object.assign(check, { parameterCount: names.length });
}

export function wrongCall(problem: string, example: string): AspenError {
  return new AspenError("invalid_request", `${problem}. Example: ${example}`, { details: { outcome: "not_applied" } });
}

/** By structure, because a signal may come from a polyfill or from another realm. */
const signal = is.where(
  "an AbortSignal",
  (value) => is.isFields(value) && typeof value["addEventListener"] === "function" && "aborted" in value,
);

export const CALL_FIELDS = { deadlineMs: is.optional(is.number), signal: is.optional(signal) };

export const RELEASED_CALL_FIELDS = { deadlineMs: is.nullable(is.number), signal: is.nullable(signal) };

/** A signal has no fields of its own to refuse, so in the place of options it would be ignored. */
export const notASignal: is.Shape = (value) =>
  signal(value) === undefined ? " must be { signal }, not a signal" : undefined;

/** The last argument of a call, which may be left out. */
export function options(shape: is.Shape): is.Shape {
  return is.optional(is.allOf(shape, notASignal));
}

/** The same for a released call, which takes `null` too. */
export function releasedOptions(shape: is.Shape): is.Shape {
  return is.nullable(options(shape));
}
