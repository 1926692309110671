/**
 * CC5  One of many clients waits longer for an answer, and longer between two attempts. After a failover thousands of them
 *      wait for the same node, and each repeated request would make the queue longer. A call with little time left waits less.
 */
import type { Random } from "@aspenjs/api";
import { limits } from "../limits.ts";

/** A call has time for this many attempts or waits of a crowd. */
const SHARES = 2;

/** @param isRedirected the call has followed a change of leader. It keeps no time for another, since the queue is longest now */
export function crowdPatienceMs(remainingMs: number, isRedirected: boolean): number {
  return Math.ceil(Math.min(limits.crowdAttemptMs, isRedirected ? remainingMs : remainingMs / SHARES));
}

export function crowdBackOffMs(remainingMs: number, random: Random): number {
  return random.below(Math.ceil(Math.min(limits.crowdBackOffMsMax, remainingMs / SHARES)) + 1);
}
