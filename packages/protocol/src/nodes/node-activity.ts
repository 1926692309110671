/** What a node has done since its start, as a row. */
import type { NodeActivity } from "@aspenjs/kv";
import { DURATION } from "../fields/duration.ts";
import { protocolLimits } from "../limits.ts";
import { ID, list, NUMBER, optional, record, type Field } from "../operations/field.ts";
import { LATENCY } from "./node-metrics.ts";

export const NODE_ACTIVITY: Field<NodeActivity> = record({
  nodeId: ID,
  uptimeMs: DURATION,
  memoryBytes: optional(NUMBER),
  writes: LATENCY,
  reads: LATENCY,
  watchCount: NUMBER,
  leaderChanges: list(protocolLimits.leaderChangesMax, record({ term: NUMBER, leader: optional(ID), ageMs: DURATION })),
});
