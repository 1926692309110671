/**
 * Operations for the methods of `ClusterController`. Each request has the method's arguments, with defaults filled in.
 */
import { limits } from "@aspenjs/kv";
import { BOOLEAN, ID, list, message, optional, record } from "../operations/field.ts";
import { operation, ROUTING } from "../operations/operation.ts";
import { ADDRESSES, CLUSTER_STATE, LOG_ID, NODE_RECORD, NODE_RECORDS } from "./node-fields.ts";
import { NODE_METRICS } from "./node-metrics.ts";

/**
 * The rules for requests that change the cluster. They need a ticket for all keys, because every node holds all keys.
 * They are not retried: if the response is lost, `currentState` shows whether the change was made.
 */
const CHANGE = { access: "admin", scope: () => "allKeys" as const, routing: ROUTING.member, retry: "once" } as const;
const LOOKUP = {
  access: "read",
  scope: () => "noKeys" as const,
  routing: ROUTING.member,
  retry: "repeatable",
} as const;

export const CLUSTER_OPERATIONS = [
  operation({ request: message("init", { members: NODE_RECORDS }), answer: CLUSTER_STATE, tag: 6, ...CHANGE }),
  operation({
    request: message("addLearner", { node: NODE_RECORD, waitForCatchUp: BOOLEAN }),
    answer: CLUSTER_STATE,
    tag: 7,
    ...CHANGE,
  }),
  operation({
    request: message("promoteLearner", { nodeId: ID, replace: optional(ID), force: BOOLEAN }),
    answer: CLUSTER_STATE,
    tag: 8,
    ...CHANGE,
  }),
  operation({
    request: message("changeMembership", { voters: list(limits.peersMax, ID), retainRemovedAsLearners: BOOLEAN }),
    answer: CLUSTER_STATE,
    tag: 9,
    ...CHANGE,
  }),
  operation({ request: message("removeNode", { nodeId: ID }), answer: CLUSTER_STATE, tag: 10, ...CHANGE }),
  // Without a node id, the leader chooses the voter that is most up to date. The response is the new leader.
  operation({ request: message("transferLeadership", { nodeId: optional(ID) }), answer: ID, tag: 11, ...CHANGE }),
  operation({ request: message("currentState"), answer: CLUSTER_STATE, tag: 12, ...LOOKUP }),
  operation({
    request: message("getMetrics"),
    answer: NODE_METRICS,
    tag: 13,
    ...LOOKUP,
    routing: ROUTING.anyNode,
  }),
  operation({ request: message("triggerSnapshot"), answer: LOG_ID, tag: 14, ...CHANGE }),
  operation({
    request: message("getLeader"),
    answer: optional(record({ nodeId: ID, addresses: ADDRESSES })),
    tag: 15,
    ...LOOKUP,
  }),
];
