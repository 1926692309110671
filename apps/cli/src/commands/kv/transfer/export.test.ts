import { compareKeys, type LargeValueStore } from "@aspenjs/api";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import fc from "fast-check";
import { expect, test } from "vitest";
import { anyKey } from "../../../../test/any-text.ts";
import { MemoryBlobs } from "../../../../test/memory-blobs.ts";
import { collected, textBytes } from "../../../../test/memory-host.ts";
import { exportRecords } from "./export.ts";
import { Importer } from "./importer.ts";
import { limits } from "../../../limits.ts";
import { readLines } from "../../../terminal/line-reader.ts";

const contents = fc.dictionary(anyKey(12), fc.uint8Array({ maxLength: 40 }), { maxKeys: 30, noNullPrototype: true });

async function exported(store: LargeValueStore, prefix = ""): Promise<string> {
  const chunks = await collected(exportRecords(store, { prefix, consistency: "linearizable" }));
  return chunks.map(({ text }) => text).join("");
}

async function imported(text: string): Promise<LargeValueStore> {
  const store = new MemoryBlobs(createMemoryKeyValueStore()).store;
  const source = (async function* chunks() {
    yield textBytes(text);
  })();
  const importer = new Importer({ store, batchPairs: 3, concurrency: 4, signal: new AbortController().signal });
  const outcome = await importer.run(readLines(source, limits.importLineBytesMax));
  expect(outcome.kind).toBe("complete");
  return store;
}

test("importing an export restores the same pairs, and exporting them again gives the same bytes", async () => {
  await fc.assert(
    fc.asyncProperty(contents, async (pairs) => {
      const store = new MemoryBlobs(createMemoryKeyValueStore()).store;
      for (const [key, value] of Object.entries(pairs)) await store.write({ kind: "set", key, value });
      const text = await exported(store);
      const copy = await imported(text);
      expect(await exported(copy)).toBe(text);
      for (const [key, value] of Object.entries(pairs)) {
        expect((await copy.get({ key })).entry?.value).toEqual(Uint8Array.from(value));
      }
    }),
  );
});

test("lines are sorted by the bytes of the keys, not in the order of JavaScript strings", async () => {
  const store = new MemoryBlobs(createMemoryKeyValueStore()).store;
  const names = ["\u{1F332}", "\uFFFD", "a", "B", "é"];
  for (const key of names) await store.write({ kind: "set", key, value: textBytes(key) });
  const lines = (await exported(store)).trimEnd().split("\n");
  const order = lines.map((line) => (JSON.parse(line) as { readonly key: string }).key);
  expect(order).toEqual(names.toSorted(compareKeys));
  expect(order.at(-1)).toBe("\u{1F332}");
});

test("an export of several pages has every key once", async () => {
  const store = new MemoryBlobs(createMemoryKeyValueStore()).store;
  const count = 2 * limits.exportPageEntries + 1;
  for (let start = 0; start < count; start += 1_000) {
    const pairs = Array.from({ length: Math.min(1_000, count - start) }, (_, position) => ({
      key: `key/${String(start + position).padStart(6, "0")}`,
      value: textBytes(""),
    }));
    await store.write({ kind: "setMulti", pairs });
  }
  const lines = (await exported(store, "key/")).trimEnd().split("\n");
  expect(lines).toHaveLength(count);
  expect(new Set(lines).size).toBe(count);
});
