import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { observeRead, untilHit } from "./immediate-reads.ts";
import { openForTest, scratchDirectory } from "./places.ts";

const PAGE = "p".repeat(400);

async function putAll(aspen, prefix, count, ttlMs) {
  for (let start = 0; start < count; start += 1_000) {
    await Promise.all(Array.from({ length: 1_000 }, (_, at) => aspen.put(`${prefix}${start + at}`, PAGE, { ttlMs })));
  }
}

test("MSC8: a loop of gets from shared memory sees a key until its time, and never after it", async () => {
  const aspen = await openForTest({ directory: await scratchDirectory() });
  await aspen.put("lasting", "1", { ttlMs: 3_600_000 });
  let hitCount = 0;
  for (let round = 0; round < 10; round += 1) {
    const earliestMs = performance.now() + 150 - 1;
    await aspen.put("token", "1", { ttlMs: 150 });
    const latestMs = performance.now() + 150 + 1;
    for (let isThere = true; isThere;) {
      const startMs = performance.now();
      const { result, isHit } = await observeRead(aspen.get("token"));
      isThere = result !== undefined;
      hitCount += Number(isHit && isThere);
      if (isThere ? startMs > latestMs : performance.now() < earliestMs) expect.fail(`round ${round} read ${result}`);
    }
  }
  expect(hitCount).toBeGreaterThan(0);
  expect(await untilHit(() => aspen.get("lasting"))).toBe("1");
});

test("after a stop in which many keys have expired, no kind of call sees one, and a watch hears each once", async () => {
  const directory = await scratchDirectory();
  const ttlMs = 6_000;
  const before = await openForTest({ directory });
  await putAll(before, "pages/", 20_000, ttlMs);
  for (const name of ["get", "has", "ttl", "touch", "retimed", "swap", "update", "sql", "many"]) {
    await before.put(`tokens/${name}`, "old", { ttlMs });
  }
  await before.counter("visits", { ttlMs }).add(5);
  const { revision } = await before.put("tokens/live", "1", { ttlMs: 3_600_000 });
  await before.close();
  await sleep(ttlMs + 100);

  const aspen = await openForTest({ directory });
  const rowsOf = async (sql) => (await aspen.sql.query({ sql, parameters: [] })).rows;
  expect(
    await Promise.all([
      aspen.get("tokens/get"),
      aspen.has("tokens/has"),
      aspen.ttl("tokens/ttl"),
      aspen.touch("tokens/touch"),
      aspen.touch("tokens/retimed", { ttlMs }),
      aspen.compareAndSwap("tokens/swap", "old", "new"),
      aspen.update("tokens/update", (value) => value ?? "absent"),
      aspen.getMany(["tokens/many", "tokens/live"]),
      aspen.counter("visits", { ttlMs: 3_600_000 }).add(1),
      rowsOf("SELECT key FROM kv WHERE key = 'tokens/sql'"),
    ]),
  ).toEqual([undefined, false, undefined, false, false, false, "absent", [undefined, "1"], 1, []]);
  expect(await rowsOf("SELECT key FROM kv WHERE key LIKE 'pages/%'")).toEqual([]);

  const deleted = [];
  let last;
  for await (const change of await aspen.watch("pages/", { fromRevision: revision })) {
    if (change.revision === last?.revision) break;
    if (deleted.push(change.key) === 20_000) last = await aspen.put("pages/end", "");
  }
  expect([deleted.length, new Set(deleted).size]).toEqual([20_000, 20_000]);
});

test("expired keys free the space of a full store, although no call touches them", async () => {
  const aspen = await openForTest({ directory: await scratchDirectory(), config: { quotaBytes: 4 * 2 ** 20 } });
  await expect(putAll(aspen, "pages/", 200_000, 8_000)).rejects.toMatchObject({ code: "resource_exhausted" });
  await vi.waitFor(() => aspen.put("large", "x".repeat(900_000)), { timeout: 60_000, interval: 200 });
  await vi.waitFor(() => putAll(aspen, "later/", 2_000, 60_000), { timeout: 60_000, interval: 200 });
});
