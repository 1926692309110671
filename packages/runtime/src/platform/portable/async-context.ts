/** The functions of `context/async-context.ts` in a page, which has no asynchronous context. */

export const bindToContext = <Arguments extends unknown[], Result>(
  callback: (...values: Arguments) => Result,
): ((...values: Arguments) => Result) => callback;

export const outsideContext = <Result>(run: () => Result): Result => run();
