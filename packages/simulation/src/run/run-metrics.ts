import type { Checkers } from "../checkers/all-checkers.ts";
import type { BoundedQueues } from "../checkers/bounded-queues.ts";
import type { Linearizability } from "../checkers/clients/linearizability.ts";
import type { World } from "../cluster/world.ts";
import type { ChaosPhase } from "./chaos-phase.ts";

/** What happened in a run. A count of 0 means that something was not tested. */
export interface RunMetrics {
  readonly virtualMs: number;
  readonly events: number;
  readonly leadersElected: number;
  readonly entriesCommitted: number;
  /** The number of log entries that hold a batch of writes. `writesBatched` counts the writes in them. */
  readonly writeBatches: number;
  readonly writesBatched: number;
  /**
   * The number of changes, made by writes started in one event-loop turn, whose order was checked. `turnWritesFailed`
   * counts such writes that got no result.
   */
  readonly turnChangesOrdered: number;
  readonly turnWritesFailed: number;
  readonly snapshotsInstalled: number;
  readonly checksumsCompared: number;
  readonly calls: number;
  readonly callsAnswered: number;
  readonly callsUnknown: number;
  readonly writesRetried: number;
  /** Sessions that a client used after they had expired. */
  readonly sessionsExpired: number;
  readonly locksHeld: number;
  readonly leasesEnded: number;
  readonly leasesKeptAlive: number;
  /** The number of log entries that renewed leases. Several keep-alives may share an entry. */
  readonly keepAliveEntries: number;
  /** The longest time for which a new leader stamped commands with times before the latest one in the log. */
  readonly logTimeBehindMsMax: number;
  /** The number of deliveries to watchers that had changes. `watchProgress` counts those without. */
  readonly revisionsWatched: number;
  readonly watchProgress: number;
  /** How often a watcher was too slow. */
  readonly watchesLagged: number;
  /** The log entries delivered to subscribers. `followersLagged` counts how often no node had the next one any more. */
  readonly entriesFollowed: number;
  readonly followersLagged: number;
  /** The batches that subscribers of the log got write by write. */
  readonly batchesFollowed: number;
  readonly readsChecked: number;
  /** Checked reads that fell back to stale data. */
  readonly readsFallenBack: number;
  /** The number of checked reads that were SQL queries. */
  readonly queriesChecked: number;
  /** Calls that the linearizability checker has ordered. */
  readonly callsOrdered: number;
  /**
   * The steps of the linearizability search. More than `callsOrdered` means that log order did not explain all answers.
   */
  readonly orderSteps: number;
  readonly blobsFetched: number;
  /** The number of blobs that garbage collections removed. */
  readonly blobsRemoved: number;
  readonly documentWrites: number;
  readonly documentPowerCuts: number;
  /** The longest queue to one peer. */
  readonly queuedBytesMax: number;
  /** The most writes that waited for consensus in one node at a time. */
  readonly writesWaitingMax: number;
  readonly readsWaitingMax: number;
  readonly processesKilled: number;
  readonly powerCuts: number;
  readonly unsyncedBatchesLost: number;
  readonly tornWrites: number;
  readonly messagesSent: number;
  readonly messagesLost: number;
  readonly messagesDoubled: number;
  readonly messagesReordered: number;
  readonly segmentsLost: number;
  readonly writesCorrupted: number;
  /** Injected faults, by name. */
  readonly faults: Readonly<Record<string, number>>;
  /** Fired fault points, by name. */
  readonly faultPoints: Readonly<Record<string, number>>;
  /** Successful calls of the operator, by name. */
  readonly operations: Readonly<Record<string, number>>;
}

export function collectMetrics(sources: {
  readonly world: World;
  readonly chaos: ChaosPhase;
  readonly queues: BoundedQueues;
  readonly linearizability: Linearizability;
  readonly checkers: Checkers;
}): RunMetrics {
  const { world, chaos, checkers } = sources;
  const { calls } = chaos.workload;
  const { deathCounts, messageCounts } = world;
  const { counts } = world.network.conditions;
  return {
    virtualMs: Math.round(world.time.nowUs / 1_000),
    events: world.time.eventCount,
    leadersElected: checkers.electionSafety.leaderCount,
    entriesCommitted: checkers.history.last,
    writeBatches: checkers.history.batchCount,
    writesBatched: checkers.history.batchedWriteCount,
    turnChangesOrdered: checkers.turnOrder.orderedCount,
    turnWritesFailed: checkers.turnOrder.failedCount,
    snapshotsInstalled: checkers.stateMachineSafety.installCount,
    checksumsCompared: checkers.stateMachineSafety.comparisons,
    calls: calls.length,
    callsAnswered: calls.filter(({ outcome }) => outcome.kind === "answered").length,
    callsUnknown: calls.filter(({ outcome }) => outcome.kind === "unknown").length,
    writesRetried: checkers.exactlyOnce.retryCount,
    sessionsExpired: checkers.sessionLifetime.expiredCount,
    locksHeld: checkers.leaseSafety.holdingCount,
    leasesEnded: checkers.leaseSafety.expiredCount,
    leasesKeptAlive: checkers.leaseSafety.keptAliveCount,
    keepAliveEntries: checkers.leaseSafety.keepAliveEntryCount,
    logTimeBehindMsMax: checkers.logTime.behindMsMax,
    revisionsWatched: checkers.watchOrder.deliveredCount,
    watchProgress: checkers.watchOrder.progressCount,
    watchesLagged: checkers.watchOrder.laggedCount,
    entriesFollowed: checkers.logOrder.deliveredCount,
    followersLagged: checkers.logOrder.laggedCount,
    batchesFollowed: checkers.logOrder.splitCount,
    readsChecked: checkers.answers.readCount,
    readsFallenBack: checkers.answers.fallbackCount,
    queriesChecked: checkers.answers.queryCount,
    callsOrdered: sources.linearizability.operationCount,
    orderSteps: sources.linearizability.stepCount,
    blobsFetched: sumOf(chaos.workload.blobPeers.map(({ fetchedCount }) => fetchedCount)),
    blobsRemoved: sumOf(chaos.workload.blobPeers.map(({ removedCount }) => removedCount)),
    documentWrites: sumOf(chaos.workload.documentPeers.map(({ writeCount }) => writeCount)),
    documentPowerCuts: sumOf(chaos.workload.documentPeers.map(({ powerCutCount }) => powerCutCount)),
    queuedBytesMax: sources.queues.queuedBytesMax,
    writesWaitingMax: sources.queues.writesWaitingMax,
    readsWaitingMax: sources.queues.readsWaitingMax,
    processesKilled: deathCounts.killed,
    powerCuts: deathCounts.powerCut,
    unsyncedBatchesLost: deathCounts.lostBatches,
    tornWrites: deathCounts.tornWrites,
    messagesSent: messageCounts.sent,
    messagesLost: messageCounts.lost,
    messagesDoubled: messageCounts.duplicated,
    messagesReordered: messageCounts.reordered,
    segmentsLost: counts.lostSegments,
    writesCorrupted: counts.corruptedWrites,
    faults: chaos.injector.counts,
    faultPoints: chaos.faultPoints.counts,
    operations: chaos.operator.counts,
  };
}

function sumOf(counts: readonly number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
}

/** Combines the metrics of two runs: counts are added, and for a field that ends in `Max` the larger value is kept. */
export function sumMetrics(left: RunMetrics, right: RunMetrics): RunMetrics {
  return {
    ...sumCounts(left, right),
    faults: sumCounts(left.faults, right.faults),
    faultPoints: sumCounts(left.faultPoints, right.faultPoints),
    operations: sumCounts(left.operations, right.operations),
  } as RunMetrics;
}

function sumCounts(left: object, right: object): Readonly<Record<string, number>> {
  const sums: Record<string, number> = {};
  for (const [name, count] of [...Object.entries(left), ...Object.entries(right)]) {
    if (typeof count !== "number") continue;
    const before = sums[name] ?? 0;
    sums[name] = name.endsWith("Max") ? Math.max(before, count) : before + count;
  }
  return sums;
}
