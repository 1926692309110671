import type { KeyValueStore } from "@aspenjs/kv";
import { AspenError, AssertionFailure } from "@aspenjs/runtime";
import { describe, expect, expectTypeOf, test, vi } from "vitest";
import { collected } from "../../test/collected.ts";
import { bytes as toBytes, everything, set } from "../../test/store-requests.ts";
import { treeSchema, type Tree } from "../../test/tree-schema.ts";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { json } from "../codecs/json-codec.ts";
import { text } from "../codecs/text-codec.ts";
import type { TypedEntry } from "./typed-requests.ts";
import type { TypedStore } from "./typed-store.ts";
import { createNamespace, withCodec } from "./view.ts";

const ASPEN: Tree = { name: "aspen", heightM: 25 };
const BIRCH: Tree = { name: "birch", heightM: 20 };

function forest(store: KeyValueStore = createMemoryKeyValueStore()): TypedStore<Tree> {
  return withCodec(store, json(treeSchema));
}

test("every read returns the values that were written", async () => {
  const trees = forest();
  expect(await trees.put({ key: "a", value: ASPEN })).toEqual({ kind: "set", revision: 1 });
  expect(await trees.putMulti([{ key: "b", value: BIRCH }])).toEqual({ kind: "setMulti", revision: 2 });
  const [a, b] = [
    { key: "a", value: ASPEN, createRevision: 1, modRevision: 1, version: 1 },
    { key: "b", value: BIRCH, createRevision: 2, modRevision: 2, version: 1 },
  ];
  const label = { consistency: "linearizable", appliedIndex: 2, revision: 2, logTimeMs: 0, lagMs: 0 };
  expect(await trees.get({ key: "a" })).toEqual({ ...label, entry: a });
  expect(await trees.get({ key: "c" })).toEqual({ ...label, entry: undefined });
  expect(await trees.getMulti({ keys: ["b", "c", "a"] })).toEqual({ ...label, entries: [b, undefined, a] });
  const page = await trees.scan({ range: everything, limit: 1 });
  expect(page).toEqual({ ...label, entries: [a], count: 1, isTruncated: true, continuation: page.continuation });
  expect(await collected(trees.scanAll({ range: everything, pageEntries: 1, reverse: true }))).toEqual([b, a]);
});

test("previous entries have typed values", async () => {
  const trees = forest();
  expect(await trees.put({ key: "a", value: ASPEN, returnPrevious: true })).toEqual({ kind: "set", revision: 1 });
  const changed = await trees.put({ key: "a", value: BIRCH, returnPrevious: true });
  expect(changed.previous).toMatchObject({ value: ASPEN });
  const deleted = await trees.delete({ key: "a", returnPrevious: true });
  expect(deleted).toMatchObject({ deletedCount: 1, previous: [{ key: "a", value: BIRCH }] });
  expect(await trees.delete({ key: "a" })).toEqual({ kind: "delete", revision: 3, deletedCount: 0 });
});

test("a put binds the key to a lease", async () => {
  const trees = forest();
  const { leaseId } = await trees.store.write({ kind: "leaseGrant", ttlMs: 1_000 });
  await trees.put({ key: "a", value: ASPEN, leaseId });
  expect((await trees.get({ key: "a" })).entry?.leaseId).toBe(leaseId);
});

test("values are compared in their encoded form", async () => {
  const trees = forest();
  const swap = { key: "a", value: ASPEN } as const;
  expect(await trees.compareAndSwap({ ...swap, expected: { kind: "absent" } })).toMatchObject({ outcome: "ok" });
  const sameTree = { heightM: 25, name: "aspen" };
  const expected = { kind: "value", value: sameTree } as const;
  const { outcome, revision } = await trees.compareAndSwap({ key: "a", value: BIRCH, expected });
  expect([outcome, revision]).toEqual(["ok", 2]);
  const conflict = await trees.compareAndSwap({ ...swap, expected: { kind: "modRevision", modRevision: 1 } });
  expect(conflict).toMatchObject({ outcome: "conflict", actual: { value: BIRCH } });
  expect(await trees.compareAndDelete({ key: "a", expected })).toMatchObject({
    outcome: "conflict",
    actual: { value: BIRCH },
  });
  expect(await trees.compareAndDelete({ key: "b", expected })).toMatchObject({
    outcome: "conflict",
    actual: undefined,
  });
  expect(await trees.compareAndDelete({ key: "a", expected: { kind: "value", value: BIRCH } })).toMatchObject({
    outcome: "ok",
  });
});

describe("AV1 a value that the codec rejects", () => {
  test("is not written, and the error names the key", async () => {
    const trees = forest();
    const bad = { name: "aspen" } as unknown as Tree;
    const refusal = { code: "invalid_request", details: { key: "a", issueCount: 1, issues: "heightM: no height" } };
    for (const call of [
      () => trees.put({ key: "a", value: bad }),
      () =>
        trees.putMulti([
          { key: "b", value: BIRCH },
          { key: "a", value: bad },
        ]),
      () => trees.compareAndSwap({ key: "a", value: bad, expected: { kind: "absent" } }),
      () => trees.compareAndSwap({ key: "a", value: ASPEN, expected: { kind: "value", value: bad } }),
      () => trees.compareAndDelete({ key: "a", expected: { kind: "value", value: bad } }),
    ]) {
      await expect(call()).rejects.toMatchObject(refusal);
    }
    expect((await trees.get({ key: "a" })).revision).toBe(0);
  });
});

describe("AV2 an unreadable value", () => {
  test("fails every read of it, with its key and the schema's issues", async () => {
    const trees = forest();
    await trees.put({ key: "a", value: ASPEN });
    await trees.store.write(set("b", '{"name":"birch"}'));
    const refusal = { code: "unsupported", details: { key: "b", issueCount: 1, issues: "heightM: no height" } };
    for (const call of [
      () => trees.get({ key: "b" }),
      () => trees.getMulti({ keys: ["a", "b"] }),
      () => trees.scan({ range: everything }),
      () => collected(trees.scanAll({ range: everything })),
      () => trees.compareAndSwap({ key: "b", value: BIRCH, expected: { kind: "absent" } }),
    ]) {
      await expect(call()).rejects.toMatchObject({ ...refusal, retryable: false, cause: { code: "unsupported" } });
    }
    expect((await trees.get({ key: "a" })).entry?.value).toEqual(ASPEN);
  });

  test("AV3 fails a write that returns it, and the error says whether the write was applied", async () => {
    const trees = forest();
    await trees.store.write(set("a", "no JSON"));
    const swap = trees.compareAndSwap({ key: "a", value: BIRCH, expected: { kind: "absent" } });
    await expect(swap).rejects.toMatchObject({ code: "unsupported", details: { key: "a", outcome: "not_applied" } });
    const put = trees.put({ key: "a", value: BIRCH, returnPrevious: true });
    await expect(put).rejects.toMatchObject({ code: "unsupported", details: { outcome: "applied", revision: 2 } });
    expect((await trees.get({ key: "a" })).entry?.value).toEqual(BIRCH);
    await trees.store.write(set("a", "no JSON"));
    const deletion = trees.delete({ key: "a", returnPrevious: true });
    await expect(deletion).rejects.toMatchObject({ details: { outcome: "applied", revision: 4 } });
  });

  test("is reported with the codec's error as the cause, but a failed assertion is rethrown", async () => {
    const store = createMemoryKeyValueStore();
    const cause = new RangeError("too short");
    const failing = (error: Error) => {
      const fail = (): never => {
        throw error;
      };
      return withCodec(store, { encode: fail, decode: fail });
    };
    await store.write(set("a"));
    const read = failing(cause).get({ key: "a" });
    await expect(read).rejects.toMatchObject({ code: "unsupported", details: { key: "a" }, cause });
    const write = failing(cause).put({ key: "a", value: undefined as never });
    await expect(write).rejects.toMatchObject({ code: "invalid_request", details: { key: "a" }, cause });
    const bug = new AssertionFailure("a bug");
    await expect(failing(bug).get({ key: "a" })).rejects.toBe(bug);
  });

  test("is not produced by keysOnly, which a typed scan rejects", async () => {
    const trees = forest();
    const request = { range: everything, keysOnly: true };
    await expect(trees.scan(request)).rejects.toMatchObject({ code: "invalid_request" });
    await expect(collected(trees.scanAll(request))).rejects.toMatchObject({ code: "invalid_request" });
  });
});

test("errors of the store and call options are passed on unchanged", async () => {
  const trees = forest();
  await expect(trees.get({ key: "" })).rejects.toMatchObject({ code: "invalid_request", details: {} });
  const options = { signal: AbortSignal.abort() };
  for (const call of [
    () => trees.get({ key: "a" }, options),
    () => trees.getMulti({ keys: ["a"] }, options),
    () => trees.scan({ range: everything }, options),
    () => collected(trees.scanAll({ range: everything }, options)),
    () => trees.put({ key: "a", value: ASPEN }, options),
    () => trees.putMulti([{ key: "a", value: ASPEN }], options),
    () => trees.delete({ key: "a" }, options),
    () => trees.compareAndSwap({ key: "a", value: ASPEN, expected: { kind: "absent" } }, options),
    () => trees.compareAndDelete({ key: "a", expected: { kind: "absent" } }, options),
    () => trees.watch({ filter: everything }, options),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: "timeout" });
  }
});

test("a namespace can have a codec", async () => {
  const store = createMemoryKeyValueStore();
  await forest(createNamespace(store, "forest")).put({ key: "a", value: ASPEN });
  expect((await store.get({ key: "forest/a" })).entry?.value).toEqual(toBytes('{"heightM":25,"name":"aspen"}'));
});

test("types follow the codec", async () => {
  const trees = forest();
  const { entry } = await trees.get({ key: "a" });
  expectTypeOf(entry).toEqualTypeOf<TypedEntry<Tree> | undefined>();
  expectTypeOf<TypedEntry<Tree>["value"]>().toEqualTypeOf<Tree>();
  expectTypeOf<TypedEntry<Tree>["modRevision"]>().toEqualTypeOf<number>();
  expectTypeOf((await trees.scan({ range: everything })).entries).toEqualTypeOf<readonly TypedEntry<Tree>[]>();
  expectTypeOf((await trees.getMulti({ keys: ["a"] })).entries[0]).toEqualTypeOf<TypedEntry<Tree> | undefined>();
  expectTypeOf(trees.put).parameter(0).toHaveProperty("value").toEqualTypeOf<Tree>();
  const swap = await trees.compareAndSwap({ key: "b", value: BIRCH, expected: { kind: "absent" } });
  if (swap.outcome === "conflict") expectTypeOf(swap.actual).toEqualTypeOf<TypedEntry<Tree> | undefined>();
  expectTypeOf(withCodec(trees.store, text())).toEqualTypeOf<TypedStore<string>>();
  // @ts-expect-error: a string is not a tree
  await expect(trees.put({ key: "a", value: "aspen" })).rejects.toBeInstanceOf(AspenError);
  // @ts-expect-error: a typed scan needs values
  const keysAlone = trees.scan({ range: everything, keysOnly: true });
  await expect(keysAlone).rejects.toBeInstanceOf(AspenError);
});

describe("a watch", () => {
  test("reports typed values and typed previous entries", async () => {
    const trees = forest();
    await using watch = await trees.watch({ filter: everything, withPrevious: true });
    await trees.put({ key: "a", value: ASPEN });
    await trees.put({ key: "a", value: BIRCH });
    await trees.delete({ key: "a" });
    const batches = watch[Symbol.asyncIterator]();
    const reported = [await batches.next(), await batches.next(), await batches.next()].map(({ value }) => value);
    expect(watch.fromRevision).toBe(1);
    const created = { key: "a", createRevision: 1 };
    expect(reported).toEqual([
      { revision: 1, changes: [{ kind: "put", entry: { ...created, value: ASPEN, modRevision: 1, version: 1 } }] },
      {
        revision: 2,
        changes: [
          {
            kind: "put",
            entry: { ...created, value: BIRCH, modRevision: 2, version: 2 },
            previous: { ...created, value: ASPEN, modRevision: 1, version: 1 },
          },
        ],
      },
      {
        revision: 3,
        changes: [{ kind: "delete", key: "a", previous: { ...created, value: BIRCH, modRevision: 2, version: 2 } }],
      },
    ]);
    await watch.close();
    expect(await batches.next()).toEqual({ done: true, value: undefined });
  });

  test("AV4 ends at a revision with an unreadable value, and the error names the revision", async () => {
    const trees = forest();
    for (const withPrevious of [false, true]) {
      const key = `key ${withPrevious}`;
      await trees.store.write(set(key, "no tree"));
      const watch = await trees.watch({ filter: { kind: "key", key }, withPrevious });
      if (withPrevious) await trees.put({ key, value: ASPEN });
      else await trees.store.write(set(key, "no tree either"));
      const { revision } = await trees.put({ key, value: BIRCH });
      const batches = watch[Symbol.asyncIterator]();
      const details = { key, revision: revision - 1 };
      await expect(batches.next()).rejects.toMatchObject({ code: "unsupported", details });
      expect(await batches.next()).toEqual({ done: true, value: undefined });
      await using after = await trees.watch({ filter: { kind: "key", key }, fromRevision: revision });
      for await (const batch of after) {
        expect(batch).toMatchObject({ revision, changes: [{ entry: { value: BIRCH } }] });
        break;
      }
    }
  });
});

test("AV6: a default consistency holds for the reads that have that option, and for no others", async () => {
  const store = createMemoryKeyValueStore();
  const spies = ["get", "getMulti", "scan"].map((name) => vi.spyOn(store, name));
  const plain = withCodec(createNamespace(store, "cache"), text());
  const view = plain.withConsistency("stale");
  const askedBy = async (call: () => Promise<unknown>) => {
    for (const spy of spies) spy.mockClear();
    await call();
    return [...new Set(spies.flatMap((spy) => spy.mock.calls.map(([read]) => read.consistency ?? "linearizable")))];
  };
  for (const call of [
    (read) => view.get("a", read),
    (read) => view.getMany(["a", "b", "c", "d"], read),
    (read) => view.get({ key: "a", ...read }),
    (read) => view.getMulti({ keys: ["a"], ...read }),
    (read) => view.scan({ range: everything, ...read }),
    (read) => collected(view.scanAll({ range: everything, ...read })),
  ]) {
    expect(await askedBy(call), String(call)).toEqual(["stale"]);
    expect(await askedBy(() => call({ consistency: "linearizable" })), String(call)).toEqual(["linearizable"]);
  }
  for (const call of [
    () => view.update("a", () => "1"),
    () => view.touch("a", { ttlMs: 60_000 }),
    () => view.ttl("a"),
    () => view.has("a"),
    () => view.count(),
    () => view.scan(),
    () => view.store.get({ key: "a" }),
    () => plain.get("a"),
  ]) {
    expect(await askedBy(call), String(call)).toEqual(["linearizable"]);
  }
  expect(() => plain.withConsistency("eventual")).toThrow(expect.objectContaining({ code: "invalid_request" }));
});
