/**
 * When the leases of counters end. No write reports that, so a client asks once for each lease, and then counts down by its own
 * clock. A counter that begins again has a new lease, so an answer never belongs to another window than the value beside it.
 */
import type { LeaseId } from "@aspenjs/api";
import { AspenError } from "@aspenjs/runtime";
import type { Context } from "../context.ts";

const LEASES_MAX = 10_000;

interface Reading {
  readonly remainingMs: number;
  readonly atMs: number;
}

class Readings {
  readonly byLease = new Map<LeaseId, Reading | Promise<Reading>>();
}

/** @param grantedMs the lifetime, if the caller's write has just granted the lease */
export async function remainingMsOf(context: Context, leaseId: LeaseId, grantedMs?: number): Promise<number> {
  const { clock, store } = context;
  const readings = context.state.get(Readings).byLease;
  if (readings.size >= LEASES_MAX) readings.clear();
  const remember = (remainingMs = 0): Reading => {
    const reading = { remainingMs, atMs: clock.nowMs() };
    readings.set(leaseId, reading);
    return reading;
  };
  const leftOf = ({ remainingMs, atMs }: Reading): number =>
    Math.max(0, Math.ceil(remainingMs - (clock.nowMs() - atMs)));
  if (grantedMs !== undefined) return remember(grantedMs).remainingMs;
  let reading = readings.get(leaseId);
  // The cluster's time stands still during an outage, so a lease can outlast the reading.
  if (reading === undefined || ("atMs" in reading && leftOf(reading) === 0)) {
    reading = store.getLease({ leaseId }).then(
      ({ lease }) => remember(lease?.remainingMs),
      (cause: unknown) => {
        readings.delete(leaseId);
        if (!(cause instanceof AspenError)) throw cause;
        // The amount has been added, so the caller must not take this for a refusal.
        throw new AspenError(cause.code, cause.message, { details: { outcome: "unknown" }, retryable: false, cause });
      },
    );
    readings.set(leaseId, reading);
  }
  return leftOf(await reading);
}
