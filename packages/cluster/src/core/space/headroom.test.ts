import { expect, test } from "vitest";
import { Headroom } from "./headroom.ts";

const KIB = 1_024;
const MIB = 1_024 * KIB;
const stateOf = (usedBytes, fields) => ({ usedBytes, reusableBytes: 0, pendingBytes: 0, ...fields });
const upkeep = (upkeepBytes) => ({ upkeepBytes, dataBytes: 0, slackBytes: 0 });
const data = (dataBytes, slackBytes = Infinity) => ({ upkeepBytes: 0, dataBytes, slackBytes });

test.each([
  [undefined, 256 * KIB],
  [stateOf(MIB), 256 * KIB],
  [stateOf(16 * MIB), MIB],
  [stateOf(64 * MIB), 2 * MIB],
])("FS6: a full cluster with the state %j may grow by %i bytes", (state, bytesMax) => {
  const take = (bytes) => new Headroom(state, 0).take(upkeep(bytes), state, 0);
  expect([take(bytesMax), take(bytesMax + 1)]).toEqual(["fits", "reject"]);
});

test.each([
  [
    "growth within the slack",
    [
      [data(100, 100), "fits"],
      [data(101, 100), "reject"],
    ],
  ],
  [
    "upkeep adds up",
    [
      [upkeep(200 * KIB), "fits"],
      [upkeep(56 * KIB), "fits"],
      [upkeep(1), "retry"],
    ],
  ],
  [
    "other data cannot use up the room for upkeep",
    [
      [data(256 * KIB), "fits"],
      [data(1), "retry"],
      [upkeep(256 * KIB), "fits"],
    ],
  ],
  [
    "upkeep next to data counts as data",
    [
      [{ ...data(1), upkeepBytes: 256 * KIB - 1 }, "fits"],
      [data(1), "retry"],
    ],
  ],
  [
    "a deletion gives room back",
    [
      [data(256 * KIB), "fits"],
      [data(-10), "fits"],
      [data(10), "fits"],
      [data(1), "retry"],
    ],
  ],
  [
    "a deletion gives no more than was taken",
    [
      [data(-MIB), "fits"],
      [data(256 * KIB), "fits"],
      [data(1), "retry"],
    ],
  ],
])("FS6: %s", (_name, steps) => {
  const headroom = new Headroom(stateOf(MIB), 0);
  expect(steps.map(([growth]) => headroom.take(growth, stateOf(MIB), 0))).toEqual(steps.map(([, verdict]) => verdict));
});

test.each([
  [0, 256],
  [-500, 256],
  [100, 156],
])("FS6: once a second, a measured growth of %i KiB replaces the estimates, and leaves %i KiB", (grownKib, leftKib) => {
  const headroom = new Headroom(stateOf(MIB), 5_000);
  const take = (bytes, nowMs) => headroom.take(upkeep(bytes), stateOf(MIB + grownKib * KIB), nowMs);
  expect([take(256 * KIB, 5_000), take(1, 5_999), take(leftKib * KIB + 1, 6_000)]).toEqual(["fits", "retry", "reject"]);
  expect([take(leftKib * KIB, 6_000), take(1, 6_999), take(1, 7_000)]).toEqual(["fits", "retry", "fits"]);
});

test.each([
  [stateOf(512 * KIB), "fits"],
  [stateOf(512 * KIB + 1), "reject"],
  [stateOf(512 * KIB + 200, { historyBytes: 100 }), "fits"],
  [stateOf(512 * KIB + 201, { historyBytes: 100 }), "reject"],
  [stateOf(512 * KIB, { pendingBytes: 100 }), "fits"],
])("FS6: a measured growth of twice the limit overrules the estimates: %j", (state, verdict) => {
  expect(new Headroom(stateOf(0), 0).take(upkeep(1), state, 0)).toBe(verdict);
});

test("FS6: the room that a measurement has freed can be used without further waits", () => {
  const headroom = new Headroom(stateOf(MIB), 0);
  const take = (bytes, nowMs) => headroom.take(upkeep(bytes), stateOf(MIB), nowMs);
  expect([take(256 * KIB, 0), take(1, 1_000), take(256 * KIB - 1, 1_000)]).toEqual(["fits", "fits", "fits"]);
});
