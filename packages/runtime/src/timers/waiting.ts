import { AspenError } from "../errors/aspen-error.ts";
import type { Clock } from "../ports/clock.ts";
import { onAbort, throwIfAborted } from "./signals.ts";

type Timers = Pick<Clock, "setTimer">;

/** The longest delay that timers of Node.js and browsers support, which is more than 24 days. */
export const TIMER_MS_MAX = 2_147_483_647;

/** Resolves after this time, or as soon as the signal is aborted. */
export function sleep(clock: Timers, delayMs: number, signal?: AbortSignal): Promise<void> {
  return waitAtMost<void>(clock, delayMs, undefined, signal);
}

/** Settles as the work does, or with `undefined` after this time or when the signal aborts. The work goes on. */
export function waitAtMost<Value>(
  clock: Timers,
  timeoutMs: number,
  work: Promise<Value> | undefined,
  signal?: AbortSignal,
): Promise<Value | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<Value | undefined>();
  const cleanUps: (() => void)[] = [];
  const end = (value?: Value): void => {
    for (const cleanUp of cleanUps.splice(0)) cleanUp();
    resolve(value);
  };
  work?.then(end, (error: unknown) => {
    reject(error);
    end();
  });
  if (signal?.aborted === true) end();
  else {
    cleanUps.push(clock.setTimer(timeoutMs, () => end()));
    cleanUps.push(onAbort(signal, end));
  }
  return promise;
}

/**
 * Waits for the work like `waitAtMost`, but throws if there is no result.
 * @throws AspenError `timeout`: "WHAT within … ms"
 */
export async function waitFor<Value>(
  work: Promise<Value>,
  clock: Timers,
  { deadlineMs, signal }: { readonly deadlineMs: number; readonly signal?: AbortSignal | undefined },
  what: string,
): Promise<Value> {
  const wrapped = work.then((value) => ({ value }));
  const done = await waitAtMost(clock, deadlineMs, wrapped, signal);
  if (done !== undefined) return done.value;
  throwIfAborted(signal);
  throw new AspenError("timeout", `${what} within ${deadlineMs} ms`);
}
