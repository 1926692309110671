import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { expect, test } from "vitest";
import { openMemory } from "../src/index.ts";

/** The paths of the objects with private fields that Vue's `reactive` would wrap in a proxy. */
function brokenPaths(value: unknown, path: string): string[] {
  const isWrapped = /Object|Array|Map|Set/.test(Object.prototype.toString.call(value)) && Object.isExtensible(value);
  if (typeof value !== "object" || value === null || !isWrapped || "__v_skip" in value) return [];
  if (String(value.constructor).includes("this.#")) return [path];
  return Object.entries(value).flatMap(([name, inner]) => brokenPaths(inner, `${path}.${name}`));
}

test("a client, a document and what they return can be kept in a ref of Vue", async () => {
  await using aspen = await openMemory();
  const [mirror, watch] = [await aspen.mirror("a/"), await aspen.watch("a/")];
  const held = {
    aspen,
    parts: Object.values(aspen),
    document: createMemoryDocument(),
    clusterDocument: aspen.documents.open("notes"),
    views: [aspen.json(), aspen.namespace("a"), mirror, mirror.changes(), mirror.getSnapshot()],
    watches: [watch, aspen.watch("a"), await aspen.store.watch({ filter: { kind: "prefix", prefix: "a/" } })],
    lease: await aspen.lease({ ttlMs: 10_000 }),
    hold: await aspen.lock("a"),
    primitives: [aspen.counter("a"), aspen.topic("a"), aspen.election("a"), aspen.queue("a")],
    worker: aspen.queue("a").work(() => {}),
  };
  expect(brokenPaths(held, "held")).toEqual([]);
});
