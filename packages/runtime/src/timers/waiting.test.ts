import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { createVirtualClock } from "../deterministic/virtual-clock.ts";
import { sleep, waitAtMost, waitFor } from "./waiting.ts";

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

test("a bounded wait settles as its work does, and leaves no timer or listener", async () => {
  const clock = createVirtualClock();
  const { signal } = new AbortController();
  expect(await waitAtMost(clock, 50, Promise.resolve(7), signal)).toBe(7);
  await expect(waitAtMost(clock, 50, Promise.reject(new Error("own")), signal)).rejects.toThrow("own");
  expect(await waitFor(Promise.resolve(), clock, { deadlineMs: 50, signal }, "no answer")).toBeUndefined();
  expect([clock.pendingTimers, getEventListeners(signal, "abort")]).toEqual([0, []]);
});

test("waits share one listener, tell a deadline from an abort, and outlive a later failure of the work", async () => {
  const clock = createVirtualClock();
  const controller = new AbortController();
  const { signal } = controller;
  const work = Promise.withResolvers<void>();
  const wait = (deadlineMs: number) => waitFor(work.promise, clock, { deadlineMs, signal }, "no answer").catch(String);
  const [short, long] = [wait(50), wait(60_000)];
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  expect(await clock.settle(short)).toContain("no answer within 50 ms");
  controller.abort();
  expect(await long).toContain("the caller aborted the call");
  expect(await wait(50)).toContain("the caller aborted the call");
  work.reject(new Error("too late"));
  expect(clock.pendingTimers).toBe(0);
});
