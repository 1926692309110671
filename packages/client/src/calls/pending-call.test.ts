import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { PendingCall } from "./pending-call.ts";

test("the remaining time never exceeds the longest deadline, whatever fraction the clock shows", () => {
  const deadlineMs = limits.deadlineMsMax;
  for (let nowMs = 1_000_000; nowMs < 1_000_001; nowMs += 0.013) {
    expect(new PendingCall({ clock: { nowMs: () => nowMs }, deadlineMs }, () => {}).remainingMs()).toBe(deadlineMs);
  }
});
