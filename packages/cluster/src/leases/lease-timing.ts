/** When a leader may end a lease, and when it must record log time. All times are log times. */
import type { StoredLease } from "@aspenjs/api";

/** How long holders have to reconnect to a new leader. A lease with a shorter time to live gets that instead. */
export const RECONNECT_GRACE_MS = 5_000;

/** While there are leases, a change of leader loses about this much of the time that has passed. */
export const UNRECORDED_MS_MAX = 1_000;

export interface TermStart {
  /** When the leader had caught up and could serve keep-alives. */
  readonly readyMs: number;
  /** The latest time in the log at that moment. */
  readonly recordedMs: number;
}

/**
 * (KL1) The time for which a lease was overdue under earlier leaders counts against its grace. Otherwise leaders that
 * change every few seconds would keep it for ever.
 */
export function graceEndMs({ ttlMs, deadlineMs }: StoredLease, { readyMs, recordedMs }: TermStart): number {
  const overdueMs = Math.max(0, recordedMs - deadlineMs);
  return readyMs + Math.min(ttlMs, RECONNECT_GRACE_MS) - overdueMs;
}

/** (KL4) Early in a term the intervals are shorter, so that short terms count too. */
export function shouldRecordTime(nowMs: number, recordedMs: number, { readyMs }: TermStart): boolean {
  return nowMs - recordedMs >= Math.min(UNRECORDED_MS_MAX, recordedMs - readyMs);
}
