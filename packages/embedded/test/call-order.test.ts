import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { openMemory, type AspenClient } from "../src/index.ts";
import { checkRandomCalls } from "./random-calls.ts";

const bytes = (byteLength: number) => new Uint8Array(byteLength).fill(120);
const set = (byteLength: number) => ({ kind: "set", key: "a/1", value: bytes(byteLength) }) as const;
const TRANSACTION = { kind: "transaction", compares: [], failure: [] } as const;

const EARLIER: Record<string, (aspen: AspenClient) => Promise<unknown>> = {
  "100 KB": ({ store }) => store.write(set(100_000)),
  "a large value": ({ store }) => store.write(set(1_100_000)),
  "a stream": ({ store }) => store.putStream({ key: "a/1", source: [bytes(10)] }),
  "a transaction": ({ store }) => store.write({ ...TRANSACTION, success: [set(100_000)] }),
};

test.each(Object.entries(EARLIER))("no deletion overtakes %s", async (_name, write) => {
  await using aspen = await openMemory();
  for (const remove of [
    () => aspen.namespace("a").delete("1"),
    () => aspen.deletePrefix("a/"),
    () => aspen.store.write({ kind: "deleteRange", range: { kind: "range", start: "a", end: "b" } }),
    () => aspen.store.write({ ...TRANSACTION, success: [{ kind: "move", from: "a/", limit: 1, keysOnly: true }] }),
  ]) {
    await Promise.all([write(aspen), remove()]);
    expect(await aspen.count("a/")).toBe(0);
  }
  await Promise.all([write(aspen), aspen.deletePrefix("a/"), aspen.put("a/2", "stays")]);
  expect(await aspen.scan("a/")).toMatchObject([{ key: "a/2" }]);
});

test("writes to one key go on when their results fill the session", async () => {
  await using aspen = await openMemory();
  const writes = Array.from({ length: 200 }, () => aspen.store.write({ ...set(60_000), returnPrevious: true }));
  const revisions = (await Promise.all(writes)).map(({ revision }) => revision);
  expect(revisions).toEqual(revisions.toSorted((left, right) => left - right));
});

test("tags, documents and counters keep the order too", async () => {
  await using aspen = await openMemory();
  const { blobs, documents } = aspen;
  const [{ hash }] = await Promise.all([blobs.add(bytes(10), { tag: "a" }), blobs.tags.delete("a")]);
  await Promise.all([blobs.tags.set("b", hash), blobs.tags.delete("b")]);
  expect((await blobs.tags.list()).items).toEqual([]);

  await documents.create("notes");
  await Promise.all([documents.open("notes").put("a", bytes(500_000)), documents.open("notes").delete("a")]);
  expect((await documents.open("notes").get("a"))?.key).toBeUndefined();
  const notes = documents.open("notes");
  await Promise.all(Array.from({ length: 3_000 }, (_, index) => notes.put("b", bytes(index + 1))));
  expect(await notes.get("b")).toMatchObject({ value: { byteLength: 3_000 } });

  const counter = aspen.counter("visits");
  await Promise.all([counter.add(5), counter.reset(), counter.add(1), counter.reset(), counter.add(2)]);
  expect(await counter.get()).toBe(2);
});

test("CO4: random calls that are not awaited give the same results as sequential calls", async () => {
  await searchSeeds(async (seed) => {
    await using aspen = await openMemory();
    await checkRandomCalls(aspen, seed, { callCount: 1_500 });
  });
});

const times = (count, call) => Array.from({ length: count }, (_, index) => call(index));
const logIndexOf = async ({ store }) => (await store.get({ key: "any" })).appliedIndex;

test("CO4: reads of tags and documents keep their places", async () => {
  await using aspen = await openMemory();
  const notes = await aspen.documents.ensure("notes");
  const buffer = new Uint8Array(1);
  const rounds = times(3, (index) => Promise.all([notes.put("a", buffer.fill(index)), notes.get("a")]));
  expect((await Promise.all(rounds)).map(([, { value }]) => value[0])).toEqual([0, 1, 2]);
  const [{ hash }, tag] = await Promise.all([aspen.blobs.add(bytes(10), { tag: "a" }), aspen.blobs.tags.get("a")]);
  expect(tag.hash).toBe(hash);
});

test.each([
  ["get", (aspen, index) => [aspen.put("hot", String(index)), ...times(20, () => aspen.get("hot"))]],
  ["has and count", (aspen) => [aspen.put("hot", ""), aspen.has("hot"), aspen.count("h")]],
  ["a counter's get", (aspen) => [aspen.counter("hot").add(), aspen.counter("hot").get()]],
])("CO5: writes with %s between them share a few log entries", async (_name, calls) => {
  await using aspen = await openMemory();
  await aspen.put("opens", "the session");
  const before = await logIndexOf(aspen);
  await Promise.all(times(40, (index) => calls(aspen, index)).flat());
  expect((await logIndexOf(aspen)) - before).toBeLessThan(6);
});

test("CO5: a single read that no write follows stays out of the log", async () => {
  await using aspen = await openMemory();
  await aspen.put("opens", "the session");
  const before = await logIndexOf(aspen);
  await aspen.counter("hits").add();
  await aspen.counter("hits").get();
  await using records = await aspen.log.subscribe({ fromIndex: before + 2 });
  await Promise.all([aspen.put("a", "1"), aspen.get("a")]);
  const { value } = await records[Symbol.asyncIterator]().next();
  expect([value.records.length, await logIndexOf(aspen)]).toEqual([1, before + 2]);
});

test("CO5: reads that share a transaction get their own bytes, and a read with a label has the exact one", async () => {
  await using aspen = await openMemory();
  const get = () => aspen.bytes().get("a");
  const [, first, second] = await Promise.all([aspen.put("a", "1"), get(), get(), aspen.put("a", "2")]);
  first.fill(0);
  expect(second).toEqual(Uint8Array.of(49));
  const before = await logIndexOf(aspen);
  const [{ revision }, read] = await Promise.all([
    aspen.put("a", "3"),
    aspen.store.get({ key: "a" }),
    aspen.put("a", "4"),
  ]);
  expect(read).toMatchObject({ revision, appliedIndex: before + 1 });
});

test("CO5: a read between two rejected writes is answered", async () => {
  await using aspen = await openMemory();
  await aspen.put("a", "old");
  const reader = await aspen.connect({ ticket: await aspen.issueTicket({ access: "read" }) });
  const hits = reader.counter("hits");
  const calls = [reader.put("a", "1"), reader.get("a"), reader.put("a", "2"), hits.add(), hits.get()];
  const results = await Promise.all(calls.map((call) => call.catch(({ code }) => code)));
  expect(results).toEqual(["forbidden", "old", "forbidden", "forbidden", 0]);
});

test("CO6: calls that read many pages keep their order, even when later calls have taken every slot", async () => {
  await using aspen = await openMemory();
  const keys = times(11_000, (index) => `big/${10_000 + index}`);
  const last = keys.at(-1);
  const filling = times(11, (part) =>
    aspen.text().putMulti(keys.slice(1_000 * part, 1_000 * (part + 1)).map((key) => ({ key, value: "old" }))),
  );
  const [scanned, many, , deletedCount] = await Promise.all([
    aspen.scan("big/"),
    aspen.getMany(keys),
    aspen.put(last, "new"),
    aspen.deletePrefix("big/"),
    ...times(1_100, () => aspen.put(last, "stays")),
    ...filling,
  ]);
  expect([scanned.length, scanned.at(-1).value, many.at(-1), deletedCount]).toEqual([11_000, "old", "old", 11_000]);
  expect(await aspen.scan("big/")).toMatchObject([{ key: last, value: "stays" }]);
});

test("CO6: calls behind a deletion in chunks wait for the chunk with their key, and no later chunk undoes them", async () => {
  await using aspen = await openMemory();
  const cache = aspen.namespace("cache");
  const keys = times(12_000, (index) => `page/${10_000 + index}`);
  for (let start = 0; start < keys.length; start += 1_000) {
    await cache.text().putMulti(keys.slice(start, start + 1_000).map((key) => ({ key, value: "old" })));
  }
  const ended = [];
  const deleting = cache.deletePrefix("page/").finally(() => ended.push("deletion"));
  // These keys lie on both sides of the borders between steps.
  const used = [0, 1_999, 2_000, 3_999, 4_000, 11_999].map((index) => keys[index]);
  const calls = used.map((key) =>
    Promise.all([cache.get(key), cache.put(key, "new"), cache.get(key)]).finally(() => ended.push(key)),
  );
  const counting = cache.count("page/");
  for (const [before, , after] of await Promise.all(calls)) expect([before, after]).toEqual([undefined, "new"]);
  expect([await deleting, await counting]).toEqual([12_000, used.length]);
  expect(new Set(ended.slice(0, ended.indexOf("deletion")))).toEqual(new Set(used.slice(0, -1)));
});

test("CO7: reads pass an upload from a stream, and calls behind it keep their deadlines and signals", async () => {
  await using aspen = await openMemory();
  const rest = Promise.withResolvers();
  async function* source() {
    yield await rest.promise;
  }
  const writes = [aspen.put("a", "old"), aspen.store.putStream({ key: "a", source: source() })];
  expect(await Promise.all([aspen.get("a"), aspen.ttl("a"), aspen.count("a")])).toEqual(["old", Infinity, 1]);
  writes.push(aspen.put("a", "last"));
  const patient = aspen.get("a");
  for (const call of ["get", "has", "ttl", "touch", "scan", "count", "deletePrefix"]) {
    const details = { deadlineMs: 20, outcome: "not_applied" };
    await expect(aspen[call]("a", { deadlineMs: 20 })).rejects.toMatchObject({ code: "timeout", details });
    await expect(aspen[call]("a", { signal: AbortSignal.timeout(1) })).rejects.toMatchObject({
      details: { outcome: "not_applied" },
    });
  }
  rest.resolve(bytes(1));
  await Promise.all(writes);
  expect([await patient, await aspen.get("a")]).toEqual(["last", "last"]);
});

test("CWB6: concurrent deletes with large results are hardly repeated", async () => {
  await using aspen = await openMemory();
  const keys = times(600, (index) => `k${index}`);
  await Promise.all(keys.map((key) => aspen.bytes().put(key, bytes(50_000))));
  const before = await logIndexOf(aspen);
  const results = await Promise.all(
    keys.map((key) => aspen.store.write({ kind: "delete", key, returnPrevious: true })),
  );
  expect(results.map(({ previous }) => previous[0].key)).toEqual(keys);
  expect((await logIndexOf(aspen)) - before).toBeLessThan(30);
});
