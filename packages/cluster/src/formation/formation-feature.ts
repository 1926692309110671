import { AspenError } from "@aspenjs/api";
import type { PrepareInitAnswer, PrepareInitMessage } from "@aspenjs/protocol/internal";
import { ClusterBootstrap } from "../bootstrap/cluster-bootstrap.ts";
import type { FoundingAgreement } from "../bootstrap/founding-agreement.ts";
import type { ClientEntrance } from "../clients/client-entrance.ts";
import { transferLeadershipBeforeStop } from "../membership/leadership-transfer.ts";
import type { LocalController } from "../membership/local-controller.ts";
import type { Needs } from "../node/feature.ts";
import { isInitialized, recordOf } from "../node/node-foundation.ts";
import type { PeerHandlers } from "../peers/peer-service.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import type { StopReason } from "../service.ts";
import { ClusterFormation } from "./cluster-formation.ts";
import type { FormationView } from "./formation-plan.ts";
import { MemberSurvey } from "./member-survey.ts";

type FormationNeeds = Needs<"nodeId" | "identity" | "identityStore" | "discovery" | "knownPeers"> &
  Needs<"raft" | "transport" | "directory" | "peers" | "clock" | "logger">;

interface Uses {
  readonly clients: ClientEntrance;
  readonly registry: RegistryKeeper;
  readonly controller: LocalController;
  readonly founding: FoundingAgreement;
}

/** How a node founds, joins and leaves a cluster. */
export function formationFeature(node: FormationNeeds, { clients, registry, controller, founding }: Uses) {
  const { nodeId, identity, raft, transport, peers, discovery, knownPeers, clock } = node;
  const createClient = () => clients.local.createClient();
  const survey = new MemberSurvey({
    addresses: discovery?.members ?? [],
    transport,
    peers,
    clock,
    onFound: (peer) => knownPeers?.note({ ...peer, source: "static", expiresAtMs: Number.POSITIVE_INFINITY }),
  });
  const view = (): FormationView => ({
    self: recordOf(node),
    reports: survey.reports,
    membership: isInitialized(node) ? raft.view.membership.membership : undefined,
    connectedPeers: transport.connectedPeers,
    hasLeader: raft.view.leader !== undefined,
    isRemoved: registry.list().some((node) => node.nodeId === nodeId && node.status === "removed"),
    obstacle: knownPeers?.foundingObstacle,
  });
  const logger = node.logger.child({ part: "formation" });
  const formation = new ClusterFormation({ survey, view, peers, controller, createClient, clock, logger });
  const bootstrap = createBootstrap(node, controller);
  const peerHandlers = {
    describe: () => ({ ...recordOf(node), isInitialized: isInitialized(node), clusterId: identity.clusterId }),
    prepareInit: (message) => prepareMember(node, founding, formation, message),
    joinAsLearner: (message, { peerId }) => {
      if (message.node.peerId !== peerId) {
        throw new AspenError("forbidden", "a node can only ask to join itself, under its own peer id");
      }
      logger.log("info", "a node asks to join", { nodeId: message.node.nodeId, peerId });
      return controller.addLearner(message.node);
    },
  } satisfies Partial<PeerHandlers>;
  const stop = async (reason: StopReason): Promise<void> => {
    formation.stop();
    survey.stop();
    bootstrap?.stop();
    if (reason === "failed") return;
    await transferLeadershipBeforeStop(node);
    await registry.leave();
  };
  return { name: "formation", start: () => survey.start(), stop, peerHandlers, formation, bootstrap };
}

function createBootstrap(node: FormationNeeds, controller: LocalController): ClusterBootstrap | undefined {
  const { knownPeers } = node;
  if (knownPeers === undefined) return undefined;
  return new ClusterBootstrap({
    ...node,
    discoveredPeers: () => knownPeers.discovered,
    obstacle: () => knownPeers.foundingObstacle,
    controller,
    self: () => recordOf(node),
    isInitialized: () => isInitialized(node),
    logger: node.logger.child({ part: "bootstrap" }),
  });
}

/** A node without a cluster agrees to one founding membership, and to being added as a learner. */
async function prepareMember(
  node: FormationNeeds,
  founding: FoundingAgreement,
  formation: ClusterFormation,
  { clusterId, membership }: PrepareInitMessage,
): Promise<PrepareInitAnswer> {
  const { identity } = node;
  if (clusterId !== identity.clusterId) {
    return { kind: "refused", code: "forbidden", reason: "this node belongs to another cluster" };
  }
  const record = membership.nodes.find((candidate) => candidate.nodeId === identity.nodeId);
  if (record?.peerId !== identity.peerId) {
    return { kind: "refused", code: "invalid_request", reason: "the membership does not name this node" };
  }
  if (membership.learners.includes(identity.nodeId)) return { kind: "accepted" };
  if (isInitialized(node)) {
    return { kind: "refused", code: "already_initialized", reason: "this node belongs to a cluster already" };
  }
  formation.assertFounding(membership);
  const refusal = await founding.agree(membership);
  if (refusal !== undefined) return { kind: "refused", code: "already_initialized", reason: refusal };
  return { kind: "accepted" };
}
