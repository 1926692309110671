import { writeFeaturesOf } from "../../core/network/features.ts";
import type { LeaderDuty } from "../../core/replication/leader-terms.ts";
import { WriteLevelKeeper } from "../../core/replication/write-level-keeper.ts";
import type { Needs } from "../../foundation/feature.ts";
import { recordingLevel } from "./level-record.ts";

export function writeLevelFeature(
  node: Needs<"identity" | "identityStore" | "software" | "raft" | "state" | "peers" | "logger">,
) {
  const features = writeFeaturesOf(node.state.machine, node.software);
  const writeLevel = new WriteLevelKeeper({ ...node, localPeerId: node.identity.peerId, features });
  const leaderDuty: LeaderDuty = (term) => writeLevel.beginTerm(term);
  return {
    name: "write level",
    offers: writeLevel.features,
    leaderDuty,
    writeLevel,
    ...recordingLevel(node, writeLevel),
  };
}
