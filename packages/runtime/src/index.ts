/**
 * What every package of Aspen builds on: errors, and the ports for time, randomness and logging. This entry loads no
 * module of Node.js.
 * @packageDocumentation
 */
export { AspenError, type AspenErrorOptions, type ErrorDetails } from "./errors/aspen-error.ts";
export { AssertionFailure } from "./errors/assert.ts";
export type { ErrorCode } from "./errors/error-code.ts";

export type { CancelTimer, Clock } from "./ports/clock.ts";
export type { Random } from "./ports/random.ts";
export type { RepeatableSource } from "./ports/repeatable-source.ts";

export { SILENT_LOGGER, type LogFields, type Logger, type LogLevel } from "./logging/logger.ts";

export type { TermRun } from "./collections/term-runs.ts";
