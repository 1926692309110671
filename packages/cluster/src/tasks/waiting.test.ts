import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { withinDeadline } from "./waiting.ts";

const forever = (): Promise<never> => new Promise(() => {});

test("a call ends at its deadline, and leaves no timer", async () => {
  const clock = createVirtualClock();
  const [outcome] = await Promise.allSettled([
    withinDeadline(clock, { deadlineMs: 500 }, "waiting", forever),
    clock.advance(500),
  ]);
  const message = "waiting has not ended within 500 ms; it may still take effect";
  expect(outcome).toMatchObject({ status: "rejected", reason: { code: "timeout", message } });
  expect(await withinDeadline(clock, {}, "working", async () => 7)).toBe(7);
  expect(clock.pendingTimers).toBe(0);
});

test("a call ends when its signal is aborted, and does not begin after that", async () => {
  const clock = createVirtualClock();
  const controller = new AbortController();
  let begun = 0;
  const work = (): Promise<never> => {
    begun += 1;
    return forever();
  };
  const call = withinDeadline(clock, { signal: controller.signal }, "waiting", work);
  controller.abort(new Error("enough"));
  await expect(call).rejects.toMatchObject({ code: "timeout", retryable: false, cause: { message: "enough" } });
  await expect(withinDeadline(clock, { signal: controller.signal }, "waiting", work)).rejects.toMatchObject({
    code: "timeout",
  });
  expect([begun, clock.pendingTimers]).toEqual([1, 0]);
});
