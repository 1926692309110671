/** The functions of `context/async-context.ts` on Node.js, Bun and Deno. */
import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import type { Logger } from "../../logging/logger.ts";

const RESOURCE_TYPE = "Aspen";
/** The symbol is registered, because a client and its queues may come from different bundles. */
const UNBIND = Symbol.for("aspen.unbindLogger");

interface BoundLogger extends Logger {
  readonly [UNBIND]?: (use: (unbound: Logger) => void) => void;
}

/**
 * The descriptions of the symbols under which Node.js keeps the stores on an `AsyncResource`: one symbol for each
 * `AsyncLocalStorage` under `--no-async-context-frame`, and otherwise one for all of them.
 */
const STORE_SYMBOLS: ReadonlySet<string | undefined> = new Set(["kResourceStore", "context_frame"]);

/**
 * Returns an async resource without any `AsyncLocalStorage` stores. Node.js has no call for that, and even the context
 * in which this module loads may belong to a request. So the stores are removed by hand. On a runtime that hides them,
 * the loading context remains.
 */
function emptyResource(): AsyncResource {
  const resource = new AsyncResource(RESOURCE_TYPE);
  for (const symbol of Object.getOwnPropertySymbols(resource)) {
    if (STORE_SYMBOLS.has(symbol.description)) Reflect.set(resource, symbol, undefined);
  }
  return resource;
}

const EMPTY = emptyResource();

/**
 * Runs a function in a fresh copy of the resource's context. Under `--no-async-context-frame`, `enterWith` changes the
 * current resource, so without the copy a later call would see that change.
 */
function runInCopy<Result>(resource: AsyncResource, run: () => Result): Result {
  return resource.runInAsyncScope(() => new AsyncResource(RESOURCE_TYPE).runInAsyncScope(run));
}

export function bindToContext<Arguments extends unknown[], Result>(
  callback: (...values: Arguments) => Result,
): (...values: Arguments) => Result {
  const resource = new AsyncResource(RESOURCE_TYPE);
  return (...values) => runInCopy(resource, () => callback(...values));
}

export const outsideContext = <Result>(run: () => Result): Result => runInCopy(EMPTY, run);

export const createContextVariable = <Value>(): AsyncLocalStorage<Value> => new AsyncLocalStorage();

export const bindLogger = (logger: Logger): Logger => loggerIn(new AsyncResource(RESOURCE_TYPE), logger);

export function bindCallbacks<Options extends object | undefined>(options: Options): Options {
  const bound = Object.entries(options ?? {}).flatMap(([name, value]: [string, unknown]): [string, unknown][] => {
    if (typeof value === "function") return [[name, bindToContext(value.bind(options) as () => unknown)]];
    return name === "logger" && value ? [[name, bindLogger(value as Logger)]] : [];
  });
  return bound.length === 0 ? options : { ...options, ...(Object.fromEntries(bound) as object) };
}

export function withUnboundLogger(logger: Logger, use: (unbound: Logger) => void): void {
  const { [UNBIND]: unbind }: BoundLogger = logger;
  if (unbind === undefined) use(logger);
  else unbind(use);
}

function loggerIn(resource: AsyncResource, logger: Logger): BoundLogger {
  return {
    [UNBIND]: (use) => runInCopy(resource, () => withUnboundLogger(logger, use)),
    log: (...line) => runInCopy(resource, () => logger.log(...line)),
    child: (fields) => runInCopy(resource, () => loggerIn(resource, logger.child(fields))),
  };
}
