import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { PollScheduler } from "./poll-scheduler.ts";

async function steady(isAlone: boolean) {
  const clock = createVirtualClock();
  const pollScheduler = new PollScheduler(clock, () => isAlone);
  const poll = { count: 0, cancel: () => {} };
  const repeat = (): void => {
    poll.count += 1;
    poll.cancel = pollScheduler.setTimer(100, repeat);
  };
  repeat();
  await clock.advance(10_500);
  poll.count = 0;
  return { clock, pollScheduler, poll };
}

test.each([
  [true, 2],
  [false, 10],
])("an idle node polls less often if it is the only member (only member: %s)", async (isAlone, count) => {
  const { clock, poll } = await steady(isAlone);
  await clock.advance(10_000);
  expect(poll.count).toBe(count);
});

test("an entry wakes a resting poll at once", async () => {
  const { clock, pollScheduler, poll } = await steady(true);
  pollScheduler.noteApplied();
  await clock.advance(1);
  expect(poll.count).toBe(1);
});

test.each([false, true])("a resting poll can be cancelled (woken: %s)", async (isWoken) => {
  const { clock, pollScheduler, poll } = await steady(true);
  if (isWoken) pollScheduler.noteApplied();
  poll.cancel();
  await clock.advance(10_000);
  expect(poll.count).toBe(0);
});

test("after a change, a poll runs at its own pace for 10 s", async () => {
  const { clock, pollScheduler, poll } = await steady(false);
  pollScheduler.noteChange();
  await clock.advance(9_950);
  expect(poll.count).toBe(100);
  await clock.advance(10_000);
  expect(poll.count).toBe(110);
});

test("entries do not hasten the polls of a steady member", async () => {
  const { clock, pollScheduler, poll } = await steady(false);
  for (let count = 0; count < 100; count += 1) {
    pollScheduler.noteApplied();
    await clock.advance(50);
  }
  expect(poll.count).toBe(5);
});

test("a poll with a longer delay waits for the first round after it", async () => {
  const { clock, pollScheduler } = await steady(false);
  const startMs = clock.nowMs();
  const delaysMs = [];
  pollScheduler.setTimer(2_000, () => delaysMs.push(clock.nowMs() - startMs));
  await clock.advance(10_000);
  expect(delaysMs).toEqual([2_500]);
});
