import type { LogEntry } from "@aspenjs/ports";
import { expect, test } from "vitest";
import { createMemoryLogStore } from "../src/memory/index.ts";
import { commandEntry } from "../src/testing/sample-entries.ts";
import { storeOf } from "./temporary-log.ts";

test.each([
  ["entries that were not read stay in memory", 1, 20, 19],
  ["few of those that are committed and were read stay", 20, 20, 10],
  ["all that are not committed stay", 20, 8, 12],
])("%s", async (_name, readThrough, committed, keptCount) => {
  const store = storeOf(await createMemoryLogStore({ storeId: "a", isCallerTrusted: true }));
  const entries = Array.from({ length: 20 }, (_, position) => commandEntry(1, position + 1, 12_500));
  await store.append({ entries, committed });
  store.read(1, readThrough + 1, Infinity);
  await store.append({ entries: [commandEntry(1, 21)] });
  const read = store.read(1, 21, Infinity);
  const found: readonly LogEntry[] = read.kind === "entries" ? read.entries : [];
  expect(found.map(({ index }) => index)).toEqual(entries.map(({ index }) => index));
  // An entry from the disk is another object.
  expect(found.filter((entry) => entries.includes(entry))).toHaveLength(keptCount);
  await store.close();
});
