/** Fields about nodes that the messages of clients and of other nodes have in common. */
import { logIdToRow, membershipToRow, nodeRecordToRow, readLogId, readNodeRecord } from "@aspenjs/codec/internal";
import { limits } from "@aspenjs/kv";
import type { ClusterState } from "@aspenjs/ports";
import { readAddresses, readClusterId } from "../fields/node-identity.ts";
import { protocolLimits } from "../limits.ts";
import { ID, list, nested, NUMBER, optional, plain, record, text, type Field } from "../operations/field.ts";
import { readLegalMembership } from "./cluster-state.ts";

export const ADDRESSES = plain<readonly string[]>(readAddresses);
export const CLUSTER_ID = plain(readClusterId);
export const LOG_ID = nested(logIdToRow, readLogId);
export const CLUSTER_STATE: Field<ClusterState> = record({
  clusterId: CLUSTER_ID,
  term: NUMBER,
  leader: optional(ID),
  membership: nested(membershipToRow, readLegalMembership),
  membershipLogId: LOG_ID,
});
export const NODE_RECORD = nested(nodeRecordToRow, readNodeRecord);
export const NODE_RECORDS = list(limits.peersMax, NODE_RECORD);
/**
 * The names of the features that a client or a node supports. Later releases may list names that this one does not
 * know.
 */
export const FEATURES = list(protocolLimits.featuresMax, text(protocolLimits.featureBytesMax));
