import { expect, test } from "vitest";
import { createVirtualClock } from "../deterministic/virtual-clock.ts";
import { DeadlineTimer } from "./deadline-timer.ts";

test.each([
  { firedAtMs: 101, order: ["expire", "input"] },
  { firedAtMs: 900, order: ["input", "expire"] },
])("a timer for 100 ms that fires at $firedAtMs ms: $order", ({ firedAtMs, order }) => {
  const [timers, deferred, seen] = [[], [], []];
  let nowMs = 0;
  const clock = {
    nowMs: () => nowMs,
    setTimer: (_delayMs, callback) => void timers.push(callback),
    defer: (callback) => void deferred.push(callback),
  };
  new DeadlineTimer(clock, () => void seen.push("expire")).ensure(100);
  nowMs = firedAtMs;
  for (const callback of [...timers, () => seen.push("input")]) callback();
  for (const callback of deferred) callback();
  expect(seen).toEqual(order);
});

test("a late timer that was set again before its turn leaves no timer behind when it stops", async () => {
  const clock = createVirtualClock();
  const deferred = [];
  let blockedMs = 0;
  const lateClock = {
    nowMs: () => clock.nowMs() + blockedMs,
    setTimer: (delayMs, callback) => clock.setTimer(delayMs, callback),
    defer: (callback) => void deferred.push(callback),
  };
  const timer = new DeadlineTimer(lateClock, (nowMs) => nowMs + 100);
  timer.ensure(100);
  blockedMs = 800;
  await clock.advance(100);
  timer.ensure(50);
  expect(deferred).toHaveLength(1);
  deferred[0]();
  timer.stop();
  expect(clock.pendingTimers).toBe(0);
});
