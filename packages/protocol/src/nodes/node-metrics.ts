/** The metrics of one node as a row. */
import { limits } from "@aspenjs/kv";
import type { LatencySummary, NodeMetrics } from "@aspenjs/ports";
import { NODE_ROLES } from "@aspenjs/ports/internal";
import { DURATION } from "../fields/duration.ts";
import { ID, list, NUMBER, optional, record, word, type Field } from "../operations/field.ts";
import { LOG_ID } from "./node-fields.ts";

export const LATENCY: Field<LatencySummary> = record({
  count: NUMBER,
  p50Ms: DURATION,
  p99Ms: DURATION,
  maxMs: DURATION,
});

const PEER_METRICS = record({
  nodeId: ID,
  matchIndex: NUMBER,
  replication: word(["probe", "replicate", "snapshot"] as const),
  lastContactMs: optional(DURATION),
});

export const NODE_METRICS: Field<NodeMetrics> = record({
  nodeId: ID,
  role: word(NODE_ROLES),
  term: NUMBER,
  vote: optional(ID),
  leader: optional(ID),
  lastLogId: LOG_ID,
  committedIndex: NUMBER,
  appliedIndex: NUMBER,
  snapshotLogId: LOG_ID,
  purgedLogId: LOG_ID,
  peers: list(limits.peersMax, PEER_METRICS),
  quorumAckAgeMs: optional(DURATION),
  proposalsInFlight: NUMBER,
  readsWaiting: NUMBER,
  applyLatency: LATENCY,
  logWriteLatency: LATENCY,
});
