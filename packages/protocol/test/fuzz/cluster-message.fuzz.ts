import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { protocolLimits } from "../../src/index.ts";
import { decodeClusterMessage, encodeClusterMessage, type ClusterMessage } from "../../src/nodes/cluster-message.ts";
import {
  blobHash,
  clusterSecret,
  clusterState,
  nodeRecord,
  report,
  ticketId,
  tryAddresses,
  valueBlob,
} from "../values/message-values.ts";

export const target = defineTarget<ClusterMessage>({
  name: "protocol/cluster-message",
  decodes: "messages between admitted nodes",
  covers: ["decodeClusterMessage", "readBlobHash", "readSoftware"],
  frameBytesMax: protocolLimits.clusterMessageBytesMax,
  seeds: () =>
    bytesOfHex(
      "840100626331848101808081830162703181622f61",
      "830101830262703280",
      "820102",
      `830104815820${"05".repeat(32)}`,
      "85010581622f618265302e312e3001f4",
      "83010681622f61",
      "87011083026270328002038104f5",
      "830111820102",
      "83011281622f61",
    ),
  values: fc.oneof(
    clusterState.map(({ clusterId, membership }) => ({ kind: "prepareInit" as const, clusterId, membership })),
    nodeRecord.map((node) => ({ kind: "joinAsLearner" as const, node })),
    fc.constant({ kind: "describe" as const }),
    fc.constant({ kind: "compareClocks" as const }),
    fc.array(clusterSecret, { maxLength: 4 }).map((secrets) => ({ kind: "holdSecrets" as const, secrets })),
    report,
    tryAddresses,
    fc.record(
      { kind: fc.constant("keepBlob" as const), blob: valueBlob, ticketId: fc.option(ticketId, { nil: undefined }) },
      { noNullPrototype: true },
    ),
    fc.boolean().map((isDryRun) => ({ kind: "collectMemberBlobs" as const, isDryRun })),
    blobHash.map((hash) => ({ kind: "deleteMemberBlob" as const, hash })),
    fc.boolean().map((isStarting) => ({ kind: "verifyMemberBlobs" as const, isStarting })),
    fc
      .tuple(blobHash, blobHash)
      .map(([documentId, hash]) => ({ kind: "hasDocumentContent" as const, documentId, hash, prefix: "a/" })),
    fc.constant({ kind: "requestComparison" as const }),
    fc.nat().map((comparisonId) => ({ kind: "expectComparison" as const, comparisonId })),
    fc.nat().map((comparisonId) => ({ kind: "getChecksum" as const, comparisonId })),
  ),
  decode: throwing(decodeClusterMessage, DecodeError),
  encode: { form: "canonical", write: encodeClusterMessage },
  canaries: [
    {
      name: "a kind that does not exist",
      file: "packages/protocol/src/nodes/cluster-message.ts",
      find: "TABLE.readKind(row)",
      replace: 'TABLE.kinds[row.integer("kind")] as ClusterMessageKind',
    },
    {
      name: "a secret that is too short",
      file: "packages/protocol/src/nodes/peer-exchanges.ts",
      find: "if (bytes.byteLength < protocolLimits.secretBytesMin)",
      replace: "if (bytes.byteLength < 1)",
    },
    {
      name: "cells behind what a node runs",
      file: "packages/protocol/src/nodes/node-registry.ts",
      find: "  row.end();\n  return software;",
      replace: "  return software;",
    },
    {
      name: "cells after a message",
      file: "packages/protocol/src/nodes/cluster-message.ts",
      find: "  row.end();\n  return message;",
      replace: "  return message;",
    },
  ],
});
