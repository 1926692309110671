/**
 * The asynchronous context is what every `AsyncLocalStorage` holds, such as the current user or the active span. Timers, sockets
 * and promise callbacks inherit it from the code that creates them. Work that serves several callers would therefore run in the
 * context of whichever came first.
 */
import * as platform from "#platform/async-context";
import type { Logger } from "../logging/logger.ts";

/**
 * Returns a function that runs `callback` in the context that is current now, no matter where it is called from. It
 * does not pass `this` on.
 */
export const bindToContext: <Arguments extends unknown[], Result>(
  callback: (...values: Arguments) => Result,
) => (...values: Arguments) => Result = platform.bindToContext;

/** Calls `run` at once in an empty context. Start shared or long-lived work with it, so that it keeps no request's stores. */
export const outsideContext: <Result>(run: () => Result) => Result = platform.outsideContext;

/** Returns a logger that calls `logger` and its children in the context that is current now. */
export const bindLogger: (logger: Logger) => Logger = platform.bindLogger;

/**
 * Calls `use` with the logger that was given to `bindLogger`, in the context to which it was bound. `use` can then add to
 * that context, such as the span of a job, before it logs.
 */
export const withUnboundLogger: (logger: Logger, use: (unbound: Logger) => void) => void = platform.withUnboundLogger;

/** Returns the options with each of their functions, and their `logger`, bound to the context that is current now. */
export const bindCallbacks: <Options extends object | undefined>(options: Options) => Options = platform.bindCallbacks;

/** A value that is part of the asynchronous context. In a page, which has no such context, it is never set. */
export interface ContextVariable<Value> {
  run<Result>(value: Value, callback: () => Result): Result;
  getStore(): Value | undefined;
}

export const createContextVariable: <Value>() => ContextVariable<Value> = platform.createContextVariable;
