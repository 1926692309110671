/**
 * Slows the retries of a client whose cluster has many clients.
 *
 * CC5  Such a client waits longer for a response, and longer between two attempts. After a failover thousands of
 *      clients wait for the same node, and each repeated request would make its queue longer. A call with little time
 *      left waits less.
 */
import type { Random } from "@aspenjs/runtime";
import { limits } from "../limits.ts";

/**
 * One attempt or back-off may use the call's remaining time divided by this number, so that time is left for another.
 */
const SHARES = 2;

/**
 * Returns how long an attempt waits for its response when the cluster has many clients.
 * @param isRedirected whether the call has followed a change of leader. It then uses all its remaining time, because
 * the new leader's queue is longest now
 */
export function pacedTimeoutMs(remainingMs: number, isRedirected: boolean): number {
  return Math.ceil(Math.min(limits.crowdAttemptMs, isRedirected ? remainingMs : remainingMs / SHARES));
}

export function pacedBackOffMs(remainingMs: number, random: Pick<Random, "below">): number {
  return random.below(Math.ceil(Math.min(limits.crowdBackOffMsMax, remainingMs / SHARES)) + 1);
}
