/** The metrics of one node as a row. */
import { limits, NODE_ROLES, type LatencySummary, type NodeMetrics, type PeerMetrics } from "@aspenjs/api";
import type { Row, RowReader } from "@aspenjs/codec";
import { logIdToRow, readLogId } from "@aspenjs/codec/internal";
import { durationCell, optionalDurationCell, readDurationMs } from "../fields/duration.ts";

const REPLICATIONS = ["probe", "replicate", "snapshot"] as const;

export function nodeMetricsRow(metrics: NodeMetrics): Row {
  return [
    metrics.nodeId,
    metrics.role,
    metrics.term,
    metrics.vote ?? null,
    metrics.leader ?? null,
    logIdToRow(metrics.lastLogId),
    metrics.committedIndex,
    metrics.appliedIndex,
    logIdToRow(metrics.snapshotLogId),
    logIdToRow(metrics.purgedLogId),
    metrics.peers.map(peerMetricsRow),
    optionalDurationCell(metrics.quorumAckAgeMs),
    metrics.proposalsInFlight,
    metrics.readsWaiting,
    latencyRow(metrics.applyLatency),
    latencyRow(metrics.logWriteLatency),
  ];
}

/** Reads the row to its end. @throws DecodeError */
export function readNodeMetrics(row: RowReader): NodeMetrics {
  const metrics: NodeMetrics = {
    nodeId: row.integer("nodeId", 1),
    role: row.word("role", NODE_ROLES),
    term: row.integer("term"),
    vote: row.optional((cells) => cells.integer("vote", 1)),
    leader: row.optional((cells) => cells.integer("leader", 1)),
    lastLogId: readLogId(row.row("lastLogId")),
    committedIndex: row.integer("committedIndex"),
    appliedIndex: row.integer("appliedIndex"),
    snapshotLogId: readLogId(row.row("snapshotLogId")),
    purgedLogId: readLogId(row.row("purgedLogId")),
    peers: row.list("peers", limits.peersMax, (items) => readPeerMetrics(items.row("peer"))),
    quorumAckAgeMs: row.optional((cells) => readDurationMs(cells, "quorumAckAge")),
    proposalsInFlight: row.integer("proposalsInFlight"),
    readsWaiting: row.integer("readsWaiting"),
    applyLatency: readLatency(row.row("applyLatency")),
    logWriteLatency: readLatency(row.row("logWriteLatency")),
  };
  row.end();
  return metrics;
}

function peerMetricsRow(peer: PeerMetrics): Row {
  return [peer.nodeId, peer.matchIndex, peer.replication, optionalDurationCell(peer.lastContactMs)];
}

function readPeerMetrics(row: RowReader): PeerMetrics {
  const peer = {
    nodeId: row.integer("nodeId", 1),
    matchIndex: row.integer("matchIndex"),
    replication: row.word("replication", REPLICATIONS),
    lastContactMs: row.optional((cells) => readDurationMs(cells, "lastContact")),
  };
  row.end();
  return peer;
}

export function latencyRow(latency: LatencySummary): Row {
  return [latency.count, durationCell(latency.p50Ms), durationCell(latency.p99Ms), durationCell(latency.maxMs)];
}

/** Reads the row to its end. @throws DecodeError */
export function readLatency(row: RowReader): LatencySummary {
  const latency = {
    count: row.integer("count"),
    p50Ms: readDurationMs(row, "p50"),
    p99Ms: readDurationMs(row, "p99"),
    maxMs: readDurationMs(row, "max"),
  };
  row.end();
  return latency;
}
