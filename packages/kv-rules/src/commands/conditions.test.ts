import { limits, type RangeCompare } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { createMemoryKeyValueStore } from "../memory/index.ts";

test("the keys that compares of revisions read are limited, and those that they count are not", async () => {
  const store = createMemoryKeyValueStore();
  const keyCount = 1_000;
  const entries = Array.from({ length: keyCount }, (_, position) => ({
    key: `a/${position}`,
    value: new Uint8Array(),
  }));
  await store.write({
    kind: "transaction",
    compares: [],
    success: entries.map((entry) => ({ kind: "set", ...entry })),
    failure: [],
  });
  const range = { kind: "prefix", prefix: "a/" } as const;
  const write = (compare: RangeCompare, length: number) =>
    store.write({ kind: "transaction", compares: Array.from({ length }, () => compare), success: [], failure: [] });
  const newest = { range, target: "newestModRevision", operator: ">", number: 0 } as const;
  const fitting = limits.comparedKeysMax / keyCount;
  expect((await write(newest, fitting)).succeeded).toBe(true);
  await expect(write(newest, fitting + 1)).rejects.toMatchObject({ code: "batch_too_large" });
  expect((await write({ range, target: "count", operator: "=", number: keyCount }, 1_000)).succeeded).toBe(true);
});
