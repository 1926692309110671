// For the other packages of Aspen. Any release may change or remove these names.
export {
  base64UrlToBytes,
  bytesToBase64Url,
  bytesToHex,
  bytesToLatin1,
  bytesToText,
  compareBytes,
  equalBytes,
  hexToBytes,
  joinBytes,
  latin1ToBytes,
  textByteLength,
  textToBytes,
} from "./collections/bytes.ts";
export { concatBytes } from "./collections/concat-bytes.ts";
export { firstWhere } from "./collections/first-where.ts";
export { undoFlippedBit } from "./collections/flipped-bit.ts";
export { expectDetachedBuffers, freeBytes } from "./collections/free-bytes.ts";
export { MinHeap } from "./collections/min-heap.ts";
export { NumberMap } from "./collections/number-map.ts";
export { PriorityQueue } from "./collections/priority-queue.ts";
export { TermRuns } from "./collections/term-runs.ts";
export {
  bindCallbacks,
  bindLogger,
  bindToContext,
  createContextVariable,
  outsideContext,
  withUnboundLogger,
  type ContextVariable,
} from "./context/async-context.ts";
export { isError, isErrorOf, isPromise } from "./errors/any-realm.ts";
export { abandonedError, DeadlinePassed } from "./errors/aspen-error.ts";
export { assert, unreachable } from "./errors/assert.ts";
export { asLogger, isHostLogger, type LevelLogger } from "./logging/host-logger.ts";
export { limitedLogger, type LimitedLoggerOptions } from "./logging/limited-logger.ts";
export type { FaultPointHook } from "./ports/fault-point.ts";
export type { NodeInstance } from "./ports/node-instance.ts";
export { backoffMs } from "./timers/backoff.ts";
export { BatchScheduler } from "./timers/batch-scheduler.ts";
export { afterInputIfLate, DeadlineTimer } from "./timers/deadline-timer.ts";
export { SerialQueue } from "./timers/serial-queue.ts";
export { onAbort, throwIfAborted, unlessAborted } from "./timers/signals.ts";
export { sleep, TIMER_MS_MAX, waitAtMost, waitFor } from "./timers/waiting.ts";
export { Ticker } from "./timers/ticker.ts";
export { TimerQueue } from "./timers/timer-queue.ts";
export { heapBytesMax, SYSTEM_RANDOMS, thisProcess } from "./process.ts";
export { keepUnproxied } from "./keep-unproxied.ts";
export { holdsTicket, secretsIn, shownAddress, withoutOwnSecrets, withoutSecrets } from "./errors/without-secrets.ts";
export { withoutToken } from "./errors/without-token.ts";
export { utf8ByteLength } from "./collections/utf8-length.ts";
export { isBytes } from "./collections/is-bytes.ts";
export {
  A_BOOLEAN,
  A_CLOCK,
  A_FUNCTION,
  A_LOGGER,
  A_RANDOM,
  A_SIGNAL,
  anArray,
  anExactObject,
  anInteger,
  anObject,
  aNumber,
  aText,
  describeType,
  invalidArgument,
  isFields,
  matching,
  mismatch,
  oneOf,
  onlyFields,
  optional,
  PORT_NAMES,
  someBytes,
  tagged,
  unsupportedField,
  withMethods,
  type ArgumentCheck,
  type ExtraField,
  type Fields,
  type Check,
} from "./arguments/argument-checks.ts";
export { ERROR_CODES } from "./errors/error-code.ts";
export { isRetryable } from "./errors/error-code.ts";
