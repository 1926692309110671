import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { protocolLimits } from "../../src/index.ts";
import {
  decodeClusterMessageAnswer,
  encodeClusterMessageAnswer,
  type ClusterMessageKind,
} from "../../src/nodes/cluster-message.ts";
import { PEER_EXCHANGES } from "../../src/nodes/peer-exchanges.ts";
import { blobVerification, clusterState, memberCollection } from "../values/message-values.ts";

/** The position of the kind in the bytes: after the head of the row and the version. */
const KIND_AT = 2;

interface Answered {
  readonly kind: ClusterMessageKind;
  readonly answer: unknown;
}

function encode({ kind, answer }: Answered): Uint8Array {
  const write = encodeClusterMessageAnswer as (kind: string, answer: unknown) => Uint8Array;
  return write(kind, answer);
}

export const target = defineTarget<Answered>({
  name: "protocol/cluster-answer",
  decodes: "answers to messages between admitted nodes, by the kind of the message",
  covers: ["decodeClusterMessageAnswer", "readPeerId"],
  frameBytesMax: protocolLimits.clusterMessageBytesMax,
  seeds: () =>
    bytesOfHex(
      "83010000",
      "8501000173616c72656164795f696e697469616c697a6564626e6f",
      "87010201617081622f61f4f6",
      "87010201617081622f61f5626331",
      "8401031903e81903e9",
      "830104f5",
      "820105",
      "830106820103",
      "830107816161",
    ),
  values: fc.oneof(
    clusterState.map((answer) => ({ kind: "joinAsLearner" as const, answer })),
    memberCollection.map((answer) => ({ kind: "collectMemberBlobs" as const, answer })),
    blobVerification.map((answer) => ({ kind: "verifyMemberBlobs" as const, answer })),
    fc
      .nat()
      .map((index) => ({ kind: "getChecksum" as const, answer: { kind: "computed" as const, index, checksum: "ab" } })),
  ),
  decode: throwing((bytes) => {
    const kind = PEER_EXCHANGES.find(({ tag }) => tag === bytes[KIND_AT])?.request.kind ?? "describe";
    return { kind, answer: decodeClusterMessageAnswer(kind, bytes) };
  }, DecodeError),
  encode: { form: "canonical", write: encode },
  canaries: [
    {
      name: "cells after an answer",
      file: "packages/protocol/src/nodes/cluster-message.ts",
      find: "  row.end();\n  return answer;",
      replace: "  return answer;",
    },
    {
      name: "a failed assertion instead of a refusal",
      file: "packages/protocol/src/nodes/cluster-message.ts",
      find: "if (answered !== kind) throw new DecodeError",
      replace: "if (answered !== kind) throw new RangeError",
    },
  ],
});
