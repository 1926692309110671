import { getHeapStatistics } from "node:v8";
import { World } from "@aspenjs/test-world";
import { expect, onTestFinished, test, vi } from "vitest";

test("QW11: a small heap keeps only as many handlers as fit into an eighth of it, and the other jobs still end", async () => {
  const statistics = { ...getHeapStatistics(), heap_size_limit: 8 * 100_000 };
  const spy = vi.spyOn(process.getBuiltinModule("node:v8"), "getHeapStatistics").mockReturnValue(statistics);
  onTestFinished(() => spy.mockRestore());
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
