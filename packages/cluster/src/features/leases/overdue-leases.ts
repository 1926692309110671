import { AspenError, limits as apiLimits, type LeaseId } from "@aspenjs/api";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { graceEndMs, NO_RETURNS, type Outage } from "./lease-timing.ts";

interface Opening extends Outage {
  readonly isAlone: boolean;
  /**
   * Whether other processes can connect to the node. If not, every lease holder has ended with the node's last run, and
   * needs no grace.
   */
  readonly isReachable: boolean;
}

const PROGRESS_BATCHES = 100;

/**
 * Ends what has expired, before a new leader serves any read or write (KTI3): keys with a time to live, and on a lone
 * node the leases that have no grace left.
 * @throws AspenError as `RaftNode.propose`
 */
export async function endOverdue(
  { state, logClock, logger }: Needs<"state" | "logClock" | "logger">,
  term: LeaderTerm,
  opening: Opening,
): Promise<void> {
  const { machine } = state;
  const start = { ...opening, readyMs: logClock.nowMs() };
  const isOver = (leaseId: LeaseId): boolean => {
    const lease = machine.lease(leaseId);
    return lease !== undefined && (!opening.isReachable || graceEndMs(lease, start, NO_RETURNS) <= start.readyMs);
  };
  const nextBatch = (dueByMs: number): readonly LeaseId[] => {
    const keys = machine.keyLeasesDueBy?.(dueByMs, limits.expiryBatchMax) ?? [];
    if (keys.length > 0 || !opening.isAlone) return keys;
    return machine.leasesDueBy(dueByMs, apiLimits.leasesMax).filter(isOver).slice(0, limits.expiryBatchMax);
  };
  for (let batchCount = 1, nowMs = start.readyMs; !term.isOver; batchCount += 1) {
    const leaseIds = nextBatch(nowMs - limits.leaseGraceMs);
    if (leaseIds.length === 0) return;
    const result = await state.propose({ kind: "expireLeases", leaseIds });
    if (result.kind !== "leasesTouched" || result.leaseIds.length === 0) {
      throw new AspenError("internal", `lease ${leaseIds[0]} is due, and does not end`);
    }
    // After a full batch, also delete the keys that have expired meanwhile. After a partial one, do not, or a steady
    // trickle would keep the leader from serving.
    if (leaseIds.length === limits.expiryBatchMax) nowMs = logClock.nowMs();
    if (batchCount % PROGRESS_BATCHES === 0) {
      logger.log("info", "deleting expired keys before the first read", { count: batchCount * limits.expiryBatchMax });
    }
  }
}
