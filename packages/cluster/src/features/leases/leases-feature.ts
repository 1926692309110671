import type { LeaderDuty } from "../../core/replication/leader-terms.ts";
import type { Needs } from "../../foundation/feature.ts";
import { LeaseKeeper, type LeaseKeeperDeps } from "./lease-keeper.ts";

export function leasesFeature(
  node: Needs<"state" | "nextApply" | "logClock" | "testClock" | "clientLoad" | "clock" | "logger">,
  { outage, wokeMs }: Required<Pick<LeaseKeeperDeps, "outage" | "wokeMs">>,
) {
  const leases = new LeaseKeeper({
    ...node,
    outage,
    wokeMs,
    isExact: node.testClock !== undefined,
    hasManyClients: () => node.clientLoad.isHigh,
    logger: node.logger.child({ part: "leases" }),
  });
  const leaderDuty: LeaderDuty = (term) => leases.beginTerm(term);
  return { name: "leases", stop: () => leases.stop(), leaderDuty, leases };
}
