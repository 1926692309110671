import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { PollScheduler } from "./poll-scheduler.ts";

async function afterOneSecond(isAlone: boolean) {
  const clock = createVirtualClock();
  const pollScheduler = new PollScheduler(clock, () => isAlone);
  const poll = { count: 0, cancel: () => {} };
  const repeat = (): void => {
    poll.count += 1;
    poll.cancel = pollScheduler.setTimer(100, repeat);
  };
  repeat();
  await clock.advance(1_000);
  poll.count = 0;
  return { clock, pollScheduler, poll };
}

test.each([
  [true, 2],
  [false, 100],
])("alone: %s, a poll runs %d times in 10 s without entries", async (isAlone, count) => {
  const { clock, poll } = await afterOneSecond(isAlone);
  await clock.advance(10_000);
  expect(poll.count).toBe(count);
});

test("an entry wakes a resting poll at once", async () => {
  const { clock, pollScheduler, poll } = await afterOneSecond(true);
  pollScheduler.noteApplied();
  await clock.advance(1);
  expect(poll.count).toBe(1);
});

test.each([false, true])("a resting poll can be cancelled (woken: %s)", async (isWoken) => {
  const { clock, pollScheduler, poll } = await afterOneSecond(true);
  if (isWoken) pollScheduler.noteApplied();
  poll.cancel();
  await clock.advance(10_000);
  expect(poll.count).toBe(0);
});
