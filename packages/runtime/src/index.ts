/**
 * What every package of Aspen builds on: errors and assertions, the ports for time, randomness and logging, timers and
 * data structures. This entry loads no module of Node.js.
 * @packageDocumentation
 */
export { abandonedError, AspenError, type AspenErrorOptions, type ErrorDetails } from "./errors/aspen-error.ts";
export { assert, AssertionFailure, unreachable } from "./errors/assert.ts";
export { ERROR_CODES, isRetryable, type ErrorCode } from "./errors/error-code.ts";

export type { CancelTimer, Clock } from "./ports/clock.ts";
export type { FaultPointHook } from "./ports/fault-point.ts";
export type { Random } from "./ports/random.ts";
export type { RepeatableSource } from "./ports/repeatable-source.ts";

export { limitedLogger, type LimitedLoggerOptions } from "./logging/limited-logger.ts";
export { SILENT_LOGGER, type LogFields, type Logger, type LogLevel } from "./logging/logger.ts";

export { BatchScheduler } from "./timers/batch-scheduler.ts";
export { DeadlineTimer } from "./timers/deadline-timer.ts";
export { sleep } from "./timers/sleep.ts";

export { concatBytes } from "./collections/concat-bytes.ts";
export { firstWhere } from "./collections/first-where.ts";
export { NumberMap } from "./collections/number-map.ts";
export { TermRuns, type TermRun } from "./collections/term-runs.ts";
