import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { createVirtualClock } from "../deterministic/virtual-clock.ts";
import { sleep } from "./sleep.ts";

test("a sleep ends after its time, and leaves no listener on its signal", async () => {
  const clock = createVirtualClock();
  const { signal } = new AbortController();
  await clock.settle(sleep(clock, 50, signal));
  expect(clock.nowMs()).toBe(50);
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

test("a signal ends a sleep at once, and no timer remains", async () => {
  const clock = createVirtualClock();
  const controller = new AbortController();
  const running = sleep(clock, 50, controller.signal);
  controller.abort();
  await Promise.all([running, sleep(clock, 50, controller.signal)]);
  expect(clock.pendingTimers).toBe(0);
});
