/**
 * Gives each call of a handle an unknown field, an empty list and an empty prefix, and records what is ignored. It goes on
 * with every handle that a call returns, passes to a callback, or has as a property. A handle with a method that
 * `handle-kinds.ts` does not list is a fault.
 */
import { setTimeout as delay } from "node:timers/promises";
import { inspect } from "node:util";
import { AspenError } from "@aspenjs/runtime";
import type * as kit from "@aspenjs/store-kit";
import type { AspenClient } from "../src/index.ts";
import { CALLBACK, KINDS, LAZY_KINDS, QUEUE } from "./handle-kinds.ts";
import { Any, isPlain, rebuilt, VALUE, type Calls } from "./right-calls.ts";

const UNKNOWN = "unknownField";
const CALL_TIMEOUT_MS = 20_000;

/** These are `protected` in TypeScript. */
const NOT_PUBLIC = new Set(["constructor", "coder", "requestCoder", "keyValueStore", "traceCalls"]);

interface Change {
  readonly kind: "unknown field" | "empty";
  readonly path: string;
  readonly changed: unknown;
}

/** Yields copies of a value in which one object has an unknown field, or one list or string is empty. */
function* changesOf(value: unknown, path: string): Generator<Change> {
  if (typeof value === "string" && value !== "") yield { kind: "empty", path, changed: "" };
  // An object with methods, such as a codec, implements an interface and may have any other members.
  if (!isPlain(value) || Object.values(value).some((field) => typeof field === "function")) return;
  if (!Array.isArray(value)) yield { kind: "unknown field", path, changed: { ...value, [UNKNOWN]: 1 } };
  else if (value.length > 0) yield { kind: "empty", path, changed: [] };
  yield* changesIn(value, path);
}

function* changesIn(holder: object, path: string): Generator<Change> {
  for (const [name, field] of Object.entries(holder)) {
    for (const change of changesOf(field, `${path}.${name}`)) {
      yield { ...change, changed: rebuilt(holder, (at, kept) => (at === name ? change.changed : kept)) };
    }
  }
}

function methodsOf(target: object): string[] {
  const names = new Set<string>();
  for (let level = target; level !== null && level !== Object.prototype; level = Object.getPrototypeOf(level)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(level))) {
      // A worker differs from a watch only in its promise `closed`.
      if ((typeof value === "function" || name === "closed") && !NOT_PUBLIC.has(name)) names.add(name);
    }
  }
  return [...names].sort();
}

const KNOWN = Object.entries({ ...KINDS, ...LAZY_KINDS }).map(([kind, tables]) => {
  const names = [...new Set(tables.flatMap((table) => Object.keys(table)))].sort();
  return { kind, tables, names };
});

export class Explorer {
  readonly faults = new Set<string>();
  readonly reachedKinds = new Set<string>();
  readonly acceptedEmpty = new Set<string>();
  /** Each kind of handle is explored once for each method or property that gives it, so that the search ends. */
  readonly #origins = new Set<string>();
  /** The handles that are being explored, the innermost last. */
  readonly #parents: object[] = [];

  async explore(value: unknown, origin: string): Promise<void> {
    if (typeof value !== "object" || value === null) return;
    if ([Uint8Array, AbortSignal, Promise, Error, Date].some((type) => value instanceof type)) return;
    if (this.#parents.includes(value)) return;
    const names = Array.isArray(value) ? [] : methodsOf(value);
    const known = KNOWN.find((each) => each.names.join() === names.join());
    if (names.length > 0 && known === undefined) this.faults.add(`${origin} gives ${describeUnknown(names)}`);
    if (names.length > 0 && this.#origins.has(`${origin} ${known?.kind}`)) return;
    this.#origins.add(`${origin} ${known?.kind}`);
    this.#parents.push(value);
    for (const [name, part] of Object.entries(value)) await this.explore(part, `${known?.kind ?? origin}.${name}`);
    if (known !== undefined) {
      this.reachedKinds.add(known.kind);
      for (const table of known.tables) await this.checkCalls(value, table, known.kind, origin);
    }
    this.#parents.pop();
  }

  async checkCalls(handle: object, table: Calls, kind: string, origin: string): Promise<void> {
    for (const [method, rows] of Object.entries(table)) {
      for (const row of rows) {
        const call = (given: unknown, callback: unknown = CALLBACK.value): unknown => {
          const filled = this.#filled(given, callback) as unknown[];
          const callOn = (target: object): unknown => Reflect.apply(Reflect.get(target, method), target, filled);
          return kind === "job context" ? inOwnJob(this.#client, callOn) : callOn(handle);
        };
        const fault = (text: string) => this.faults.add(`${kind}: ${text} (from ${origin})`);
        const surplus = { kind: "surplus", path: method, changed: [...row, { [UNKNOWN]: 1 }] };
        const refusals: [string, string][] = [];
        for (const change of [...changesIn(row, method), surplus]) {
          const error = await withinTime(errorOf(() => call(change.changed)));
          const what = `${change.kind} at ${change.path}`;
          if (AspenError.isCode(error, "invalid_request")) refusals.push([what, error.message]);
          else if (change.kind !== "empty" || (error !== undefined && !(error instanceof AspenError))) {
            fault(`${what}: ${inspect(error ?? "was accepted")}`);
          } else this.acceptedEmpty.add(change.path);
        }
        // A wrong call counts as refused only if the right one does not fail in the same way.
        const error = await this.#makeRightCall((callback) => call(row, callback), row, `${kind}.${method}`);
        const hidden = refusals.filter(([, message]) => message === error?.message);
        for (const [what] of hidden) fault(`${what} fails as the right call does: ${error?.message}`);
      }
    }
  }

  async #makeRightCall(
    call: (callback: unknown) => unknown,
    row: readonly unknown[],
    origin: string,
  ): Promise<AspenError | undefined> {
    const called = Promise.withResolvers<void>();
    let explored: Promise<void> | undefined;
    const callback = (...given: unknown[]) => {
      explored ??= this.explore(given, `the callback of ${origin}`);
      called.resolve(explored);
      return explored;
    };
    let result: unknown;
    try {
      result = await call(callback);
    } catch (error) {
      await explored;
      if (error instanceof AspenError) return error;
      // `snooze` and `fail` end a handler by throwing.
      if (origin.startsWith("job context.")) return undefined;
      throw error;
    }
    if (row.includes(CALLBACK)) await called.promise;
    await this.explore(result, origin);
    await dispose(result);
    return undefined;
  }

  get #client(): AspenClient {
    return this.#parents.findLast((parent) => "queue" in parent) as AspenClient;
  }

  #filled(given: unknown, callback: unknown): unknown {
    if (given === CALLBACK) return callback;
    if (given === QUEUE) return this.#client.queue("other");
    if (given === VALUE) return (this.#parents.at(-1) as kit.TypedStore<unknown>).codec.decode(Buffer.from("1"));
    if (given instanceof Any) return given.value;
    return isPlain(given) ? rebuilt(given, (_name, field) => this.#filled(field, callback)) : given;
  }
}

/** Makes a call in a job of its own, because a wrong call, `snooze` and `fail` end the run of a handler. */
async function inOwnJob(client: AspenClient, call: (context: object) => unknown): Promise<unknown> {
  const queue = client.queue(crypto.randomUUID());
  const outcome = Promise.withResolvers<unknown>();
  await queue.add(1);
  await using _worker = queue.work(
    (_job, context) => Promise.try(call, context).then(outcome.resolve, outcome.reject),
    {
      onError: () => {},
    },
  );
  return await outcome.promise;
}

function describeUnknown(names: readonly string[]): string {
  const distance = (other: readonly string[]) => new Set(names).symmetricDifference(new Set(other));
  const [nearest] = KNOWN.toSorted((left, right) => distance(left.names).size - distance(right.names).size);
  return `a handle without rows, which differs from "${nearest?.kind}" in ${[...distance(nearest?.names ?? [])].join()}`;
}

async function dispose(result: unknown): Promise<void> {
  await (result as Partial<AsyncDisposable> | undefined)?.[Symbol.asyncDispose]?.();
}

/** A wrong call that was accepted may wait for ever, such as one that watches for changes. */
function withinTime(outcome: Promise<unknown>): Promise<unknown> {
  return Promise.race([outcome, delay(CALL_TIMEOUT_MS, "the call hangs", { ref: false })]);
}

/** Returns the error of a call, if any. A generator is started, because it checks its arguments only then. */
async function errorOf(call: () => unknown): Promise<unknown> {
  try {
    const result = await call();
    if (String(Reflect.get(Object(result), Symbol.toStringTag)) === "AsyncGenerator") {
      await (result as AsyncGenerator).next();
    }
    await dispose(result);
    return undefined;
  } catch (error) {
    return error;
  }
}
