import { DecodeError, encodeRow, type Cell } from "@aspenjs/codec";
import type { Membership } from "@aspenjs/ports";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "../../test/values/bytes.ts";
import { clusterSecret, clusterState, nodeRecord, report, tryAddresses } from "../../test/values/message-values.ts";
import { ClusterSecret } from "../secrets/cluster-secret.ts";
import {
  decodeClusterMessage,
  decodeClusterMessageAnswer,
  encodeClusterMessage,
  encodeClusterMessageAnswer,
  type ClusterMessage,
} from "./cluster-message.ts";

const membership: Membership = {
  voters: [1],
  outgoingVoters: [],
  learners: [],
  nodes: [{ nodeId: 1, peerId: "p1", addresses: ["/a"] }],
};

const blob = { hash: "05".repeat(32), byteLength: 300 };
const GOLDEN: readonly (readonly [string, ClusterMessage, string])[] = [
  ["prepareInit", { kind: "prepareInit", clusterId: "c1", membership }, "840100626331848101808081830162703181622f61"],
  [
    "joinAsLearner",
    { kind: "joinAsLearner", node: { nodeId: 2, peerId: "p2", addresses: [] } },
    "83010183026270" + "3280",
  ],
  ["describe", { kind: "describe" }, "820102"],
  ["compareClocks", { kind: "compareClocks" }, "820103"],
  [
    "holdSecrets",
    { kind: "holdSecrets", secrets: [ClusterSecret.fromBytes(new Uint8Array(32).fill(5))] },
    `830104815820${"05".repeat(32)}`,
  ],
  [
    "report",
    { kind: "report", addresses: ["/a"], software: { release: "0.8.0", dataVersion: 1 }, isStopping: false },
    "85010581622f618265302e382e3001f4",
  ],
  ["tryAddresses", { kind: "tryAddresses", addresses: ["/a"] }, "83010681622f61"],
  ["listFeatures", { kind: "listFeatures" }, "820107"],
  [
    "keepBlob",
    { kind: "keepBlob", blob, ticketId: "07".repeat(16) },
    `8601085820${blob.hash}19012c50${"07".repeat(16)}f4`,
  ],
  [
    "keepBlob of a sequence without a ticket",
    { kind: "keepBlob", blob: { ...blob, format: "sequence" }, ticketId: undefined },
    `8601085820${blob.hash}19012cf6f5`,
  ],
  ["collectMemberBlobs", { kind: "collectMemberBlobs", isDryRun: true }, "830109f5"],
  ["deleteMemberBlob", { kind: "deleteMemberBlob", hash: blob.hash }, `83010a5820${blob.hash}`],
  ["verifyMemberBlobs", { kind: "verifyMemberBlobs", isStarting: true }, "83010bf5"],
  ["requestComparison", { kind: "requestComparison" }, "82010c"],
  ["expectComparison", { kind: "expectComparison", comparisonId: 7 }, "83010d07"],
  ["getChecksum", { kind: "getChecksum", comparisonId: 7 }, "83010e07"],
  [
    "hasDocumentContent",
    { kind: "hasDocumentContent", documentId: "ef".repeat(32), hash: blob.hash, prefix: "a" },
    `85010f5820${"ef".repeat(32)}5820${blob.hash}6161`,
  ],
  [
    "announceCopy",
    {
      kind: "announceCopy",
      node: { nodeId: 2, peerId: "p2", addresses: [] },
      phase: "complete",
      voters: 3,
      unlisted: [4],
      isNew: true,
    },
    "87011083026270328002038104f5",
  ],
  [
    "announceCopy of a permanent learner",
    {
      kind: "announceCopy",
      node: { nodeId: 2, peerId: "p2", addresses: [] },
      phase: "complete",
      voters: 3,
      unlisted: [4],
      isNew: true,
      isPermanentLearner: true,
    },
    "88011083026270328002038104f5f5",
  ],
  ["fetchContent", { kind: "fetchContent", voters: [1, 2] }, "830111820102"],
  ["hasOnlyName", { kind: "hasOnlyName", addresses: ["/a"] }, "83011281622f61"],
  ["digestDocuments", { kind: "digestDocuments", prefix: "a" }, "8301146161"],
  ["announceClosing", { kind: "announceClosing" }, "820115"],
  ["describeFounding", { kind: "describeFounding" }, "820116"],
  ["endOverdue", { kind: "endOverdue", leaseIds: [3, 4] }, "830117820304"],
  ["getHostName", { kind: "getHostName" }, "82011818"],
  ["advanceLogTime", { kind: "advanceLogTime", firstMs: 3, lastMs: 4 }, "840118190304"],
];

const message: fc.Arbitrary<ClusterMessage> = fc.oneof(
  clusterState.map((state) => ({
    kind: "prepareInit" as const,
    clusterId: state.clusterId,
    membership: state.membership,
  })),
  nodeRecord.map((node) => ({ kind: "joinAsLearner" as const, node })),
  fc.constant({ kind: "describe" as const }),
  fc.constant({ kind: "compareClocks" as const }),
  fc.array(clusterSecret, { maxLength: 4 }).map((secrets) => ({ kind: "holdSecrets" as const, secrets })),
  report,
  tryAddresses,
  fc.constant({ kind: "listFeatures" as const }),
);

describe("messages between nodes", () => {
  test.each(GOLDEN)("%s has its golden bytes", (_name, golden, bytes) => {
    expect(toHex(encodeClusterMessage(golden))).toBe(bytes);
    expect(decodeClusterMessage(fromHex(bytes))).toStrictEqual(golden);
  });

  test("responses have their golden bytes", () => {
    const refused = { kind: "refused", code: "already_initialized", reason: "no" } as const;
    const description = { nodeId: 1, peerId: "p", addresses: ["/a"], isInitialized: false, clusterId: undefined };
    const described = encodeClusterMessageAnswer("describe", description);
    expect(toHex(encodeClusterMessageAnswer("prepareInit", { kind: "accepted" }))).toBe("83010000");
    expect(toHex(encodeClusterMessageAnswer("prepareInit", refused))).toBe(
      "8501000173616c72656164795f696e697469616c697a6564626e6f",
    );
    expect(toHex(described)).toBe("87010201617081622f61f4f6");
    const reading = { receivedAtMs: 1_000, answeredAtMs: 1_001 };
    const read = encodeClusterMessageAnswer("compareClocks", reading);
    expect(toHex(read)).toBe("8401031903e81903e9");
    expect(toHex(encodeClusterMessageAnswer("report", undefined))).toBe("820105");
    const tried = encodeClusterMessageAnswer("tryAddresses", ["answering", "silent"]);
    expect(toHex(tried)).toBe("830106820103");
    expect(decodeClusterMessageAnswer("tryAddresses", tried)).toStrictEqual(["answering", "silent"]);
    const listed = encodeClusterMessageAnswer("listFeatures", ["a"]);
    expect(toHex(listed)).toBe("830107816161");
    expect(decodeClusterMessageAnswer("listFeatures", listed)).toStrictEqual(["a"]);
    const collected = { removedBlobs: 2, removedBytes: 300, keptBlobs: 4 };
    expect(toHex(encodeClusterMessageAnswer("keepBlob", undefined))).toBe("820108");
    expect(toHex(encodeClusterMessageAnswer("collectMemberBlobs", collected))).toBe("8501090219012c04");
    expect(toHex(encodeClusterMessageAnswer("deleteMemberBlob", true))).toBe("83010af5");
    const verification = { isRunning: true, verifiedBytes: 2, totalBytes: 300, damagedBlobs: 4 };
    expect(toHex(encodeClusterMessageAnswer("verifyMemberBlobs", verification))).toBe("86010bf50219012c04");
    expect(decodeClusterMessageAnswer("compareClocks", read)).toStrictEqual(reading);
    expect(decodeClusterMessageAnswer("describe", described)).toStrictEqual(description);
    expect(decodeClusterMessageAnswer("prepareInit", encodeClusterMessageAnswer("prepareInit", refused))).toStrictEqual(
      refused,
    );
  });

  test("every message is read as it was written", async () => {
    await fc.assert(
      fc.property(message, (sent) => {
        expect(decodeClusterMessage(encodeClusterMessage(sent))).toStrictEqual(sent);
      }),
    );
    await fc.assert(
      fc.property(clusterState, (state) => {
        const bytes = encodeClusterMessageAnswer("joinAsLearner", state);
        expect(decodeClusterMessageAnswer("joinAsLearner", bytes)).toStrictEqual(state);
      }),
    );
  });

  test("a response to another kind of request is rejected", () => {
    const bytes = encodeClusterMessageAnswer("prepareInit", { kind: "accepted" });
    expect(() => decodeClusterMessageAnswer("describe", bytes)).toThrow("an answer to prepareInit, not to describe");
  });

  test.each<readonly [string, readonly Cell[]]>([
    ["another version", [2, 2]],
    ["an unknown kind", [1, 200]],
    ["the retired kind", [1, 19]],
    ["a cell too many", [1, 2, 0]],
    ["a membership without voters", [1, 0, "c", [[], [], [], []]]],
    [
      "a membership out of order",
      [
        1,
        0,
        "c",
        [
          [2, 1],
          [],
          [],
          [
            [1, "p", []],
            [2, "q", []],
          ],
        ],
      ],
    ],
    [
      "one peer id for two nodes",
      [
        1,
        0,
        "c",
        [
          [1, 2],
          [],
          [],
          [
            [1, "p", []],
            [2, "p", []],
          ],
        ],
      ],
    ],
  ])("%s is rejected", (_name, row) => {
    expect(() => decodeClusterMessage(encodeRow(row))).toThrow(DecodeError);
  });
});
