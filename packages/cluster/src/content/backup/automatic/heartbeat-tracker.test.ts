import { expect, test } from "vitest";
import { MarkerWatch } from "./heartbeat-tracker.ts";

/** Each character is 15 s: a letter is the marker's text, "-" no marker, "!" a failed look, and "." no look. */
test.each([
  ["aaaaa", "unknown"],
  ["aaaaaa", "ended"],
  ["abbbbb", "running"],
  ["abbbbbb", "ended"],
  ["aaaaaab", "running"],
  ["-a", "running"],
  ["a!!!!!!aaa", "unknown"],
  ["a......aaa", "unknown"],
  ["aaaaaa!aaa", "unknown"],
  ["aaaaaa!aaaa", "ended"],
])("after the looks %s, a node is %s", (looks, expected) => {
  const watch = new MarkerWatch();
  for (const [at, text] of Array.from(looks).entries()) {
    if (text === "!") watch.noteOutage();
    else if (text !== ".") watch.note([{ markers: text === "-" ? [] : [{ name: "m", text }] }], at * 15_000);
  }
  expect(watch.livenessOf({ name: "m" })).toBe(expected);
});
