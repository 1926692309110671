/** The functions of `context/async-context.ts` in a page, which has no asynchronous context. */
import type { Logger } from "../../logging/logger.ts";

export const bindToContext = <Arguments extends unknown[], Result>(
  callback: (...values: Arguments) => Result,
): ((...values: Arguments) => Result) => callback;

export const outsideContext = <Result>(run: () => Result): Result => run();

export const bindLogger = (logger: Logger): Logger => logger;

export const withUnboundLogger = (logger: Logger, use: (unbound: Logger) => void): void => use(logger);

export const bindCallbacks = <Options extends object | undefined>(options: Options): Options => options;

export const createContextVariable = (): {
  run<Result>(value: unknown, callback: () => Result): Result;
  getStore(): undefined;
} => ({
  run: (_, callback) => callback(),
  getStore: () => undefined,
});
