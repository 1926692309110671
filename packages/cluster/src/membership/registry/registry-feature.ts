import { AspenError } from "@aspenjs/runtime";
import type { PeerHandlers } from "../../core/network/peer-service.ts";
import type { Needs } from "../../foundation/feature.ts";
import { serviceOf } from "../../tasks/service.ts";
import type { PeerRecords } from "../peers/peer-records.ts";
import { RegistryKeeper } from "./registry-keeper.ts";

export function registryFeature(
  node: Needs<
    "nodeId" | "software" | "raft" | "state" | "directory" | "transport" | "dialMembers" | "clock" | "logger"
  > &
    Pick<PeerRecords, "roster">,
) {
  const registry = new RegistryKeeper({
    ...node,
    software: node.software,
    isInvited: (nodeId) => node.roster.isInvited(nodeId),
    consensus: () => {
      const { role, hardState, leader } = node.raft.view;
      return { role, term: hardState.term, leader };
    },
    followers: () => node.raft.metrics().peers,
    logger: node.logger.child({ part: "registry" }),
    onAddressesChanged: node.dialMembers,
  });
  excludeOtherReleases(node, registry);
  const peerHandlers: PeerHandlers<"report"> = {
    async report(report, { peerId }) {
      if (node.raft.view.role === "leader" && !node.directory.isMember(peerId)) {
        // Confirm the leadership before calling the peer a non-member, because a leader that was replaced does not know
        // the latest members.
        await node.state.freshen("linearizable");
        const isInvited = node.roster.isInvited(node.directory.nodeIdOf(peerId) ?? 0);
        if (isInvited) throw new AspenError("unavailable", "this instance has to join again");
      }
      registry.receive(peerId, report);
    },
  };
  return { ...serviceOf("node registry", registry), peerHandlers, registry };
}

/** Keeps each member out of consensus until its release is checked, unless it last reported this node's release (KRC1). */
function excludeOtherReleases(
  { nodeId, software, raft, directory }: Needs<"nodeId" | "software" | "raft" | "directory">,
  registry: RegistryKeeper,
): void {
  const others = raft.view.membership.membership.nodes.filter((member) => member.nodeId !== nodeId);
  if (software === undefined || others.length === 0) return;
  const releases = new Map(registry.storedNodes().map((stored) => [stored.peerId, stored.software?.release]));
  for (const { peerId } of others) if (releases.get(peerId) !== software.release) directory.excluded.add(peerId);
}
