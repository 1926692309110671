import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { FetchQueue } from "./fetch-queue.ts";

test("a fetch leaves no listener on a signal that lives on", async () => {
  const { signal } = new AbortController();
  await new FetchQueue().run(0, signal, async () => {});
  expect(getEventListeners(signal, "abort")).toEqual([]);
});
