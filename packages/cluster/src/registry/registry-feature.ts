import type { Needs } from "../node/feature.ts";
import type { PeerHandlers } from "../peers/peer-service.ts";
import { serviceOf } from "../service.ts";
import { RegistryKeeper } from "./registry-keeper.ts";

export function registryFeature(
  node: Needs<
    "nodeId" | "software" | "raft" | "state" | "directory" | "transport" | "dialMembers" | "clock" | "logger"
  >,
) {
  const registry = new RegistryKeeper({
    ...node,
    software: node.software,
    consensus: () => node.raft.metrics(),
    logger: node.logger.child({ part: "registry" }),
    onAddressesChanged: node.dialMembers,
  });
  const peerHandlers: PeerHandlers<"report"> = {
    report: (report, { peerId }) => void registry.receive(peerId, report),
  };
  return { ...serviceOf("node registry", registry), peerHandlers, registry };
}
