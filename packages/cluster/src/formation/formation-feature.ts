import type { PrepareInitAnswer, PrepareInitMessage } from "@aspenjs/protocol/internal";
import { asAspenError } from "../background-faults.ts";
import { ClusterBootstrap } from "../bootstrap/cluster-bootstrap.ts";
import type { FoundingAgreement } from "../bootstrap/founding-agreement.ts";
import type { ClientEntrance } from "../clients/client-entrance.ts";
import { limits } from "../limits.ts";
import { transferLeadershipBeforeStop } from "../membership/leadership-transfer.ts";
import type { LocalController } from "../membership/local-controller.ts";
import type { MemberContent } from "../membership/member-content.ts";
import { withinDeadline } from "../membership/waiting.ts";
import type { Feature, Needs } from "../node/feature.ts";
import { isInitialized, recordOf } from "../node/node-foundation.ts";
import type { NodeObserver } from "../observation/node-observer.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import { ClusterFormation } from "./cluster-formation.ts";
import { cloneError, withoutPeerId, type FormationView } from "./formation-plan.ts";
import { LeaderCalls } from "./leader-calls.ts";
import { MemberSurvey } from "./member-survey.ts";
import { VoterKeeper } from "./voter-keeper.ts";

type FormationNeeds = Needs<
  "nodeId" | "identity" | "identityStore" | "discovery" | "knownPeers" | "state" | "roster" | "config"
> &
  Needs<"raft" | "transport" | "directory" | "peers" | "clock" | "logger">;

interface Uses {
  readonly clients: ClientEntrance;
  readonly registry: RegistryKeeper;
  readonly controller: LocalController;
  readonly content: MemberContent;
  readonly observer: NodeObserver | undefined;
  readonly founding: FoundingAgreement;
}

/** How a node founds, joins and leaves a cluster. */
export function formationFeature(node: FormationNeeds, uses: Uses) {
  const { identity, discovery, knownPeers } = node;
  const { clients, controller, founding } = uses;
  const logger = node.logger.child({ part: "formation" });
  const survey = new MemberSurvey({
    ...node,
    addresses: discovery?.members ?? [],
    resolve: discovery?.resolve,
    onFound(peer, description) {
      knownPeers?.note({ ...peer, source: "static", expiresAtMs: Number.POSITIVE_INFINITY });
      node.directory.noteDescribed(description);
    },
  });
  let startMs = Infinity;
  let keeper: VoterKeeper | undefined;
  const view = (): FormationView => viewOf(node, uses, survey, startMs);
  const calls = new LeaderCalls({ ...node, view, keeper: () => keeper, clients });
  const formation = new ClusterFormation({ ...node, ...uses, survey, view, calls, logger });
  const bootstrap = createBootstrap(node, controller);
  const feature = {
    name: "formation",
    start() {
      startMs = node.clock.nowMs();
      survey.start();
    },
    async stop(reason) {
      formation.stop();
      survey.stop();
      bootstrap?.stop();
      if (reason !== "failed") await depart(node, uses, formation);
    },
    leaderDuty: (term) => void (keeper = new VoterKeeper({ ...node, controller, logger }, term)),
    peerHandlers: {
      describe: () => ({ ...recordOf(node), isInitialized: isInitialized(node), clusterId: identity.clusterId }),
      hasOnlyName: ({ addresses }) => addresses.join() === discovery?.members?.join(),
      prepareInit: (message) => prepareMember(node, founding, message),
      announceCopy: (message, { peerId }) => calls.receive(message, peerId),
      joinAsLearner: (message, { peerId }) => {
        logger.log("info", "a node asks to join", { nodeId: message.node.nodeId, peerId: message.node.peerId });
        return calls.atLeader(message, peerId, () => controller.addLearner(message.node));
      },
    },
  } satisfies Feature;
  const cloneCheck = { name: "clone check", start: () => assertNoClone(node, survey) };
  return { ...feature, formation, bootstrap, cloneCheck, explain: (error: unknown) => calls.explain(error) };
}

function viewOf(
  node: FormationNeeds,
  { registry, observer }: Uses,
  { reports }: MemberSurvey,
  startMs: number,
): FormationView {
  const { membership, leader } = node.raft.view;
  const silent = observer?.silentPeers ?? [];
  return {
    self: recordOf(node),
    reports,
    membership: isInitialized(node) ? node.directory.withLatestAddresses(membership.membership) : undefined,
    connectedPeers: node.transport.connectedPeers.filter((peerId) => !silent.includes(peerId)),
    hasLeader: leader !== undefined,
    isRemoved: registry.list().some(({ nodeId, status }) => nodeId === node.nodeId && status === "removed"),
    voters: node.config.voters,
    invited: node.roster.value.invited,
    isStarting: node.clock.nowMs() - startMs < limits.memberSilenceMs,
    obstacle: node.knownPeers?.foundingObstacle,
  };
}

/** A clone would take over the connections of the original, and vote a second time. @throws AspenError `conflict` */
async function assertNoClone(node: FormationNeeds, survey: MemberSurvey): Promise<void> {
  if (!isInitialized(node)) return;
  const { nodes } = node.directory.withLatestAddresses(node.raft.view.membership.membership);
  // The clone of a lone node is a cluster of its own, unless its list says otherwise.
  const former = nodes.length > 1 ? (nodes.find(({ nodeId }) => nodeId === node.nodeId)?.addresses ?? []) : [];
  const address = await survey.findClone(former.map(withoutPeerId));
  if (address !== undefined) throw cloneError(address);
}

/** Leaves in good order, so that the cluster loses nothing if this node never comes back. */
async function depart(node: FormationNeeds, { content, registry }: Uses, formation: ClusterFormation): Promise<void> {
  await transferLeadershipBeforeStop(node);
  const { term } = node.raft.view.hardState;
  const end = new AbortController();
  await withinDeadline(node.clock, { deadlineMs: limits.departureMs }, "the hand-over", async () => {
    await formation.handOverVote(end.signal);
    if (!end.signal.aborted) await content.handOver(limits.departureMs);
  }).catch((error: unknown) => {
    node.logger.log("warn", "this node stops without a complete hand-over; keep its directory", {
      reason: asAspenError(error).message,
    });
  });
  end.abort();
  // Another node that stops may have made this one the leader.
  if (node.raft.view.hardState.term > term) await transferLeadershipBeforeStop(node);
  await registry.leave();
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
  const refusal = await founding.agree(membership);
  if (refusal !== undefined) return { kind: "refused", code: "already_initialized", reason: refusal };
  return { kind: "accepted" };
}
