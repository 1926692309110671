import type { NodeId, NodeObservation, PeerId } from "@aspenjs/api";
import { BackgroundFaults } from "../background-faults.ts";
import { LargeValues, type LargeValuesDeps } from "../blobs/large-values.ts";
import { ClusterBootstrap } from "../bootstrap/cluster-bootstrap.ts";
import { FoundingAgreement } from "../bootstrap/founding-agreement.ts";
import { Places } from "../clients/client-limits.ts";
import { limits } from "../limits.ts";
import { LeaseKeeper } from "../leases/lease-keeper.ts";
import { NodeDocuments } from "../documents/node-documents.ts";
import { LearnerPromoter } from "../membership/learner-promoter.ts";
import { LocalController } from "../membership/local-controller.ts";
import { ActivityRecorder } from "../observation/activity-recorder.ts";
import { NodeObserver } from "../observation/node-observer.ts";
import { writeFeaturesOf } from "../peers/features.ts";
import { RegistryKeeper } from "../registry/registry-keeper.ts";
import { LeaderTerms, type LeaderDuty } from "../replication/leader-terms.ts";
import { WriteLevelKeeper } from "../replication/write-level-keeper.ts";
import { SecretRotator } from "../secrets/secret-rotator.ts";
import { createAuthentication, type Authentication } from "./create-authentication.ts";
import { isInitialized, recordOf, type NodeFoundation } from "./node-foundation.ts";

export type BasicServices = ReturnType<typeof createServices>;

/** Creates all services but those that speak to clients and peers. */
export function createServices(foundation: NodeFoundation) {
  const authentication = createAuthentication(foundation);
  const observation = createObservation(foundation, authentication);
  const content = createContentServices(foundation, authentication, observation.registry);
  const writeLevel = new WriteLevelKeeper({
    ...foundation,
    peers: authentication.peers,
    localPeerId: foundation.identityStore.identity.peerId,
    features: writeFeaturesOf(foundation.stateMachine, foundation.software),
  });
  return {
    ...authentication,
    writeLevel,
    ...createMembershipServices(foundation, authentication, writeLevel),
    ...createLeaderServices(foundation, authentication, content.documents, writeLevel),
    ...observation,
    ...content,
  };
}

function createMembershipServices(foundation: NodeFoundation, { peers }: Authentication, writeLevel: WriteLevelKeeper) {
  const { raft, transport, directory, knownPeers, config, clock, logger, identityStore } = foundation;
  const { identity } = identityStore;
  const founding = new FoundingAgreement(identityStore, () => knownPeers?.otherCluster);
  const controller = new LocalController({
    raft,
    peers,
    directory,
    identity,
    clock,
    config,
    founding,
    transport,
    writeLevel,
  });
  const learners = () => (raft.view.role === "leader" ? raft.view.membership.membership.learners : []);
  const promoter = config.isPromotingLearners
    ? new LearnerPromoter({ controller, clock, logger, learners })
    : undefined;
  const bootstrap =
    knownPeers &&
    new ClusterBootstrap({
      discoveredPeers: () => knownPeers.discovered,
      obstacle: () => knownPeers.foundingObstacle,
      peers,
      controller,
      self: () => recordOf(foundation),
      isInitialized: () => isInitialized(foundation),
      clock,
      logger: logger.child({ part: "bootstrap" }),
    });
  return { founding, controller, promoter, bootstrap };
}

function createLeaderServices(
  foundation: NodeFoundation,
  { keyring, peers, admission }: Authentication,
  documents: NodeDocuments | undefined,
  writeLevel: WriteLevelKeeper,
) {
  const { raft, state, logClock, directory, clock, random, logger, identityStore } = foundation;
  const isExact = foundation.testClock !== undefined;
  const leases = new LeaseKeeper({
    state,
    logClock,
    clock,
    isExact,
    isCrowded: () => foundation.crowd.isLarge,
    logger: logger.child({ part: "leases" }),
  });
  const rotator = new SecretRotator({
    keyring,
    state,
    directory,
    nodeId: identityStore.identity.nodeId,
    clock,
    random,
    logger: logger.child({ part: "secrets" }),
    isLeading: () => raft.view.role === "leader",
    sendSecrets: (member, secrets) => peers.sendSecrets(member, secrets),
    onRetired: () => admission.readmit(),
  });
  const duties: readonly LeaderDuty[] = [
    (term) => writeLevel.beginTerm(term),
    (term) => leases.beginTerm(term),
    () => rotator.resume(),
    (term) => documents?.transfers.begin(term),
  ];
  return { leases, rotator, leaderTerms: new LeaderTerms({ state, clock, logger, duties }) };
}

function createObservation(foundation: NodeFoundation, { peerLogger }: Authentication) {
  const { raft, transport, directory, state, software, observation, clock, logger, identityStore } = foundation;
  const { nodeId } = identityStore.identity;
  const registry = new RegistryKeeper({
    nodeId,
    software,
    consensus: () => raft.metrics(),
    state,
    directory,
    transport,
    clock,
    logger: logger.child({ part: "registry" }),
    onAddressesChanged: foundation.dialMembers,
  });
  const observer =
    observation &&
    new NodeObserver({
      ...observation,
      nodeId,
      transport,
      members: () => directory.membership.nodes,
      clock,
      logger: logger.child({ part: "observation" }),
    });
  const observe = async (): Promise<NodeObservation> => {
    const seen = (await observer?.observe()) ?? { nodeId, diskAvailableBytes: undefined, peers: [], reach: undefined };
    const space = foundation.space.describe();
    return space === undefined ? seen : { ...seen, space };
  };
  const openWatches = new Places("watches", foundation.config.watchesMax ?? limits.watchersMax, peerLogger);
  const memoryBytes = observation?.memoryBytes ?? (() => undefined);
  const activity = new ActivityRecorder({ nodeId, clock, memoryBytes, openWatches });
  return { registry, observer, observe, activity, openWatches };
}

/** Members that have been away for this long do not count among the homes of a blob. */
const LOST_MS = 600_000;

/** What lies outside of the replicated state. Documents have their large values in the same store. */
function createContentServices(foundation: NodeFoundation, authentication: Authentication, registry: RegistryKeeper) {
  const shared: { documents?: NodeDocuments | undefined } = {};
  const isShared = (peerId: PeerId, hash: string) => shared.documents?.sync.mayRead(peerId, hash) === true;
  const protectDocuments = async () => await shared.documents?.protectContent();
  const faults = new BackgroundFaults(foundation.logger);
  const largeValues = createLargeValues(foundation, authentication, registry, { isShared, protectDocuments, faults });
  shared.documents = createDocuments(foundation, authentication, largeValues, faults);
  return { largeValues, documents: shared.documents, faults };
}

function createLargeValues(
  foundation: NodeFoundation,
  { peers }: Authentication,
  registry: RegistryKeeper,
  content: Pick<LargeValuesDeps, "isShared" | "protectDocuments" | "faults">,
): LargeValues | undefined {
  const { blobStore, blobs, identityStore, raft, clock, logger, observation, discovery } = foundation;
  if (blobStore === undefined || blobs === undefined) return undefined;
  const isLost = (nodeId: NodeId): boolean => {
    const node = registry.list().find((listed) => listed.nodeId === nodeId);
    const isAway = node?.status === "offline" || node?.status === "stopped";
    return isAway && clock.wallMs() - (node.lastSeenWallMs ?? 0) > LOST_MS;
  };
  return new LargeValues({
    ...foundation,
    nodeId: identityStore.identity.nodeId,
    store: blobStore,
    references: blobs,
    peers,
    logger: logger.child({ part: "large values" }),
    leader: () => raft.view.leader,
    isLost,
    ...content,
    content: discovery?.content,
    // A node that measures its disk has its reserve instead.
    availableBytes:
      (foundation.measureDisk ? undefined : observation?.diskAvailableBytes) ?? (() => Promise.resolve(undefined)),
  });
}

function createDocuments(
  foundation: NodeFoundation,
  { peers, unauthenticated, revoked }: Authentication,
  largeValues: LargeValues | undefined,
  faults: BackgroundFaults,
): NodeDocuments | undefined {
  const { documentFiles: files, directory, logger } = foundation;
  if (files === undefined) return undefined;
  return new NodeDocuments({
    ...foundation,
    files,
    faults,
    revoked,
    isLeading: () => foundation.raft.view.role === "leader",
    blobStore: foundation.blobStore,
    exchange: largeValues?.exchange,
    largeValues,
    peers,
    logger: logger.child({ part: "documents" }),
    onReader: (peerId) => {
      directory.noteDocumentReader(peerId);
      unauthenticated.remove(peerId);
    },
  });
}
