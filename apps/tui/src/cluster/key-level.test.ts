import { compareKeys, type KeyValueStore, type ScanRequest } from "@aspenjs/kv";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parentOf, readLevel, startBefore } from "./key-level.ts";
import type { KeySource } from "./key-scan.ts";

async function storeWith(keys: readonly string[]): Promise<KeyValueStore> {
  const store = createMemoryKeyValueStore();
  for (const key of keys) await store.write({ kind: "set", key, value: new Uint8Array() });
  return store;
}

async function levelOf(source: KeySource, folder: string, rows: number): Promise<readonly string[]> {
  const found: string[] = [];
  let start: string | undefined = "";
  while (start !== undefined) {
    const page = await readLevel(source, { folder, start, rows }, {});
    expect(page.next === undefined || page.rows.length === rows).toBe(true);
    found.push(...page.rows.map(({ key }) => key));
    start = page.next;
  }
  return found;
}

test("a level has each key and each folder that the ticket reaches once, in order, in pages of any size", async () => {
  const name = fc.array(fc.constantFrom("a", "b", "0", "/", ".", "木", "😀", "\uffff"), { minLength: 1, maxLength: 5 });
  const anyKeys = fc.uniqueArray(
    name.map((parts) => parts.join("")),
    { maxLength: 30 },
  );
  const anyPrefixes = fc.array(
    name.map((parts) => parts.slice(0, 2).join("")),
    { maxLength: 4 },
  );
  await fc.assert(
    fc.property(anyKeys, fc.integer({ min: 1, max: 5 }), anyPrefixes, async (keys, rows, keyPrefixes) => {
      const store = await storeWith(keys);
      const reaches = (key: string) => keyPrefixes.length === 0 || keyPrefixes.some((prefix) => key.startsWith(prefix));
      for (const folder of new Set(["", ...keys.map(parentOf)])) {
        const children = keys
          .filter(reaches)
          .filter((key) => key.startsWith(folder))
          .map((key) => {
            const slash = key.indexOf("/", folder.length);
            return slash < 0 ? key : key.slice(0, slash + 1);
          });
        expect(await levelOf({ store, keyPrefixes }, folder, rows)).toEqual([...new Set(children)].sort(compareKeys));
      }
    }),
    { numRuns: 150 },
  );
});

test("a listing around a key starts among the keys of an earlier prefix of the ticket", async () => {
  const store = await storeWith([...Array.from({ length: 200 }, (_, at) => `a${1_000 + at}`), "b1", "c1", "c2"]);
  expect(await startBefore({ store, keyPrefixes: ["c", "a"] }, { folder: "", key: "c2" }, {})).toBe("a1101");
});

test("a folder costs a few keys, however many it holds", async () => {
  const store = await storeWith([
    ...Array.from({ length: 2_000 }, (_, at) => `big/${String(at).padStart(5, "0")}`),
    "next/1",
  ]);
  let keysRead = 0;
  const counting = {
    scan: async (request: ScanRequest) => {
      const page = await store.scan(request);
      keysRead += page.entries.length;
      return page;
    },
  };
  const { rows } = await readLevel({ store: counting, keyPrefixes: [] }, { folder: "", start: "", rows: 50 }, {});
  expect(rows.map(({ key }) => key)).toEqual(["big/", "next/"]);
  expect(keysRead).toBeLessThan(200);
});
