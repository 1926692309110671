import type { PrepareInitAnswer, PrepareInitMessage } from "@aspenjs/protocol/internal";
import type { NodeObserver } from "../../core/observation/node-observer.ts";
import type { Feature, Needs } from "../../foundation/feature.ts";
import { isInitialized, recordOf } from "../../foundation/node-parts.ts";
import type { NodeWarnings } from "../../foundation/node-warnings.ts";
import { limits } from "../../limits.ts";
import { ClusterBootstrap } from "../bootstrap/cluster-bootstrap.ts";
import type { BootstrapAgreement } from "../bootstrap/bootstrap-agreement.ts";
import type { BootstrapGuard } from "../bootstrap/bootstrap-guard.ts";
import type { LocalController } from "../changes/local-controller.ts";
import type { MemberContent } from "../changes/member-content.ts";
import type { PeerRecords } from "../peers/peer-records.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import { withoutPeerId } from "./address-reports.ts";
import { ClusterFormation } from "./cluster-formation.ts";
import { instanceCountOf } from "./formation-plan.ts";
import type { FormationView } from "./formation-view.ts";
import { FoundingId } from "../bootstrap/founding-id.ts";
import { LeaderCalls } from "./leader-calls.ts";
import { MemberSearch } from "./member-search.ts";
import { MemberSurvey } from "./member-survey.ts";
import { OtherClusters } from "./other-clusters.ts";
import { cloneError } from "./refusals.ts";
import { VoterKeeper } from "./voter-keeper.ts";

type FormationNeeds = Needs<"nodeId" | "identity" | "identityStore" | "discovery" | "state" | "config" | "software"> &
  PeerRecords &
  Needs<
    "raft" | "transport" | "directory" | "peers" | "releases" | "faults" | "nextApply" | "random" | "clock" | "logger"
  >;

interface Uses {
  readonly registry: RegistryKeeper;
  readonly controller: LocalController;
  readonly content: MemberContent;
  readonly observer: NodeObserver | undefined;
  readonly agreement: BootstrapAgreement;
  readonly standings: { readonly hasJustLostMember: boolean };
  readonly warnings: NodeWarnings;
  readonly guard?: BootstrapGuard | undefined;
  readonly time: { readonly waitingFor: () => string | undefined };
}

/** Adds formation to a node: it bootstraps or joins a cluster, and stays a member. */
export function formationFeature(node: FormationNeeds, uses: Uses) {
  const { discovery } = node;
  const { controller, agreement } = uses;
  const logger = node.logger.child({ part: "formation" });
  const survey = createSurvey(node);
  const search = createSearch(node, survey);
  const list = search ?? survey;
  let startMs = Infinity;
  let keeper: VoterKeeper | undefined;
  const foundingId = new FoundingId(node.state, node.random);
  const otherClusters = new OtherClusters({ ...node, ...uses, foundingId, survey: list, logger });
  const view = (): FormationView => ({
    ...viewOf(node, uses, list, startMs),
    search: search?.view,
    foundingId: foundingId.value,
    strangers: otherClusters.strangers,
    survivor: otherClusters.survivor,
    hasNewNode: survey.hasNewNode,
  });
  const calls = new LeaderCalls({ ...node, view, keeper: () => keeper });
  const formation = new ClusterFormation({ ...node, ...uses, survey, view, calls, otherClusters, logger });
  const bootstrap = createBootstrap(node, uses);
  const feature = {
    name: "formation",
    start() {
      startMs = node.clock.nowMs();
      list.start();
    },
    stop() {
      formation.stop();
      list.stop();
      bootstrap?.stop();
    },
    onApplied: () => node.nextApply.noteApplied(),
    leaderDuty: (term) => void (keeper = new VoterKeeper({ ...node, ...uses, foundingId, logger }, term)),
    peerHandlers: {
      ...descriptionHandlers(node, foundingId, otherClusters),
      hasOnlyName: ({ addresses }) => addresses.join() === discovery?.members?.join(),
      prepareInit: (message, { peerId }) =>
        node.releases.check(peerId).then(() => prepareMember(node, agreement, message)),
      announceCopy: (message, { peerId }) => {
        node.releases.assertNotRefused(peerId);
        return calls.receive(message, peerId);
      },
      joinAsLearner: (message, { peerId }) => {
        logger.log("info", "a node asks to join", { nodeId: message.node.nodeId, peerId: message.node.peerId });
        return calls.atLeader(message, peerId, () => controller.addLearner(message.node));
      },
    },
  } satisfies Feature;
  const cloneCheck = { name: "clone check", start: () => assertNoClone(node, uses, survey) };
  const instanceCount = (): number =>
    node.knownPeers?.foundingNodeCount ??
    instanceCountOf({ reports: list.reports, search: search?.view, voters: node.config.voters });
  return {
    ...feature,
    formation,
    bootstrap,
    cloneCheck,
    instanceCount,
    explain: (error: unknown) => calls.explain(error),
  };
}

function descriptionHandlers(node: FormationNeeds, foundingId: FoundingId, otherClusters: OtherClusters) {
  const mark = node.config.voter === false && ({ isPermanentLearner: true } as const);
  return {
    describe: () => {
      // The caller may be a permanent learner with data, which must stop even a bootstrap that is under way (MF12).
      if (!isInitialized(node)) void otherClusters.askStrangers();
      return { ...recordOf(node), isInitialized: isInitialized(node), clusterId: node.identity.clusterId, ...mark };
    },
    describeFounding: () => ({
      node: recordOf(node),
      foundingId: foundingId.value,
      hasLeader: node.raft.view.leader !== undefined,
      ...(isInitialized(node) && mark),
    }),
  };
}

function lacksLeader({ raft, directory, transport }: FormationNeeds): boolean {
  const { leader } = raft.view;
  return leader === undefined || !transport.connectedPeers.includes(directory.peerIdOf(leader) ?? "");
}

function createSurvey(node: FormationNeeds): MemberSurvey {
  const { discovery, knownPeers, directory } = node;
  return new MemberSurvey({
    ...node,
    addresses: discovery?.members ?? [],
    resolve: discovery?.resolve,
    lacksLeader: node.config.voter === false ? () => lacksLeader(node) : undefined,
    onFound(peer, description) {
      knownPeers?.note({ ...peer, source: "static", expiresAtMs: Number.POSITIVE_INFINITY });
      directory.noteDescribed(description);
    },
  });
}

function createSearch(node: FormationNeeds, survey: MemberSurvey): MemberSearch | undefined {
  const { knownPeers } = node;
  const settings = knownPeers?.search;
  if (knownPeers === undefined || settings === undefined) return undefined;
  return new MemberSearch({ ...node, settings, hints: () => knownPeers.discovered, isUrgent: () => survey.isUrgent });
}

function viewOf(
  node: FormationNeeds,
  { registry, observer, standings, agreement, guard }: Uses,
  { reports }: Pick<MemberSurvey, "reports">,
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
    isPermanentLearner: node.config.voter === false,
    permanentLearners: node.roster.value.permanentLearners,
    isStarting: node.clock.nowMs() - startMs < limits.memberSilenceMs,
    hasJustLostMember: standings.hasJustLostMember,
    // The id of a lost cluster must not prevent its restore, and no cluster is bootstrapped while the guard objects.
    blockingReason:
      node.knownPeers?.bootstrapBlockingReason ??
      (guard?.blockingReason === undefined ? agreement.blockingReason : undefined),
    own: node.knownPeers?.own,
  };
}

/**
 * Refuses to start if another node runs on a copy of this data directory. The clone would take over the connections of
 * the original, and vote a second time.
 * @throws AspenError `conflict`
 */
async function assertNoClone(node: FormationNeeds, { registry }: Uses, survey: MemberSurvey): Promise<void> {
  if (!isInitialized(node)) return;
  const { nodes } = node.directory.withLatestAddresses(node.raft.view.membership.membership);
  // The recorded address of a single-node cluster is not probed, because a clone of such a node is simply a cluster of
  // its own. Listed addresses are still probed.
  const former = nodes.length > 1 ? (nodes.find(({ nodeId }) => nodeId === node.nodeId)?.addresses ?? []) : [];
  // The membership has the address at which the node joined. If no list leads to an original that has moved since, only
  // the registry does.
  const latest = nodes.length > 1 && node.knownPeers?.search !== undefined ? registry.storedOwnAddresses() : [];
  const address = await survey.findClone([...new Set([...former, ...latest].map(withoutPeerId))]);
  if (address !== undefined) throw cloneError(address);
}

function createBootstrap(node: FormationNeeds, { controller, guard }: Uses): ClusterBootstrap | undefined {
  const { knownPeers } = node;
  if (knownPeers === undefined) return undefined;
  return new ClusterBootstrap({
    ...node,
    discoveredPeers: () => knownPeers.discovered,
    blockingReason: () => knownPeers.bootstrapBlockingReason,
    controller,
    guard,
    self: () => recordOf(node),
    isInitialized: () => isInitialized(node),
    logger: node.logger.child({ part: "bootstrap" }),
  });
}

/**
 * Answers a node that wants to make this one a member. A bootstrap is accepted only without a cluster, and for one list
 * of members. A permanent learner accepts only a leader that has recorded it as one (MF11).
 */
async function prepareMember(
  node: FormationNeeds,
  agreement: BootstrapAgreement,
  { clusterId, membership, isPermanentLearner }: PrepareInitMessage,
): Promise<PrepareInitAnswer> {
  const { identity } = node;
  if (clusterId !== identity.clusterId) {
    return { kind: "refused", code: "forbidden", reason: "this node belongs to another cluster" };
  }
  const record = membership.nodes.find((candidate) => candidate.nodeId === identity.nodeId);
  if (record?.peerId !== identity.peerId) {
    return { kind: "refused", code: "invalid_request", reason: "the membership does not name this node" };
  }
  if (node.config.voter === false && isPermanentLearner !== true) {
    return { kind: "refused", code: "forbidden", reason: 'this node has "voter: false", and joins only by itself' };
  }
  if (membership.learners.includes(identity.nodeId)) return { kind: "accepted" };
  if (isInitialized(node)) {
    return { kind: "refused", code: "already_initialized", reason: "this node belongs to a cluster already" };
  }
  const refusal = await agreement.agree(membership);
  if (refusal !== undefined) return { kind: "refused", code: "already_initialized", reason: refusal };
  return { kind: "accepted" };
}
