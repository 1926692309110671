import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { NodeTicks } from "./node-ticks.ts";

function createTicks() {
  const clock = createVirtualClock();
  let pausedMs = 0;
  let dueCount = 0;
  const pausable = { ...clock, nowMs: () => clock.nowMs() + pausedMs };
  const ticks = new NodeTicks(pausable, 10, () => (dueCount += 1));
  ticks.start();
  return { clock, ticks, pause: (durationMs: number) => (pausedMs += durationMs), dueCount: () => dueCount };
}

test("whole ticks are told once, and the rest counts for the next one (RS5)", async () => {
  const { clock, ticks } = createTicks();
  await clock.advance(25);
  expect([ticks.elapsed, ticks.take(), ticks.take()]).toEqual([2, 2, 0]);
  await clock.advance(5);
  expect(ticks.take()).toBe(1);
});

test("the node wakes for the tick that is due, and is late only when it was paused", async () => {
  const { clock, ticks, pause, dueCount } = createTicks();
  ticks.arm(10);
  await clock.advance(99);
  expect([dueCount(), ticks.isLate]).toEqual([0, false]);
  await clock.advance(1);
  expect([dueCount(), ticks.isLate]).toEqual([1, false]);
  pause(10);
  expect(ticks.isLate).toBe(true);
  ticks.take();
  ticks.arm(10);
  expect(ticks.isLate).toBe(false);
});

test("RS5: a tick has passed when its timer fires, however its time was rounded", async () => {
  for (let tenths = 1; tenths < 10; tenths += 1) {
    const clock = createVirtualClock();
    await clock.advance(4_090 + tenths / 10);
    const taken: number[] = [];
    const ticks = new NodeTicks(clock, 10, () => void taken.push(ticks.take()));
    ticks.start();
    ticks.arm(1);
    await clock.advance(11);
    expect(taken).toEqual([1]);
  }
});
