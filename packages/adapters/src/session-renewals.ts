import type { KeyValueEntry } from "@aspenjs/kv";
import type { Clock } from "@aspenjs/runtime";

/**
 * How many renewals are remembered. Further sessions are renewed at each use. Evicting instead would leave no hits at all
 * when more users than this take turns.
 */
export const RENEWALS_MAX = 250_000;
/** Outdated renewals are forgotten at most this often, because that visits all of them. */
const SWEEP_PERIOD_MS = 10_000;

/** The lifetime of a session, and the part of it that may pass before the session must be renewed. */
export interface Lifetime {
  readonly ttlMs: number;
  readonly slackMs: number;
}

/** Both times are from before the renewal was sent, so the lifetime has restarted no earlier. */
interface Renewal extends Lifetime {
  readonly nowMs: number;
  readonly wallMs: number;
}

/** What a renewal needs of the entry that a session was read from. */
export type SessionHead = Pick<KeyValueEntry, "key" | "modRevision" | "leaseId" | "expiry">;

/** Starts a session's lifetime again, and returns its length, or `undefined` if that lifetime has ended. */
type Restart = (head: SessionHead) => Promise<number | undefined>;

/** Renews sessions, except unchanged ones that this process has renewed recently. */
export class SessionRenewals {
  readonly #restart: Restart;
  readonly #clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly #recent = new Map<string, Renewal>();
  readonly #running = new Map<string, Promise<boolean>>();
  #sweptMs = -Infinity;

  constructor(restart: Restart, clock: Pick<Clock, "nowMs" | "wallMs">) {
    this.#restart = restart;
    this.#clock = clock;
  }

  /**
   * Makes the session last for at least `ttlMs - slackMs` from now, unless it is written or deleted.
   * @returns `false` if the session turns out to have ended, or to have another `ttlMs`
   */
  async ensure(head: SessionHead, lifetime: Lifetime): Promise<boolean> {
    const name = `${head.modRevision} ${head.key}`;
    const running = this.#running.get(name);
    if (running !== undefined) await running;
    const last = this.#recent.get(name);
    const nowMs = this.#clock.nowMs();
    const wallMs = this.#clock.wallMs();
    const { ttlMs, slackMs } = lifetime;
    if (last?.ttlMs === ttlMs && ageMsOf(last, nowMs, wallMs) < slackMs) return true;
    const renewing = this.#renew(name, head, { ttlMs, slackMs, nowMs, wallMs });
    this.#running.set(name, renewing);
    return renewing.finally(() => this.#running.delete(name));
  }

  async #renew(name: string, head: SessionHead, renewal: Renewal): Promise<boolean> {
    this.#recent.delete(name);
    this.#sweep(renewal);
    if ((await this.#restart(head)) !== renewal.ttlMs) return false;
    if (this.#recent.size < RENEWALS_MAX) this.#recent.set(name, renewal);
    return true;
  }

  #sweep({ nowMs, wallMs }: Renewal): void {
    if (nowMs < this.#sweptMs + SWEEP_PERIOD_MS) return;
    this.#sweptMs = nowMs;
    for (const [name, renewal] of this.#recent) {
      if (ageMsOf(renewal, nowMs, wallMs) >= renewal.slackMs) this.#recent.delete(name);
    }
  }
}

/** Uses both clocks, because the monotonic one stops while the machine is suspended, and the other can be set back. */
function ageMsOf(renewal: Renewal, nowMs: number, wallMs: number): number {
  return Math.max(nowMs - renewal.nowMs, wallMs - renewal.wallMs);
}
