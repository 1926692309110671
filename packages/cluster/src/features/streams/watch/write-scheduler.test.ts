import { expect, test } from "vitest";
import { limits } from "../../../limits.ts";
import { WriteScheduler } from "./write-scheduler.ts";

test("writes to many streams are spread over turns, in their order", async () => {
  const deferred: (() => void)[] = [];
  const scheduler = new WriteScheduler({ defer: (callback) => void deferred.push(callback) });
  const written: number[] = [];
  const streams = Array.from({ length: limits.watchStreamsPerTurn + 2 }, (_, stream) => stream);
  for (const stream of streams.slice(0, -1)) scheduler.add(() => written.push(stream));
  await Promise.resolve();
  scheduler.add(() => written.push(streams.length - 1));
  await Promise.resolve();
  expect(written).toHaveLength(limits.watchStreamsPerTurn);
  deferred.pop()?.();
  expect([written, deferred]).toEqual([streams, []]);
});
