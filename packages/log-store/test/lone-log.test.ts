import type { LogEntry } from "@aspenjs/api";
import { expect, test } from "vitest";
import { createMemoryLogStore } from "../src/memory/index.ts";
import { commandEntry } from "../src/testing/sample-entries.ts";
import { storeOf } from "./temporary-log.ts";

test.each([
  ["a node with other members keeps its recent entries in memory", false, 20, 20],
  ["a lone node keeps few of the committed ones", true, 20, 5],
  ["a lone node keeps all that are not committed", true, 8, 12],
])("%s", async (_name, isAlone, committed, keptCount) => {
  const store = storeOf(await createMemoryLogStore({ storeId: "a" }));
  const entries = Array.from({ length: 20 }, (_, position) => commandEntry(1, position + 1, 12_500));
  await store.append({ entries, committed, isAlone });
  const read = store.read(1, 21, Infinity);
  const found: readonly LogEntry[] = read.kind === "entries" ? read.entries : [];
  expect(found.map(({ index }) => index)).toEqual(entries.map(({ index }) => index));
  // An entry from the disk is another object.
  expect(found.filter((entry) => entries.includes(entry))).toHaveLength(keptCount);
  await store.close();
});
