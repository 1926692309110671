/**
 * Tells how long a counter with a lifetime still lasts. No write reports when a lease ends, so a client asks once for
 * each lease, and then counts down by its own clock. A counter that begins again has a new lease, so a remembered
 * reading never belongs to an earlier period of the counter.
 */
import type { LeaseId } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { Context } from "@aspenjs/store-kit/internal/primitives";

const LEASES_MAX = 10_000;

interface Reading {
  readonly remainingMs: number;
  readonly atMs: number;
}

class Readings {
  readonly byLease = new Map<LeaseId, Reading | Promise<Reading>>();
}

/**
 * Returns the milliseconds until the lease ends.
 * @param grantedMs the lease's time to live if the caller's write has just granted it, which saves asking the store
 */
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
  // The store is asked again when the remembered time has run out. The cluster's time stands still during an outage, so
  // the lease may still be alive.
  if (reading === undefined || ("atMs" in reading && leftOf(reading) === 0)) {
    reading = store.getLease({ leaseId }).then(
      ({ lease }) => remember(lease?.remainingMs),
      (cause: unknown) => {
        readings.delete(leaseId);
        if (!(cause instanceof AspenError)) throw cause;
        // The counter has already been changed, so the error must not suggest to the caller that nothing was applied.
        throw new AspenError(cause.code, cause.message, { details: { outcome: "unknown" }, retryable: false, cause });
      },
    );
    readings.set(leaseId, reading);
  }
  return leftOf(await reading);
}
