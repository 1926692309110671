import { AspenError, type Random } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";

const PAUSE_MS_MIN = 25;
const PAUSE_MS_MAX = 1_000;

/**
 * Whether a call that is safe to repeat may succeed later. A client tries other nodes when one is shutting down, so
 * `shutting_down` means that the client itself is closed.
 */
export function isOutage(error: unknown): boolean {
  if (!(error instanceof AspenError) || error.code === "shutting_down") return false;
  return error.retryable || error.code === "timeout";
}

/**
 * Whether the error suggests that the cluster cannot be reached, so that waiting calls would fail too. `conflict` and
 * `resource_exhausted` may be retried as well, but only mean contention or overload.
 */
export function isUnreachable(error: unknown): error is AspenError {
  return isOutage(error) && !AspenError.isCode(error, "conflict") && !AspenError.isCode(error, "resource_exhausted");
}

/** Returns the error of a call that was never sent, because an earlier one has failed with the cause. */
export function notApplied(cause: AspenError): AspenError {
  return new AspenError(cause.code, cause.message, { details: { outcome: "not_applied" }, cause });
}

/** The pause after this many failures in a row. It is random, so that clients do not all return at once. */
export function pauseMs(random: Random, failures: number): number {
  const baseMs = backoffMs(PAUSE_MS_MIN, failures - 1, PAUSE_MS_MAX);
  return baseMs + random.below(baseMs);
}

/** Whether the error says that the client has left its cluster for one that has replaced it. */
export function isClusterReplaced(error: unknown): boolean {
  return error instanceof AspenError && error.details["reason"] === "clusterReplaced";
}
