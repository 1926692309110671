import { readFileSync } from "node:fs";
import { AspenError } from "@aspenjs/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { applyUpdate, Doc, encodeStateAsUpdate, type Text } from "yjs";
import type { SharedDocument } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { encodeSegment } from "../src/snapshots/update-segment.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";

async function open(document: SharedDocument, doc = new Doc(), key = "page") {
  const errors: unknown[] = [];
  const provider = new YjsProvider(document, key, doc, { onError: (error) => errors.push(error) });
  await provider.whenSynced;
  return { provider, doc, text: doc.getText(), errors };
}

const changed = (text: Text): Promise<unknown> => new Promise((resolve) => text.observe(resolve));

test("DM1: what copies write offline is merged, and is there after a restart", async () => {
  const document = createMemoryDocument();
  const other = createMemoryDocument({ ticket: document.createTicket() });
  const [first, second] = [await open(document), await open(other)];
  first.text.insert(0, "Trees ");
  await first.provider.flush();
  const arrived = changed(second.text);
  await synchronize(document, other);
  await arrived;
  // Both continue without each other.
  first.text.insert(6, "grow");
  second.text.insert(0, "All ");
  await Promise.all([first.provider.flush(), second.provider.flush()]);
  const merged = Promise.all([changed(first.text), changed(second.text)]);
  await synchronize(document, other);
  await merged;
  expect([first.text.toJSON(), second.text.toJSON()]).toEqual(["All Trees grow", "All Trees grow"]);
  for (const copy of [document, other]) expect((await open(copy)).text.toJSON()).toBe("All Trees grow");
  expect([...first.errors, ...second.errors]).toEqual([]);
});

test("DM1: typed text takes little space, and a pasted one of any size fits", async () => {
  const document = createMemoryDocument();
  // The length of the client id decides which edit causes the last compaction.
  const { text, provider } = await open(document, Object.assign(new Doc(), { clientID: 2 ** 31 }));
  for (let index = 0; index < 2_000; index += 1) {
    text.insert(text.length, "x");
    if (index % 100 === 0) await provider.flush();
  }
  await provider.flush();
  expect(document.list()).toHaveLength(1);
  text.insert(1_000, "pasted ".repeat(10_000));
  text.delete(0, 999);
  await provider.flush();
  expect(document.list().length).toBeLessThan(30);
  expect((await open(document)).text.toJSON() === text.toJSON()).toBe(true);
});

test("a Yjs document that has content already brings it along, and continues after it was released", async () => {
  const document = createMemoryDocument();
  const before = await open(document);
  before.text.insert(0, "stored ");
  await before.provider.flush();
  const doc = new Doc();
  doc.getText().insert(0, "brought ");
  const first = await open(document, doc);
  await first.provider.destroy();
  doc.getText().insert(0, "between ");
  const again = await open(document, doc);
  again.text.insert(0, "last ");
  await again.provider.destroy();
  const words = new Set((await open(document)).text.toJSON().trim().split(" "));
  expect(words).toEqual(new Set(["stored", "brought", "between", "last"]));
});

test("a provider that is destroyed before it has loaded stores the edits until then, and no later ones", async () => {
  const document = createMemoryDocument();
  const doc = new Doc();
  const provider = new YjsProvider(document, "page", doc);
  doc.getText().insert(0, "early");
  await provider.destroy();
  doc.getText().insert(0, "later ");
  expect((await open(document)).text.toJSON()).toBe("early");
});

test("DM2: edits that may not be stored are reported, and other entries below the key do no harm", async () => {
  const document = createMemoryDocument();
  await document.put("page/note", "not an update");
  await document.put("page/1/00000000", "not an update");
  const { text, provider } = await open(document);
  text.insert(0, "x");
  await provider.flush();
  const reader = createMemoryDocument({ ticket: document.createTicket({ grants: [{ access: "read" }] }) });
  await synchronize(reader, document);
  const opened = await open(reader);
  expect(opened.text.toJSON()).toBe("x");
  opened.text.insert(0, "y");
  await expect(opened.provider.flush()).rejects.toMatchObject({ code: "forbidden" });
  expect(opened.errors).toHaveLength(1);
});

test("DM2: edits that a full storage refuses are reported, and stored later without a further edit", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  let isFull = true;
  const admitWrite = async () => {
    if (isFull) throw new AspenError("disk_full", "no room");
  };
  const document = createMemoryDocument({ room: { admitWrite, admitEntries: () => {} } });
  const { text, provider, errors } = await open(document);
  text.insert(0, "trees");
  text.insert(0, "All ");
  await vi.advanceTimersByTimeAsync(1_000);
  expect([provider.hasUnsavedEdits, errors]).toMatchObject([true, [{ code: "disk_full" }, { code: "disk_full" }]]);
  isFull = false;
  await vi.advanceTimersByTimeAsync(2_000);
  expect([provider.hasUnsavedEdits, vi.getTimerCount()]).toEqual([false, 0]);
  expect(await textOf(document, "page")).toBe("All trees");
});

test("DM1: a provider continues the session of one that is still storing its last edits", async () => {
  const slow = Promise.withResolvers<void>();
  const waits = [slow.promise];
  const document = createMemoryDocument({ room: { admitWrite: async () => waits.pop(), admitEntries: () => {} } });
  const { doc, text, provider } = await open(document);
  text.insert(0, "x".repeat(5_000));
  const ending = provider.destroy();
  const next = new YjsProvider(document, "page", doc);
  const write = vi.spyOn(document, "write");
  for (let count = 0; count < 20; count += 1) await Promise.resolve(text.insert(0, "y"));
  slow.resolve();
  await Promise.all([ending, next.destroy()]);
  const keys = write.mock.calls.flatMap(([writes]) => writes.map(({ key }) => key));
  expect(keys.filter((key) => key.endsWith("/00000000"))).toHaveLength(1);
  expect((await textOf(document, "page")) === text.toJSON()).toBe(true);
});

test("edits that an observer makes while the stored ones are loaded are stored", async () => {
  const document = createMemoryDocument();
  await edit(document, "page", (text) => text.insert(0, "trees"));
  const doc = new Doc();
  doc.getText().observe(({ target }) => void (target.length === 5 && target.insert(0, "All ")));
  await (await open(document, doc)).provider.destroy();
  expect(await textOf(document, "page")).toBe("All trees");
});

async function edit(document: SharedDocument, key: string, change: (text: Text) => void): Promise<void> {
  const { text, provider } = await open(document, new Doc(), key);
  change(text);
  await provider.destroy();
}

async function textOf(document: SharedDocument, key: string): Promise<string> {
  const { text, provider, errors } = await open(document, new Doc(), key);
  await provider.destroy();
  expect(errors).toEqual([]);
  return text.toJSON();
}

function copyOf(doc: Doc): Doc {
  const copy = new Doc();
  applyUpdate(copy, encodeStateAsUpdate(doc));
  return copy;
}

test("DM3: a Yjs document from a cache adds only what is not stored, even if that is a deletion", async () => {
  const document = createMemoryDocument();
  const { doc, text, provider } = await open(document);
  text.insert(0, "All old trees");
  text.delete(0, 4);
  await provider.destroy();
  const before = document.list();
  await (await open(document, copyOf(doc))).provider.destroy();
  expect(document.list()).toEqual(before);

  const reader = createMemoryDocument({ ticket: document.createTicket({ grants: [{ access: "read" }] }) });
  await synchronize(reader, document);
  await (await open(reader, copyOf(doc))).provider.destroy();

  text.delete(0, 4);
  await (await open(document, copyOf(doc))).provider.destroy();
  const after = document.list();
  await (await open(document, copyOf(doc))).provider.destroy();
  expect(document.list()).toEqual(after);
  expect(await textOf(document, "page")).toBe("trees");
});

test("DM2: a stored update that Yjs refuses does not keep a cached document from being stored", async () => {
  const document = createMemoryDocument();
  await document.put("page/1/00000000", encodeSegment({ part: 0, partCount: 1, bytes: Uint8Array.of(9, 9, 9) }));
  await edit(document, "page", (text) => text.insert(0, "a"));
  const doc = new Doc();
  doc.getText("title").insert(0, "Trees");
  const { provider, errors } = await open(document, doc);
  await provider.destroy();
  expect(errors).toHaveLength(1);
  expect((await open(document)).doc.getText("title").toJSON()).toBe("Trees");
});

test("DM4: documents whose keys begin alike keep their own text, even while they are open", async () => {
  const document = createMemoryDocument();
  const doc = new Doc();
  const keys = ["page/oak", "page/7", "page/7/00000000", `page/${doc.clientID}`, `page/${doc.clientID}/oak`, "page/"];
  for (const key of keys) await edit(document, key, (text) => text.insert(0, key));
  const parent = await open(document, doc);
  for (const key of keys) await edit(document, key, (text) => text.insert(0, "the "));
  const arrived = changed(parent.text);
  await edit(document, "page", (text) => text.insert(0, "trees"));
  await arrived;
  expect(parent.text.toJSON()).toBe("trees");
  parent.text.insert(0, "All ");
  await parent.provider.destroy();
  expect(await textOf(document, "page")).toBe("All trees");
  for (const key of keys) expect(await textOf(document, key)).toBe(`the ${key}`);
});

/** A recorded sample, in which "birds" was edited while it showed the text of "birds/owl". */
const RELEASED = Object.entries<string>(
  JSON.parse(readFileSync(new URL("samples/yjs-0.2.0.json", import.meta.url), "utf8")),
).map(([key, value]) => ({ kind: "put", key, value: new Uint8Array(Buffer.from(value, "base64")) }) as const);

test("DM4: a sample with merged documents loads whole, with the edits that refer to a document below", async () => {
  const document = createMemoryDocument();
  await document.write(RELEASED);
  const expected = {
    alone: `All Trees ${"x".repeat(4_200)}`,
    trees: "All trees.",
    "trees/oak": "The oak.",
    "trees/7": "The seventh.",
    birds: "The owl. All birds.",
    "birds/owl": "The owl.",
    "birds/jay": "The jay.",
  };
  // The first round compacts the texts that have deleted content, so the second one reads the result.
  for (let round = 0; round < 2; round += 1) {
    for (const [key, text] of Object.entries(expected)) expect(await textOf(document, key)).toBe(text);
  }
});

test.each([
  ["before", RELEASED],
  ["after", RELEASED.toReversed()],
])("DM4: such edits may arrive %s what they refer to", async (_order, writes) => {
  const document = createMemoryDocument();
  const { doc, text } = await open(document, new Doc(), "birds");
  for (const write of writes) await document.write([write]);
  const arrived = new Promise((resolve) => doc.getMap("end").observe(resolve));
  const other = await open(document, new Doc(), "birds");
  other.doc.getMap("end").set("of the entries", true);
  await arrived;
  expect(text.toJSON()).toBe("The owl. All birds.");
});
