import { expect, test } from "vitest";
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
