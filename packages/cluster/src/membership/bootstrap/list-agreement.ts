/**
 * Lets a node change its agreement to found a cluster, so that a first start can go on when instances are added or
 * replaced during it.
 *
 * Invariant
 * MF4  A node agrees to other founders than before only if the earlier founder can no longer succeed. Either that one
 *      is among them, and gives up when it agrees too, or `foundingMs` has passed, of which a founder uses only half.
 */
import type { Membership, PeerId } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";

export class ListAgreement {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #foundingPeers: () => ReadonlySet<PeerId> | undefined;
  /**
   * The last agreement and its time. After a restart, the members of the earlier agreement are unknown, and its time
   * counts as the start.
   */
  #last: { readonly membership?: Membership; readonly atMs: number };

  constructor(clock: Pick<Clock, "nowMs">, foundingPeers: () => ReadonlySet<PeerId> | undefined) {
    this.#clock = clock;
    this.#foundingPeers = foundingPeers;
    this.#last = { atMs: clock.nowMs() };
  }

  /**
   * Agrees to a founding only if it has the members that this node expects (MF1), and an earlier founder can no longer
   * succeed (MF4).
   * @throws AspenError `unavailable`
   */
  agree(membership: Membership, isReplacing: boolean): void {
    const own = this.#foundingPeers();
    const areListed = ({ nodes }: Membership): boolean => nodes.every(({ peerId }) => own?.has(peerId));
    if (own?.size !== membership.nodes.length || !areListed(membership)) {
      throw new AspenError("unavailable", "another node has not reached the same nodes yet, or has another list");
    }
    const isIncluded = this.#last.membership !== undefined && areListed(this.#last.membership);
    if (isReplacing && !isIncluded && this.#clock.nowMs() - this.#last.atMs < limits.foundingMs) {
      throw new AspenError("unavailable", "a node waits for the end of an earlier attempt");
    }
    this.#last = { membership, atMs: this.#clock.nowMs() };
  }

  /**
   * Lets a founder go on only if this is still its latest agreement and half of `foundingMs` has not passed, because
   * the others may later agree to another founding (MF4).
   * @throws AspenError `unavailable`
   */
  assertCurrent(membership: Membership): void {
    if (this.#last.membership === membership && this.#clock.nowMs() - this.#last.atMs < limits.foundingMs / 2) return;
    throw new AspenError("unavailable", "this attempt has taken too long, or another one has replaced it");
  }
}
