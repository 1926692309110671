import { expect, test } from "vitest";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { withStreams } from "./with-streams.ts";

test("a store in memory takes and returns values piece by piece", async () => {
  const store = withStreams(createMemoryKeyValueStore());
  const source = [Uint8Array.of(1, 2), Uint8Array.of(3, 4, 5)];
  expect(await store.putStream({ key: "a", source })).toMatchObject({ kind: "set", revision: 1, byteLength: 5 });
  const stream = await store.getStream({ key: "a", start: 1, end: 4 });
  const pieces: Uint8Array[] = [];
  for await (const piece of stream ?? []) pieces.push(piece);
  expect([stream?.byteLength, ...pieces]).toEqual([5, Uint8Array.of(2, 3, 4)]);
  expect(await store.getStream({ key: "b" })).toBeUndefined();
  await expect(store.getStream({ key: "a", start: 6 })).rejects.toMatchObject({ code: "invalid_request" });
});

test("the large values of the store below can still be read", async () => {
  const content = Uint8Array.of(1, 2, 3);
  const below = { ...withStreams(createMemoryKeyValueStore()), readBlob: async () => content };
  expect(await withStreams(below).readBlob({ hash: "0".repeat(64), byteLength: 3 })).toBe(content);
});

test("a source may use one array for all of its pieces", async () => {
  const store = withStreams(createMemoryKeyValueStore());
  const array = new Uint8Array(2);
  async function* pieces(): AsyncGenerator<Uint8Array, undefined> {
    for (const byte of [1, 2]) yield array.fill(byte);
  }
  await store.putStream({ key: "a", source: pieces() });
  expect((await store.get({ key: "a" })).entry?.value).toEqual(Uint8Array.of(1, 1, 2, 2));
});
