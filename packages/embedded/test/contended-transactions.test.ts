import { expect, test } from "vitest";
import { openMemory } from "../src/index.ts";

test("QT8: transactions on one key share a wait queue across the namespaces of a client", async () => {
  await using aspen = await openMemory();
  let runCount = 0;
  const increment = (view, key) =>
    view.transact(async (tx) => {
      runCount += 1;
      tx.put(key, String(Number((await tx.get(key)) ?? 0) + 1));
    });
  const calls = Array.from({ length: 20 }, () => [
    increment(aspen, "a/b/n"),
    increment(aspen.namespace("a"), "b/n"),
    increment(aspen.namespace("a").namespace("b"), "n"),
  ]);
  await Promise.all(calls.flat());
  expect(await aspen.get("a/b/n")).toBe("60");
  expect(runCount).toBeLessThan(130);
});
