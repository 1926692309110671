/**
 * When a session sends a ping, and when its peer counts as gone (TL2 and TL7 of SPEC.md). Silence is counted in ticks without
 * any received bytes, not in elapsed time. If this process's own event loop was blocked for long, that is one tick.
 */
import type { TransportLimits } from "../limits.ts";

/** The id of the ping by which an endpoint with many sessions asks for fewer pings. */
export const RELAXING_PING_ID = 0;
/** An endpoint with more open sessions asks for that. */
export const FEW_SESSIONS_MAX = 256;
/** The multiple of `pingAfterMs` for which a relaxed session may be idle. Proxies often end connections after 60 s. */
const RELAXED_SHARE = 8;

type LivenessLimits = Pick<TransportLimits, "sessionTickMs" | "pingAfterMs" | "silenceMaxMs">;

export class Liveness {
  isRelaxed = false;
  readonly #limits: LivenessLimits;
  #hasReceived = true;
  #silentTicks = 0;
  /** The silence after which pings have begun. */
  #pingingFromMs: number | undefined;

  constructor(limits: LivenessLimits) {
    this.#limits = limits;
  }

  get silentTicks(): number {
    return this.#silentTicks;
  }

  onReceived(): void {
    this.#hasReceived = true;
  }

  /** @param isUrgent this side has to learn soon that the peer is gone, even in a relaxed session */
  tick(isUrgent: boolean): "alive" | "ping" | "gone" {
    const { sessionTickMs, pingAfterMs, silenceMaxMs } = this.#limits;
    this.#silentTicks = this.#hasReceived ? 0 : this.#silentTicks + 1;
    if (this.#hasReceived) this.#pingingFromMs = undefined;
    this.#hasReceived = false;
    const silentMs = this.#silentTicks * sessionTickMs;
    if (silentMs >= pingAfterMs && this.#pingingFromMs === undefined) {
      if (!this.isRelaxed) this.#pingingFromMs = pingAfterMs;
      else if (isUrgent || silentMs >= pingAfterMs * RELAXED_SHARE) this.#pingingFromMs = silentMs;
    }
    if (this.#pingingFromMs === undefined) return "alive";
    return silentMs - this.#pingingFromMs >= silenceMaxMs - pingAfterMs ? "gone" : "ping";
  }
}
