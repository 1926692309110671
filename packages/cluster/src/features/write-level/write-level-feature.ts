import { WRITE_LEVEL_MAX, writeLevelFeatures } from "@aspenjs/kv/internal";
import type { LeaderDuty } from "../../core/replication/leader-terms.ts";
import { WriteLevelKeeper } from "../../core/replication/write-level-keeper.ts";
import type { Needs } from "../../foundation/feature.ts";

export function writeLevelFeature(node: Needs<"identity" | "raft" | "state" | "peers" | "clock" | "logger">) {
  const writeLevel = new WriteLevelKeeper({ ...node, localPeerId: node.identity.peerId, levelMax: WRITE_LEVEL_MAX });
  const leaderDuty: LeaderDuty = (term) => writeLevel.raiseInTerm(term);
  return { name: "write level", offers: writeLevelFeatures(WRITE_LEVEL_MAX), leaderDuty, writeLevel };
}
