import type { PeerId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { limits } from "./limits.ts";

/**
 * A value for each of at most `peersMax` peers. When the table is full, a new peer replaces the one that was set
 * longest ago. Desired peers are never replaced, so a flood of invented peers cannot remove the members of the cluster
 * (DB2).
 */
export class PeerTable<Value> {
  /** The values by peer. The peer that was set longest ago comes first. */
  readonly #values = new Map<PeerId, Value>();
  #desired: ReadonlySet<PeerId> = new Set();

  setDesired(peerIds: ReadonlySet<PeerId>): void {
    assert(peerIds.size <= limits.desiredPeersMax, "there are at most desiredPeersMax desired peers");
    this.#desired = peerIds;
  }

  get(peerId: PeerId): Value | undefined {
    return this.#values.get(peerId);
  }

  set(peerId: PeerId, value: Value): void {
    this.#values.delete(peerId);
    if (this.#values.size === limits.peersMax) this.#removeOldest();
    this.#values.set(peerId, value);
  }

  entries(): readonly (readonly [PeerId, Value])[] {
    return [...this.#values];
  }

  #removeOldest(): void {
    const oldest = [...this.#values.keys()].find((peerId) => !this.#desired.has(peerId));
    assert(oldest !== undefined, "there are fewer desired peers than places");
    this.#values.delete(oldest);
  }
}
