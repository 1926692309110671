import { expect, test } from "vitest";
import { EXPIRED_GET, STILL_THERE } from "./expiry.ts";
import type { Outcome } from "./instance.ts";
import { expiredReadLinesOf, expiryCostLinesOf, failureLinesOf, rowsOf } from "./report.ts";
import { STALE_GET } from "./requests.ts";

const stale = { kind: STALE_GET, latencyMs: 6 };
const failed = { kind: "post", latencyMs: 900, failure: "timeout" };
const none: Outcome = {
  disturbance: "none",
  disturbedMs: 0,
  requests: [
    { kind: STALE_GET, latencyMs: 2 },
    { kind: "post", latencyMs: 10 },
  ],
  ownCalls: [],
  backgroundFailures: [],
};
const burst: Outcome = {
  ...none,
  disturbance: "burst",
  disturbedMs: 1_500,
  requests: [stale, stale, failed],
  ownCalls: [failed, failed],
};

test("a row counts failed requests with their time, and leaves out the disturbance's own calls", () => {
  expect(rowsOf([none, burst])[1]).toEqual(["burst", "1.5", 3, 1, "6.00", "900", "90.00"]);
});

test("without a quorum, only stale gets count, also on the undisturbed side", () => {
  expect(rowsOf([none, { ...burst, disturbance: "quorum" }])[1]).toEqual([
    "quorum",
    "1.5",
    2,
    0,
    "6.00",
    "6.00",
    "3.00",
  ]);
});

test("gets that read an expired key are a figure of their own, and no failures", () => {
  const get = { kind: EXPIRED_GET, latencyMs: 4 };
  const ownCalls = [get, { ...get, failure: STILL_THERE }, { ...get, failure: "timeout" }];
  const expiry: Outcome = { ...none, disturbance: "expiry", ownCalls };
  expect([none, expiry].flatMap(expiredReadLinesOf)).toEqual([
    "- expiry: 1 of 3 gets of expired keys still read them; their p99 is 4.00 ms",
  ]);
  expect(failureLinesOf(expiry)).toEqual(["- expiry, failures of its own calls: 1 × get of an expired key (timeout)"]);
});

test("the counts during an expiry and the costs of a key get lines of their own", () => {
  const count = { kind: "count of the live keys", latencyMs: 20, storedCount: 900 };
  const ownCalls = [stale, count, { ...count, latencyMs: 10_000, failure: "timeout" }];
  const keyCosts = { count: 1_000, putUs: 60, deletionUs: 15 };
  expect([none, { ...none, disturbance: "expiry", ownCalls, keyCosts } as const].flatMap(expiryCostLinesOf)).toEqual([
    "- expiry: a count of the live keys took 20 ms, with 900 expired keys stored",
    "- expiry: a count of the live keys failed (timeout) after 10,000 ms, with 900 expired keys stored",
    "- expiry: deleting a key took 15 µs of CPU, and putting it 60: a ratio of 0.25, over 1,000 keys",
  ]);
});

test("failures are listed by kind and code", () => {
  expect(failureLinesOf(burst)).toEqual([
    "- burst, failures of other requests: 1 × post (timeout)",
    "- burst, failures of its own calls: 2 × post (timeout)",
  ]);
});
