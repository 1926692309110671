import {
  limitedLogger,
  type CommandResult,
  type LogFields,
  type Logger,
  type NodeId,
  type NodeObservation,
  type NodeRecord,
  type PeerId,
} from "@aspenjs/api";
import type { RaftNode } from "@aspenjs/raft";
import { AdmissionService } from "../admission/admission-service.ts";
import { PeerConnections } from "../admission/peer-connections.ts";
import { UnauthenticatedPeers } from "../admission/unauthenticated-peers.ts";
import { BackgroundFaults } from "../background-faults.ts";
import { serveBackups } from "../backup/backup-service.ts";
import { LargeValues, type LargeValuesDeps } from "../blobs/large-values.ts";
import type { ReferencedBlobs } from "../blobs/referenced-blobs.ts";
import { ClusterBootstrap } from "../bootstrap/cluster-bootstrap.ts";
import { FoundingAgreement } from "../bootstrap/founding-agreement.ts";
import { ClientService } from "../clients/client-service.ts";
import { RequestRouter } from "../clients/request-router.ts";
import type { StateComparison } from "../comparison/state-comparison.ts";
import { LeaseKeeper } from "../leases/lease-keeper.ts";
import { DocumentService } from "../documents/document-service.ts";
import { NodeDocuments } from "../documents/node-documents.ts";
import { limits } from "../limits.ts";
import { LocalClient } from "../local-client/local-client.ts";
import { transferLeadershipBeforeStop } from "../membership/leadership-transfer.ts";
import { LearnerPromoter } from "../membership/learner-promoter.ts";
import { LocalController } from "../membership/local-controller.ts";
import type { NodeConfig } from "../node-config.ts";
import { ActivityRecorder } from "../observation/activity-recorder.ts";
import { NodeObserver } from "../observation/node-observer.ts";
import type { KnownPeers } from "../peers/known-peers.ts";
import { PeerClient } from "../peers/peer-client.ts";
import { servePeers } from "../peers/peer-service.ts";
import { RegistryKeeper } from "../registry/registry-keeper.ts";
import { LeaderTerms, type LeaderDuty } from "../replication/leader-terms.ts";
import type { LogClock } from "../replication/log-clock.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";
import { Keyring } from "../secrets/keyring.ts";
import { SecretRotator } from "../secrets/secret-rotator.ts";
import { settled, type Service, type StopReason } from "../service.ts";
import type { SpaceGuard } from "../space/space-guard.ts";
import { LogFeed } from "../streams/log/log-feed.ts";
import { serveLog } from "../streams/log/log-service.ts";
import { SessionNumbers } from "../sessions/session-numbers.ts";
import { WatchHub } from "../streams/watch/watch-hub.ts";
import { serveWatches } from "../streams/watch/watch-service.ts";
import { RevokedTickets } from "../tickets/revoked-tickets.ts";
import { TicketChecker } from "../tickets/ticket-checker.ts";
import { TicketIssuer } from "../tickets/ticket-issuer.ts";
import type { AspenNodeParts } from "./node-parts.ts";

/** What the services of a node are created from. */
export interface NodeFoundation extends AspenNodeParts {
  readonly config: NodeConfig;
  readonly raft: RaftNode<CommandResult>;
  readonly logClock: LogClock;
  readonly space: SpaceGuard;
  readonly comparison?: StateComparison;
  readonly state: ReplicatedState;
  readonly blobs: ReferencedBlobs | undefined;
  readonly knownPeers: KnownPeers | undefined;
  /** Has the transport connect to all members, at their latest addresses. */
  readonly dialMembers: () => void;
}

/** All services of a node, and the order in which they start and stop. */
export type AssembledNode = ReturnType<typeof assembleNode>;

type Authentication = ReturnType<typeof createAuthentication>;
type BasicServices = Authentication &
  ReturnType<typeof createMembershipServices> &
  ReturnType<typeof createLeaderServices> &
  ReturnType<typeof createObservation> &
  ReturnType<typeof createContentServices>;

/** Creates the services of a node and connects them. Nothing runs before `startServices`. */
export function assembleNode(foundation: NodeFoundation) {
  const authentication = createAuthentication(foundation);
  const observation = createObservation(foundation);
  const content = createContentServices(foundation, authentication, observation.registry);
  const basic = {
    ...authentication,
    ...createMembershipServices(foundation, authentication),
    ...createLeaderServices(foundation, authentication, content.documents),
    ...observation,
    ...content,
  };
  const { issuer, clients, localClient } = serveClients(foundation, basic);
  const streams = serveStreams(foundation, clients, { ...basic, localClient });
  servePeers({
    ...foundation,
    ...basic,
    identity: foundation.identityStore.identity,
    logger: foundation.logger.child({ part: "cluster" }),
    isInitialized: () => isInitialized(foundation),
  });
  const localService = { name: "local client", stop: () => localClient.stop() };
  const startOrder = [...startOrderOf(foundation, basic), localService];
  return { ...foundation, ...basic, ...streams, issuer, localClient, startOrder };
}

/** Services start from top to bottom, and stop from bottom to top. */
function startOrderOf(foundation: NodeFoundation, services: BasicServices): readonly Service[] {
  const { raft, transport, knownPeers } = foundation;
  const { connections, tickets, registry, leases, leaderTerms, promoter, observer, rotator, bootstrap } = services;
  const { largeValues, documents } = services;
  return [
    { name: "stores", stop: () => closeStores(foundation, services) },
    { name: "client tickets", stop: () => tickets.stop() },
    { name: "peer connections", start: () => connections.start(), stop: () => connections.stop() },
    { name: "transport", start: () => transport.start(), stop: () => transport.stop() },
    // Before consensus, which dials the members: the registry may know newer addresses.
    { name: "node registry", start: () => registry.start(), stop: () => registry.stop() },
    { name: "disk space", start: () => foundation.space.start(), stop: () => foundation.space.stop() },
    { name: "consensus", start: () => raft.start(), stop: () => raft.stop() },
    { name: "leader duties", stop: () => leaderTerms.setLeading(false) },
    { name: "leases", stop: () => leases.stop() },
    { name: "peer discovery", start: () => knownPeers?.start(), stop: () => knownPeers?.stop() },
    { name: "learner promotion", start: () => promoter?.start(), stop: () => promoter?.stop() },
    { name: "observation", start: () => observer?.start(), stop: () => observer?.stop() },
    { name: "large values", start: () => largeValues?.start(), stop: () => largeValues?.stop() },
    { name: "documents", start: () => documents?.start(), stop: () => documents?.stop() },
    { name: "secret rotation", start: () => rotator.resume(), stop: () => rotator.stop() },
    { name: "bootstrap", stop: () => bootstrap?.stop() },
    { name: "departure", stop: (reason) => depart(foundation, registry, reason) },
  ];
}

/** Leaves the cluster in good order, so that it need not notice first that this node is gone. */
async function depart(foundation: NodeFoundation, registry: RegistryKeeper, reason: StopReason): Promise<void> {
  if (reason === "failed") return;
  const { nodeId } = foundation.identityStore.identity;
  await transferLeadershipBeforeStop({ ...foundation, nodeId });
  await registry.leave();
}

/** Reports that the stores are closed only if that is so: another process opens them then. */
async function closeStores(foundation: NodeFoundation, { keyring }: Authentication): Promise<void> {
  const { stateMachine, logStore, blobStore, onClosed } = foundation;
  await settled([stateMachine.close(), logStore.close(), keyring.close(), Promise.resolve(blobStore?.close())]);
  onClosed?.();
}

/** Checks peers by the cluster secret, and clients by their tickets. */
function createAuthentication(foundation: NodeFoundation) {
  const { transport, directory, state, knownPeers, relayIds = [], clock, random, identityStore } = foundation;
  const { identity } = identityStore;
  const peerLogger = createPeerLogger(foundation);
  const keyring = new Keyring({ store: foundation.secrets, state });
  const revoked = new RevokedTickets(state, clock);
  const unauthenticated = new UnauthenticatedPeers({
    clock,
    logger: peerLogger,
    disconnect: (peerId) => void transport.disconnect(peerId),
  });
  const admission = new AdmissionService({
    transport,
    directory,
    identity,
    keyring,
    random,
    logger: peerLogger.child({ part: "admission" }),
    onAdmitted: (peerId) => unauthenticated.remove(peerId),
    onMutuallyAdmitted: (peerId) => knownPeers?.greet(peerId),
    learning: {
      store: identityStore,
      isEmpty: () => !isInitialized(foundation),
      onLearned: (clusterId) => knownPeers?.changeCluster(clusterId),
    },
  });
  const tickets = new TicketChecker({
    get clusterId() {
      return identity.clusterId;
    },
    keyring,
    revoked,
    // A member shows a ticket for the program that runs it, and stays connected without one.
    transport: {
      disconnect: async (peerId) => {
        if (!directory.isMember(peerId)) await transport.disconnect(peerId);
      },
    },
    clock,
    logger: peerLogger.child({ part: "client" }),
  });
  const connections = new PeerConnections({
    transport,
    directory,
    admission,
    unauthenticated,
    relayIds,
    clock,
    logger: foundation.logger,
    onDisconnected: (peerId) => tickets.forget(peerId),
  });
  const peers = new PeerClient({
    transport,
    admission,
    get clusterId() {
      return identity.clusterId;
    },
  });
  return { peerLogger, keyring, revoked, unauthenticated, admission, tickets, connections, peers };
}

/** For lines that unauthenticated peers can cause: they must not flood the log. */
function createPeerLogger({ logger, clock }: NodeFoundation): Logger {
  const linesPerSecondMax = limits.unauthenticatedLinesPerSecondMax;
  const kindOf = (message: string, { reason }: LogFields): string => `${message} ${String(reason)}`;
  return limitedLogger({ logger, clock, linesPerSecondMax, kindOf });
}

export function isInitialized({ raft }: Pick<NodeFoundation, "raft">): boolean {
  return raft.view.last.index > 0;
}

/** This node, as other nodes name it in `init` and `addLearner`. */
export function recordOf({
  identityStore,
  transport,
}: Pick<NodeFoundation, "identityStore" | "transport">): NodeRecord {
  const { nodeId, peerId } = identityStore.identity;
  return { nodeId, peerId, addresses: transport.addresses };
}

function createMembershipServices(foundation: NodeFoundation, { peers }: Authentication) {
  const { raft, directory, knownPeers, config, clock, logger, identityStore } = foundation;
  const { identity } = identityStore;
  const founding = new FoundingAgreement(identityStore, () => knownPeers?.otherCluster);
  const controller = new LocalController({ raft, peers, directory, identity, clock, config, founding });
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
) {
  const { raft, state, logClock, directory, clock, random, logger, identityStore } = foundation;
  const leases = new LeaseKeeper({ state, logClock, clock, logger: logger.child({ part: "leases" }) });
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
    (term) => leases.beginTerm(term),
    () => rotator.resume(),
    (term) => documents?.transfers.begin(term),
  ];
  return { leases, rotator, leaderTerms: new LeaderTerms({ state, clock, logger, duties }) };
}

function createObservation(foundation: NodeFoundation) {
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
  const openWatches = { count: 0 };
  const memoryBytes = observation?.memoryBytes ?? (() => undefined);
  const activity = new ActivityRecorder({ nodeId, clock, memoryBytes, openWatches });
  return { registry, observer, observe, activity, openWatches };
}

/** Members that have been away for so long do not count among the homes of a blob. */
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

function serveClients(foundation: NodeFoundation, services: BasicServices) {
  const { raft, transport, directory, state, clock, random, identityStore } = foundation;
  const { unauthenticated, keyring, revoked, tickets, controller, leases, rotator } = services;
  const { registry, observe, activity, largeValues, documents } = services;
  const { identity } = identityStore;
  const issuer = new TicketIssuer({ identity, keyring, directory, transport, clock, random });
  const others = () => directory.membership.nodes.filter(({ nodeId }) => nodeId !== identity.nodeId);
  const listFeatures = () => Promise.all(others().map((member) => services.peers.listFeatures(member)));
  const sessions = new SessionNumbers({ state, listFeatures, clock, random });
  const logger = services.peerLogger.child({ part: "client" });
  const localClient = new LocalClient({ transport, directory, issuer, clock, random, logger });
  const clients = new ClientService({
    transport: localClient,
    state,
    router: new RequestRouter({ ...foundation, controller, leases, sessions, clock, largeValues }),
    largeValues,
    documents: documents && new DocumentService({ ...foundation, documents }),
    inlineValueBytesMax: foundation.config.inlineValueBytesMax,
    tickets,
    issuer,
    revoked,
    rotator,
    directory,
    identity,
    clock,
    logger,
    leader: () => raft.view.leader,
    observe,
    listNodes: () => registry.list(),
    activity,
    checkState: () => ({
      nodeId: identity.nodeId,
      damage: state.machine.damage?.message,
      ...(largeValues?.repairs ?? { damagedBlobs: 0, repairedBlobs: 0 }),
    }),
    comparison: foundation.comparison,
    faults: services.faults,
    space: foundation.space,
    assertApplying: () => raft.assertApplying(),
    isRemoved: () => registry.isRemoved,
    onGreeted: (peerId) => {
      directory.noteGreeted(peerId);
      unauthenticated.remove(peerId);
    },
  });
  largeValues?.serve(localClient, (peerId, access) => clients.authorizeValues(peerId, access));
  serveBackups({
    transport: localClient,
    state,
    blobs: largeValues,
    documents,
    get clusterId() {
      return identity.clusterId;
    },
    release: foundation.software?.release ?? "unknown",
    clock,
    logger: services.peerLogger.child({ part: "backup" }),
    authorize: (peerId) => clients.authorizeBackup(peerId),
  });
  return { issuer, clients, localClient };
}

interface StreamServices extends Pick<BasicServices, "peerLogger" | "openWatches"> {
  readonly localClient: LocalClient;
}

function serveStreams(
  foundation: NodeFoundation,
  clients: ClientService,
  { peerLogger, openWatches, localClient }: StreamServices,
) {
  const { raft, state, config, clock } = foundation;
  const watches = new WatchHub(state.machine);
  const log = new LogFeed(raft);
  const hasLeader = () => raft.view.leader !== undefined;
  serveWatches({
    transport: localClient,
    hub: watches,
    openWatches,
    clock,
    logger: peerLogger.child({ part: "watch" }),
    authorize: (peerId, filter) => clients.authorizeWatch(peerId, filter),
    knowsLargeValues: (peerId) => clients.knowsLargeValues(peerId),
    freshRevision: async () => (await state.freshen("linearizable")).revision,
    hasLeader,
    queueBytesMax: config.watchQueueBytesMax,
  });
  serveLog({
    transport: localClient,
    feed: log,
    clock,
    logger: peerLogger.child({ part: "log" }),
    authorize: (peerId, keyPrefixes) => clients.authorizeLog(peerId, keyPrefixes),
    knowsLargeValues: (peerId) => clients.knowsLargeValues(peerId),
    freshIndex: async () => (await state.freshen("linearizable")).appliedState.lastApplied.index,
    committedIndex: () => raft.view.committed,
    hasLeader,
  });
  return { watches, log };
}
