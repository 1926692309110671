import type { CallOptions } from "@aspenjs/kv";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { waitAtMost } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";

/**
 * Checks the condition every `pollMs` until it returns a value.
 * @param nextChange resolves when the condition is worth checking earlier
 * @throws AspenError `timeout`
 */
export async function waitUntil<Value>(
  clock: Clock,
  deadlineMs: number,
  what: string,
  condition: () => Value | undefined,
  nextChange?: () => Promise<void>,
): Promise<Value> {
  const endMs = clock.nowMs() + deadlineMs;
  for (;;) {
    const value = condition();
    if (value !== undefined) return value;
    if (clock.nowMs() >= endMs) throw new AspenError("timeout", `not within ${deadlineMs} ms: ${what}`);
    await waitAtMost(clock, limits.pollMs, nextChange?.());
  }
}

/**
 * Resolves with the result of the work, unless the deadline or the signal of the call comes first. The work then goes
 * on, and may still take effect. @throws AspenError `timeout`
 */
export async function withinDeadline<Value>(
  clock: Clock,
  options: CallOptions,
  what: string,
  work: () => Promise<Value>,
): Promise<Value> {
  const { deadlineMs = limits.callMsDefault, signal } = options;
  if (signal?.aborted === true) throw abortedError(`${what}: the caller gave up before the call began`, signal);
  const wrapped = work().then((value) => ({ value }));
  const done = await waitAtMost(clock, deadlineMs, wrapped, signal);
  if (done !== undefined) return done.value;
  if (options.signal?.aborted === true) {
    throw abortedError(`${what}: the caller gave up; it may still take effect`, signal);
  }
  throw new AspenError("timeout", `${what} has not ended within ${deadlineMs} ms; it may still take effect`);
}

function abortedError(message: string, signal: AbortSignal | undefined): AspenError {
  return new AspenError("timeout", message, { retryable: false, cause: signal?.reason });
}
