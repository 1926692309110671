/**
 * Defines all metrics: their names, types and help texts, and how each value is computed. The manual lists them.
 * Released names must not change, because dashboards and alerts use them.
 */
import type { BlobRepairs, NodeObservation, PeerObservation, RequestDurations, StateDetails } from "@aspenjs/kv";
import type { LatencySummary, NodeId, NodeMetrics } from "@aspenjs/ports";
import { NODE_ROLES } from "@aspenjs/ports/internal";
import type { MetricFamily, MetricSample, MetricType } from "./exposition.ts";

/** The responses of one node. */
export interface NodeReading {
  readonly nodeId: NodeId;
  /** The node's metrics, or `undefined` if it did not respond. */
  readonly metrics: NodeMetrics | undefined;
  /** Whether the node has given no metrics because it refused the ticket. */
  readonly isTicketRefused?: boolean | undefined;
  /** What the node observes of its peers and its disk, if it does. */
  readonly observation?: NodeObservation | undefined;
  /** The damage that the node has found in its blobs, if it reports that. */
  readonly blobRepairs?: BlobRepairs | undefined;
  /**
   * The damage that the node has found in its state. It is exported as a metric only if the node also reports
   * `details`.
   */
  readonly damage?: string | undefined;
  readonly details?: StateDetails | undefined;
}

interface FamilyRule {
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  readonly samples: (reading: NodeReading) => readonly MetricSample[];
}

const MS_PER_SECOND = 1_000;

const RULES: readonly FamilyRule[] = [
  gauge("aspen_node_up", "1 if the node answered, 0 if not.", ({ metrics }) => (metrics === undefined ? 0 : 1)),
  gauge(
    "aspen_node_ticket_refused",
    "1 if the node runs but refused the ticket, 0 if it accepted it.",
    ({ metrics, isTicketRefused }) => (isTicketRefused === true ? 1 : metrics && 0),
  ),
  {
    name: "aspen_node_info",
    type: "gauge",
    help: "Always 1. The label host has the name of the node's host.",
    samples: ({ details }) => {
      const host = details?.node?.hostName;
      return host === undefined ? [] : [{ labels: { host }, value: 1 }];
    },
  },
  {
    name: "aspen_node_role",
    type: "gauge",
    help: "1 for the current role of the node, 0 for the others.",
    samples: ({ metrics }) =>
      metrics === undefined
        ? []
        : NODE_ROLES.map((role) => ({ labels: { role }, value: role === metrics.role ? 1 : 0 })),
  },
  gauge(
    "aspen_raft_leader_id",
    "Id of the leader that the node knows, or 0.",
    ({ metrics }) => metrics && (metrics.leader ?? 0),
  ),
  gauge("aspen_raft_term", "Raft term of the node.", ({ metrics }) => metrics?.term),
  gauge("aspen_raft_quorum_ack_age_seconds", "Leader only: time since a quorum last answered.", ({ metrics }) =>
    seconds(metrics?.quorumAckAgeMs),
  ),
  gauge(
    "aspen_raft_proposals_in_flight",
    "Writes that wait to be committed.",
    ({ metrics }) => metrics?.proposalsInFlight,
  ),
  gauge("aspen_raft_reads_waiting", "Reads that wait for their read index.", ({ metrics }) => metrics?.readsWaiting),
  counter(
    "aspen_log_committed_entries_total",
    "Entries committed since the cluster was initialized.",
    ({ metrics }) => metrics?.committedIndex,
  ),
  counter(
    "aspen_log_applied_entries_total",
    "Entries that the node has applied.",
    ({ metrics }) => metrics?.appliedIndex,
  ),
  gauge(
    "aspen_log_last_index",
    "Index of the last entry in the node's log.",
    ({ metrics }) => metrics?.lastLogId.index,
  ),
  gauge(
    "aspen_log_purged_index",
    "Index of the last entry removed by compaction.",
    ({ metrics }) => metrics?.purgedLogId.index,
  ),
  {
    name: "aspen_request_duration_seconds",
    type: "histogram",
    help: "Time that the node took for successful requests, by kind: read or write.",
    samples: ({ details }) => [
      ...durationSamples("read", details?.node?.readDurations),
      ...durationSamples("write", details?.node?.writeDurations),
    ],
  },
  gauge(
    "aspen_clients",
    "Connected clients that count towards clients-max.",
    ({ details }) => details?.node?.clientCount,
  ),
  gauge("aspen_keys", "Keys in the node's state.", ({ details }) => details?.node?.keyCount),
  gauge(
    "aspen_data_bytes",
    "Size of the keys, large values, blobs and documents.",
    ({ details }) => details?.node?.dataBytes,
  ),
  gauge("aspen_memory_bytes", "Resident memory of the node's process.", ({ details }) => details?.node?.memoryBytes),
  latency(
    "aspen_log_write_duration_seconds",
    "Duration of the latest synced writes to the log.",
    (metrics) => metrics.logWriteLatency,
  ),
  latency(
    "aspen_apply_duration_seconds",
    "Duration of the latest transactions that applied entries.",
    (metrics) => metrics.applyLatency,
  ),
  {
    name: "aspen_follower_matched_index",
    type: "gauge",
    help: "Leader only: index of the last entry that the follower is known to have.",
    samples: ({ metrics }) =>
      (metrics?.peers ?? []).map(({ nodeId, matchIndex }) => ({ labels: { peer: String(nodeId) }, value: matchIndex })),
  },
  {
    name: "aspen_follower_contact_age_seconds",
    type: "gauge",
    help: "Leader only: time since the follower last answered.",
    samples: ({ metrics }) =>
      (metrics?.peers ?? []).flatMap(({ nodeId, lastContactMs }) =>
        lastContactMs === undefined ? [] : [{ labels: { peer: String(nodeId) }, value: lastContactMs / MS_PER_SECOND }],
      ),
  },
  gauge(
    "aspen_disk_available_bytes",
    "Free disk space for the log and the state.",
    ({ observation }) => observation?.diskAvailableBytes,
  ),
  counter(
    "aspen_damaged_blobs_total",
    "Damaged blobs that the node has found since its start.",
    ({ blobRepairs }) => blobRepairs?.damagedBlobs,
  ),
  counter(
    "aspen_repaired_blobs_total",
    "Damaged blobs that are whole again.",
    ({ blobRepairs }) => blobRepairs?.repairedBlobs,
  ),
  gauge(
    "aspen_state_damaged",
    "1 while the node's state is damaged or differs from the majority, 0 if not.",
    ({ damage, details }) => details && Number(damage !== undefined),
  ),
  gauge(
    "aspen_state_disputed",
    "1 while the node's state differs from another and no majority decides, 0 if not.",
    ({ details }) => details && Math.min(1, details.disputedWith.length),
  ),
  counter(
    "aspen_state_comparisons_matched_total",
    "Comparisons in which the node's state matched the majority.",
    ({ details }) => details?.matchedComparisons,
  ),
  counter(
    "aspen_state_comparisons_failed_total",
    "Comparisons in which the node's state differed from the majority.",
    ({ details }) => details?.failedComparisons,
  ),
  counter(
    "aspen_state_repairs_total",
    "Snapshots that replaced a damaged or differing state.",
    ({ details }) => details?.stateRepairs,
  ),
  gauge("aspen_lost_values", "Large values that keys name and no member has.", ({ details }) => details?.lostValues),
  gauge(
    "aspen_space_full",
    "1 while the node has reached its reserve or quota, 0 if not.",
    ({ details }) => details?.space && Number(details.space.status === "full"),
  ),
  gauge("aspen_space_room_bytes", "Free disk space beyond the reserve.", ({ details }) => details?.space?.roomBytes),
  gauge(
    "aspen_quota_bytes",
    "The quota of the node, if it has one.",
    ({ details }) => details?.space?.quota?.quotaBytes,
  ),
  gauge(
    "aspen_quota_used_bytes",
    "Data that counts towards the quota.",
    ({ details }) => details?.space?.quota?.usedBytes,
  ),
  gauge("aspen_backup_age_seconds", "Age of the last verified automatic backup, if there is one.", ({ details }) =>
    seconds(details?.backups?.ageMs),
  ),
  gauge(
    "aspen_backup_period_seconds",
    "Time between automatic backups, if the node has a destination.",
    ({ details }) => seconds(details?.backups?.everyMs),
  ),
  gauge(
    "aspen_backup_unstored_seconds",
    "Age of the oldest change that the destination of backups lacks, or 0.",
    ({ details }) => {
      const changes = details?.backups?.changes;
      return seconds(changes?.unstoredMs ?? (changes?.hasBase === true ? 0 : undefined));
    },
  ),
  gauge("aspen_backup_has_base", "1 if the changes have a full backup to follow, 0 if not.", ({ details }) => {
    const changes = details?.backups?.changes;
    return changes && Number(changes.hasBase);
  }),
  gauge(
    "aspen_backup_failing_tasks",
    "Tasks for automatic backups that currently fail on the node.",
    ({ details }) => details?.backups?.failingTasks.length,
  ),
  peerMeasure("aspen_peer_answering", "1 if the peer answers the node, 0 if not.", ({ contact }) =>
    contact === "answering" ? 1 : 0,
  ),
  peerMeasure("aspen_peer_round_trip_seconds", "Average round trip to the peer.", ({ clock }) =>
    seconds(clock?.roundTripMs),
  ),
  peerMeasure(
    "aspen_peer_clock_offset_seconds",
    "How far the peer's wall clock is ahead of the node's, on average.",
    ({ clock }) => seconds(clock?.offsetMs),
  ),
];

/** All families in a fixed order, with the samples of these nodes. The label `node` holds the id of the node. */
export function nodeFamilies(readings: readonly NodeReading[]): readonly MetricFamily[] {
  return RULES.map(({ name, type, help, samples }) => ({
    name,
    type,
    help,
    samples: readings.flatMap((reading) =>
      samples(reading).map((sample) => ({ ...sample, labels: { node: String(reading.nodeId), ...sample.labels } })),
    ),
  }));
}

/** A metric with at most one value for each node. */
function gauge(name: string, help: string, read: (reading: NodeReading) => number | undefined): FamilyRule {
  const samples = (reading: NodeReading): readonly MetricSample[] => {
    const value = read(reading);
    return value === undefined ? [] : [{ labels: {}, value }];
  };
  return { name, type: "gauge", help, samples };
}

function counter(name: string, help: string, read: (reading: NodeReading) => number | undefined): FamilyRule {
  return { ...gauge(name, help, read), type: "counter" };
}

/** A metric with one value for each peer, as the node observes it. */
function peerMeasure(name: string, help: string, value: (peer: PeerObservation) => number | undefined): FamilyRule {
  const samples = ({ observation }: NodeReading): readonly MetricSample[] =>
    (observation?.peers ?? []).flatMap((peer) => {
      const present = value(peer);
      return present === undefined ? [] : [{ labels: { peer: String(peer.nodeId) }, value: present }];
    });
  return { name, type: "gauge", help, samples };
}

/** A summary with the quantiles of the latest durations and the count of all durations. */
function latency(name: string, help: string, read: (metrics: NodeMetrics) => LatencySummary): FamilyRule {
  const samples = ({ metrics }: NodeReading): readonly MetricSample[] => {
    if (metrics === undefined) return [];
    const { count, p50Ms, p99Ms, maxMs } = read(metrics);
    const quantiles = [["0.5", p50Ms] as const, ["0.99", p99Ms] as const, ["1", maxMs] as const];
    return [
      ...(count === 0 ? [] : quantiles.map(([quantile, ms]) => ({ labels: { quantile }, value: ms / MS_PER_SECOND }))),
      { suffix: "_count", labels: {}, value: count },
    ];
  };
  return { name, type: "summary", help, samples };
}

function durationSamples(kind: string, durations: RequestDurations | undefined): readonly MetricSample[] {
  if (durations === undefined) return [];
  const bucket = (le: string, value: number): MetricSample => ({ suffix: "_bucket", labels: { kind, le }, value });
  return [
    ...durations.buckets.map(({ upToMs, count }) => bucket(String(upToMs / MS_PER_SECOND), count)),
    bucket("+Inf", durations.count),
    { suffix: "_sum", labels: { kind }, value: durations.sumMs / MS_PER_SECOND },
    { suffix: "_count", labels: { kind }, value: durations.count },
  ];
}

function seconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / MS_PER_SECOND;
}
