import { DecodeError, encodeRow, type Cell } from "@aspenjs/codec";
import { limits, type DocumentStatus, type GetLeaseResult, type KeyValueEntry, type LeaseStatus } from "@aspenjs/kv";
import type { ClusterState, NodeMetrics } from "@aspenjs/ports";
import { AssertionFailure } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { BACKUP_ANSWERS } from "../../test/backup-answer-samples.ts";
import { fromHex, toHex } from "../../test/values/bytes.ts";
import {
  clusterState,
  getLeaseResult,
  getMultiResult,
  getResult,
  leaseStatus,
  listLeasesResult,
  nodeActivity,
  nodeMetrics,
  nodeObservation,
  nodeRecord,
  queryResult,
  registeredNodes,
  scanResult,
} from "../../test/values/message-values.ts";
import { decodeClientAnswer, encodeClientAnswer } from "./client-answer.ts";
import { NODE_SUMMARY, NODE_SUMMARY_BYTES, STATE_CHECK, STATE_DETAILS } from "../../test/state-check-samples.ts";
import { REQUEST_KINDS, type AnswerOfKind, type RequestKind } from "../operations/operation-table.ts";

const documentId = "ab".repeat(32);
const statusHex = `8961615820${documentId}f5025820${documentId}01816162f68701f6020304056170`;
const documentValue = { kind: "put", key: "k", author: documentId, timeUs: 7, byteLength: 1, value: Uint8Array.of(5) };
const documentStatus: DocumentStatus = {
  name: "a",
  documentId,
  isOwned: true,
  entryCount: 2,
  fingerprint: documentId,
  peerCount: 1,
  exportedPrefixes: ["b"],
  imported: undefined,
  transfer: {
    waitingKeys: 1,
    equalForMs: undefined,
    changedKeys: 2,
    localKeys: 3,
    outrankedKeys: 4,
    unfitKeys: 5,
    problem: "p",
  },
};
const whole = { damagedBlobs: 0, repairedBlobs: 0 };
const entry: KeyValueEntry = { key: "k", value: new Uint8Array([5]), createRevision: 3, modRevision: 9, version: 2 };
const bound: KeyValueEntry = { ...entry, leaseId: 300 };
const status: LeaseStatus = { leaseId: 300, ttlMs: 60_000, remainingMs: 59_000 };
const label = { consistency: "linearizable", appliedIndex: 9, revision: 8 } as const;
const state: ClusterState = {
  clusterId: "c1",
  term: 2,
  leader: undefined,
  membership: {
    voters: [1],
    outgoingVoters: [],
    learners: [2],
    nodes: [
      { nodeId: 1, peerId: "p1", addresses: ["/a"] },
      { nodeId: 2, peerId: "p2", addresses: [] },
    ],
  },
  membershipLogId: { term: 1, index: 7 },
};
const metrics: NodeMetrics = {
  nodeId: 1,
  role: "leader",
  term: 2,
  vote: 1,
  leader: 1,
  lastLogId: { term: 2, index: 9 },
  committedIndex: 8,
  appliedIndex: 8,
  snapshotLogId: { term: 1, index: 4 },
  purgedLogId: { term: 0, index: 0 },
  peers: [{ nodeId: 2, matchIndex: 7, replication: "replicate", lastContactMs: 0.25 }],
  quorumAckAgeMs: 1.5,
  proposalsInFlight: 3,
  readsWaiting: 0,
  applyLatency: { count: 10, p50Ms: 0.001, p99Ms: 2, maxMs: 3.5 },
  logWriteLatency: { count: 0, p50Ms: 0, p99Ms: 0, maxMs: 0 },
};

/** A response with its kind and its golden bytes. */
interface Golden<Kind extends RequestKind = RequestKind> {
  readonly name: string;
  readonly kind: Kind;
  readonly answer: AnswerOfKind<Kind>;
  readonly bytes: string;
}

function golden<Kind extends RequestKind>(name: string, kind: Kind, answer: AnswerOfKind<Kind>, bytes: string): Golden {
  return { name, kind, answer, bytes };
}

const blob = { hash: "05".repeat(32), byteLength: 300 };

/** Releases exchange these bytes: changing them needs a new protocol version. */
const GOLDEN: readonly Golden[] = [
  golden("revokeTicket", "revokeTicket", 3, "83011703"),
  golden(
    "rotateSecret",
    "rotateSecret",
    {
      rotation: { phase: "offered", current: "00".repeat(16), retired: [], next: "01".repeat(16), holders: [1] },
      missing: [2],
    },
    `840118198501${"50" + "00".repeat(16)}80${"50" + "01".repeat(16)}81018102`,
  ),
  golden(
    "hello",
    "hello",
    { clusterId: "c1", nodeId: 1, leader: 2, nodes: state.membership.nodes },
    "860100626331010282830162703181622f61830262703280",
  ),
  golden(
    "hello of a node without a cluster",
    "hello",
    { clusterId: undefined, nodeId: 1, leader: undefined, nodes: [] },
    "860100f601f680",
  ),
  golden("write", "write", { kind: "written", result: { kind: "set", revision: 7 } }, "8301018200830007f6"),
  golden("write in a session that is gone", "write", { kind: "sessionExpired" }, "8301018103"),
  golden("openSession", "openSession", 300, "83010219012c"),
  golden("closeSession", "closeSession", { kind: "sessionClosed" }, "8301038102"),
  golden(
    "get",
    "get",
    { consistency: "linearizable", appliedIndex: 9, revision: 8, entry },
    "86010400090886616b4105030902f6",
  ),
  golden(
    "get of nothing",
    "get",
    { consistency: "stale", appliedIndex: 9, revision: 8, entry: undefined },
    "860104020908f6",
  ),
  golden(
    "scan",
    "scan",
    {
      consistency: "linearizable",
      appliedIndex: 9,
      revision: 8,
      entries: [entry],
      count: 1,
      isTruncated: true,
      continuation: "01",
    },
    "8901050009088186616b4105030902f601f5623031",
  ),
  golden(
    "scan to the end",
    "scan",
    { consistency: "lease", appliedIndex: 9, revision: 8, entries: [], count: 4, isTruncated: false },
    "8901050109088004f4f6",
  ),
  golden("init", "init", state, "8301068562633102f684810180810282830162703181622f61830262703280820107"),
  golden("addLearner", "addLearner", state, "8301078562633102f684810180810282830162703181622f61830262703280820107"),
  golden(
    "promoteLearner",
    "promoteLearner",
    state,
    "8301088562633102f684810180810282830162703181622f61830262703280820107",
  ),
  golden(
    "changeMembership",
    "changeMembership",
    state,
    "8301098562633102f684810180810282830162703181622f61830262703280820107",
  ),
  golden("removeNode", "removeNode", state, "83010a8562633102f684810180810282830162703181622f61830262703280820107"),
  golden("transferLeadership", "transferLeadership", 2, "83010b02"),
  golden(
    "currentState",
    "currentState",
    { ...state, leader: 1 },
    "83010c85626331020184810180810282830162703181622f61830262703280820107",
  ),
  golden(
    "getMetrics",
    "getMetrics",
    metrics,
    "83010d9001666c6561646572020101820209080882010482000081840207697265706c696361746518fa1905dc0300840a011907d0190dac8400000000",
  ),
  golden(
    "observeLinks with clocks and reach",
    "observeLinks",
    {
      nodeId: 1,
      diskAvailableBytes: 300,
      peers: [
        {
          nodeId: 2,
          contact: "answering",
          contactAgeMs: 1.5,
          clock: { offsetMs: -0.25, roundTripMs: 0.5, exchanges: 3, standing: "steady" },
        },
        { nodeId: 3, contact: "refused", contactAgeMs: 0, clock: undefined },
      ],
      reach: { nodeId: 2, ageMs: 1, addresses: [{ address: "/a", contact: "answering" }] },
    },
    "8301183584" + "0119012c82" + "8402011905dc" + "8438f91901f40300" + "84030200f6" + "83021903e88182622f6101",
  ),
  golden(
    "observeLinks",
    "observeLinks",
    {
      nodeId: 1,
      diskAvailableBytes: undefined,
      peers: [{ nodeId: 3, contact: "answering", contactAgeMs: 0, clock: undefined, link: "direct" }],
      reach: undefined,
    },
    "8301183584" + "01f681" + "85030100f666646972656374" + "f6",
  ),
  golden(
    "activity",
    "activity",
    {
      nodeId: 1,
      uptimeMs: 2,
      memoryBytes: undefined,
      writes: { count: 1, p50Ms: 0.001, p99Ms: 0.002, maxMs: 0.003 },
      reads: { count: 0, p50Ms: 0, p99Ms: 0, maxMs: 0 },
      watchCount: 4,
      leaderChanges: [{ term: 3, leader: undefined, ageMs: 0.005 }],
    },
    "8301181b87" + "011907d0f6" + "8401010203" + "8400000000" + "04818303f605",
  ),
  golden(
    "listNodes",
    "listNodes",
    [
      {
        nodeId: 1,
        peerId: "p",
        addresses: ["/a"],
        status: "removed",
        software: { release: "0.8.0", dataVersion: 1 },
        lastSeenWallMs: 1_000,
      },
    ],
    "8301181a81" + "8601617081622f6104" + "8265302e382e3001" + "1903e8",
  ),
  golden("checkState", "checkState", STATE_CHECK, "8601181c02626e6f0301"),
  golden("checkState of whole data", "checkState", { nodeId: 2, damage: undefined, ...whole }, "8601181c02f60000"),
  golden("checkStateDetails", "checkStateDetails", STATE_DETAILS, "8a01183002030101810401816161f6"),
  golden("describeNode", "describeNode", NODE_SUMMARY, NODE_SUMMARY_BYTES),
  ...BACKUP_ANSWERS,
  golden("triggerSnapshot", "triggerSnapshot", { term: 2, index: 40 }, "83010e82021828"),
  golden("getLeader", "getLeader", { nodeId: 2, addresses: ["/a"] }, "83010f820281622f61"),
  golden("getLeader without one", "getLeader", undefined, "83010ff6"),
  golden("issueTicket", "issueTicket", "aspenclientq", "8301106c617370656e636c69656e7471"),
  golden("joinTicket", "joinTicket", "aspenq", "83011166617370656e71"),
  golden("getMulti", "getMulti", { ...label, entries: [bound, undefined] }, "8601120009088286616b410503090219012cf6"),
  golden("getWitnessed", "getWitnessed", { term: 7, ...label, entry: undefined }, "8701182e07000908f6"),
  golden("getTerm", "getTerm", { term: 7, leader: 2 }, "8401182f0702"),
  golden("getTime", "getTime", 7, "8301183307"),
  golden("setLifetime", "setLifetime", true, "83011837f5"),
  golden("writeBatch", "writeBatch", [7, { isError: true, bytes: Uint8Array.of(2) }], "830118388407f6f54102"),
  golden("keepLeaseAlive", "keepLeaseAlive", status, "8301138319012c19ea6019e678"),
  golden(
    "getLease",
    "getLease",
    { ...label, lease: status, keyCount: 2, keys: ["a"] },
    "8801140009088319012c19ea6019e67802816161",
  ),
  golden("getLease of none", "getLease", { ...label, lease: undefined, keyCount: 0, keys: [] }, "880114000908f60080"),
  golden(
    "listLeases",
    "listLeases",
    { ...label, leases: [status], isTruncated: true },
    "870115000908818319012c19ea6019e678f5",
  ),
  golden(
    "exchangeFeatures",
    "exchangeFeatures",
    { features: ["a"], inlineValueBytesMax: 1_048_576 },
    "8401181d8161611a00100000",
  ),
  golden(
    "listBlobs",
    "listBlobs",
    { blobs: [{ ...blob, keyCount: 2, state: "complete" }], isTruncated: true },
    `8401181e81845820${blob.hash}19012c0202f5`,
  ),
  golden(
    "blobStatus",
    "blobStatus",
    {
      ...blob,
      keyCount: 2,
      copies: [
        { nodeId: 1, state: "partial" },
        { nodeId: 2, state: undefined },
      ],
    },
    `8301181f845820${blob.hash}19012c02828201018202f6`,
  ),
  golden("deleteBlob", "deleteBlob", 3, "8301182003"),
  golden(
    "collectBlobs",
    "collectBlobs",
    [{ nodeId: 1, removedBlobs: 2, removedBytes: 300, keptBlobs: 4 }],
    "830118218184010219012c04",
  ),
  golden(
    "verifyBlobs",
    "verifyBlobs",
    [
      { nodeId: 1, verification: { isRunning: true, verifiedBytes: 2, totalBytes: 300, damagedBlobs: 4 } },
      { nodeId: 2, verification: undefined },
    ],
    "8301182d82820184f50219012c048202f6",
  ),
  golden("createDocument", "createDocument", documentStatus, `83011823${statusHex}`),
  golden(
    "changeDocument",
    "changeDocument",
    { ...documentStatus, imported: { priority: 5, isEnabled: false, prefixes: [], excludedPrefixes: ["x"] } },
    `830118248961615820${documentId}f5025820${documentId}018161628405f4808161788701f6020304056170`,
  ),
  golden("removeDocument", "removeDocument", undefined, "82011825"),
  golden("shareDocument", "shareDocument", "aspendoc", "8301182668617370656e646f63"),
  golden("readDocument", "readDocument", documentValue, `8301182785616b5820${documentId}07014105`),
  golden(
    "scanDocument",
    "scanDocument",
    { values: [documentValue], isTruncated: true },
    `840118288185616b5820${documentId}07014105f5`,
  ),
  golden("writeDocument", "writeDocument", undefined, "82011829"),
  golden(
    "followDocument",
    "followDocument",
    { changes: [{ kind: "delete", key: "k", author: documentId, timeUs: 7 }], position: { peerId: "p", position: 3 } },
    `8401182a81826664656c65746583616b5820${documentId}0782617003`,
  ),
  golden("synchronizeDocument", "synchronizeDocument", { equalPeers: 2, failedPeers: 1 }, "8401182b0201"),
  golden("ensureDocument", "ensureDocument", undefined, "82011834"),
  golden("pageDocuments", "pageDocuments", { documents: [], isTruncated: false }, "8401183680f4"),
  golden("listHeldBack", "listHeldBack", [{ name: "a", reasons: ["b"] }], "8301183281826161816162"),
  golden("revokeDocumentTicket", "revokeDocumentTicket", undefined, "82011831"),
  golden("keyOrigin", "keyOrigin", { document: "a", documentId, isCurrent: true }, `8301182c8361615820${documentId}f5`),
  golden(
    "query",
    "query",
    {
      ...label,
      columns: ["a", "b"],
      rows: [
        [1, null],
        ["x", 0.5],
        [new Uint8Array([5]), -(2n ** 63n)],
      ],
    },
    "87011600090882616161628601f6617881483fe0000000000000410581742d39323233333732303336383534373735383038",
  ),
];

function expectRoundTrip<Kind extends RequestKind>(kind: Kind, answer: AnswerOfKind<Kind>): void {
  expect(decodeClientAnswer(kind, encodeClientAnswer(kind, answer))).toStrictEqual(answer);
}

describe("client responses", () => {
  test.each(GOLDEN)("$name has its golden bytes", ({ kind, answer, bytes }) => {
    expect(toHex(encodeClientAnswer(kind, answer))).toBe(bytes);
    expect(decodeClientAnswer(kind, fromHex(bytes))).toStrictEqual(answer);
  });

  test("every kind has golden bytes", () => {
    expect(new Set(GOLDEN.map(({ kind }) => kind))).toEqual(new Set(REQUEST_KINDS));
  });

  test("results of reads are read as they were written", async () => {
    await fc.assert(fc.property(getResult, (answer) => expectRoundTrip("get", answer)));
    await fc.assert(fc.property(scanResult, (answer) => expectRoundTrip("scan", answer)));
    await fc.assert(fc.property(getMultiResult, (answer) => expectRoundTrip("getMulti", answer)));
  });

  test("results about leases and queries are read as they were written", async () => {
    await fc.assert(fc.property(leaseStatus, (answer) => expectRoundTrip("keepLeaseAlive", answer)));
    await fc.assert(fc.property(getLeaseResult, (answer) => expectRoundTrip("getLease", answer)));
    await fc.assert(fc.property(queryResult, (answer) => expectRoundTrip("query", answer)));
    await fc.assert(fc.property(listLeasesResult, (answer) => expectRoundTrip("listLeases", answer)));
  });

  test("states and metrics are read as they were written, to the microsecond", async () => {
    await fc.assert(fc.property(clusterState, (answer) => expectRoundTrip("currentState", answer)));
    await fc.assert(fc.property(nodeMetrics, (answer) => expectRoundTrip("getMetrics", answer)));
    await fc.assert(fc.property(nodeObservation, (answer) => expectRoundTrip("observeLinks", answer)));
    await fc.assert(fc.property(registeredNodes, (answer) => expectRoundTrip("listNodes", answer)));
    await fc.assert(fc.property(nodeActivity, (answer) => expectRoundTrip("activity", answer)));
  });

  test("the response to hello is read as it was written", async () => {
    const hello = fc.record(
      {
        clusterId: fc.option(fc.string({ unit: "grapheme", maxLength: 20 }), { nil: undefined }),
        nodeId: fc.integer({ min: 1 }),
        leader: fc.option(fc.integer({ min: 1 }), { nil: undefined }),
        nodes: fc.array(nodeRecord, { maxLength: 4 }),
      },
      { noNullPrototype: true },
    );
    await fc.assert(fc.property(hello, (answer) => expectRoundTrip("hello", answer)));
  });

  test("a response to another kind of request is rejected", () => {
    const bytes = encodeClientAnswer("issueTicket", "aspenclientq");
    expect(() => decodeClientAnswer("joinTicket", bytes)).toThrow("an answer to issueTicket, not to joinTicket");
  });

  test.each<readonly [string, RequestKind, readonly Cell[]]>([
    ["another version", "openSession", [2, 2, 7]],
    ["session 0", "openSession", [1, 2, 0]],
    ["a cell too many", "openSession", [1, 2, 7, 7]],
    ["a missing cell", "openSession", [1, 2]],
    ["a membership without voters", "currentState", [1, 12, ["c", 1, null, [[], [], [], []], [1, 1]]]],
    ["a voter without a record", "currentState", [1, 12, ["c", 1, null, [[1], [], [], []], [1, 1]]]],
    ["a cluster id over its bound", "hello", [1, 0, "c".repeat(129), 1, null, []]],
    ["an unknown result", "write", [1, 1, [9]]],
    ["too many entries", "getMulti", [1, 18, 0, 9, 8, Array.from({ length: limits.batchItemsMax + 1 }, () => null)]],
    ["lease 0", "keepLeaseAlive", [1, 19, [0, 1_000, 0]]],
    ["a time to live below its bound", "keepLeaseAlive", [1, 19, [1, 1, 0]]],
    ["a lease with a negative remaining time", "keepLeaseAlive", [1, 19, [1, 1_000, -1]]],
    ["a cell behind a lease", "keepLeaseAlive", [1, 19, [1, 1_000, 0, 0]]],
    ["an empty key of a lease", "getLease", [1, 20, 0, 9, 8, null, 1, [""]]],
    ["PR2: a row that lacks a cell", "query", [1, 22, 0, 9, 8, ["a", "b"], [1]]],
    ["no columns", "query", [1, 22, 0, 9, 8, [], []]],
    ["too many rows", "query", [1, 22, 0, 9, 8, ["a"], Array.from({ length: limits.sqlRowsMax + 1 }, () => 1)]],
    ["a page of leases without isTruncated", "listLeases", [1, 21, 0, 9, 8, []]],
  ])("%s is rejected", (_name, kind, row) => {
    expect(() => decodeClientAnswer(kind, encodeRow(row))).toThrow(DecodeError);
  });

  test("a duration that is not a number or too long fails an assertion", () => {
    const written = (quorumAckAgeMs: number) => () => encodeClientAnswer("getMetrics", { ...metrics, quorumAckAgeMs });
    expect(written(Number.NaN)).toThrow("a duration is a finite number");
    expect(written(2 ** 42)).toThrow("shorter than 71 years");
  });

  test("PE2: the largest pages and results fit the cell bound of a response", () => {
    const entriesOf = (count: number): KeyValueEntry[] => Array.from({ length: count }, () => bound);
    const entries = entriesOf(limits.scanLimitMax);
    expectRoundTrip("scan", { ...label, entries, count: entries.length, isTruncated: true, continuation: "01" });
    expectRoundTrip("getMulti", { ...label, entries: entriesOf(limits.batchItemsMax) });
    const some = entriesOf(limits.resultEntriesMax / limits.transactionItemsMax);
    const one = { kind: "scan", entries: some, count: some.length, isTruncated: true } as const;
    const results = Array.from({ length: limits.transactionItemsMax }, () => one);
    expectRoundTrip("write", {
      kind: "written",
      result: { kind: "transaction", revision: 7, succeeded: true, results },
    });
  });

  test("PE2: the largest page of leases and the most keys of a lease fit a response", () => {
    const furthest = Number.MAX_SAFE_INTEGER;
    const longest: LeaseStatus = { leaseId: furthest, ttlMs: limits.leaseTtlMsMax, remainingMs: furthest };
    const leases = Array.from({ length: limits.scanLimitMax }, () => longest);
    expectRoundTrip("listLeases", { ...label, leases, isTruncated: true });
    expectRoundTrip("getLease", { ...label, lease: longest, ...keysOf(limits.scanLimitMax, 419) });
    expectRoundTrip("getLease", { ...label, lease: longest, ...keysOf(4_096, limits.keyBytesMax) });
  });

  test("PR1: a page over its bound is neither written nor read", () => {
    const unbound: GetLeaseResult = { ...label, lease: status, keyCount: 0, keys: [] };
    const tooMany = { ...unbound, ...keysOf(limits.scanLimitMax + 1, 1) };
    const tooLong = { ...unbound, ...keysOf(4_097, limits.keyBytesMax) };
    const leases = Array.from({ length: limits.scanLimitMax + 1 }, () => status);
    const large = { ...entry, value: new Uint8Array(limits.valueBytesMax) };
    expect(() => encodeClientAnswer("getLease", tooMany)).toThrow(AssertionFailure);
    expect(() => encodeClientAnswer("getLease", tooLong)).toThrow(AssertionFailure);
    expect(() => encodeClientAnswer("listLeases", { ...label, leases, isTruncated: false })).toThrow(AssertionFailure);
    expect(() => encodeClientAnswer("getMulti", { ...label, entries: [large, large, large, large] })).toThrow(
      AssertionFailure,
    );
    const row = encodeRow([1, 20, 0, 9, 8, null, 0, [...tooLong.keys]]);
    expect(() => decodeClientAnswer("getLease", row)).toThrow(DecodeError);
    const largeRow = (item: number): Cell => [`k${item}`, large.value, 1, 1, 1, null];
    const many = encodeRow([1, 18, 0, 9, 8, [0, 1, 2, 3].map(largeRow)]);
    expect(() => decodeClientAnswer("getMulti", many)).toThrow(DecodeError);
  });
});

function keysOf(count: number, keyBytes: number): { readonly keyCount: number; readonly keys: readonly string[] } {
  return { keyCount: count, keys: Array.from({ length: count }, () => "k".repeat(keyBytes)) };
}
