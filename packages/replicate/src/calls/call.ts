import type { CallOptions } from "@aspenjs/kv";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { onAbort } from "@aspenjs/runtime/internal";

export interface CallDeps {
  readonly clock: Clock;
  /** Aborts when the node stops. Its reason is an `AspenError`. */
  readonly stopped: AbortSignal;
}

/**
 * Calls `end` when the caller aborts, the deadline passes, or the node stops.
 * @returns a function that ends the watch
 * @throws AspenError if the call has ended before it began
 */
export function watchCall(
  { clock, stopped }: CallDeps,
  { signal, deadlineMs = Infinity }: CallOptions,
  end: (error: AspenError) => void,
): () => void {
  const abortedError = () =>
    new AspenError("timeout", "the caller aborted the call", { retryable: false, cause: signal?.reason });
  if (stopped.aborted) throw stopped.reason as AspenError;
  if (signal?.aborted === true) throw abortedError();
  const expire = () => end(new AspenError("timeout", `no majority of the nodes has answered within ${deadlineMs} ms`));
  const cancels = [
    onAbort(stopped, () => end(stopped.reason as AspenError)),
    onAbort(signal, () => end(abortedError())),
    deadlineMs === Infinity ? () => {} : clock.setTimer(deadlineMs, expire),
  ];
  return () => cancels.forEach((cancel) => cancel());
}

/**
 * Runs the task, but rejects early if the caller aborts, the deadline passes or the node stops. The task should poll
 * `hasEnded` and then give up too.
 */
export async function runCall(
  deps: CallDeps,
  options: CallOptions,
  task: (hasEnded: () => boolean) => Promise<void>,
): Promise<void> {
  const ended = Promise.withResolvers<void>();
  const unwatch = watchCall(deps, options, ended.reject);
  let hasEnded = false;
  try {
    await Promise.race([ended.promise, task(() => hasEnded)]);
  } finally {
    hasEnded = true;
    unwatch();
  }
}

export function withOutcome(
  { code, message, retryable, cause }: AspenError,
  outcome: "unknown" | "not_applied",
): AspenError {
  const text = outcome === "unknown" ? "The command may or may not be applied" : "The command was not applied";
  return new AspenError(code, `${message}. ${text}`, { retryable, cause, details: { outcome } });
}
