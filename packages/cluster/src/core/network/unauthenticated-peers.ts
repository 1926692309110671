import type { PeerId } from "@aspenjs/ports";
import type { CancelTimer, Clock, Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";

export interface UnauthenticatedPeersDeps {
  readonly clock: Pick<Clock, "setTimer">;
  readonly logger: Logger;
  readonly disconnect: (peerId: PeerId) => void;
}

/**
 * Connected peers that have neither proved the cluster secret nor shown a ticket. Their time and number are limited.
 * When there are too many, the one that has been connected longest is disconnected: if new peers were rejected instead,
 * silent ones could keep all clients out.
 */
export class UnauthenticatedPeers {
  readonly #deps: UnauthenticatedPeersDeps;
  /** The timeout of each unauthenticated peer, in the order in which the peers connected. */
  readonly #timers = new Map<PeerId, CancelTimer>();

  constructor(deps: UnauthenticatedPeersDeps) {
    this.#deps = deps;
  }

  add(peerId: PeerId): void {
    if (this.#timers.has(peerId)) return;
    const [longest] = this.#timers.keys();
    if (this.#timers.size >= limits.unauthenticatedPeersMax && longest !== undefined) {
      this.#disconnect(longest, "too many unauthenticated peers");
    }
    const cancel = this.#deps.clock.setTimer(limits.unauthenticatedPeerMs, () => {
      this.#disconnect(peerId, "a peer neither proved the cluster secret nor showed a ticket");
    });
    this.#timers.set(peerId, cancel);
  }

  /** Cancels the timeout of a peer that has authenticated itself or has disconnected. */
  remove(peerId: PeerId): void {
    this.#timers.get(peerId)?.();
    this.#timers.delete(peerId);
  }

  clear(): void {
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
  }

  #disconnect(peerId: PeerId, reason: string): void {
    this.remove(peerId);
    this.#deps.logger.log("warn", reason, { peerId });
    this.#deps.disconnect(peerId);
  }
}
