import type { CommandResult } from "@aspenjs/kv";
import type { NodeId, Transport } from "@aspenjs/ports";
import type { RaftNode } from "@aspenjs/raft";
import type { Clock, Logger } from "@aspenjs/runtime";
import { waitAtMost } from "@aspenjs/runtime/internal";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import { isQuorum } from "../../core/secrets/rotation-steps.ts";
import { limits } from "../../limits.ts";

export interface LeadershipTransferDeps {
  readonly raft: Pick<RaftNode<CommandResult>, "view" | "transferLeadership">;
  readonly transport: Pick<Transport, "connectedPeers" | "onPeerEvent">;
  readonly directory: Pick<PeerDirectory, "membership">;
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Makes another voter the leader before this node stops, so that the cluster need not wait for an election timeout.
 * Gives up after `handOverMs`, and at once when too few voters are connected to elect one, as when all nodes stop
 * together.
 */
export async function transferLeadershipBeforeStop(deps: LeadershipTransferDeps): Promise<void> {
  const { raft, clock, logger, transport } = deps;
  const { voters, outgoingVoters } = deps.directory.membership;
  if (raft.view.role !== "leader" || new Set([...voters, ...outgoingVoters]).size < 2) return;
  const end = Promise.withResolvers<void>();
  const endWithoutQuorum = (): void => {
    if (!canElectAnother(deps)) end.resolve();
  };
  const unsubscribe = transport.onPeerEvent(endWithoutQuorum);
  endWithoutQuorum();
  const transfer = raft.transferLeadership(undefined).then(
    (leader) => logger.log("info", "leadership transferred", { leader }),
    (error: unknown) => logger.log("info", "leadership not transferred", { reason: String(error) }),
  );
  await waitAtMost(clock, limits.handOverMs, Promise.race([transfer, end.promise]));
  unsubscribe();
}

function canElectAnother({ transport, directory, nodeId }: LeadershipTransferDeps): boolean {
  const { membership } = directory;
  const connected = new Set(transport.connectedPeers);
  const present = membership.nodes.filter((node) => node.nodeId === nodeId || connected.has(node.peerId));
  return isQuorum(
    membership,
    present.map((node) => node.nodeId),
  );
}
