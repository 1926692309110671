/**
 * Declares the public methods of an object in a table. Each method has one row, which says how many arguments the
 * method takes, how they are checked, whether `deadlineMs` becomes a signal, and whether a call makes a span.
 *
 * ```ts
 * const COUNTER_METHODS: MethodTable<Counter> = { add: timed(2), get: timed(1) };
 * const counter = publicObject(COUNTER_METHODS, implementation, scope);
 * ```
 *
 * A missing row or a wrong number of parameters does not compile. A call passes through its row in this order: surplus
 * arguments are rejected, the span begins, the arguments are checked, the deadline starts, and the implementation runs.
 */
import type { CallOptions } from "@aspenjs/kv";
import { assertNoSurplus, type ParameterCount, type Signature } from "@aspenjs/kv/internal";
import type { Clock } from "@aspenjs/runtime";
import { assert, keepUnproxied } from "@aspenjs/runtime/internal";
import type { TracedCall, Tracer } from "../environment/tracer.ts";
import { withDeadline } from "./deadlines.ts";

/** One row of a table. Without `isSync`, the method returns a promise, and reports every error by rejecting. */
export interface Method<Count = number> {
  /** The number of parameters of the longest overload, including optional ones. */
  readonly parameterCount: Count;
  /** Checks the types of the arguments. Without it, the implementation checks them. */
  readonly check?: Signature["check"];
  /** The method throws when its arguments are wrong, and has neither a deadline nor a span. */
  readonly isSync?: boolean;
  /** Replaces `deadlineMs` in the options by a signal. Without it, the implementation gets `deadlineMs` unchanged. */
  readonly deadline?: {
    readonly optionsIndex: number;
    /** The method resolves with something that keeps running, and that the caller's signal must still be able to close. */
    readonly isLasting?: boolean;
  };
  /** By default, a call makes one span if the client traces. `false` makes none, and a function makes a special span. */
  readonly span?:
    | false
    | ((tracer: Tracer, what: TracedCall, call: () => Promise<unknown>, given: unknown[]) => Promise<unknown>);
}

/** What the rows of one object need at run time. */
export interface MethodScope extends Omit<TracedCall, "operation"> {
  /** Precedes the method's name in a span, as `counter` does in `counter.add`. */
  readonly group?: string | undefined;
  readonly tracer?: Tracer | undefined;
  /** Measures the deadlines. Rows with a `deadline` need it. */
  readonly clock?: Clock;
}

/** Programs pass these methods to other code, which calls them with arguments of its own, so they need no row. */
type PassedAsCallback = "close" | "subscribe";

/** The names of the methods that need a row: those that take arguments and are not optional. */
type MethodName<Target> = {
  [Name in keyof Target & string]: undefined extends Target[Name]
    ? never
    : [ParameterCount<Target[Name]>] extends [0]
      ? never
      : Exclude<Name, PassedAsCallback>;
}[keyof Target & string];

/** A row for each method of `Target`. To leave out inherited or internal methods, `Omit` them from `Target`. */
export type MethodTable<Target> = {
  readonly [Name in MethodName<Target>]: Method<ParameterCount<Target[Name]>>;
} & { readonly [Name in keyof Target]?: Method<ParameterCount<NonNullable<Target[Name]>>> };

type Implementation = (this: unknown, ...given: unknown[]) => unknown;

/** Returns the row of a method that throws instead of rejecting, such as `namespace(name)`. */
export function sync<const Count extends number>(parameterCount: Count): Method<Count> {
  return { parameterCount, isSync: true };
}

/** Returns the row of a method whose implementation checks its own arguments, and applies `deadlineMs` itself. */
export function passThrough<const Count extends number>(parameterCount: Count): Method<Count> {
  return { parameterCount };
}

/** Returns the row of a method whose implementation knows only signals. By default, the options are the last argument. */
export function timed<const Count extends number>(
  parameterCount: Count,
  deadline?: Partial<Method["deadline"]>,
): Method<Count> {
  return { parameterCount, deadline: { optionsIndex: parameterCount - 1, ...deadline } };
}

/**
 * Returns the object that a program gets. It has a method for each row of the table, which calls the method of
 * `implementation`, and a copy of the other own properties of `implementation`, such as `name` or `close`.
 */
export function publicObject<Target extends object>(
  table: NoInfer<MethodTable<Target>>,
  implementation: Target,
  scope?: MethodScope,
): Target {
  const members: Record<string, unknown> = { ...(implementation as object) };
  for (const [name, row] of Object.entries<Method>(table)) {
    const method = Reflect.get(implementation, name) as Implementation;
    members[name] = publicMethod(name, row, method.bind(implementation), () => scope);
  }
  return keepUnproxied(members as Target);
}

/**
 * Applies a table to a class, as a decorator would. Call it once, in a `static` block of the class.
 * @param scopeOf returns the scope of an instance
 */
export function publicClass<Target extends object, Instance = Target>(
  table: NoInfer<MethodTable<Target>>,
  prototype: Target,
  scopeOf?: (instance: Instance) => MethodScope | undefined,
): void {
  for (const [name, row] of Object.entries<Method>(table)) {
    const value = publicMethod(name, row, Reflect.get(prototype, name) as Implementation, scopeOf);
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
  }
  keepUnproxied(prototype);
}

/** One call of a public method. */
type Call = [row: Method, method: Implementation, receiver: unknown, given: unknown[], scope: MethodScope | undefined];

/**
 * The returned function is not `async`, because each extra promise measurably slows a call. For the same reason, the
 * closures of spans and deadlines are in functions of their own, so that other calls do not allocate them.
 */
function publicMethod<Instance>(
  name: string,
  row: Method,
  method: Implementation,
  scopeOf: ((instance: Instance) => MethodScope | undefined) | undefined,
): Implementation {
  const { parameterCount, isSync = false } = row;
  const mayTrace = !isSync && row.span !== false;
  return function (...given) {
    try {
      assertNoSurplus<Implementation>(name, parameterCount as ParameterCount<Implementation>, given, this);
      const scope = scopeOf?.(this as Instance);
      if (!mayTrace || scope?.tracer === undefined) return run(row, method, this, given, scope);
      return runInSpan(name, scope.tracer, row, method, this, given, scope);
    } catch (error) {
      if (isSync) throw error;
      return rejection(error);
    }
  };
}

function runInSpan(name: string, tracer: Tracer, ...call: Call): Promise<unknown> {
  const [{ span }, , , given, { group, prefix, queue } = {}] = call;
  const what = { operation: group === undefined ? name : `${group}.${name}`, prefix, queue };
  const start = () => run(...call) as Promise<unknown>;
  return span ? span(tracer, what, start, given) : tracer.call(what, start);
}

function run(row: Method, method: Implementation, receiver: unknown, given: unknown[], scope?: MethodScope): unknown {
  const { check, deadline, parameterCount } = row;
  if (check !== undefined) {
    Reflect.apply(check, receiver, given);
    // Options that may be `null` are passed on as `undefined`, so that a default parameter applies.
    if (given.length >= parameterCount && given[parameterCount - 1] === null) given[parameterCount - 1] = undefined;
  }
  const options = deadline && (given[deadline.optionsIndex] as CallOptions | undefined);
  if (options?.deadlineMs === undefined) return Reflect.apply(method, receiver, given);
  return runWithDeadline(options, row, method, receiver, given, scope);
}

function runWithDeadline(options: CallOptions, ...[{ deadline }, method, receiver, given, scope]: Call): unknown {
  assert(deadline !== undefined && scope?.clock !== undefined, "a row with a deadline has a scope with a clock");
  const start = (withSignal: unknown) =>
    Reflect.apply(method, receiver, given.with(deadline.optionsIndex, withSignal)) as Promise<unknown>;
  return withDeadline(scope.clock, options, start, deadline.isLasting);
}

/** The rejected promise is iterable too, because the results of `scan` and `watch` are also used in `for await`. */
function rejection(error: unknown): Promise<never> {
  const rejected = Promise.reject(error);
  const iterator = { next: () => rejected, return: async () => ({ done: true, value: undefined }) };
  return Object.assign(rejected, { [Symbol.asyncIterator]: () => iterator });
}
