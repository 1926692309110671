/** Computes when a leader may end a lease, and when it must record log time. All times are log times. */
import type { StoredLease } from "@aspenjs/kv";

/**
 * How long the holders of leases have to reconnect to a new leader. For a lease with a shorter time to live, the grace
 * is that time.
 */
export const RECONNECT_GRACE_MS = 5_000;

/**
 * After an election, the grace for reconnecting lasts while lease holders keep returning at most this far apart. Each
 * one adds `GRACE_PER_RETURN_MS` to it, up to the maximum.
 */
export const RETURN_GAP_MS = 2_000;
const GRACE_PER_RETURN_MS = 20;
export const RETURN_GRACE_MS_MAX = 60_000;

/** While leases or keys have deadlines, the log time of followers is at most this much behind. */
export const UNRECORDED_MS_MAX = 1_000;

/** What a new leader knows about the time before its election, in log time. */
export interface Outage {
  /** The latest log time that earlier leaders have written into the log. */
  readonly recordedMs: number;
  /** Lease holders have had a leader to reconnect to from this time until `recordedMs`. */
  readonly resumedMs: number;
}

export interface TermStart extends Outage {
  /** When the leader had caught up and could serve keep-alives. */
  readonly readyMs: number;
}

/**
 * Returns the `resumedMs` for a new term. If the last term was shorter than the grace for reconnecting, it is
 * backdated, so that the grace continues instead of starting again.
 */
export function nextResumedMs({ recordedMs, resumedMs }: Outage, nowMs: number): number {
  const servedMs = recordedMs - resumedMs;
  return servedMs < RECONNECT_GRACE_MS ? nowMs - servedMs : nowMs;
}

/** How many leases of earlier terms have been renewed under this leader, and when the last of them was. */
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
 * Returns when the holder's grace for reconnecting to a new leader ends (KL1). The grace grows while other holders
 * return (KL6). The time for which the lease was overdue under earlier leaders is deducted, because otherwise leaders
 * that change every few seconds would keep it for ever.
 */
export function graceEndMs(lease: StoredLease, start: TermStart, returns: Returns): number {
  const { readyMs, recordedMs, resumedMs } = start;
  const overdueMs = Math.max(0, recordedMs - Math.max(lease.deadlineMs, resumedMs));
  const graceMs = Math.min(lease.ttlMs, RECONNECT_GRACE_MS);
  const { count, lastMs } = isInherited(lease, start) ? returns : NO_RETURNS;
  const earnedMs = Math.min(RETURN_GRACE_MS_MAX, graceMs + count * GRACE_PER_RETURN_MS);
  return readyMs + Math.max(graceMs, Math.min(earnedMs, lastMs + RETURN_GAP_MS - readyMs)) - overdueMs;
}

/**
 * Returns when the holder's grace after a suspend ends. It is longer than after an election, because the leader's clock
 * may only have been set: a holder on another machine then notices nothing, and renews at its usual time.
 */
export function suspendGraceEndMs({ ttlMs }: StoredLease, wokeMs: number): number {
  return wokeMs + Math.min(ttlMs, RETURN_GRACE_MS_MAX);
}

/**
 * Whether the leader should write its log time into the log, from which followers tell what is left of a lease (KL4).
 * Early in a term the intervals are shorter, so that short terms count too.
 */
export function shouldRecordTime(nowMs: number, recordedMs: number, { readyMs }: TermStart): boolean {
  return nowMs - recordedMs >= Math.min(UNRECORDED_MS_MAX, recordedMs - readyMs);
}
