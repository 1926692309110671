import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import { MemoryHost, storeWith, textBytes } from "../../../../test/memory-host.ts";

/** Revisions 1 to 5: two values, a deletion, another key, and a new value. */
async function hostWithHistory(firstRevision = 1) {
  const store = createMemoryKeyValueStore({ clock: createSystemClock() });
  await store.write({ kind: "set", key: "a", value: textBytes("one") });
  await store.write({ kind: "set", key: "a", value: textBytes("two") });
  await store.write({ kind: "delete", key: "a" });
  await store.write({ kind: "set", key: "b", value: textBytes("") });
  await store.write({ kind: "set", key: "a", value: textBytes("three") });
  return new MemoryHost({
    store: storeWith(store, {
      watch: (request, options) => {
        if ((request.fromRevision ?? 1) >= firstRevision) return store.watch(request, options);
        return Promise.reject(new AspenError("compacted", "too old", { details: { firstRevision } }));
      },
    }),
  });
}

test("kv history lists the changes of a key", async () => {
  const run = await (await hostWithHistory()).run("kv", "history", "a", "-o", "raw");
  expect(run).toEqual(expect.objectContaining({ exitCode: 0, errors: "", output: "1\tone\n2\ttwo\n3\t\n5\tthree\n" }));
});

test("kv history says where it begins, and has the value before it", async () => {
  const run = await (await hostWithHistory(3)).run("kv", "history", "a", "-o", "raw");
  expect(run.output).toBe("2\ttwo\n3\t\n5\tthree\n");
  expect(run.errors).toBe("changes before revision 3 are no longer kept\n");
});

test("kv history of a key without changes", async () => {
  const host = await hostWithHistory(5);
  expect(await host.run("kv", "history", "missing")).toMatchObject({ exitCode: 3 });
  expect((await host.run("kv", "history", "b", "-o", "raw")).output).toBe("4\t\n");
});

test.each([
  [1, "one"],
  [2, "two"],
  [3, undefined],
  [4, undefined],
  [5, "three"],
  [6, undefined],
])("kv get at revision %d", async (revision, value) => {
  const run = await (await hostWithHistory()).run("kv", "get", "a", "-o", "raw", "--revision", String(revision));
  expect(run.exitCode).toBe(value === undefined ? 3 : 0);
  expect(run.output).toBe(value ?? "");
});

test("kv get of a revision finds a key that has expired since, and is not deleted yet", async () => {
  const store = createMemoryKeyValueStore();
  await store.write({ kind: "set", key: "a", value: textBytes("one"), ttlMs: 1_000 });
  // The store has no clock and deletes nothing. These reads skip the key as those of a node do after its deadline.
  const afterDeadline = storeWith(store, {
    get: async (request) => ({ ...(await store.get(request)), entry: undefined }),
    scan: async (request) => ({ ...(await store.scan(request)), ...(request.logTimeMs < 1_000 || { entries: [] }) }),
  });
  const host = new MemoryHost({ store: afterDeadline });
  expect(await host.run("get", "a", "--rev", "1", "-o", "raw")).toMatchObject({ exitCode: 0, output: "one" });
});

test("kv get of a revision that is no longer kept names the oldest one", async () => {
  const host = await hostWithHistory(3);
  expect((await host.run("get", "a", "--rev", "2", "-o", "raw")).output).toBe("two");
  const run = await host.run("get", "a", "--rev", "1");
  expect(run).toMatchObject({ exitCode: 1, output: "" });
  expect(run.errors).toContain("the oldest that can be read is 2");
});
