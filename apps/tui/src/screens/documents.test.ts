import type { AspenClient } from "@aspenjs/client";
import type { DocumentStatus, DocumentValue } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { MemoryDashboard } from "../../test/memory-dashboard.ts";

const unsupported = (): Promise<never> => Promise.reject(new Error("not in memory"));

function statusOf(name: string): DocumentStatus {
  const imported = { priority: 100, isEnabled: true, prefixes: ["app/"], excludedPrefixes: [] };
  const counts = { waitingKeys: 0, changedKeys: 3, localKeys: 0, outrankedKeys: 0, unfitKeys: 0 };
  return {
    name,
    documentId: "a".repeat(64),
    isOwned: true,
    entryCount: 3,
    fingerprint: "b".repeat(64),
    peerCount: 1,
    exportedPrefixes: [],
    imported: name === "berlin" ? imported : undefined,
    transfer: name === "berlin" ? { ...counts, equalForMs: undefined, problem: "no peer answers" } : undefined,
  };
}

function memoryDocuments(): AspenClient["documents"] {
  const names = new Set(["berlin", "notes"]);
  const value: DocumentValue = {
    kind: "put",
    key: "title",
    author: "a".repeat(64),
    timeUs: 1,
    byteLength: 5,
    value: Buffer.from("Trees"),
  };
  return {
    list: () => Promise.resolve([...names].map(statusOf)),
    create: (name) => Promise.resolve(statusOf(names.add(name) && name)),
    change: unsupported,
    originOf: unsupported,
    remove: (name) => Promise.resolve(void names.delete(name)),
    open: (name) => ({
      name,
      get: unsupported,
      put: unsupported,
      delete: unsupported,
      write: unsupported,
      changes: () => {
        throw new Error("not in memory");
      },
      synchronize: unsupported,
      list: () => Promise.resolve({ values: [value], isTruncated: false }),
      createTicket: () => Promise.resolve("aspendocTicket"),
    }),
  };
}

test("documents are shown with their values and imports, shared and removed after a question", async () => {
  const memory = await MemoryDashboard.start({ client: { documents: memoryDocuments() }, columns: 100 });
  await memory.press("9");
  expect(memory.text).toMatch(/^berlin +3 +1 in /m);
  expect(memory.text).toContain("stuck: no peer answers");
  await memory.press("down");
  expect(memory.text).toContain("title Trees");
  await memory.press("enter");
  expect(memory.text).toMatch(/^title +5B Trees/m);
  await memory.press("enter");
  expect(memory.text).toMatch(/^title\nTrees$/m);
  await memory.press("esc", "esc", "w", "t", "enter", "enter", "enter", "y");
  expect(memory.text).toContain("aspendocTicket");
  await memory.press("esc", "x");
  await memory.type("notes");
  await memory.press("enter");
  expect(memory.text).not.toMatch(/^notes +3/m);
});

test("a long list is read in parts, as the selection moves down", async () => {
  const names = Array.from({ length: 1_200 }, (_, number) => `user-${1_000 + number}`);
  const list = async ({ after = "", limit = 0 } = {}) =>
    names
      .filter((name) => name > after)
      .slice(0, limit)
      .map(statusOf);
  const memory = await MemoryDashboard.start({ client: { documents: { ...memoryDocuments(), list } }, columns: 100 });
  for (const key of ["9", "end", "end"]) await memory.press(key);
  expect(memory.text).toMatch(/^user-2199 /m);
});
