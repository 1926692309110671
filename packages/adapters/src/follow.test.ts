import { expect, test } from "vitest";
import { follow } from "./follow.ts";

const holdingTimers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;

test.each([
  ["before the first opening", () => Promise.reject(new Error("not ready")), 1],
  ["after an interruption", async () => ReadableStream.from([Promise.reject(new Error("lost"))]), 0],
])("the pause %s keeps the process alive only if an application may wait for it", async (_, open, expected) => {
  const [stop, failed] = [new AbortController(), Promise.withResolvers<unknown>()];
  const before = holdingTimers();
  void follow(open, () => {}, failed.resolve, stop.signal);
  await failed.promise;
  expect(holdingTimers() - before).toBe(expected);
  stop.abort();
});
