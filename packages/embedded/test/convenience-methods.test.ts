import { expect, test, vi } from "vitest";
import { AspenError, openMemory } from "../src/index.ts";

test.each([
  [0, 0],
  [2_001, 10],
  [7, 900_000],
  [3, 2_000_000],
])("getMany reads %i values of %i bytes", async (count, size) => {
  await using aspen = await openMemory();
  const pages = aspen.namespace("pages");
  const keys = Array.from({ length: count }, (_, index) => `${index}`);
  await Promise.all(keys.map((key) => pages.put(key, key.padEnd(size))));
  expect((await pages.getMany(keys)).map((value) => value.trim())).toEqual(keys);
});

test("getMany keeps the places of missing and repeated keys, and has tells a key from its neighbours", async () => {
  await using aspen = await openMemory();
  await Promise.all([aspen.put("a", ""), aspen.put("b\u0000", "1")]);
  expect(await aspen.getMany(["a", "b", "a"])).toEqual(["", undefined, ""]);
  expect([await aspen.json().has("a"), await aspen.has("b")]).toEqual([true, false]);
  for (const call of [
    () => aspen.getMany("a"),
    () => aspen.getMany([1]),
    () => aspen.has(""),
    () => aspen.touch("a", 5),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: "invalid_request" });
  }
});

test.each([undefined, { ttlMs: 60_000 }])("touch with %j renews a key without writing it", async (options) => {
  await using aspen = await openMemory();
  const { revision } = await aspen.put("a", "value", { ttlMs: 60_000 });
  await aspen.clock.advance(40_000);
  expect(await aspen.touch("a", options)).toBe(true);
  await aspen.clock.advance(40_000);
  expect(await aspen.scan("a")).toMatchObject([{ modRevision: revision }]);
  await aspen.clock.advance(21_000);
  expect([await aspen.touch("a", options), await aspen.has("a")]).toEqual([false, false]);
});

test("touch gives, changes and removes a lifetime, and leaves the other keys of a lease alone", async () => {
  await using aspen = await openMemory();
  await aspen.put("a", "not JSON");
  for (const ttlMs of [600_000, 60_000, Infinity]) {
    expect(await aspen.json().touch("a", { ttlMs })).toBe(true);
    expect((await aspen.ttl("a")) / 60_000).toBeCloseTo(ttlMs / 60_000, 0);
  }
  const lease = await aspen.lease({ ttlMs: 59_999.5 });
  await Promise.all(["a", "b"].map((key) => aspen.put(key, key, { lease })));
  await aspen.touch("a", { ttlMs: 60_000 });
  await lease.revoke();
  expect(await aspen.getMany(["a", "b"])).toEqual(["a", undefined]);
});

test.each([
  ["put", (aspen, options) => aspen.put("a", "new", options)],
  ["compareAndSwap", (aspen, options) => aspen.compareAndSwap("a", "old", "new", options)],
  ["tx.put", (aspen, options) => aspen.transact((tx) => tx.put("a", "new", options))],
  ["update", (aspen, options) => aspen.update("a", () => "new", options)],
])("%s takes computed lifetimes", async (_name, write) => {
  await using aspen = await openMemory();
  for (const ttlMs of [0.5, 40, 1_000.5, Infinity]) {
    await aspen.put("a", "old", { ttlMs: 600_000 });
    await write(aspen, { ttlMs });
    await aspen.clock.advance(2_000);
    expect(await aspen.ttl("a")).toBe(ttlMs === Infinity ? Infinity : undefined);
  }
  for (const ttlMs of [0, -1, NaN, Date.now(), "500"]) {
    await expect(write(aspen, { ttlMs })).rejects.toMatchObject({ code: "invalid_request" });
  }
});

test("the error about one value of many names its key", async () => {
  await using aspen = await openMemory();
  await Promise.all([aspen.put("a", "1"), aspen.put("b", "{")]);
  await expect(aspen.json().scan()).rejects.toThrow('key "b"');
  await expect(aspen.transact((tx) => tx.json().scan())).rejects.toThrow('key "b"');
  await expect(aspen.json().getMany(["a", "b"])).rejects.toThrow('key "b"');
});

test("a counter expires as a whole, counted from the first call that changed it", async () => {
  await using aspen = await openMemory();
  const hits = aspen.counter("hits", { ttlMs: 59_999.5 });
  expect([await hits.add(-1, { min: 0 }), await hits.ttl()]).toEqual([undefined, undefined]);
  expect(await Promise.all([hits.add(), hits.add(), hits.add(2)])).toEqual([1, 2, 4]);
  await aspen.clock.advance(40_000);
  expect([await hits.add(), await hits.ttl()]).toEqual([5, 20_000]);
  await aspen.clock.advance(20_000);
  expect([await aspen.count(), await hits.add(), await hits.ttl()]).toEqual([0, 1, 60_000]);
});

test("a counter tells each client the end of the window in which it has counted", async () => {
  await using aspen = await openMemory();
  const [mine, theirs] = [aspen, await aspen.connect()].map((client) => client.counter("hits", { ttlMs: 60_000 }));
  await theirs.add();
  await aspen.clock.advance(40_000);
  const states = [3, 4].map((value) => ({ value, ttlMs: 20_000 }));
  expect(await Promise.all([mine.addWithTtl(2), mine.addWithTtl()])).toEqual(states);
  await aspen.clock.advance(19_999);
  expect(await mine.addWithTtl(0)).toEqual({ value: 4, ttlMs: 1 });
  await theirs.reset();
  expect(await theirs.addWithTtl(9)).toEqual({ value: 9, ttlMs: 60_000 });
  expect(await mine.addWithTtl()).toEqual({ value: 10, ttlMs: 60_000 });
  await aspen.clock.advance(60_000);
  expect([await aspen.count(), await mine.addWithTtl(-1)]).toEqual([0, { value: -1, ttlMs: 60_000 }]);
  expect(await aspen.counter("lasting").addWithTtl()).toEqual({ value: 1, ttlMs: Infinity });
  await expect(mine.addWithTtl(0.5)).rejects.toMatchObject({ code: "invalid_request" });
});

test("a counter without a lifetime gets the ttlMs of the next addition, even of a refused one", async () => {
  await using aspen = await openMemory();
  const [hits, quota] = ["hits", "quota"].map((name) => aspen.counter(name, { ttlMs: 60_000 }));
  await Promise.all([aspen.counter("hits").add(5), aspen.counter("quota").add(10)]);
  const [state] = await Promise.all([hits.addWithTtl(), ...Array.from({ length: 200 }, () => hits.add())]);
  expect([state, await hits.get()]).toEqual([{ value: 6, ttlMs: 60_000 }, 206]);
  expect(await quota.add(1, { max: 10 })).toBeUndefined();
  await aspen.clock.advance(40_000);
  await aspen.counter("hits", { ttlMs: 3_600_000 }).add();
  expect([await hits.ttl(), await quota.ttl()]).toEqual([20_000, 20_000]);
  await aspen.clock.advance(20_000);
  expect([await hits.add(), await quota.add(1, { max: 10 })]).toEqual([1, 1]);
});

test("an addition reports that it was applied if its counter then fails to get a lifetime", async () => {
  await using aspen = await openMemory();
  await aspen.counter("hits").add();
  const scan = vi.spyOn(aspen.store, "scan");
  scan.mockRejectedValueOnce(new AspenError("timeout", "late", { details: { outcome: "not_applied" } }));
  const hit = () => aspen.counter("hits", { ttlMs: 60_000 }).addWithTtl();
  await expect(hit()).rejects.toMatchObject({ code: "timeout", retryable: false, details: { outcome: "applied" } });
  await hit();
  scan.mockClear();
  expect([await hit(), scan.mock.calls.length]).toEqual([{ value: 4, ttlMs: 60_000 }, 0]);
});

test("a rate limit can be looked at and reset", async () => {
  await using aspen = await openMemory();
  const logins = aspen.rateLimit("logins", { limit: 2, perMs: 60_000 });
  expect([await logins.peek("ada"), await aspen.count()]).toEqual([{ ok: true, remaining: 2, retryAfterMs: 0 }, 0]);
  await Promise.all([logins.take("ada", 2), logins.take("adam", 2)]);
  expect(await logins.peek("ada")).toEqual({ ok: false, remaining: 0, retryAfterMs: 30_000 });
  await Promise.all([logins.reset("ada"), logins.reset("ada")]);
  expect([(await logins.take("ada", 2)).ok, (await logins.take("adam")).ok]).toEqual([true, false]);
});

test("the primitives of namespaces stay inside them, share one lease, and end with the client", async () => {
  await using admin = await openMemory();
  const client = await admin.connect({ ticket: await admin.issueTicket({ access: "write", keyPrefixes: ["team/"] }) });
  const holds = await Promise.all(["a", "b"].map((name) => client.namespace("team").namespace(name).lock("x")));
  expect(await admin.namespace("team/a").tryLock("x")).toBeUndefined();
  expect(new Set((await admin.scan()).map(({ leaseId }) => leaseId)).size).toBe(1);
  const queue = client.namespace("team/a").queue("q");
  await client.namespace("team/a").transact((tx) => tx.enqueue(queue, "job"));
  const worker = queue.work((job, { tx }) => tx.put("done", job));
  await queue.untilEmpty();
  await client.close();
  await worker.closed;
  expect(holds.map(({ signal }) => signal.aborted)).toEqual([true, true]);
  expect(await admin.scan()).toMatchObject([{ key: "team/a/done", value: "job" }]);
});

test.each([50_000, 2_000_000])(
  "another lifetime does not move a value of %i bytes through the client",
  async (size) => {
    await using aspen = await openMemory();
    const keys = aspen.namespace("one").namespace("two");
    await keys.put("a", "v".repeat(size));
    for (const ttlMs of [600_000, 60_000, Infinity]) {
      const calls = ["get", "getMulti", "write"].map((name) => vi.spyOn(aspen.store, name).mockClear());
      expect(await Promise.all([1, 2, 3, 4, 5].map(() => keys.touch("a", { ttlMs })))).not.toContain(false);
      const requests = calls.flatMap(({ mock }) => mock.calls.map(([request]) => request));
      expect(requests.filter(({ success }) => success?.[0].kind !== "touch")).toEqual([]);
      expect((await keys.ttl("a")) / 60_000).toBeCloseTo(ttlMs / 60_000, 0);
      expect(await keys.get("a")).toHaveLength(size);
      expect(calls[0]).toHaveBeenCalled();
    }
  },
);

test("the iterator of a rejected watch rejects in next, and ends in return", async () => {
  await using aspen = await openMemory();
  const iterator = aspen.watch("a", { unknown: 1 })[Symbol.asyncIterator]();
  await expect(iterator.next()).rejects.toMatchObject({ code: "invalid_request" });
  expect(await iterator.return()).toEqual({ done: true, value: undefined });
});
