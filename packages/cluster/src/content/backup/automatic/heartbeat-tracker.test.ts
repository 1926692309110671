import { expect, test } from "vitest";
import { HeartbeatTracker } from "./heartbeat-tracker.ts";

/**
 * Replays polls that are 15 s apart, and returns the liveness of the node afterwards. Each character is one poll: a
 * letter is the text of the heartbeat file, "-" means that there is no file, "!" that the poll fails, and "." that it
 * is skipped.
 */
function livenessAfter(polls: string): string {
  const heartbeats = new HeartbeatTracker();
  for (const [at, text] of Array.from(polls).entries()) {
    if (text === "!") heartbeats.noteOutage();
    else if (text !== ".") heartbeats.note([{ heartbeats: text === "-" ? [] : [{ name: "m", text }] }], at * 15_000);
  }
  return heartbeats.livenessOf({ name: "m" });
}

test("a node counts as ended once its heartbeat file has stayed the same for 75 s", () => {
  expect(livenessAfter("aaaaa")).toBe("unknown");
  expect(livenessAfter("aaaaaa")).toBe("ended");
});

test("a node whose heartbeat file has changed counts as running for 75 s", () => {
  expect(livenessAfter("abbbbb")).toBe("running");
  expect(livenessAfter("abbbbbb")).toBe("ended");
});

test("an ended node counts as running again when its heartbeat file changes", () => {
  expect(livenessAfter("aaaaaab")).toBe("running");
});

test("a heartbeat file that appears between two polls shows a running node", () => {
  expect(livenessAfter("-a")).toBe("running");
});

test("time during a storage outage, or a long gap between polls, does not count towards the heartbeat timeout", () => {
  expect(livenessAfter("a!!!!!!aaa")).toBe("unknown");
  expect(livenessAfter("a......aaa")).toBe("unknown");
});

test("after a storage outage, a silent node gets two more renewal periods before it counts as ended", () => {
  expect(livenessAfter("aaaaaa!aaa")).toBe("unknown");
  expect(livenessAfter("aaaaaa!aaaa")).toBe("ended");
});
