import { DecodeError, encodeRow, type Cell } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import { AssertionFailure } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "../../test/values/bytes.ts";
import { clientRequest } from "../../test/values/message-values.ts";
import { protocolLimits } from "../limits.ts";
import { REQUEST_KINDS, type ClientRequest } from "../operations/operation-table.ts";
import { decodeClientCall, encodeClientCall, type ClientCall } from "./client-request.ts";

const node: NodeRecord = { nodeId: 3, peerId: "p3", addresses: ["/a"] };
const hash = "05".repeat(32);
const session = { sessionId: 5, sequence: 6, acknowledgedThrough: 4 };

/** Releases exchange these bytes: changing them needs a new protocol version. */
const GOLDEN: readonly (readonly [string, number, ClientRequest, string])[] = [
  ["hello", 100, { kind: "hello", ticket: new Uint8Array([1, 2]) }, "8401001864420102"],
  [
    "write without a session",
    10000,
    { kind: "write", command: { kind: "delete", key: "k" } },
    "850101192710f68304616bf4",
  ],
  [
    "write in a session",
    10000,
    { kind: "write", session, command: { kind: "set", key: "k", value: new Uint8Array([7]) } },
    "850101192710830506048502616b4107f4f6",
  ],
  ["openSession", 1, { kind: "openSession" }, "83010201"],
  ["closeSession", 24, { kind: "closeSession", session }, "840103181883050604"],
  ["get", 256, { kind: "get", key: "ключ", consistency: "lease" }, "85010419010068d0bad0bbd18ed18701"],
  [
    "scan of a prefix",
    100,
    {
      kind: "scan",
      range: { kind: "prefix", prefix: "" },
      limit: 1000,
      reverse: false,
      keysOnly: true,
      consistency: "linearizable",
      continuation: undefined,
    },
    "89010518648200601903e8f4f500f6",
  ],
  [
    "scan of a range",
    100,
    {
      kind: "scan",
      range: { kind: "range", start: "a", end: "b" },
      limit: 0,
      reverse: true,
      keysOnly: false,
      consistency: "stale",
      continuation: "0100",
    },
    "890105186483016161616200f5f4026430313030",
  ],
  ["init", 3600000, { kind: "init", members: [node] }, "8401061a0036ee8081830362703381622f61"],
  ["addLearner", 100, { kind: "addLearner", node, waitForCatchUp: true }, "8501071864830362703381622f61f5"],
  ["promoteLearner", 100, { kind: "promoteLearner", nodeId: 3, replace: 2, force: false }, "86010818640302f4"],
  [
    "changeMembership",
    100,
    { kind: "changeMembership", voters: [1, 2, 3], retainRemovedAsLearners: true },
    "850109186483010203f5",
  ],
  ["removeNode", 100, { kind: "removeNode", nodeId: 300 }, "84010a186419012c"],
  ["transferLeadership", 100, { kind: "transferLeadership", nodeId: 2 }, "84010b186402"],
  ["transferLeadership to anyone", 100, { kind: "transferLeadership", nodeId: undefined }, "84010b1864f6"],
  ["currentState", 100, { kind: "currentState" }, "83010c1864"],
  ["getMetrics", 100, { kind: "getMetrics" }, "83010d1864"],
  ["observeLinks", 100, { kind: "observeLinks" }, "830118351864"],
  ["listNodes", 100, { kind: "listNodes" }, "8301181a1864"],
  ["activity", 100, { kind: "activity" }, "8301181b1864"],
  ["checkState", 100, { kind: "checkState" }, "8301181c1864"],
  ["triggerSnapshot", 100, { kind: "triggerSnapshot" }, "83010e1864"],
  ["getLeader", 100, { kind: "getLeader" }, "83010f1864"],
  [
    "issueTicket",
    100,
    { kind: "issueTicket", access: "write", keyPrefixes: ["a/"], ttlMs: 60_000 },
    "86011018646577726974658162612f19ea60",
  ],
  [
    "revokeTicket",
    1_000,
    { kind: "revokeTicket", ticketId: "000102030405060708090a0b0c0d0e0f", expiresAtMs: 1_700_000_000_000 },
    "8501171903e850000102030405060708090a0b0c0d0e0f1b0000018bcfe56800",
  ],
  ["joinTicket", 100, { kind: "joinTicket" }, "8301111864"],
  [
    "rotateSecret",
    100,
    { kind: "rotateSecret", step: "begin", secretName: "000102030405060708090a0b0c0d0e0f" },
    "85011819186401" + "50000102030405060708090a0b0c0d0e0f",
  ],
  ["rotateSecret, a look", 100, { kind: "rotateSecret", step: "look", secretName: undefined }, "85011819186400f6"],
  ["getMulti", 100, { kind: "getMulti", keys: ["b", "a"], consistency: "lease" }, "8501121864826162616101"],
  ["setLifetime", 100, { kind: "setLifetime", key: "k", modRevision: 7, ttlMs: 60_000 }, "860118371864616b0719ea60"],
  ["writeBatch", 100, { kind: "writeBatch", items: Uint8Array.of(1, 2) }, "840118381864420102"],
  ["keepLeaseAlive", 100, { kind: "keepLeaseAlive", leaseId: 300 }, "840113186419012c"],
  [
    "getLease",
    100,
    { kind: "getLease", leaseId: 300, keysLimit: 10_000, consistency: "linearizable" },
    "860114186419012c19271000",
  ],
  [
    "query",
    100,
    {
      kind: "query",
      sql: "VALUES (?)",
      parameters: [null, 7, "t", new Uint8Array([5]), 1.5, 2n ** 53n],
      consistency: "linearizable",
    },
    "86011618646a56414c55455320283f2986f6076174410581483ff800000000000081703930303731393932353437343039393200",
  ],
  ["exchangeFeatures", 100, { kind: "exchangeFeatures", features: ["a"] }, "8401181d1864816161"],
  ["listBlobs", 100, { kind: "listBlobs", after: undefined, limit: 1_000 }, "8501181e1864f61903e8"],
  ["blobStatus", 100, { kind: "blobStatus", hash }, `8401181f18645820${hash}`],
  ["deleteBlob", 100, { kind: "deleteBlob", hash }, `8401182018645820${hash}`],
  ["collectBlobs", 100, { kind: "collectBlobs", isDryRun: true }, "840118211864f5"],
  ["verifyBlobs", 100, { kind: "verifyBlobs", isStarting: true }, "8401182d1864f5"],
  [
    "createDocument",
    100,
    { kind: "createDocument", name: "a", ticket: undefined, settings: { exportedPrefixes: ["b"] } },
    "8a01182318646161f6816162f6f6f6f6",
  ],
  [
    "changeDocument",
    100,
    { kind: "changeDocument", name: "a", settings: { priority: 5, isEnabled: false } },
    "8901182418646161f605f4f6f6",
  ],
  ["removeDocument", 100, { kind: "removeDocument", name: "a" }, "8401182518646161"],
  [
    "shareDocument",
    100,
    { kind: "shareDocument", name: "a", grants: [{ access: "read", prefix: "b" }], ttlMs: 9 },
    "860118261864616181826472656164616209",
  ],
  ["readDocument", 100, { kind: "readDocument", name: "a", key: "k" }, "8501182718646161616b"],
  [
    "scanDocument",
    100,
    { kind: "scanDocument", name: "a", prefix: "b", after: undefined, limit: 10 },
    "87011828186461616162f60a",
  ],
  [
    "writeDocument",
    100,
    { kind: "writeDocument", name: "a", changes: [{ kind: "put", key: "k", value: new Uint8Array([5]) }] },
    "8501182918646161818363707574616b4105",
  ],
  [
    "followDocument",
    100,
    { kind: "followDocument", name: "a", after: { peerId: "p", position: 3 }, waitMs: 500 },
    "8601182a18646161826170031901f4",
  ],
  ["synchronizeDocument", 100, { kind: "synchronizeDocument", name: "a" }, "8401182b18646161"],
  ["getWitnessed", 100, { kind: "getWitnessed", key: "k", witnesses: ["p"] }, "8501182e1864616b816170"],
  ["getTerm", 100, { kind: "getTerm" }, "8301182f1864"],
  ["getTime", 100, { kind: "getTime" }, "830118331864"],
  ["checkBackups", 100, { kind: "checkBackups" }, "830118391864"],
  ["checkChanges", 100, { kind: "checkChanges" }, "8301183d1864"],
  ["describeNode", 100, { kind: "describeNode" }, "8301183e1864"],
  ["describeBackups", 100, { kind: "describeBackups" }, "8301183b1864"],
  ["requestBackup", 100, { kind: "requestBackup", after: "a" }, "8401183c18646161"],
  ["resumeWrites", 100, { kind: "resumeWrites" }, "8301183a1864"],
  ["checkStateDetails", 100, { kind: "checkStateDetails" }, "830118301864"],
  ["revokeDocumentTicket", 100, { kind: "revokeDocumentTicket", name: "a", ticket: "b" }, "85011831186461616162"],
  ["ensureDocument", 100, { kind: "ensureDocument", name: "a" }, "8401183418646161"],
  [
    "pageDocuments",
    100,
    { kind: "pageDocuments", prefix: "", after: "a", limit: 2, isWatched: false },
    "87011836186460616102f4",
  ],
  ["listHeldBack", 100, { kind: "listHeldBack" }, "830118321864"],
  ["keyOrigin", 100, { kind: "keyOrigin", key: "k" }, "8401182c1864616b"],
  ["listLeases", 100, { kind: "listLeases", after: 0, limit: 1_000, consistency: "stale" }, "8601151864001903e802"],
];

const asked = (request: ClientRequest): ClientCall => ({ deadlineMs: 1, request });
const tooManyKeys = Array.from({ length: limits.batchItemsMax + 1 }, () => "k");

const call: fc.Arbitrary<ClientCall> = fc.record(
  { deadlineMs: fc.integer({ min: 1, max: protocolLimits.deadlineMsMax }), request: clientRequest },
  { noNullPrototype: true },
);

describe("client requests", () => {
  test.each(GOLDEN)("PE3: %s has its golden bytes", (_name, deadlineMs, request, bytes) => {
    expect(toHex(encodeClientCall({ deadlineMs, request }))).toBe(bytes);
    expect(decodeClientCall(fromHex(bytes))).toStrictEqual({ deadlineMs, request });
  });

  test("every kind has golden bytes", () => {
    expect(new Set(GOLDEN.map(([, , request]) => request.kind))).toEqual(new Set(REQUEST_KINDS));
  });

  test("every request is read as it was written", async () => {
    await fc.assert(
      fc.property(call, (sent) => {
        expect(decodeClientCall(encodeClientCall(sent))).toStrictEqual(sent);
      }),
    );
  });

  test("decoded values do not change when the memory of the frame is reused", () => {
    const frame = Buffer.from(
      encodeClientCall({ deadlineMs: 1, request: { kind: "hello", ticket: new Uint8Array([1, 2, 3]) } }),
    );
    const { request } = decodeClientCall(frame);
    frame.fill(0);
    expect(request).toStrictEqual({ kind: "hello", ticket: new Uint8Array([1, 2, 3]) });
  });

  test.each<readonly [string, readonly Cell[]]>([
    ["another version", [3, 2, 100]],
    ["an unknown kind", [1, 200, 100]],
    ["the retired kind 24", [1, 24, 100]],
    ["the retired kind 34", [1, 34, 100]],
    ["a deadline of 0", [1, 2, 0]],
    ["a deadline beyond its bound", [1, 2, protocolLimits.deadlineMsMax + 1]],
    ["a cell too many", [1, 2, 100, null]],
    ["a missing field", [1, 4, 100, "key"]],
    ["a key over its bound", [1, 4, 100, "k".repeat(1_025), 0]],
    ["an unknown consistency", [1, 4, 100, "key", 3]],
    ["a scan beyond its limit", [1, 5, 100, [0, ""], 10_001, false, false, 0, null]],
    ["a range bound over its size", [1, 5, 100, [0, "k".repeat(2_049)], 10, false, false, 0, null]],
    ["a continuation over its size", [1, 5, 100, [0, ""], 10, false, false, 0, "c".repeat(4_097)]],
    ["session 0", [1, 1, 100, [0, 1, 0], [4, "key", false]]],
    ["node 0", [1, 10, 100, 0]],
    ["too many members", [1, 6, 100, Array.from({ length: 65 }, (_, i) => [i + 1, `p${i}`, []])]],
    ["too many addresses", [1, 6, 100, [[1, "p", Array.from({ length: 17 }, () => "/a")]]]],
    ["too many key prefixes", [1, 16, 100, "read", Array.from({ length: 17 }, () => "a"), null]],
    ["an access that does not exist", [1, 16, 100, "root", [], null]],
    ["a read of no keys", [1, 18, 100, [], 0]],
    ["a read of an empty key", [1, 18, 100, ["a", ""], 0]],
    ["a read of too many keys", [1, 18, 100, Array.from({ length: limits.batchItemsMax + 1 }, () => "k"), 0]],
    ["a read of many keys, of a consistency that does not exist", [1, 18, 100, ["k"], 3]],
    ["a keep-alive of lease 0", [1, 19, 100, 0]],
    ["a lease's status, of lease 0", [1, 20, 100, 0, 0, 0]],
    ["too many keys of a lease", [1, 20, 100, 1, limits.scanLimitMax + 1, 0]],
    ["a small integer as a large one", [1, 22, 1, "x", [["1000000000000000"]], 0]],
    ["a large integer beyond 64 bits", [1, 22, 1, "x", [["9223372036854775808"]], 0]],
    ["a large integer in another form", [1, 22, 1, "x", [["+9223372036854775807"]], 0]],
    ["an integer as a REAL", [1, 22, 1, "x", [[new Uint8Array(8)]], 0]],
    ["a NaN", [1, 22, 1, "x", [[new Uint8Array(8).fill(0xff)]], 0]],
    ["a REAL of seven bytes", [1, 22, 1, "x", [[new Uint8Array(7)]], 0]],
    ["a boolean of SQL", [1, 22, 1, "x", [true], 0]],
    ["two numbers in a cell", [1, 22, 1, "x", [["9007199254740993", 1]], 0]],
    ["too many parameters", [1, 22, 1, "x", Array.from({ length: 101 }, () => 1), 0]],
    ["a statement that is too long", [1, 22, 1, "x".repeat(65_537), [], 0]],
    ["leases after a negative id", [1, 21, 100, -1, 10, 0]],
    ["too many leases", [1, 21, 100, 0, limits.scanLimitMax + 1, 0]],
    ["an action of the log as a write", [1, 1, 100, null, [14]]],
    ["a ticket over its bound", [1, 0, 100, new Uint8Array(protocolLimits.ticketBytesMax + 1)]],
  ])("PE1: %s is rejected", (_name, row) => {
    expect(() => decodeClientCall(encodeRow(row))).toThrow(DecodeError);
  });

  test("a read of the most keys fits a request", () => {
    const keys = Array.from({ length: limits.batchItemsMax }, () => "k".repeat(limits.keyBytesMax));
    const largest = asked({ kind: "getMulti", keys, consistency: "lease" });
    expect(decodeClientCall(encodeClientCall(largest))).toStrictEqual(largest);
  });

  test("PE2: a request over its bound is rejected before it is read", () => {
    expect(() => decodeClientCall(new Uint8Array(protocolLimits.clientRequestBytesMax + 1))).toThrow("exceeds");
  });

  test.each<readonly [string, ClientCall]>([
    ["a fractional deadline", { deadlineMs: 1.5, request: { kind: "openSession" } }],
    ["a deadline of 0", { deadlineMs: 0, request: { kind: "openSession" } }],
    ["a deadline beyond its bound", { deadlineMs: protocolLimits.deadlineMsMax + 1, request: { kind: "getLeader" } }],
    ["a read of no keys", asked({ kind: "getMulti", keys: [], consistency: "stale" })],
    ["a read of an empty key", asked({ kind: "getMulti", keys: [""], consistency: "stale" })],
    ["a read of too many keys", asked({ kind: "getMulti", keys: tooManyKeys, consistency: "stale" })],
    ["a keep-alive of lease 0", asked({ kind: "keepLeaseAlive", leaseId: 0 })],
    ["too many keys of a lease", asked({ kind: "getLease", leaseId: 1, keysLimit: 10_001, consistency: "stale" })],
    ["leases after a negative id", asked({ kind: "listLeases", after: -1, limit: 1, consistency: "stale" })],
    ["too many leases", asked({ kind: "listLeases", after: 0, limit: 10_001, consistency: "stale" })],
  ])("%s fails an assertion of the writer", (_name, wrong) => {
    expect(() => encodeClientCall(wrong)).toThrow(AssertionFailure);
  });
});
