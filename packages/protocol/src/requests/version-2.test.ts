import { DecodeError, encodeRow, type Cell } from "@aspenjs/codec";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fromHex, toHex } from "../../test/values/bytes.ts";
import {
  clientRequest,
  getLeaseResult,
  getMultiResult,
  getResult,
  listLeasesResult,
  queryResult,
  scanResult,
  witnessedResult,
} from "../../test/values/message-values.ts";
import { decodeLogStreamRequest, encodeLogStreamRequest } from "../streams/log-stream.ts";
import { decodeClientAnswer, encodeClientAnswer } from "./client-answer.ts";
import { decodeClientCall, encodeClientCall, encodeWriteCall, writeCells } from "./client-request.ts";

const LABEL = { consistency: "linearizable", appliedIndex: 9, revision: 8, logTimeMs: 1_500, lagMs: 7 };
const expiry = { ttlMs: 1_000, deadlineMs: 2_000 };
const ENTRY = { key: "k", value: Uint8Array.of(5), createRevision: 3, modRevision: 9, version: 2, expiry };
const SCAN = {
  kind: "scan",
  range: { kind: "prefix", prefix: "k" },
  limit: 10,
  reverse: false,
  keysOnly: false,
  consistency: "linearizable",
  continuation: undefined,
};
const SET = {
  kind: "write",
  session: { sessionId: 5, sequence: 6, acknowledgedThrough: 4 },
  command: { kind: "set", key: "k", value: Uint8Array.of(7) },
};
const CONFLICT = { kind: "written", result: { kind: "compare", outcome: "conflict", revision: 10, actual: undefined } };

// Releases exchange these bytes: changing them needs a new version.
test.each([
  ["a write", 10_000, SET, "850201192710830506048502616b4107f4f6"],
  ["a scan", 100, SCAN, "8a020518648200616b0af4f400f6f6"],
  ["a scan at a log time", 100, { ...SCAN, logTimeMs: 1_500 }, "8a020518648200616b0af4f400f61905dc"],
])("PE3: the request for %s has its golden bytes", (_name, deadlineMs, request, hex) => {
  const call = { deadlineMs, request, knowsDeadlines: true };
  expect(toHex(encodeClientCall(call))).toBe(hex);
  expect(decodeClientCall(fromHex(hex))).toStrictEqual(call);
});

test.each([
  ["get", { ...LABEL, entry: ENTRY }, "88020400090888616b4105030902f61903e81907d01905dc07"],
  [
    "scan",
    { ...LABEL, entries: [ENTRY], count: 1, isTruncated: false },
    "8b02050009088188616b4105030902f61903e81907d001f4f61905dc07",
  ],
  ["write", { ...CONFLICT, logTimeMs: 1_500, lagMs: 0 }, "850201820083040af61905dc00"],
])("PE3: the response to a %s has its golden bytes", (kind, answer, hex) => {
  expect(toHex(encodeClientAnswer(kind, answer))).toBe(hex);
  expect(decodeClientAnswer(kind, fromHex(hex))).toStrictEqual(answer);
});

test("PE3: the header of a stream of the log has its golden bytes", () => {
  const request = { fromIndex: undefined, keyPrefixes: [], knowsDeadlines: true };
  expect(toHex(encodeLogStreamRequest(request))).toBe("83f68002");
  expect(decodeLogStreamRequest(fromHex("83f68002"))).toStrictEqual(request);
  expect(() => decodeLogStreamRequest(fromHex("83f68001"))).toThrow(DecodeError);
});

test("every request is read as it was written", async () => {
  await fc.assert(
    fc.property(clientRequest, (request) => {
      const call = { deadlineMs: 1, request, knowsDeadlines: true };
      expect(decodeClientCall(encodeClientCall(call))).toStrictEqual(call);
    }),
  );
});

test.each([1, 2])("a request from %i encoded writes says its version", (length) => {
  const writes = Array.from({ length }, () => writeCells(SET));
  expect([true, false].map((knows) => decodeClientCall(encodeWriteCall(1, writes, knows)).knowsDeadlines)).toEqual([
    true,
    undefined,
  ]);
});

test("a scan of version 1 leaves out its log time", () => {
  const bytes = encodeClientCall({ deadlineMs: 100, request: { ...SCAN, logTimeMs: 1_500 } });
  expect(bytes).toEqual(encodeClientCall({ deadlineMs: 100, request: SCAN }));
});

test.each(
  Object.entries({
    get: getResult,
    getWitnessed: witnessedResult,
    getMulti: getMultiResult,
    scan: scanResult,
    getLease: getLeaseResult,
    listLeases: listLeasesResult,
    query: queryResult,
  }),
)("the response to a %s keeps the times of its label", async (kind, results) => {
  await fc.assert(
    fc.property(results, fc.maxSafeNat(), fc.nat(), (result, logTimeMs, lagMs) => {
      const answer = { ...result, logTimeMs, lagMs };
      expect(decodeClientAnswer(kind, encodeClientAnswer(kind, answer))).toStrictEqual(answer);
    }),
  );
});

const entryWith = (...cells: Cell[]) => ["k", Uint8Array.of(5), 3, 9, 2, ...cells];

test.each<[string, Cell[], Cell[]]>([
  ["no times", entryWith(null), []],
  ["no lag", entryWith(null), [1]],
  ["a negative log time", entryWith(null), [-1, 0]],
  ["a lease and a deadline", entryWith(4, 1_000, 2_000), [1, 0]],
  ["a time to live without a deadline", entryWith(null, 1_000), [1, 0]],
  ["the time to live 0", entryWith(null, 0, 2_000), [1, 0]],
  ["the deadline 0", entryWith(null, 1_000, 0), [1, 0]],
])("PE1: a response with %s is rejected", (_name, entry, times) => {
  expect(() => decodeClientAnswer("get", encodeRow([2, 4, 0, 9, 8, entry, ...times]))).toThrow(DecodeError);
  expect(() => decodeClientAnswer("scan", encodeRow([2, 5, 0, 9, 8, [entry], 1, false, null, ...times]))).toThrow(
    DecodeError,
  );
});
