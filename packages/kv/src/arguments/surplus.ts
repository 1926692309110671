/**
 * Refuses calls with too many arguments. JavaScript drops an argument for which a function has no parameter, although
 * the caller expects it to have an effect.
 *
 * The number of parameters cannot be read at run time, because `Function.length` stops at the first default value and
 * is 0 for a wrapper. So each number is written out, and the compiler derives the only number that it accepts from the
 * type of the function.
 */
import { AspenError } from "@aspenjs/runtime";
import { keepUnproxied } from "@aspenjs/runtime/internal";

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
type ParameterCount<Callable> = Largest<Required<ParameterLists<Callable>>["length"]>;

/** Programs pass these methods to other code, which calls them with arguments of its own, so they need no count. */
type PassedAsCallback = "close" | "subscribe";

/** The names of the methods that need a count: those that take arguments and are not optional. */
type MethodName<Target> = {
  [Name in keyof Target & string]: undefined extends Target[Name]
    ? never
    : [ParameterCount<Target[Name]>] extends [0]
      ? never
      : Exclude<Name, PassedAsCallback>;
}[keyof Target & string];

type Counts<Target, Names extends keyof Target> = { readonly [Name in Names]: ParameterCount<Target[Name]> };
type Method = (this: unknown, ...given: unknown[]) => unknown;

/** Calls a method for its caller, perhaps with other arguments. The method gets no `this`. */
export type Invoker = (method: Method, given: unknown[], name: string, parameterCount: number) => unknown;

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
 * Wraps the methods of an object or a prototype so that they refuse surplus arguments, and calls `keepUnproxied` on it.
 * A wrong or missing count does not compile. To skip inherited or internal methods, `Omit` them from the target's type.
 * @param rejecting the parameter counts of the methods that return a promise
 * @param throwing the parameter counts of the other methods
 * @param invoke makes the calls of the methods that return a promise, which saves a second wrapper around each
 */
export function limitArguments<
  Target extends object,
  Rejecting extends keyof Target = never,
  Throwing extends keyof Target = never,
>(
  target: Target,
  rejecting: Counts<Target, Rejecting> & NoInfer<Counts<Target, Exclude<MethodName<Target>, Rejecting | Throwing>>>,
  throwing?: Counts<Target, Throwing>,
  invoke?: Invoker,
): Target;
export function limitArguments(target: object, rejecting: object, throwing: object = {}, invoke?: Invoker): object {
  const methods = target as Record<string, Method>;
  for (const [name, count] of Object.entries<ParameterCount<Method>>({ ...rejecting, ...throwing })) {
    const method = methods[name] as Method;
    const value: Method = function (...given) {
      try {
        assertNoSurplus<Method>(name, count, given, this);
      } catch (error) {
        if (name in throwing) throw error;
        const refusal = Promise.reject(error);
        // The refusal is iterable too, because the results of `scan` and `watch` are also used in `for await`.
        return Object.assign(refusal, { [Symbol.asyncIterator]: () => ({ next: () => refusal }) });
      }
      return invoke === undefined || name in throwing ? method.apply(this, given) : invoke(method, given, name, count);
    };
    Object.defineProperty(target, name, { value, writable: true, configurable: true });
  }
  return keepUnproxied(target);
}

export const STORE_ARGUMENTS = {
  write: 2,
  get: 2,
  getMulti: 2,
  scan: 2,
  watch: 2,
  keepLeaseAlive: 2,
  getLease: 2,
  listLeases: 2,
} as const;
