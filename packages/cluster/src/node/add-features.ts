// Building a node, step 3 of 3: adds the features (keys, leases, watches, membership and so on) to the Raft node of
// `add-consensus.ts`, and fixes the order in which they start and stop. `AspenNode` is the public face of the result.
import { createClientEntrance } from "../clients/client-entrance.ts";
import { ticketsFeature } from "../clients/tickets-feature.ts";
import type { AutomaticBackups } from "../content/backup/automatic/automatic-backups.ts";
import { backupFeature } from "../content/backup/backup-feature.ts";
import { replacementFeature } from "../content/backup/replacement/replacement-feature.ts";
import { blobsFeature } from "../content/blobs/blobs-feature.ts";
import type { ReferencedBlobs } from "../content/blobs/referenced-blobs.ts";
import { documentsFeature } from "../content/documents/documents-feature.ts";
import type { NodeDocuments } from "../content/documents/node-documents.ts";
import { servePeers } from "../core/network/peer-service.ts";
import { LeaderTerms, type LeaderTermsDeps } from "../core/replication/leader-terms.ts";
import { PollScheduler } from "../core/replication/poll-scheduler.ts";
import { spaceFeature } from "../core/space/space-feature.ts";
import { comparisonFeature } from "../features/comparison/comparison-feature.ts";
import { expiryFeature } from "../features/expiry/expiry-feature.ts";
import { keysFeature } from "../features/keys/keys-feature.ts";
import { leasesFeature } from "../features/leases/leases-feature.ts";
import { secretsFeature } from "../features/rotation/secrets-feature.ts";
import { observationFeature } from "../features/status/observation-feature.ts";
import { watchesFeature } from "../features/streams/watches-feature.ts";
import { timeFeature } from "../features/time/time-feature.ts";
import { writeLevelFeature } from "../features/write-level/write-level-feature.ts";
import { merge, type Feature, type Needs } from "../foundation/feature.ts";
import { isInitialized, type NodeFoundation } from "../foundation/node-parts.ts";
import { NodeWarnings } from "../foundation/node-warnings.ts";
import { membershipFeature } from "../membership/changes/membership-feature.ts";
import { departureFeature } from "../membership/departure/departure-feature.ts";
import { MemberStandings } from "../membership/departure/member-standings.ts";
import { formationFeature } from "../membership/formation/formation-feature.ts";
import type { PeerRecords } from "../membership/peers/peer-records.ts";
import { registryFeature } from "../membership/registry/registry-feature.ts";
import { serviceOf, settled, type Service } from "../tasks/service.ts";
import { createAuthentication } from "./create-authentication.ts";

export type NodeWithFeatures = ReturnType<typeof addFeatures>;

/** Creates the features of a node and connects them. Nothing runs before `startServices`. */
export function addFeatures(foundation: NodeFoundation & PeerRecords, references: ReferencedBlobs | undefined) {
  // A node with documents never counts as alone, because they have outside peers and change without log entries.
  const isAlone = (): boolean => node.raft.view.leading?.peers.length === 0 && documents?.catalog.isUsed !== true;
  const pollScheduler = new PollScheduler(foundation.clock, isAlone);
  const node = { ...foundation, pollScheduler, ...createAuthentication(foundation) };
  const { registry, ...registration } = registryFeature(node);
  const { writeLevel, ...writeLevels } = writeLevelFeature(node);
  const clients = createClientEntrance(node, registry, (error): unknown => explain(error));
  const { time, ...timing } = timeFeature(node, writeLevel, (): number => forming.instanceCount());
  const { leases, ...leasing } = leasesFeature(node, time);
  const { dueKeys, sweeper, ...expiring } = expiryFeature(node);
  // Documents are passed lazily, because they store their content as large values, so each needs the other.
  const findDocuments = (): NodeDocuments | undefined => documents;
  const { largeValues, ...blobs } = blobsFeature(node, { clients, registry, references, documents: findDocuments });
  const { documents, ...sharing } = documentsFeature(node, { largeValues });
  const { comparison, ...comparing } = comparisonFeature(node, () => references?.noteStateReplaced());
  const backups = (): AutomaticBackups | undefined => automaticBackups;
  const waitingFor = (): string | undefined => reasonToWait(node, forming);
  const observation = observationFeature(node, { clients, registry, largeValues, comparison, backups, waitingFor });
  const { observe, observer } = observation;
  const membership = membershipFeature(node, { writeLevel, registry, largeValues, documents });
  const { controller, agreement, content } = membership;
  const standings = new MemberStandings({ ...node, registry });
  const warnings = new NodeWarnings();
  const isForming = (): boolean => formation.isWaiting;
  const handOverMsLeft = (): number => leaving.handOverMsLeft();
  const { replacement, firstPoll, ...replacing } = replacementFeature(node, { clients, warnings });
  const backupUses = { clients, largeValues, documents, warnings, isForming, handOverMsLeft, wallMs: time.wallMs };
  const guards = { replacement, awaitExpiries: () => dueKeys.passAll() };
  const { automaticBackups, lastChanges, ...backingUp } = backupFeature(node, { ...backupUses, ...guards });
  const shared = { guard: automaticBackups?.restorer, registry, content, standings, warnings };
  const forming = formationFeature(node, { ...shared, controller, agreement, observer, time });
  const { formation, bootstrap, cloneCheck, explain } = forming;
  const prepare = (): Promise<void> | undefined => automaticBackups?.awaitBase();
  const { depart, ...leaving } = departureFeature(node, { ...shared, formation, prepare });

  // The services start from top to bottom, and stop from bottom to top.
  const list = [
    { name: "stores", stop: () => closeStores(node, automaticBackups) },
    // The last changes are stored when no write can be acknowledged any more.
    lastChanges,
    ticketsFeature(node, { clients, onRevoked: () => documents?.applyRevocations() }),
    ...networkAndConsensus(node, { cloneCheck, registration, documents }),
    timing,
    { name: "leader duties", stop: (): void => leaderTerms.setLeading(false) },
    writeLevels,
    leasing,
    expiring,
    keysFeature(node, { leases, dueKeys, sweeper, largeValues }),
    watchesFeature(node, { clients }),
    serviceOf("peer discovery", node.knownPeers),
    observation,
    blobs,
    sharing,
    membership,
    replacing,
    backingUp,
    secretsFeature(node),
    forming,
    // Departure stops before formation, which must still notice a successor that appears during the hand-over.
    leaving,
    { name: "local client", stop: () => clients.local.stop() },
    comparing,
  ] as const;
  const { features, leaderTerms, onApplied, listFeatures }: Hooks = hooksOf(list, node);
  clients.serve(merge(list, "handlers"));
  servePeers(node.transport, { ...merge(list, "peerHandlers"), listFeatures });
  const reached = { clients, registry, time, writeLevel, leases, documents, observe, controller, formation, bootstrap };
  return { ...node, ...reached, automaticBackups, firstPoll, depart, warnings, features, leaderTerms, onApplied };
}

/** What the node waits for, whether it enters its cluster by a list of members, by discovery, or by a request to join. */
function reasonToWait(
  node: NodeFoundation & Needs<"peers">,
  { formation, bootstrap }: ReturnType<typeof formationFeature>,
): string | undefined {
  return formation.waitingFor ?? (isInitialized(node) ? undefined : (bootstrap?.waitingFor ?? node.peers.joinProblem));
}

/** The services that connect a node to the other members, in the order in which they start. */
function networkAndConsensus<Registration extends Feature>(
  node: NodeFoundation &
    Pick<ReturnType<typeof createAuthentication>, "connections"> & { pollScheduler: PollScheduler },
  parts: { cloneCheck: Service; registration: Registration; documents: NodeDocuments | undefined },
) {
  const { pollScheduler } = node;
  const { cloneCheck, registration, documents } = parts;
  return [
    serviceOf("peer connections", node.connections),
    serviceOf("transport", node.transport),
    // The check for a clone of this node comes before anything that opens a session with a peer.
    cloneCheck,
    // The registry starts before consensus, which dials the members, because it may know newer addresses.
    registration,
    spaceFeature(node.space, documents && (() => documents.measure())),
    serviceOf("consensus", node.raft),
    { name: "polls", ...node.storageWatch.polling(pollScheduler), onApplied: () => pollScheduler.noteApplied() },
  ] as const;
}

type Hooks = ReturnType<typeof hooksOf>;

/** Collects what the features do on the leader and after applied entries, and what they offer to other nodes. */
function hooksOf(features: readonly Feature[], node: Omit<LeaderTermsDeps, "duties">) {
  const duties = features.flatMap(({ leaderDuty }) => leaderDuty ?? []);
  return {
    features,
    leaderTerms: new LeaderTerms({ ...node, duties }),
    onApplied: features.flatMap((feature) => feature.onApplied ?? []),
    listFeatures: () => features.flatMap(({ offers = [] }) => offers),
  };
}

/** Closes the stores. It calls `onClosed` only if all have closed, because another process may then open them. */
async function closeStores(
  node: Needs<"stateMachine" | "logStore" | "blobStore" | "keyring" | "onClosed">,
  backups: AutomaticBackups | undefined,
): Promise<void> {
  const { stateMachine, logStore, blobStore, keyring, onClosed } = node;
  await settled([stateMachine.close(), logStore.close(), keyring.close(), Promise.resolve(blobStore?.close())]);
  try {
    await backups?.commitRestore();
  } finally {
    onClosed?.();
  }
}
