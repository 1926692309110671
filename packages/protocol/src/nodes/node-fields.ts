/** Fields about nodes that the messages of clients and of other nodes have in common. */
import { limits } from "@aspenjs/api";
import { nodeRecordToRow, readNodeRecord } from "@aspenjs/codec/internal";
import { readAddresses, readClusterId } from "../fields/node-identity.ts";
import { protocolLimits } from "../limits.ts";
import { list, nested, plain, text } from "../operations/field.ts";
import { clusterStateRow, readClusterState } from "./cluster-state.ts";

export const ADDRESSES = plain<readonly string[]>(readAddresses);
export const CLUSTER_ID = plain(readClusterId);
export const CLUSTER_STATE = nested(clusterStateRow, readClusterState);
export const NODE_RECORD = nested(nodeRecordToRow, readNodeRecord);
export const NODE_RECORDS = list(limits.peersMax, NODE_RECORD);
/** Names of what a client or a node understands. Later releases know more. */
export const FEATURES = list(protocolLimits.featuresMax, text(protocolLimits.featureBytesMax));
