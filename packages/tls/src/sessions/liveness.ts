/**
 * Decides when a session sends a ping, and when its peer counts as gone (TL2 and TL7 of SPEC.md). Silence is counted in
 * timer ticks without received bytes, and not in elapsed time. So a long block of this process's own event loop counts
 * as only one tick, and does not end the session.
 */
import type { TransportLimits } from "../limits.ts";

/** The id of the ping by which an endpoint with many sessions asks for fewer pings. */
export const RELAXING_PING_ID = 0;
/**
 * An endpoint with more open sessions than this asks its peers to ping less often, which makes their sessions
 * "relaxed".
 */
export const FEW_SESSIONS_MAX = 256;
/**
 * A relaxed session (one with fewer pings) may be idle for this multiple of `pingAfterMs` before a ping. It is not
 * higher, because proxies often end idle connections after 60 s.
 */
const RELAXED_SHARE = 8;

type LivenessLimits = Pick<TransportLimits, "sessionTickMs" | "pingAfterMs" | "silenceMaxMs">;

export class Liveness {
  isRelaxed = false;
  readonly #limits: LivenessLimits;
  #hasReceived = true;
  silentTicks = 0;
  /** How long the peer had been silent when this side began to ping it. It is `undefined` while no ping is due. */
  #pingingFromMs: number | undefined;

  constructor(limits: LivenessLimits) {
    this.#limits = limits;
  }

  onReceived(): void {
    this.#hasReceived = true;
  }

  /**
   * Counts one timer tick, and returns whether the peer is alive, needs a ping, or is gone.
   * @param isUrgent this side must learn soon that the peer is gone, so it pings early even in a session with fewer
   * pings
   */
  tick(isUrgent: boolean): "alive" | "ping" | "gone" {
    const { sessionTickMs, pingAfterMs, silenceMaxMs } = this.#limits;
    this.silentTicks = this.#hasReceived ? 0 : this.silentTicks + 1;
    if (this.#hasReceived) this.#pingingFromMs = undefined;
    this.#hasReceived = false;
    const silentMs = this.silentTicks * sessionTickMs;
    if (silentMs >= pingAfterMs && this.#pingingFromMs === undefined) {
      if (!this.isRelaxed) this.#pingingFromMs = pingAfterMs;
      else if (isUrgent || silentMs >= pingAfterMs * RELAXED_SHARE) this.#pingingFromMs = silentMs;
    }
    if (this.#pingingFromMs === undefined) return "alive";
    return silentMs - this.#pingingFromMs >= silenceMaxMs - pingAfterMs ? "gone" : "ping";
  }
}
