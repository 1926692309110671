import { AspenError, type Clock } from "@aspenjs/runtime";
import { limits } from "../../../limits.ts";

/** A node that has known no leader for long may be behind. It ends its streams, so that clients go to another node. */
export class LeaderWatchdog {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #hasLeader: () => boolean;
  #seenMs: number;

  constructor(clock: Pick<Clock, "nowMs">, hasLeader: () => boolean) {
    this.#clock = clock;
    this.#hasLeader = hasLeader;
    this.#seenMs = clock.nowMs();
  }

  /**
   * Throws if the node has known no leader for `leaderlessMsMax`. Call it every `streamProgressMs`.
   * @throws AspenError `unavailable`
   */
  check(): void {
    const nowMs = this.#clock.nowMs();
    if (this.#hasLeader()) this.#seenMs = nowMs;
    if (nowMs - this.#seenMs > limits.leaderlessMsMax) {
      throw new AspenError("unavailable", "this node knows of no leader");
    }
  }
}
