import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Awareness } from "y-protocols/awareness";
import { Doc } from "yjs";
import type { DocumentOptions } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { setMarked } from "../src/pages/replica-marks.ts";
import { STORAGE_NAMES } from "../src/pages/storage-names.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";

class FakeStorage {
  getItem(name: string): unknown {
    return Reflect.get(this, name) ?? null;
  }

  setItem(name: string, value: string): void {
    Reflect.set(this, name, value);
  }

  removeItem(name: string): void {
    Reflect.deleteProperty(this, name);
  }
}

const owned = createMemoryDocument();
const admitWrite = () => Promise.reject(new AspenError("disk_full", "no room"));
const full = { room: { admitWrite, admitEntries: () => {} } };
const docs: Doc[] = [];
let page = new EventTarget();
let storage = new FakeStorage();

beforeEach(() => {
  [page, storage] = [new EventTarget(), new FakeStorage()];
  vi.stubGlobal("document", {});
  vi.stubGlobal("localStorage", storage);
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
});
afterEach(() => {
  for (const doc of docs.splice(0)) doc.destroy();
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

async function openTab(name: string, options: DocumentOptions = {}, storageName = "notes") {
  const [document, doc] = [createMemoryDocument({ ticket: owned.createTicket(), ...options }), new Doc()];
  STORAGE_NAMES.set(document, storageName);
  docs.push(doc);
  const awareness = new Awareness(doc);
  awareness.setLocalState({ name });
  const provider = new YjsProvider(document, "text", doc, { awareness, onError: () => {} });
  await provider.whenSynced;
  const names = () => Array.from(awareness.getStates().values(), (state) => String(state["name"])).toSorted();
  return { document, provider, text: doc.getText(), seen: () => names().join("") };
}

test("DW5: tabs of one stored copy see each other, until one of them leaves", async () => {
  const [a, b, c, apart] = [
    await openTab("a"),
    await openTab("b"),
    await openTab("c"),
    await openTab("d", {}, "other"),
  ];
  const seen = () => [a, b, c, apart].map((tab) => tab.seen());
  await expect.poll(seen, { timeout: 10_000 }).toEqual(["abc", "abc", "abc", "d"]);
  await a.provider.destroy();
  await expect.poll(seen, { timeout: 10_000 }).toEqual(["a", "bc", "bc", "d"]);
});

test("DM5: the edits of a closed page stay in localStorage until another provider has stored them", async () => {
  const closing = await openTab("a", full);
  closing.text.insert(0, "trees");
  page.dispatchEvent(new Event("pagehide"));
  closing.text.insert(0, "All ");
  const left = Object.entries(storage);
  expect(left).toHaveLength(1);

  const refused = await openTab("b", full);
  await expect(refused.provider.flush()).rejects.toMatchObject({ code: "disk_full" });
  expect(Object.entries(storage)).toEqual(left);
  expect((await openTab("c", {}, "other")).text.toJSON()).toBe("");

  const next = await openTab("d");
  await next.provider.flush();
  expect([next.text.toJSON(), next.document.entryCount, Object.keys(storage)]).toEqual(["All trees", 1, []]);
});

test("DM5: a hidden page rescues each edit, in an item that replaces the last one under another name", async () => {
  const tab = await openTab("a", full);
  vi.stubGlobal("document", { hidden: true });
  const names: string[] = [];
  for (const word of ["trees", "All "]) {
    tab.text.insert(0, word);
    await Promise.resolve();
    names.push(...Object.keys(storage));
  }
  expect([names.length, new Set(names).size]).toEqual([2, 2]);
  expect((await openTab("b")).text.toJSON()).toBe("All trees");
});

test.each([true, false])("DM5: edits of a closed copy are rescued only while it is stored (%s)", async (isStored) => {
  const tab = await openTab("a");
  await tab.document.close();
  tab.text.insert(0, "trees");
  setMarked("notes", isStored);
  await expect(tab.provider.destroy()).rejects.toMatchObject({ code: "shutting_down" });
  expect(Object.keys(storage).some((name) => name.startsWith("aspen-edits/"))).toBe(isStored);
});

test("DM2: the retries for a full storage do not keep a process running", async () => {
  const tab = await openTab("a", full);
  const timers = vi.spyOn(globalThis, "setTimeout");
  tab.text.insert(0, "trees");
  await expect(tab.provider.flush()).rejects.toMatchObject({ code: "disk_full" });
  expect(timers.mock.results.map(({ value }) => (value as NodeJS.Timeout).hasRef())).toEqual([false]);
});
