/** Operations with which a client learns about the node that it is connected to. */
import { limits, type StateCheck } from "@aspenjs/kv";
import { errorMessageCell, readErrorMessage } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import {
  BOOLEAN,
  cell,
  COUNT,
  fields,
  ID,
  integer,
  message,
  NUMBER,
  optional,
  plain,
  record,
  type Field,
} from "../operations/field.ts";
import { operation, ROUTING } from "../operations/operation.ts";
import { BACKUP_STATUS_CODEC, STATE_DETAILS_CODEC } from "../requests/state-details.ts";
import { NODE_ACTIVITY } from "./node-activity.ts";
import { CLUSTER_ID, FEATURES, NODE_RECORDS } from "./node-fields.ts";
import { NODE_OBSERVATION } from "./node-observation.ts";
import { readRegisteredNodes, registeredNodesCell } from "./node-registry.ts";
import { NODE_SUMMARY } from "./node-summary.ts";

const STATE_CHECK: Field<StateCheck> = fields({
  nodeId: ID,
  damage: optional(cell(errorMessageCell, readErrorMessage)),
  damagedBlobs: NUMBER,
  repairedBlobs: NUMBER,
});

const ABOUT_NODE = {
  access: "read",
  scope: () => "noKeys" as const,
  routing: ROUTING.anyNode,
  retry: "repeatable",
} as const;

export const NODE_OPERATIONS = [
  // The first request on every connection. It carries the ticket, in binary form, against which later requests are
  // checked.
  operation({
    request: message("hello", { ticket: plain((row, name) => row.bytes(name, protocolLimits.ticketBytesMax)) }),
    answer: fields({
      /** `undefined` until the node belongs to a cluster. */
      clusterId: optional(CLUSTER_ID),
      nodeId: ID,
      leader: optional(ID),
      /** All members that the node knows. Empty before `init`. */
      nodes: NODE_RECORDS,
    }),
    tag: 0,
    ...ABOUT_NODE,
    routing: ROUTING.member,
  }),
  // Sent once on a connection, after the hello. Values that are larger than `inlineValueBytesMax` go into blobs.
  operation({
    request: message("exchangeFeatures", { features: FEATURES }),
    answer: fields({ features: FEATURES, inlineValueBytesMax: integer(0, limits.valueBytesMax) }),
    tag: 29,
    ...ABOUT_NODE,
  }),
  // How the node sees the other members, and whether each link is direct or relayed.
  operation({
    request: message("observeLinks"),
    answer: NODE_OBSERVATION,
    tag: 53,
    ...ABOUT_NODE,
  }),
  // The registry of nodes, as the responding node has applied it.
  operation({
    request: message("listNodes"),
    answer: cell(registeredNodesCell, readRegisteredNodes),
    tag: 26,
    ...ABOUT_NODE,
    routing: { ...ROUTING.read, needs: "nothing", countsAs: undefined },
  }),
  operation({
    request: message("activity"),
    answer: NODE_ACTIVITY,
    tag: 27,
    ...ABOUT_NODE,
  }),
  // Asks whether the node has found damage in its replica of the state.
  operation({ request: message("checkState"), answer: STATE_CHECK, tag: 28, ...ABOUT_NODE }),
  operation({
    request: message("checkStateDetails"),
    answer: STATE_DETAILS_CODEC,
    tag: 48,
    ...ABOUT_NODE,
    scope: () => "filteredByHandler",
  }),
  operation({
    request: message("checkBackups"),
    answer: BACKUP_STATUS_CODEC,
    tag: 57,
    ...ABOUT_NODE,
    scope: () => "filteredByHandler",
  }),
  // This is a request of its own, because the response to `checkBackups` cannot get more cells (PE3).
  operation({
    request: message("checkChanges"),
    answer: fields({ nodeId: ID, changes: optional(record({ unstoredMs: optional(COUNT), hasBase: BOOLEAN })) }),
    tag: 61,
    ...ABOUT_NODE,
  }),
  operation({
    request: message("describeNode"),
    answer: NODE_SUMMARY,
    tag: 62,
    ...ABOUT_NODE,
    scope: () => "filteredByHandler",
  }),
];
