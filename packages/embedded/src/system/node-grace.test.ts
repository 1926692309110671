import { NODE_CONFIG_DEFAULTS } from "@aspenjs/cluster/internal";
import { expect, test } from "vitest";
import { NodeGrace } from "./node-grace.ts";

function setUp(handOverMs?: number) {
  const [time, failure] = [{ nowMs: 0 }, new AbortController()];
  return { time, failure, grace: new NodeGrace(handOverMs, { nowMs: () => time.nowMs }, failure.signal) };
}

test("handlers get half of handOverMs, and by default half of the node's default", () => {
  expect(setUp(5_001).grace.durationMs).toBe(2_500);
  expect(setUp().grace.durationMs * 2).toBe(NODE_CONFIG_DEFAULTS.handOverMs);
});

test("the node loses the time since the first wait for handlers began, but keeps at least half", () => {
  const { time, grace } = setUp(10_000);
  time.nowMs = 60_000;
  expect(grace.spentMs).toBe(0);
  grace.begin();
  time.nowMs += 4_000;
  grace.begin();
  expect(grace.spentMs).toBe(4_000);
  time.nowMs += 4_000;
  expect(grace.spentMs).toBe(5_000);
});

test("handlers get no time after the node has failed", () => {
  const { failure, grace } = setUp();
  failure.abort();
  expect(grace.durationMs).toBe(0);
});
