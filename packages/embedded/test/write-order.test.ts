import { expect, test } from "vitest";
import { openMemory, type AspenClient } from "../src/index.ts";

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
