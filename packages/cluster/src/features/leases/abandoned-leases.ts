import { limits as apiLimits, type LeaseId } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { graceEndMs, NO_RETURNS, type Outage } from "./lease-timing.ts";

interface Opening extends Outage {
  /**
   * Whether other processes can connect to the node. If not, every lease holder has ended with the node's last run, and
   * needs no grace.
   */
  readonly isReachable: boolean;
}

/**
 * Ends the granted leases that have no grace left, before a lone node serves any read or write. So an application that
 * has restarted does not find its own locks held.
 * @throws AspenError as `RaftNode.propose`
 */
export async function endAbandonedLeases(
  { state, logClock }: Needs<"state" | "logClock">,
  term: LeaderTerm,
  opening: Opening,
): Promise<void> {
  const { machine } = state;
  const start = { ...opening, readyMs: logClock.nowMs() };
  const isOver = (leaseId: LeaseId): boolean => {
    const lease = machine.lease(leaseId);
    return lease !== undefined && (!opening.isReachable || graceEndMs(lease, start, NO_RETURNS) <= start.readyMs);
  };
  while (!term.isOver) {
    const due = machine.leasesDueBy(Math.max(0, start.readyMs - limits.leaseGraceMs), apiLimits.leasesMax);
    const leaseIds = due.filter(isOver).slice(0, limits.expiryBatchMax);
    if (leaseIds.length === 0) return;
    const result = await state.propose({ kind: "expireLeases", leaseIds });
    if (result.kind !== "leasesTouched" || result.leaseIds.length === 0) {
      throw new AspenError("internal", `lease ${leaseIds[0]} is due, and does not end`);
    }
  }
}
