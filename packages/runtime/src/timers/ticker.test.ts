import { expect, test } from "vitest";
import { createVirtualClock } from "../deterministic/virtual-clock.ts";
import { Ticker } from "./ticker.ts";

test("a few callbacks share one timer, each until it is cancelled", async () => {
  const clock = createVirtualClock();
  const ticker = new Ticker(clock, 100);
  const calls: string[] = [];
  const cancel = ticker.add(() => calls.push(`a${clock.nowMs()}`));
  await clock.advance(30);
  ticker.add(() => calls.push(`b${clock.nowMs()}`));
  await clock.advance(170);
  cancel();
  await clock.advance(150);
  expect(calls).toEqual(["a100", "b100", "a200", "b200", "b300"]);
});

test("thousands of callbacks share 16 timers evenly, and the last one that leaves ends its timer", async () => {
  const clock = createVirtualClock();
  let timerCount = 0;
  const setTimer = (delayMs, callback) => {
    timerCount += 1;
    return clock.setTimer(delayMs, callback);
  };
  const ticker = new Ticker({ setTimer }, 100);
  const callsAt = new Map<number, number>();
  const cancels = [];
  for (let count = 0; count < 1_600; count += 1) {
    cancels.push(ticker.add(() => callsAt.set(clock.nowMs(), (callsAt.get(clock.nowMs()) ?? 0) + 1)));
    if (count < 16 * 64 && count % 64 === 63) await clock.advance(1);
  }
  await clock.advance(99);
  expect([...callsAt.values()]).toEqual(Array(16).fill(100));
  for (const cancel of cancels) cancel();
  timerCount = 0;
  await clock.advance(1_000);
  expect([timerCount, callsAt.size]).toEqual([0, 16]);
});

test("a callback may cancel itself, and one that is added after the last has left gets a new timer", async () => {
  const clock = createVirtualClock();
  const ticker = new Ticker(clock, 100);
  const calls: string[] = [];
  const cancel = ticker.add(() => {
    calls.push(`a${clock.nowMs()}`);
    cancel();
  });
  await clock.advance(150);
  expect(clock.pendingTimers).toBe(0);
  ticker.add(() => calls.push(`b${clock.nowMs()}`));
  await clock.advance(200);
  expect(calls).toEqual(["a100", "b250", "b350"]);
});
