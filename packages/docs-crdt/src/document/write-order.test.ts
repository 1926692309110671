import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { createMemoryDocument } from "../memory/create-memory-document.ts";

const LARGE = "x".repeat(limits.inlineBytesMax + 1);

/** Its large values wait for a lock, as those of a page do. */
function createReplica() {
  const blobs = createMemoryBlobStore();
  const lock = Promise.withResolvers<void>();
  const document = createMemoryDocument({
    values: {
      add: (bytes) => blobs.add(bytes),
      read: (hash) => blobs.read(hash),
      protect: (work) => lock.promise.then(work),
    },
  });
  return { document, unlock: () => setImmediate(lock.resolve) };
}

test.each([
  { name: "a put", later: { kind: "put", key: "k", value: "short" }, expected: "short" },
  { name: "a deletion", later: { kind: "delete", key: "k" }, expected: undefined },
  { name: "a deletion of a prefix", later: { kind: "deletePrefix", key: "", all: true }, expected: undefined },
] as const)("$name does not overtake an earlier large value", async ({ later, expected }) => {
  const { document, unlock } = createReplica();
  unlock();
  await Promise.all([document.put("k", LARGE), document.write([later]), document.put("last", "1")]);
  expect([await document.readText("k"), await document.readText("last")]).toEqual([expected, "1"]);
});

test("other keys and inline texts do not wait, and a refused write keeps the order of the others", async () => {
  const { document, unlock } = createReplica();
  const first = document.put("k", LARGE);
  await document.put("other", "x".repeat(limits.inlineBytesMax));
  const refused = document.write([
    { kind: "put", key: "k", value: "1" },
    { kind: "blob", key: "b", hash: "", byteLength: 0 },
  ]);
  const outcomes = Promise.allSettled([first, refused, document.put("k", "last")]);
  unlock();
  expect((await outcomes).map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  expect(await document.readText("k")).toBe("last");
});

test("a deletion does not overtake a put that waits for room", async () => {
  const admitWrite = () => new Promise<void>((resolve) => void setImmediate(resolve));
  const document = createMemoryDocument({ room: { admitWrite, admitEntries: () => {} } });
  await document.put("k", "old");
  await Promise.all([document.put("k", "new"), document.delete("k")]);
  expect(document.get("k")).toBeUndefined();
});
