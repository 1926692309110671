import { getHeapStatistics } from "node:v8";
import { World } from "@aspenjs/test-world";
import { expect, onTestFinished, test, vi } from "vitest";
import { SuspensionRecords } from "../src/worker/suspension-records.ts";

function limitHeap(byteLength) {
  const statistics = { ...getHeapStatistics(), heap_size_limit: byteLength };
  const spy = vi.spyOn(process.getBuiltinModule("node:v8"), "getHeapStatistics").mockReturnValue(statistics);
  onTestFinished(() => spy.mockRestore());
}

test("QW11: a small heap keeps only as many handlers as fit into an eighth of it, and the other jobs still end", async () => {
  limitHeap(8 * 100_000);
  const world = new World();
  const queue = world.client().co.queue("q");
  let runs = 0;
  queue.work((_, { sleep }) => (runs++, sleep("s", 1_000)));
  for (const expected of [7, 14]) {
    await world.settle(queue.addMany(Array(5).fill("x".repeat(20_000))));
    await world.settle(queue.untilEmpty());
    expect(runs).toBe(expected);
  }
});

test("QW11: a large heap keeps handlers of up to 256 MiB", () => {
  limitHeap(2 ** 40);
  const records = new SuspensionRecords({ pool: { suspendedBytes: 255 * 2 ** 20 } });
  expect([records.hasRoomFor(2 ** 20), records.hasRoomFor(2 ** 20 + 1)]).toEqual([true, false]);
});

test("QW13: a step's short backoff keeps its handler even if the heap has no room for sleeping ones", async () => {
  limitHeap(0);
  const world = new World();
  const queue = world.client().co.queue("q");
  let [runs, calls] = [0, 0];
  const send = () => ++calls > 1 || Promise.reject(new Error("503"));
  queue.work((_, { step }) => (runs++, step("send", send, {})), { onError: () => undefined });
  await world.settle(queue.add("job"));
  await world.settle(queue.untilEmpty());
  expect([runs, calls]).toEqual([1, 2]);
});
