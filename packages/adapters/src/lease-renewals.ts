import type { LeaseId } from "@aspenjs/kv";
import { AspenError, type Clock } from "@aspenjs/runtime";

/**
 * How many renewals are remembered. Further leases are renewed at each use. Evicting instead would leave no hits at all
 * when more users than this take turns.
 */
export const RENEWALS_MAX = 250_000;
/** Outdated renewals are forgotten at most this often, because that visits all of them. */
const SWEEP_PERIOD_MS = 10_000;

/** The lifetime of a lease, and the part of it that may pass before the lease must be renewed. */
export interface Lifetime {
  readonly ttlMs: number;
  readonly slackMs: number;
}

/** Both times are from before the renewal was sent, so the lease has restarted no earlier. */
interface Renewal extends Lifetime {
  readonly nowMs: number;
  readonly wallMs: number;
}

type KeepAlive = (leaseId: LeaseId) => Promise<{ readonly ttlMs: number }>;

/** Renews leases, and skips those that this process has renewed recently. */
export class LeaseRenewals {
  readonly #keepAlive: KeepAlive;
  readonly #clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly #recent = new Map<LeaseId, Renewal>();
  readonly #running = new Map<LeaseId, Promise<boolean>>();
  #sweptMs = -Infinity;

  constructor(keepAlive: KeepAlive, clock: Pick<Clock, "nowMs" | "wallMs">) {
    this.#keepAlive = keepAlive;
    this.#clock = clock;
  }

  /**
   * Makes the lease last for at least `ttlMs - slackMs` from now, unless it is revoked.
   * @returns `false` if the lease turns out to have ended, or to have another `ttlMs`
   */
  async ensure(leaseId: LeaseId, lifetime: Lifetime): Promise<boolean> {
    const running = this.#running.get(leaseId);
    if (running !== undefined) await running;
    const last = this.#recent.get(leaseId);
    const nowMs = this.#clock.nowMs();
    const wallMs = this.#clock.wallMs();
    const { ttlMs, slackMs } = lifetime;
    if (last?.ttlMs === ttlMs && ageMsOf(last, nowMs, wallMs) < slackMs) return true;
    const renewing = this.#renew(leaseId, { ttlMs, slackMs, nowMs, wallMs });
    this.#running.set(leaseId, renewing);
    return renewing.finally(() => this.#running.delete(leaseId));
  }

  async #renew(leaseId: LeaseId, renewal: Renewal): Promise<boolean> {
    this.#recent.delete(leaseId);
    this.#sweep(renewal);
    try {
      if ((await this.#keepAlive(leaseId)).ttlMs !== renewal.ttlMs) return false;
    } catch (error) {
      if (AspenError.isCode(error, "not_found")) return false;
      throw error;
    }
    if (this.#recent.size < RENEWALS_MAX) this.#recent.set(leaseId, renewal);
    return true;
  }

  #sweep({ nowMs, wallMs }: Renewal): void {
    if (nowMs < this.#sweptMs + SWEEP_PERIOD_MS) return;
    this.#sweptMs = nowMs;
    for (const [leaseId, renewal] of this.#recent) {
      if (ageMsOf(renewal, nowMs, wallMs) >= renewal.slackMs) this.#recent.delete(leaseId);
    }
  }
}

/** Uses both clocks, because the monotonic one stops while the machine is suspended, and the other can be set back. */
function ageMsOf(renewal: Renewal, nowMs: number, wallMs: number): number {
  return Math.max(nowMs - renewal.nowMs, wallMs - renewal.wallMs);
}
