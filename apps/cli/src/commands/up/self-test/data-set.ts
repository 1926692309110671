import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { compareKeys, type KeyValuePair } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { encodeText, type CheckedStore } from "@aspenjs/operator/internal";
import { limits } from "../../../limits.ts";

/** All MIME types of `mime-db` with their properties as JSON, sorted by key. */
export async function readMimeTypes(): Promise<readonly KeyValuePair[]> {
  const require = createRequire(import.meta.url);
  const types: unknown = JSON.parse(await readFile(require.resolve("mime-db/db.json"), "utf8"));
  assert(typeof types === "object" && types !== null, "the data set is a JSON object");
  return Object.entries(types)
    .map(([key, value]) => ({ key, value: encodeText(JSON.stringify(value)) }))
    .sort((left, right) => compareKeys(left.key, right.key));
}

/** Reads all keys with linearizable scans. */
export async function readAll(store: CheckedStore): Promise<ReadonlyMap<string, Uint8Array>> {
  const found = new Map<string, Uint8Array>();
  let continuation: string | undefined;
  do {
    const request = { range: { kind: "prefix", prefix: "" }, limit: limits.scanPageEntries } as const;
    const page = await store.scan(continuation === undefined ? request : { ...request, continuation });
    for (const entry of page.entries) {
      found.set(entry.key, entry.blob === undefined ? entry.value : await store.readBlob(entry.blob));
    }
    continuation = page.continuation;
  } while (continuation !== undefined);
  return found;
}

/** Counts missing keys, wrong values and additional keys. */
export function countDifferences(expected: readonly KeyValuePair[], found: ReadonlyMap<string, Uint8Array>): number {
  const wrong = expected.filter(({ key, value }) => {
    const actual = found.get(key);
    return actual === undefined || !Buffer.from(value).equals(actual);
  }).length;
  const keys = new Set(expected.map(({ key }) => key));
  const additional = [...found.keys()].filter((key) => !keys.has(key)).length;
  return wrong + additional;
}
