import type { Needs } from "../node/feature.ts";
import { writeFeaturesOf } from "../peers/features.ts";
import { recordingBatches } from "./batches-record.ts";
import type { LeaderDuty } from "./leader-terms.ts";
import { WriteLevelKeeper } from "./write-level-keeper.ts";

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
    ...recordingBatches(node, writeLevel),
  };
}
