import { decodeClientCall, encodeClientAnswer } from "@aspenjs/protocol";
import { decodeBatchItems, WRITE_BATCH_MAX, writeCells } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { encodeWireError } from "@aspenjs/transport/internal";
import { expect, test } from "vitest";
import { PendingCall } from "../calls/pending-call.ts";
import { limits } from "../limits.ts";
import { WriteBatches } from "./write-batches.ts";

const requestOf = (key, value) => ({ kind: "write", command: { kind: "set", key, value } });
const written = (revision) => ({ kind: "written", result: { kind: "set", revision } });
const BUSY = new AspenError("resource_exhausted", "the node is busy");

/**
 * `sent` contains the commands of each request, and `attempts` its other fields. `outcomes` contains the outcome of
 * each write.
 */
function setUp(isLocal = false) {
  const clock = createVirtualClock();
  const sent = [];
  const urgent = [];
  const attempts = [];
  const outcomes = [];
  const driver = {
    isLocal,
    routeOfWrite: () => ({ endpoint: "first", connection: {} }),
    send(call, { endpoint }, { request: { kind }, body, isUrgent }, signal) {
      urgent.push(isUrgent);
      const { request, deadlineMs } = decodeClientCall(body);
      expect(kind).toBe(request.kind);
      sent.push((request.kind === "write" ? [request] : decodeBatchItems(request.items)).map(({ command }) => command));
      return new Promise((resolve, reject) => {
        attempts.push({ call, endpoint, deadlineMs, signal, byteLength: body.byteLength, resolve, reject });
      });
    },
  };
  const batches = new WriteBatches(driver, clock, {
    onResult: ({ key }, result) => outcomes.push([key, result]),
    onFailed: ({ key }, failed) => outcomes.push([key, failed]),
  });
  const add = (key, value = new Uint8Array(), options = {}) => {
    const reject = (error) => outcomes.push([key, error]);
    const call = new PendingCall(
      { clock, deadlineMs: 1_000, repeatability: "repeatable", reject, ...options },
      () => {},
    );
    const request = requestOf(key, value);
    batches.add({ write: { call, key }, request, cells: writeCells(request) }, options.route ?? batches.routeOf(call));
    return call;
  };
  const keysSent = () => sent.map((commands) => commands.map(({ key }) => key).join(""));
  /** Ends the tick, and gives its first request this outcome. */
  const answer = async (outcome) => {
    await clock.advance(0);
    attempts[0].resolve(outcome);
    await clock.advance(0);
  };
  return { clock, driver, batches, sent, urgent, attempts, outcomes, add, keysSent, answer };
}

test("CWB1: a batch is sent at the end of its tick, even with a single write", async () => {
  const { clock, add, keysSent } = setUp();
  for (const tick of ["ab", "c"]) {
    for (const key of tick) add(key);
    await clock.advance(0);
  }
  expect(keysSent()).toEqual(["ab", "c"]);
});

test("CWB2: a large write is sent alone, in the order of the calls", async () => {
  const { clock, add, keysSent } = setUp();
  for (const key of "abCde") add(key, new Uint8Array(key === "C" ? limits.smallRequestBytesMax : 0));
  await clock.advance(0);
  expect(keysSent()).toEqual(["ab", "C", "de"]);
});

test("a write whose call has ended is not sent", async () => {
  const { clock, add, keysSent } = setUp();
  ["a", "b", "c"].map((key) => add(key))[1].expire();
  await clock.advance(0);
  expect(keysSent()).toEqual(["ac"]);
});

test.each([
  { isLocal: true, atOnce: [32, 32], all: [32, 32, 6] },
  { isLocal: false, atOnce: [], all: [70] },
])("CWB4: of 70 writes, $atOnce are sent before the end of the tick", async ({ isLocal, atOnce, all }) => {
  const { clock, sent, urgent, add } = setUp(isLocal);
  for (let count = 0; count < 70; count += 1) add(`k${count}`);
  expect(sent.map(({ length }) => length)).toEqual(atOnce);
  await clock.advance(0);
  expect([sent.map(({ length }) => length), new Set(urgent)]).toEqual([all, new Set([isLocal])]);
});

test.each([
  [[900, 200, 500], 0],
  [[200, 900, 500], 1],
  [[500, 200, 900], 2],
])("writes with the deadlines %j travel with the latest one, so that none ends early", async (deadlines, latest) => {
  const { clock, attempts, add } = setUp();
  const calls = deadlines.map((deadlineMs) => add("k", undefined, { deadlineMs }));
  await clock.advance(0);
  expect(attempts[0].deadlineMs).toBe(900);
  expect(attempts[0].call).toBe(calls[latest]);
});

test("the deadline of a write that has ended does not count for the batch", async () => {
  const { clock, attempts, add } = setUp();
  [200, 900, 500].map((deadlineMs) => add("k", undefined, { deadlineMs }))[1].expire();
  await clock.advance(0);
  expect(attempts[0].deadlineMs).toBe(500);
});

test("a single write travels with its own deadline and signal, and no caller can abort a batch", async () => {
  const { clock, attempts, add } = setUp();
  const { signal } = new AbortController();
  for (const tick of ["a", "bc"]) {
    for (const key of tick) add(key, undefined, { signal, deadlineMs: 70 });
    await clock.advance(0);
  }
  expect(attempts).toMatchObject([70, 70].map((deadlineMs) => ({ deadlineMs, endpoint: "first" })));
  expect(attempts[0].signal).toBe(signal);
  expect(attempts[1].signal).toBeUndefined();
});

test("nothing is sent if all writes of the tick have ended", async () => {
  const { clock, add, sent } = setUp();
  for (const key of "ab") add(key).expire();
  await clock.advance(0);
  expect(sent).toEqual([]);
});

test("a batch has no more writes than a node accepts", () => {
  const { add, sent } = setUp();
  for (let count = 0; count <= WRITE_BATCH_MAX; count += 1) add("k");
  expect(sent.map(({ length }) => length)).toEqual([WRITE_BATCH_MAX]);
});

test.each([125, 130, 1_000, 21_000, 32_750])(
  "CWB2: batches of values of %i bytes are nearly full, and small enough that no request overtakes them",
  (valueBytes) => {
    const { add, attempts } = setUp();
    while (attempts.length < 2) add("k", new Uint8Array(valueBytes));
    for (const { byteLength } of attempts) {
      expect(byteLength).toBeLessThanOrEqual(limits.smallRequestBytesMax);
      expect(byteLength).toBeGreaterThan(limits.smallRequestBytesMax - valueBytes - 2_100);
    }
  },
);

test("a write that fills a batch by itself does not wait for the end of the tick", () => {
  const { add, keysSent } = setUp();
  add("A", new Uint8Array(limits.smallRequestBytesMax));
  expect(keysSent()).toEqual(["A"]);
});

test("a write joins the open batch even if its node would not be chosen any more", async () => {
  const { clock, driver, add, attempts, keysSent } = setUp();
  add("a");
  driver.routeOfWrite = () => undefined;
  add("b");
  await clock.advance(0);
  expect([keysSent(), attempts[0].endpoint]).toEqual([["ab"], "first"]);
});

test.each([
  ["a", written(7)],
  ["ab", [7, 8]],
])("the writes %s may have taken effect from when they are added until they are answered", async (keys, results) => {
  const { add, answer, outcomes } = setUp();
  const value = new Uint8Array(10);
  const calls = keys.split("").map((key) => add(key, value));
  for (const call of calls) expect(call.policy.mayHaveTakenEffect).toBe(true);
  await answer({ kind: "response", response: results });
  for (const call of calls) expect(call.policy.mayHaveTakenEffect).toBe(false);
  expect(outcomes).toEqual(keys.split("").map((key, position) => [key, written(7 + position)]));
});

test("each write gets the response at its position among the writes that were sent", async () => {
  const { add, answer, outcomes } = setUp();
  const calls = ["ended", "set", "expired", "busy", "garbled", "missing"].map((key) => add(key));
  calls[0].expire();
  const answers = [
    7,
    { isError: false, bytes: encodeClientAnswer("write", { kind: "sessionExpired" }) },
    { isError: true, bytes: encodeWireError(BUSY) },
    { isError: true, bytes: Uint8Array.of(255) },
  ];
  await answer({ kind: "response", response: answers });
  const failed = (code) => ({ endpoint: "first", failure: { kind: "failed", error: { code } } });
  expect(outcomes.slice(1)).toMatchObject([
    ["set", written(7)],
    ["expired", { kind: "sessionExpired" }],
    ["busy", failed("resource_exhausted")],
    ["garbled", failed("internal")],
    ["missing", failed("internal")],
  ]);
});

test.each(["a", "abc"])("a failed attempt of %s is reported for each write, which stays in doubt", async (keys) => {
  const { add, answer, outcomes } = setUp();
  const calls = keys.split("").map((key) => add(key));
  const failure = { kind: "failed", error: new AspenError("timeout", "no answer") };
  await answer(failure);
  expect(outcomes).toEqual(keys.split("").map((key) => [key, { endpoint: "first", failure }]));
  for (const call of calls) expect([call.isEnded, call.policy.mayHaveTakenEffect]).toEqual([false, true]);
});

test.each(["a", "abc"])("a bug while %s is sent ends each call with that error", async (keys) => {
  const { clock, add, attempts, outcomes } = setUp();
  for (const key of keys) add(key);
  await clock.advance(0);
  const bug = new TypeError("a bug");
  attempts[0].reject(bug);
  await clock.advance(0);
  expect(outcomes).toEqual(keys.split("").map((key) => [key, bug]));
});

test("CWB2: a write for another node leaves after the open batch", async () => {
  const { clock, add, attempts, keysSent } = setUp();
  for (const key of "ab") add(key);
  add("c", undefined, { route: { endpoint: "second", connection: {} } });
  await clock.advance(0);
  expect([keysSent(), attempts[1].endpoint]).toEqual([["ab", "c"], "second"]);
});
