/**
 * The asynchronous context is what every `AsyncLocalStorage` holds, such as the current user or the active span. Timers, sockets
 * and promise callbacks inherit it from the code that creates them. Work that serves several callers would therefore run in the
 * context of whichever came first.
 */
import * as platform from "#platform/async-context";

/** Returns a function that runs `callback` in the context that is current now, whoever calls it. It does not pass `this` on. */
export const bindToContext: <Arguments extends unknown[], Result>(
  callback: (...values: Arguments) => Result,
) => (...values: Arguments) => Result = platform.bindToContext;

/** Calls `run` at once in an empty context. Start shared or long-lived work with it, so that it keeps no request's stores. */
export const outsideContext: <Result>(run: () => Result) => Result = platform.outsideContext;
