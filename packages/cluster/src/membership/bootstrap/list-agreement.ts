/**
 * Lets a node change its agreement to bootstrap a cluster, so that a first start can go on when instances are added or
 * replaced during it.
 *
 * Invariant
 * MF4  A node agrees to other initial members than before only if the earlier initiator can no longer succeed. Either
 *      that initiator is among the new members, and gives up when it agrees too, or `foundingMs` has passed. An
 *      initiator uses only half of that time.
 */
import type { Membership, PeerId } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";

export class ListAgreement {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #bootstrapPeers: () => ReadonlySet<PeerId> | undefined;
  /**
   * The last agreement and its time. After a restart, the members of the earlier agreement are unknown, and its time
   * counts as the start.
   */
  #last: { readonly membership?: Membership; readonly atMs: number };

  constructor(clock: Pick<Clock, "nowMs">, bootstrapPeers: () => ReadonlySet<PeerId> | undefined) {
    this.#clock = clock;
    this.#bootstrapPeers = bootstrapPeers;
    this.#last = { atMs: clock.nowMs() };
  }

  /**
   * Agrees to a bootstrap only if it has the members that this node expects (MF1), and an earlier initiator can no
   * longer succeed (MF4).
   * @throws AspenError `unavailable`
   */
  agree(membership: Membership, isReplacing: boolean): void {
    const own = this.#bootstrapPeers();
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
   * Lets an initiator go on only if this is still its latest agreement and half of `foundingMs` has not passed, because
   * the others may later agree to another bootstrap (MF4).
   * @throws AspenError `unavailable`
   */
  assertCurrent(membership: Membership): void {
    if (this.#last.membership === membership && this.#clock.nowMs() - this.#last.atMs < limits.foundingMs / 2) return;
    throw new AspenError("unavailable", "this attempt has taken too long, or another one has replaced it");
  }
}
