import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { Polls } from "./polls.ts";

async function afterOneSecond(isAlone: boolean) {
  const clock = createVirtualClock();
  const polls = new Polls(clock, () => isAlone);
  const poll = { count: 0, cancel: () => {} };
  const repeat = (): void => {
    poll.count += 1;
    poll.cancel = polls.setTimer(100, repeat);
  };
  repeat();
  await clock.advance(1_000);
  poll.count = 0;
  return { clock, polls, poll };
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
  const { clock, polls, poll } = await afterOneSecond(true);
  polls.noteApplied();
  await clock.advance(1);
  expect(poll.count).toBe(1);
});

test.each([false, true])("a resting poll can be cancelled (woken: %s)", async (isWoken) => {
  const { clock, polls, poll } = await afterOneSecond(true);
  if (isWoken) polls.noteApplied();
  poll.cancel();
  await clock.advance(10_000);
  expect(poll.count).toBe(0);
});
