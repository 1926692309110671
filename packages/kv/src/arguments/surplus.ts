/**
 * Refuses calls with too many arguments. JavaScript drops an argument for which a function has no parameter, although
 * the caller expects it to have an effect.
 *
 * The number of parameters cannot be read at run time, because `Function.length` stops at the first default value and
 * is 0 for a wrapper. So each number is written out, and the compiler derives the only number that it accepts from the
 * type of the function.
 */
import { AspenError } from "@aspenjs/runtime";

/** The parameter lists of up to four overloads. `Parameters` would give only the last one. */
type ParameterLists<Callable> = Callable extends {
  (...given: infer First): unknown;
  (...given: infer Second): unknown;
  (...given: infer Third): unknown;
  (...given: infer Fourth): unknown;
}
  ? First | Second | Third | Fourth
  : never;

type Largest<Count> = 4 extends Count ? 4 : 3 extends Count ? 3 : 2 extends Count ? 2 : 1 extends Count ? 1 : Count;

/** The number of parameters of the longest overload, including optional ones. */
export type ParameterCount<Callable> = Largest<Required<ParameterLists<Callable>>["length"]>;

/**
 * Refuses more arguments than the function `Callable` has parameters. The type argument is required.
 * @throws AspenError `invalid_request`
 */
export function assertNoSurplus<Callable = never>(
  name: string,
  count: NoInfer<ParameterCount<Callable>>,
  given: ArrayLike<unknown>,
  receiver?: unknown,
): void;
export function assertNoSurplus(name: string, count: number, given: ArrayLike<unknown>, receiver?: unknown): void {
  if (given.length <= count || isCallback(given, receiver)) return;
  const position = Array.from(given).findIndex((value, index) => index >= count && (value ?? undefined) !== undefined);
  if (position < 0) return;
  const message = `${name} takes at most ${count} argument${count === 1 ? "" : "s"}, and would ignore argument ${position + 1}`;
  throw new AspenError("invalid_request", message + adviceOnJobName(name, given), {
    details: { outcome: "not_applied" },
  });
}

/** Recognizes BullMQ's form `add("welcome", data, options)`. With a number, the call is `tx.add(key, amount)`. */
function adviceOnJobName(name: string, given: ArrayLike<unknown>): string {
  const isAdd = name === "add" && typeof given[0] === "string" && typeof given[1] !== "number";
  if (!isAdd && !(name === "enqueue" && typeof given[1] === "string")) return "";
  const start = isAdd ? "add(" : "enqueue(queue, ";
  return `. Unlike in BullMQ, the name of a job goes into its data: ${start}{ name: "welcome", data }, options)`;
}

/**
 * Whether the call seems to come from `names.map(aspen.counter)` or `Array.from(names, aspen.counter)`. These also pass
 * the index, which the program has not written, so the call is allowed.
 */
function isCallback(given: ArrayLike<unknown>, receiver: unknown): boolean {
  const [value, key, all] = Array.from(given);
  if (given.length === 2) return receiver === undefined && typeof key === "number";
  return Array.isArray(all) ? all[key as number] === value : (all instanceof Map || all instanceof Set) && all.has(key);
}

/**
 * Returns a rejected promise if `close` or `release` was called with options, which they do not take. Other arguments
 * are allowed, because these methods also serve as listeners, as in `process.on("SIGTERM", close)`.
 */
export function refusalOfOptions(name: string, given: ArrayLike<unknown>): Promise<never> | undefined {
  // The constructor's name identifies an object literal even if it comes from another realm, such as a `vm` context.
  const isOptions = (value: unknown): boolean => value?.constructor?.name === "Object" || value instanceof AbortSignal;
  if (!Array.from(given).some(isOptions)) return undefined;
  const details = { outcome: "not_applied" };
  return Promise.reject(
    new AspenError("invalid_request", `${name} takes no options, and would ignore them`, { details }),
  );
}
