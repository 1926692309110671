// For the other packages of Aspen. Any release may change or remove these names.
export { ATTEMPTS_DEFAULT, backoffMsOf } from "./backoff.ts";
export { type Call, isAwaited, OpenCalls } from "./core/open-calls.ts";
export { IN_MEMORY_MS_MAX, type Suspension } from "./core/run-core.ts";
export { isWorking } from "./core/waiters.ts";
export { noLongerAwaited, type StepWork } from "./durable-calls.ts";
export { DurableRun } from "./durable-run.ts";
export { causesOf, storedErrorOf } from "./errors/stored-error.ts";
export { Journal, type JournalStore } from "./journal.ts";
export {
  type JournalChange,
  type JournalEntry,
  isSleep,
  type Note,
  NOTES,
  repetitionOf,
  STEPS,
  type Wait,
  WAITS,
} from "./records.ts";
export type { DurableHost } from "./run-host.ts";
export { TIMER_MS_MAX } from "./sequencer.ts";
export { callStepFunction, currentStep, type StepFunction } from "./step-function.ts";
export { WatchedPromise } from "./watched-promise.ts";
