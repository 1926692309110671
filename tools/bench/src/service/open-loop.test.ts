import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { sendAtRate, type Sample } from "./open-loop.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Sends three requests, which are due after 0, 10 and 20 ms. */
async function sendThree(send: (position: number) => Promise<unknown>): Promise<Sample[]> {
  const schedule = { perSecond: 100, continues: (offsetMs: number) => offsetMs < 30 };
  const samples = sendAtRate(schedule, (position) => ({ kind: "get", send: () => send(position) }));
  await vi.runAllTimersAsync();
  return samples;
}

test("a request does not wait for earlier ones", async () => {
  const samples = await sendThree(() => new Promise((resolve) => setTimeout(resolve, 500)));
  expect(samples.map(({ latencyMs }) => latencyMs)).toEqual([500, 500, 500]);
});

test("a blocked thread counts against the requests that were due meanwhile", async () => {
  const samples = await sendThree(async (position) => position === 0 && vi.advanceTimersByTime(100));
  expect(samples.map(({ latencyMs }) => latencyMs)).toEqual([100, 90, 80]);
});

test("a refused request and one that never ends are failures", async () => {
  const samples = await sendThree(async (position) => {
    if (position === 0) throw Object.assign(new Error("too late"), { code: "timeout" });
    if (position === 1) await new Promise(() => {});
  });
  expect(samples.map(({ failure }) => failure)).toEqual(["timeout", "unanswered", undefined]);
});
