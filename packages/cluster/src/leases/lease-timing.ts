/** When a leader may end a lease, and when it must record log time. All times are log times. */
import type { StoredLease } from "@aspenjs/api";

/** How long holders have to reconnect to a new leader. A lease with a shorter time to live gets that instead. */
export const RECONNECT_GRACE_MS = 5_000;

/** Holders count as still returning for this long after the last one. Each adds to the grace, up to the maximum. */
export const RETURN_GAP_MS = 2_000;
const GRACE_PER_RETURN_MS = 20;
export const RETURN_GRACE_MS_MAX = 60_000;

/** While there are leases, the log time of followers is at most this much behind. */
export const UNRECORDED_MS_MAX = 1_000;

/** What a leader has found at its election. */
export interface Outage {
  /** The latest time in the log. */
  readonly recordedMs: number;
  /** Holders have had a leader to return to from this time until `recordedMs`. */
  readonly resumedMs: number;
}

export interface TermStart extends Outage {
  /** When the leader had caught up and could serve keep-alives. */
  readonly readyMs: number;
}

/** A grace that another outage has interrupted continues where it was. */
export function nextResumedMs({ recordedMs, resumedMs }: Outage, nowMs: number): number {
  const servedMs = recordedMs - resumedMs;
  return servedMs < RECONNECT_GRACE_MS ? nowMs - servedMs : nowMs;
}

/** The leases of earlier terms that were renewed in this one. */
export interface Returns {
  readonly count: number;
  readonly lastMs: number;
}

export const NO_RETURNS: Returns = { count: 0, lastMs: Number.NEGATIVE_INFINITY };

/** Whether the lease was neither granted nor renewed under this leader. */
export function isInherited({ ttlMs, deadlineMs }: StoredLease, { recordedMs }: TermStart): boolean {
  return deadlineMs - ttlMs <= recordedMs;
}

/**
 * (KL1, KL6) The time for which a lease was overdue under earlier leaders counts against its grace. Otherwise leaders that
 * change every few seconds would keep it for ever.
 */
export function graceEndMs(lease: StoredLease, start: TermStart, returns: Returns): number {
  const { readyMs, recordedMs, resumedMs } = start;
  const overdueMs = Math.max(0, recordedMs - Math.max(lease.deadlineMs, resumedMs));
  const graceMs = Math.min(lease.ttlMs, RECONNECT_GRACE_MS);
  const { count, lastMs } = isInherited(lease, start) ? returns : NO_RETURNS;
  const earnedMs = Math.min(RETURN_GRACE_MS_MAX, graceMs + count * GRACE_PER_RETURN_MS);
  return readyMs + Math.max(graceMs, Math.min(earnedMs, lastMs + RETURN_GAP_MS - readyMs)) - overdueMs;
}

/** (KL4) Early in a term the intervals are shorter, so that short terms count too. */
export function shouldRecordTime(nowMs: number, recordedMs: number, { readyMs }: TermStart): boolean {
  return nowMs - recordedMs >= Math.min(UNRECORDED_MS_MAX, recordedMs - readyMs);
}
