/**
 * Gives the calls of all primitives the option `deadlineMs`. A deadline is turned into a signal before the call begins,
 * so the code of a primitive knows only signals, and cleans up after a deadline as it does after an abort.
 */
import { AspenError, type Clock } from "@aspenjs/runtime";
import { DeadlinePassed, onAbort } from "@aspenjs/runtime/internal";
import { assertOptions } from "../primitives/arguments.ts";
import type { WaitOptions } from "../primitives/signals.ts";

/** The longest deadline, which is the same as for the calls of a store. */
const DEADLINE_MS_MAX = 3_600_000;

export interface Deadline {
  /** Aborts when the deadline passes. */
  readonly signal: AbortSignal;
  readonly cancel: () => void;
}

/** @throws AspenError `invalid_request` */
export function checkedDeadline(deadlineMs: unknown): number {
  if (typeof deadlineMs === "number" && deadlineMs > 0 && deadlineMs <= DEADLINE_MS_MAX) return Math.ceil(deadlineMs);
  throw new AspenError("invalid_request", `deadlineMs must be a number above 0 and at most ${DEADLINE_MS_MAX}`, {
    details: { max: DEADLINE_MS_MAX, outcome: "not_applied" },
  });
}

/**
 * @param early a signal that aborts the deadline's signal too, until `cancel` is called
 * @throws AspenError `invalid_request`
 */
export function startDeadline(clock: Clock, givenMs: unknown, early?: AbortSignal): Deadline {
  const deadlineMs = checkedDeadline(givenMs);
  const controller = new AbortController();
  const cancelTimer = clock.setTimer(deadlineMs, () => controller.abort(new DeadlinePassed(deadlineMs)));
  const detach = onAbort(early, () => controller.abort(early?.reason));
  const cancel = (): void => {
    cancelTimer();
    detach();
  };
  return { signal: controller.signal, cancel };
}

/** Makes the call with options in which a signal stands for `deadlineMs`. */
export function withDeadline<Value>(
  clock: Clock,
  options: WaitOptions | undefined,
  call: (options: WaitOptions | undefined) => Promise<Value>,
  isLasting = false,
): Promise<Value> {
  if (options?.deadlineMs === undefined) return call(options);
  const { deadlineMs, signal: own, ...others } = options;
  let called: (Promise<Value> & Partial<AsyncIterable<unknown>>) | undefined;
  const run = async (): Promise<Value> => {
    assertOptions({ signal: own }, ["signal"]);
    const { signal, cancel } = startDeadline(clock, deadlineMs, own);
    try {
      called = call({ ...others, signal: isLasting && own ? AbortSignal.any([own, signal]) : signal });
      return await called;
    } finally {
      cancel();
    }
  };
  const result = run();
  if (!isLasting) return result;
  // The promise of `subscribe` is also used in `for await`. The loop then reports a failure, in place of the promise.
  const iterate = (): unknown => {
    result.catch(() => {});
    return called?.[Symbol.asyncIterator]?.() ?? { next: () => result };
  };
  return Object.assign(result, { [Symbol.asyncIterator]: iterate });
}
