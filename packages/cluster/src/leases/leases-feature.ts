import type { Needs } from "../node/feature.ts";
import type { LeaderDuty } from "../replication/leader-terms.ts";
import { LeaseKeeper } from "./lease-keeper.ts";

export function leasesFeature(node: Needs<"state" | "logClock" | "testClock" | "crowd" | "clock" | "logger">) {
  const leases = new LeaseKeeper({
    ...node,
    isExact: node.testClock !== undefined,
    isCrowded: () => node.crowd.isLarge,
    logger: node.logger.child({ part: "leases" }),
  });
  const leaderDuty: LeaderDuty = (term) => leases.beginTerm(term);
  return { name: "leases", stop: () => leases.stop(), leaderDuty, leases };
}
