import { compareKeys, type LargeValueStore } from "@aspenjs/kv";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { anyKey } from "../../../../test/any-text.ts";
import { MemoryBlobs } from "../../../../test/memory-blobs.ts";
import { collected, MemoryHost, textBytes } from "../../../../test/memory-host.ts";
import { exportRecords } from "./export.ts";
import { Importer } from "./importer.ts";
import { limits } from "../../../limits.ts";
import { readLines } from "../../../terminal/line-reader.ts";

const contents = fc.dictionary(anyKey(12), fc.uint8Array({ maxLength: 40 }), { maxKeys: 30, noNullPrototype: true });

async function exported(store: LargeValueStore, prefix = ""): Promise<string> {
  const source = { store, blobs: new MemoryBlobs(store).client };
  const chunks = await collected(exportRecords(source, { prefix, consistency: "linearizable", snapshot: true }));
  return chunks.map(({ text }) => text).join("");
}

async function imported(text: string): Promise<LargeValueStore> {
  const { store, client: blobs } = new MemoryBlobs(createMemoryKeyValueStore());
  const source = (async function* chunks() {
    yield textBytes(text);
  })();
  const importer = new Importer({ store, blobs, batchPairs: 3, concurrency: 4, signal: new AbortController().signal });
  const outcome = await importer.run(readLines(source, limits.importLineBytesMax));
  expect(outcome.kind).toBe("complete");
  return store;
}

test("importing an export restores the same pairs, and exporting them again gives the same bytes", async () => {
  await fc.assert(
    fc.property(contents, async (pairs) => {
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

/** A host whose store runs `write` before each page but the first. */
async function busyHost(write: (store: LargeValueStore) => Promise<unknown>) {
  const host: MemoryHost = new MemoryHost({ connect: async () => client });
  const client = host.client();
  const { store } = client;
  for (let start = 0; start <= 2 * limits.exportPageEntries; start += 1_000) {
    const pairs = Array.from({ length: 1_000 }, (_, position) => ({
      key: account(start + position),
      value: textBytes("10"),
    }));
    await store.write({ kind: "setMulti", pairs });
  }
  const scan = store.scan.bind(store);
  vi.spyOn(store, "scan").mockImplementation(async (request) => {
    if (request.continuation !== undefined) await write(store);
    return scan(request);
  });
  return { host, store };
}

const account = (number: number): string => `account/${String(number).padStart(6, "0")}`;

test("an export during transfers between accounts has the balances of one moment", async () => {
  let transfers = 0;
  const { host } = await busyHost((store) => {
    transfers += 1;
    const success = [
      { kind: "delete", key: account(10_000 + transfers) },
      { kind: "set", key: account(9_000 + transfers), value: textBytes("3") },
      { kind: "set", key: account(transfers), value: textBytes("26") },
      { kind: "set", key: account(20_000 + transfers), value: textBytes("1") },
    ] as const;
    return store.write({ kind: "transaction", compares: [], success, failure: [] });
  });
  const total = async (...flags: string[]): Promise<number> => {
    const lines = (await host.run("kv", "export", ...flags)).output.trimEnd().split("\n").slice(1, -1);
    return lines.reduce((sum, line) => sum + Number(JSON.parse(line).value), 0);
  };
  expect(await total()).toBe(110_000);
  expect(transfers).toBe(2);
  expect(await total("--no-snapshot")).not.toBe(110_000);
});

test("an export has the content that a large value had at its start", async () => {
  const { host, store } = await busyHost((busy) => busy.putStream({ key: "large", source: textBytes("later") }));
  await store.putStream({ key: "large", source: textBytes("earlier") });
  const { output } = await host.run("kv", "export");
  expect(JSON.parse(output.trimEnd().split("\n").at(-2) ?? "")).toEqual({ key: "large", value: "earlier" });
});
