import { viewKey, viewPrefix } from "@aspenjs/docs-crdt";
import { openDocument as inPage } from "@aspenjs/docs-crdt/indexeddb";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { replicate as direct } from "@aspenjs/replicate";
import { expect, test } from "vitest";
import { connect, coordinate, open, openMemory, replicate, syncDocument } from "../src/index.ts";

type Methods = Record<string, (...given: unknown[]) => unknown>;

/** They take no arguments, or are not public. */
const UNCHECKED = new Set(
  "constructor close text bytes coder requestCoder keyValueStore traceCalls connect disconnect reconnect".split(" "),
);

function methodsOf(target: object): string[] {
  const inherited = Object.getPrototypeOf(target) as object;
  const own = Object.entries(Object.getOwnPropertyDescriptors(target)).filter(
    ([, { value }]) => typeof value === "function",
  );
  return [...own.map(([name]) => name), ...(inherited === Object.prototype ? [] : methodsOf(inherited))];
}

test("every method rejects an argument that it would ignore", async () => {
  await using aspen = await openMemory();
  const check = async (target: object, names = methodsOf(target)): Promise<void> => {
    for (const name of names.filter((each) => !UNCHECKED.has(each))) {
      const call = async () => (target as Methods)[name]?.(...Array.from({ length: 4 }), { ttlMs: 1 });
      await expect(call(), name).rejects.toThrow("would ignore argument 5");
    }
  };
  const { store, blobs, documents, sql, log, cluster } = aspen;
  const queue = aspen.queue("a");
  for (const target of [aspen, store, blobs, blobs.tags, documents, documents.open("a"), sql, log, cluster]) {
    await check(target);
  }
  for (const target of [aspen.json(), aspen.namespace("a"), coordinate(store), queue, queue.dead]) await check(target);
  for (const name of ["counter", "sequence", "election", "service"] as const) await check(aspen[name]("a"));
  await check(aspen.semaphore("a", { limit: 1 }));
  await check({ open, openMemory, replicate, syncDocument, coordinate, remote: connect });
  await check({ viewKey, viewPrefix, openDocument, inPage, direct });
  await check(createMemoryDocument(), ["put", "delete", "write", "get"]);
  await aspen.transact((tx) => check(tx));
});

test("methods still serve as callbacks and listeners", async () => {
  await using aspen = await openMemory();
  const counter = aspen.counter.bind(undefined);
  expect([...["a", "b"].map(aspen.namespace.bind(aspen)), ...Array.from(["a", "b"], counter)]).toHaveLength(4);
  expect(() => (aspen as unknown as Methods)["counter"]?.("a", 10)).toThrow("takes at most 1 argument,");
  await aspen.transact((tx) => new Set(["a"]).forEach(tx.delete.bind(tx)));
  await (aspen as unknown as Methods)["close"]?.("SIGTERM", 15);
});

test.each([Promise.resolve(1), new Map([[1, 2]]), new Set([1])])("no primitive stores %o as {}", async (inner) => {
  await using aspen = await openMemory();
  const [value, queue] = [{ inner }, aspen.queue("a")];
  for (const call of [
    () => queue.add(value),
    () => queue.addMany([value]),
    () => queue.schedule("a", { cron: "0 0 * * *" }, value),
    () => aspen.transact((tx) => tx.enqueue(queue, value)),
    () => aspen.transact((tx) => tx.json<unknown>().put("a", value)),
    () => aspen.election("a").campaign(value),
    () => aspen.service("a").register("a", value),
  ]) {
    await expect(call()).rejects.toThrow(inner.constructor.name);
  }
});
