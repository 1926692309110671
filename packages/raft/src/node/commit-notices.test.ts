import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { CLOSE_MS, CommitNotices, WAIT_CREDIT } from "./commit-notices.ts";

function start() {
  const clock = createVirtualClock();
  const told = [];
  const notices = new CommitNotices(clock, ({ to, message }) => message.sequence === 0 && told.push(to));
  const send = (to, sequence) => notices.send({ to, message: { kind: "appendRequest", sequence, entries: [] } });
  /** Commits writes on two followers with a pause before each, and returns how many notices node 2 got. */
  const write = async (count, pauseMs) => {
    for (let done = 0; done < count; done += 1) {
      await clock.advance(pauseMs);
      for (const sequence of [1, 0]) for (const to of [2, 3]) send(to, sequence);
    }
    return told.splice(0).filter((to) => to === 2).length;
  };
  return { clock, notices, told, send, write };
}

test("RS8: the notice of an occasional write leaves at once", async () => {
  expect(await start().write(50, CLOSE_MS + 1)).toBe(50);
});

test("RS8: close writes need no notices, except for the last one", async () => {
  const { clock, told, write } = start();
  expect(await write(50, CLOSE_MS / 2)).toBe(WAIT_CREDIT);
  await clock.advance(CLOSE_MS);
  expect(told.splice(0)).toEqual([2, 3]);
  expect(await write(1, 100)).toBe(1);
});

test("RS8: few notices are late if each write depends on the last notice", async () => {
  const { clock, told, write } = start();
  let lateCount = 0;
  for (let done = 0; done < 10 * WAIT_CREDIT; done += 1) {
    if ((await write(1, 0)) === 1) continue;
    lateCount += 1;
    await clock.advance(CLOSE_MS);
    expect(told.splice(0)).toEqual([2, 3]);
  }
  expect(lateCount).toBeLessThanOrEqual(10);
});

test("an append replaces only the notice for its own follower", async () => {
  const { clock, told, send, write } = start();
  await write(50, 0);
  send(2, 1);
  await clock.advance(CLOSE_MS);
  expect(told).toEqual([3]);
});

test("a leader that has stepped down sends no waiting notice (R11)", async () => {
  const { clock, notices, told, write } = start();
  await write(50, 0);
  notices.clear();
  await clock.advance(CLOSE_MS);
  expect(told).toEqual([]);
});
