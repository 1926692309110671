/** Faults that users of other transactions and rate limits have reported. Each test names its source. */
import { World } from "@aspenjs/test-world";
import { expect, test } from "vitest";

test("etcd-io/etcd#7184: the function runs again when a key that it has read is deleted", async () => {
  const world = new World();
  const { co } = world.client();
  await co.transact((tx) => tx.put("a", "1"));
  const seen = [];
  await co.transact(async (tx) => {
    seen.push(await tx.get("a"));
    await world.store.write({ kind: "delete", key: "a" });
    tx.put("b", seen.at(-1) ?? "none");
  });
  expect([seen, await co.transact((tx) => tx.get("b"))]).toEqual([["1", undefined], "none"]);
});

test("etcd-io/etcd#14890: a commit of unknown outcome is not repeated (QT3)", async () => {
  const client = new World().client();
  client.failNext("after");
  await expect(client.co.transact((tx) => tx.add("n", 1))).rejects.toMatchObject({ details: { outcome: "unknown" } });
  expect(await client.co.transact((tx) => tx.get("n"))).toBe("1");
});

test("spring-cloud/spring-cloud-gateway#2412: a rate limit holds for clients whose clocks differ", async () => {
  const world = new World();
  const limits = [0, 1_000].map((wallOffsetMs) =>
    Object.assign(world.client(), { wallOffsetMs }).co.rateLimit("api", { limit: 10, perMs: 1_000 }),
  );
  let allowedCount = 0;
  for (let turn = 0; turn < 500; turn += 1) {
    for (const limit of limits) if ((await world.settle(limit.take("ada"))).ok) allowedCount += 1;
    await world.advance(10);
  }
  expect(allowedCount).toBe(10 + 49);
  await world.advance(1_000);
  await world.expectClean();
});
