/**
 * Lets the test clock skip the renewals of leases. One worker would make 725,000 renewals in two weeks.
 *
 * The clock jumps from one timer or expiry to the next, and nothing can change during a jump. So if a renewal succeeds
 * before the jump, all renewals during it would succeed too (ETC2). The holder of each lease gets a clock that leaves
 * out the skipped time, so it does not consider its lease overdue. A lease whose renewal fails is not skipped, and
 * expires as it would in a cluster.
 */
import type { LeaseId } from "@aspenjs/kv";
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { bindToContext, TimerQueue } from "@aspenjs/runtime/internal";

/** Renewals are skipped only in jumps of at least this length, because skipping itself costs about two renewals. */
export const SKIP_MS_MIN = 5_000;

interface Time {
  nowMs(): number;
  setTimer(queue: TimerQueue, fromMs: number, delayMs: number, callback: () => void): CancelTimer;
}

interface KeptLease {
  readonly id: LeaseId;
  readonly renew: () => Promise<unknown>;
  /** The timers of the lease's holder. They run on the test's time minus `skippedMs`. */
  readonly timers: TimerQueue;
  skippedMs: number;
  /** The renewals of this lease are not skipped before this time, because its last test renewal has failed. */
  doubtedUntilMs: number;
}

export class KeptLeases {
  readonly #time: Time;
  readonly #leases = new Set<KeptLease>();

  constructor(time: Time) {
    this.#time = time;
  }

  keep(id: LeaseId, clock: Clock, renew: () => Promise<unknown>): { readonly clock: Clock; end(): void } {
    const time = this.#time;
    const timers = new TimerQueue();
    const lease = { id, renew: bindToContext(async () => renew()), timers, skippedMs: 0, doubtedUntilMs: 0 };
    this.#leases.add(lease);
    return {
      clock: {
        nowMs: () => clock.nowMs() - lease.skippedMs,
        wallMs: () => clock.wallMs() - lease.skippedMs,
        setTimer: (delayMs, callback) => time.setTimer(timers, time.nowMs() - lease.skippedMs, delayMs, callback),
        defer: (callback) => clock.defer(callback),
      },
      end: () => void this.#leases.delete(lease),
    };
  }

  /** Returns the leases whose renewals may be skipped, if `renewable` confirms that. */
  candidates(): ReadonlySet<LeaseId> {
    const nowMs = this.#time.nowMs();
    return new Set([...this.#leases].filter(({ doubtedUntilMs }) => doubtedUntilMs <= nowMs).map(({ id }) => id));
  }

  /** Has each holder renew its lease, and returns the leases for which that succeeded before `settle` resolved. */
  async renewable(candidates: ReadonlySet<LeaseId>, settle: () => Promise<void>): Promise<ReadonlySet<LeaseId>> {
    const tried = [...this.#leases].filter(({ id }) => candidates.has(id));
    const renewed = new Set<LeaseId>();
    for (const { id, renew } of tried) {
      // A failure is ignored, because the holder meets it again at its own next renewal.
      renew().then(
        () => renewed.add(id),
        () => undefined,
      );
    }
    await settle();
    for (const lease of tried) if (!renewed.has(lease.id)) lease.doubtedUntilMs = this.#time.nowMs() + SKIP_MS_MIN;
    return new Set(renewed);
  }

  skip(skipped: ReadonlySet<LeaseId>, durationMs: number): void {
    for (const lease of this.#leases) if (skipped.has(lease.id)) lease.skippedMs += durationMs;
  }

  nextDueAtMs(skipped: ReadonlySet<LeaseId>): number {
    let nextMs = Infinity;
    for (const lease of this.#leases) if (!skipped.has(lease.id)) nextMs = Math.min(nextMs, dueAtMsOf(lease));
    return nextMs;
  }

  takeDue(): { readonly callback: () => void } | undefined {
    const nowMs = this.#time.nowMs();
    for (const lease of this.#leases) if (dueAtMsOf(lease) <= nowMs) return lease.timers.takeDue(Infinity);
    return undefined;
  }
}

function dueAtMsOf({ timers, skippedMs }: KeptLease): number {
  return timers.nextDueAtMs + skippedMs;
}
