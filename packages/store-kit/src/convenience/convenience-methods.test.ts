import type { KeyValueStore } from "@aspenjs/kv";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { collected } from "../../test/collected.ts";
import { storeWithWrite } from "../../test/store-with-write.ts";
import { treeSchema } from "../../test/tree-schema.ts";
import { createNamespace } from "../views/view.ts";
import { deleteInSteps } from "./delete-prefix.ts";

const space = (store = createMemoryKeyValueStore()) => createNamespace(store, "app");

test("values that look like nothing are values", async () => {
  const values = space().json();
  for (const value of ["", 0, false, null]) {
    await values.put("k", value);
    expect(await values.get("k")).toBe(value);
    expect(await values.compareAndSwap("k", undefined, 1)).toBe(false);
    expect(await values.compareAndSwap("k", value, 1)).toBe(true);
  }
  expect([await values.delete("k"), await values.delete("k"), await values.get("k")]).toEqual([true, false, undefined]);
});

test("a namespace has text in its convenience methods, bytes in its requests, and views of other types", async () => {
  const texts = space();
  await texts.put("k", '{ "name": "aspen", "heightM": 25 }');
  expect((await texts.get({ key: "k" })).entry?.value).toEqual(await texts.bytes().get("k"));
  expect(await texts.json(treeSchema).get("k")).toEqual({ name: "aspen", heightM: 25 });
  await expect(texts.json(treeSchema).put("k", 1 as never)).rejects.toMatchObject({ code: "invalid_request" });
});

test("ttl tells the time that a key has left, and count the keys of a prefix", async () => {
  const clock = createVirtualClock();
  const texts = space(createMemoryKeyValueStore({ clock }));
  await texts.put("a/1", "", { ttlMs: 1_000 });
  await texts.put("b/1", "");
  await clock.advance(400);
  expect(await Promise.all(["a/1", "b/1", "c/1"].map((key) => texts.ttl(key)))).toEqual([600, Infinity, undefined]);
  expect([await texts.count("a/"), await texts.count()]).toEqual([1, 2]);
});

test("the loop of a watch ends without an error when its signal aborts", async () => {
  const controller = new AbortController();
  const changes = collected(await space().watch("", { signal: controller.signal }));
  controller.abort();
  expect(await changes).toEqual([]);
});

test("a swap finds a value that another application has written with other spaces", async () => {
  const texts = space();
  await texts.put("k", '{ "b": 1, "a": 2 }');
  expect(await texts.json().compareAndSwap("k", { a: 2, b: 2 }, 0)).toBe(false);
  expect(await texts.json().compareAndSwap("k", { a: 2, b: 1 }, 0)).toBe(true);
  await texts.put("k", "not JSON");
  expect(await texts.json().compareAndSwap("k", 0, 1)).toBe(false);
});

test("every way to name a lifetime takes effect, and an expired lock can be taken again", async () => {
  const clock = createVirtualClock();
  const texts = space(createMemoryKeyValueStore({ clock }));
  const { leaseId } = await texts.write({ kind: "leaseGrant", ttlMs: 1_000 });
  for (const [position, lifetime] of [
    { ttlMs: 1_000 },
    { lease: { id: leaseId } },
    { lease: leaseId },
    { leaseId },
  ].entries()) {
    await texts.put(`put ${position}`, "", lifetime);
    await texts.put(`put ${position}`, "again", { keepLifetime: true });
    await texts.compareAndSwap(`lock ${position}`, undefined, "", lifetime);
  }
  expect(await texts.scan()).toHaveLength(8);
  await clock.advance(1_000);
  expect(await texts.scan()).toEqual([]);
  expect(await texts.compareAndSwap("lock 0", undefined, "", { ttlMs: 1_000 })).toBe(true);
});

test("an entry that is spread into a swap keeps its time to live", async () => {
  const clock = createVirtualClock();
  const texts = space(createMemoryKeyValueStore({ clock })).text();
  await texts.put("k", "old", { ttlMs: 1_000 });
  const [entry] = await texts.scan();
  await texts.compareAndSwap({ ...entry, key: "k", value: "new", expected: { kind: "value", value: "old" } });
  expect(await texts.get("k")).toBe("new");
  await clock.advance(1_000);
  expect(await texts.get("k")).toBeUndefined();
});

test("a scan can be awaited or iterated", async () => {
  const texts = space();
  for (const key of ["a1", "a2", "a3", "b"]) await texts.put(key, key);
  expect((await collected(texts.scan("a"))).map(({ value }) => value)).toEqual(["a1", "a2", "a3"]);
  expect((await texts.scan("a", { limit: 2, reverse: true })).map(({ key }) => key)).toEqual(["a3", "a2"]);
  expect(await texts.scan("a", { limit: 0 })).toEqual([]);
});

test("a watch reports single changes, and leaving its loop closes it", async () => {
  const numbers = space().json<number>();
  const watch = numbers.watch("a");
  await watch;
  await numbers.putMulti(["a1", "a2", "b"].map((key) => ({ key, value: 1 })));
  await numbers.delete("a1");
  const changes = [];
  for await (const change of watch) if (changes.push(change) === 3) break;
  expect(changes).toEqual([
    { kind: "put", key: "a1", value: 1, revision: 1 },
    { kind: "put", key: "a2", value: 1, revision: 1 },
    { kind: "delete", key: "a1", revision: 2 },
  ]);
  expect(await collected(await watch)).toEqual([]);
});

describe("deletePrefix", () => {
  async function fill(store: KeyValueStore, prefix: string, thousands: number): Promise<void> {
    for (let batch = 0; batch < thousands; batch += 1) {
      const keys = Array.from({ length: 1_000 }, (_, position) => prefix + (100_000 + batch * 1_000 + position));
      await store.write({ kind: "setMulti", pairs: keys.map((key) => ({ key, value: new Uint8Array() })) });
    }
  }

  test("AD1: a small prefix takes one revision, and the empty one has to be meant", async () => {
    const store = createMemoryKeyValueStore();
    await fill(store, "app/k", 1);
    await createNamespace(store, "apple").put("k", "");
    await expect(space(store).deletePrefix("")).rejects.toMatchObject({ code: "invalid_request" });
    expect(await space(store).deletePrefix("", { all: true })).toBe(1_000);
    expect(await store.scan({ range: { kind: "prefix", prefix: "" } })).toMatchObject({ count: 1, revision: 3 });
  });

  test("AD2, AD3: a large prefix is deleted while a writer adds more than each step deletes", async () => {
    const store = createMemoryKeyValueStore();
    await fill(store, "app/k/m", 11);
    await space(store).put("k0", "outside");
    let stepCount = 0;
    const busy = storeWithWrite(store, async (_command, write) => {
      const result = await write();
      await fill(store, `app/k/z${(stepCount += 1)}`, stepCount < 12 ? 2 : 0);
      return result;
    });
    expect(await space(busy).deletePrefix("k/")).toBe(11_000);
    expect([stepCount, await space(store).scan("k/m"), await space(store).get("k0")]).toEqual([11, [], "outside"]);
  });

  test("a step that writers have made too large is split", async () => {
    const store = createMemoryKeyValueStore();
    for (const key of ["a", "c"]) await space(store).put(key, "");
    let isFirst = true;
    const busy = storeWithWrite(store, async (_command, write) => {
      if (isFirst) await fill(store, "app/b", 10);
      isFirst = false;
      return write();
    });
    await collected(deleteInSteps(busy, { kind: "prefix", prefix: "app/" }, 5_000));
    expect(await space(store).scan()).toEqual([]);
  });

  test("an error says how many keys are gone", async () => {
    const store = createMemoryKeyValueStore();
    await fill(store, "app/k", 11);
    let writeCount = 0;
    const failing = storeWithWrite(store, (_command, write) =>
      (writeCount += 1) < 3 ? write() : Promise.reject(new AspenError("unavailable", "no leader")),
    );
    const refusal = { code: "unavailable", details: { deletedCount: 1_000 } };
    await expect(space(failing).deletePrefix("k")).rejects.toMatchObject(refusal);
  });
});
