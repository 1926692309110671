import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { BackgroundShare } from "./background-share.ts";

/** Runs tasks whose slices take this long, for ten seconds, and returns the time that the slices have got. */
async function workedMs({ taskCount = 1, sliceMs = 10, hasRequests = false }): Promise<number> {
  const clock = createVirtualClock();
  const share = new BackgroundShare(clock);
  const endMs = clock.nowMs() + 10_000;
  let sliceCount = 0;
  const slice = async (): Promise<void> => {
    if (hasRequests) share.noteRequest();
    await sleep(clock, sliceMs);
    if (clock.nowMs() <= endMs) sliceCount += 1;
  };
  const tasks = Array.from({ length: taskCount }, async () => {
    while (clock.nowMs() < endMs) await share.run(slice);
  });
  await clock.advance(20_000);
  await Promise.all(tasks);
  return sliceCount * sliceMs;
}

test("KSH1: background work gets all of the time without requests, and half of it with them", async () => {
  expect(await workedMs({})).toBe(10_000);
  expect(await workedMs({ hasRequests: true })).toBe(5_000);
});

test("KSH1: each task rests for the slices of the others too", async () => {
  const sliceCountOfEach = (await workedMs({ taskCount: 4, hasRequests: true })) / 10 / 4;
  // A round is the four slices, which wait at the same time here, and then the four rests.
  expect(sliceCountOfEach).toBeLessThanOrEqual(10_000 / 40 + 1);
  expect(sliceCountOfEach).toBeGreaterThanOrEqual(10_000 / 80);
});

test("a slice that has waited for seconds causes only a short rest", async () => {
  expect(await workedMs({ sliceMs: 3_000, hasRequests: true })).toBe(9_000);
});

test("a slice that hangs holds up no other task, and a failure reaches its caller", async () => {
  const share = new BackgroundShare(createVirtualClock());
  void share.run(() => new Promise(() => {}));
  await expect(share.run(() => Promise.reject(new Error("failed")))).rejects.toThrow("failed");
  expect(await share.run(() => 7)).toBe(7);
});

test("KSH1: requests between two slices count, because a slice that never waits sees none arrive", async () => {
  const clock = createVirtualClock();
  const share = new BackgroundShare(clock);
  const startsMs: number[] = [];
  const firstMs = clock.nowMs();
  for (const hasRequest of [false, true, false, false]) {
    if (hasRequest) share.noteRequest();
    await clock.settle(share.run(() => sleep(clock, 10, void startsMs.push(clock.nowMs() - firstMs))));
  }
  expect(startsMs).toEqual([0, 10, 30, 40]);
});

test.each([
  { isSlice: true, hasOthers: true, callerCount: 1, responseMs: 20 },
  { isSlice: true, hasOthers: false, callerCount: 1, responseMs: 10 },
  { isSlice: false, hasOthers: true, callerCount: 1, responseMs: 10 },
  { isSlice: true, hasOthers: true, callerCount: 1_000, responseMs: 260 },
])(
  "KSH1: requests of 10 ms are answered after their rest: %o",
  async ({ isSlice, hasOthers, callerCount, responseMs }) => {
    const clock = createVirtualClock();
    const share = new BackgroundShare(clock);
    const startMs = clock.nowMs();
    // This is the request itself.
    share.noteRequest();
    const request = async (): Promise<boolean> => {
      await sleep(clock, 10);
      // The other request is read only in the next turn of the event loop.
      if (hasOthers) clock.setTimer(0, share.noteRequest);
      return isSlice;
    };
    await clock.settle(Promise.all(Array.from({ length: callerCount }, () => share.runRequest(request, Boolean))));
    expect(clock.nowMs() - startMs).toBe(responseMs);
  },
);
