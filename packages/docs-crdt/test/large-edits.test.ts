import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { applyUpdate, Doc, encodeStateAsUpdate, Map as YMap, mergeUpdates, UndoManager } from "yjs";
import type { SharedDocument } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { splitUpdate } from "../src/yjs/split-update.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";

const SLOW_MS = 120_000;
const TOO_LARGE = { code: "value_too_large" };
const megabytes = (count: number) => new Uint8Array(count * 1_000_000);

async function open(document: SharedDocument, doc = new Doc()) {
  const errors: unknown[] = [];
  const provider = new YjsProvider(document, "page", doc, { onError: (error) => errors.push(error) });
  await provider.whenSynced;
  return { provider, doc, text: doc.getText(), photos: doc.getMap("photos"), errors };
}

async function storedIn(document: SharedDocument) {
  const { text, photos } = await open(document);
  return [text.toJSON(), ...photos.keys()];
}

test(
  "DM11: edits that are too large together are stored, and only their compaction is refused",
  { timeout: SLOW_MS },
  async () => {
    const document = createMemoryDocument();
    const { provider, photos, text, errors } = await open(document);
    for (const name of ["a", "b", "c"]) photos.set(name, megabytes(6));
    text.insert(0, "typed later");
    await provider.flush();
    await expect(provider.compact()).rejects.toMatchObject({
      ...TOO_LARGE,
      message: expect.stringContaining("cannot be compacted"),
    });
    expect(await storedIn(document)).toEqual(["typed later", "a", "b", "c"]);
    expect(errors).toEqual([]);
  },
);

test(
  "DM11: a new value that fits no update is deleted and reported, and the edits around it are stored",
  { timeout: SLOW_MS },
  async () => {
    const document = createMemoryDocument();
    const { provider, photos, text, errors } = await open(document);
    text.insert(0, "before after");
    text.insertEmbed(6, { film: "x".repeat(17_000_000) });
    photos.set("film", megabytes(17));
    text.insert(7, " next to it");
    await expect(provider.flush()).rejects.toMatchObject(TOO_LARGE);
    expect([photos.size, text.length, provider.hasUnsavedEdits, errors]).toMatchObject([0, 23, false, [TOO_LARGE]]);
    text.insert(0, "later ");
    await provider.flush();
    expect(await storedIn(document)).toEqual(["later before next to it after"]);
  },
);

test("DM11: such a value from another source stays, and holds up later edits until it is deleted", async () => {
  const document = createMemoryDocument();
  const doc = new Doc();
  doc.getMap("photos").set("film", megabytes(17));
  const { provider, photos, text } = await open(document, doc);
  // It keeps deleted content in the Yjs document.
  const undo = new UndoManager(photos);
  text.insert(0, "typed later");
  await expect(provider.flush()).rejects.toMatchObject(TOO_LARGE);
  expect([photos.size, document.unsaved.state]).toMatchObject([1, { kind: "failed", error: TOO_LARGE }]);
  photos.clear();
  await provider.flush();
  expect([undo.canUndo(), document.unsaved.state]).toEqual([true, { kind: "saved" }]);
  expect(await storedIn(document)).toEqual(["typed later"]);
});

test("DM2: text is stored once the photo for which the storage had no room is deleted", async () => {
  const admitWrite = async (byteLength: number) => {
    if (byteLength > 10_000) throw new AspenError("disk_full", "no room");
  };
  const document = createMemoryDocument({ room: { admitWrite, admitEntries: () => {} } });
  const { provider, photos, text } = await open(document);
  photos.set("a", new Uint8Array(50_000));
  await expect(provider.flush()).rejects.toMatchObject({ code: "disk_full" });
  photos.clear();
  text.insert(0, "typed later");
  await provider.flush();
  expect(await storedIn(document)).toEqual(["typed later"]);
});

test("DM2: edits that a ticket did not allow are stored with the next ticket, without a further edit", async () => {
  const owner = createMemoryDocument();
  const copy = createMemoryDocument({ ticket: owner.createTicket({ grants: [{ access: "read" }] }) });
  const { provider, text } = await open(copy);
  text.insert(0, "trees");
  await expect(provider.flush()).rejects.toMatchObject({ code: "forbidden" });
  await copy.replica.replaceTicket(owner.createTicket(), 0);
  await vi.waitFor(() => expect(provider.hasUnsavedEdits).toBe(false));
  expect(await storedIn(copy)).toEqual(["trees"]);
});

test.each([false, true])("DM11: split updates have the effect of the whole, in any order (%s)", (dropsDeleted) => {
  const contentOf = (doc: Doc) => [doc.getText().toDelta(), doc.getArray("list").toJSON(), doc.getMap("map").toJSON()];
  for (let seed = 1; seed <= 12; seed += 1) {
    const random = new SeededRandom(seed);
    const doc = new Doc();
    const edits: Uint8Array[] = [];
    doc.on("update", (update: Uint8Array) => edits.push(update));
    const [text, list, map] = [doc.getText(), doc.getArray("list"), doc.getMap("map")];
    // Each character has two code units.
    const place = () => 2 * random.below(text.length / 2 + 1);
    const changes = [
      () => text.insert(place(), "🌳".repeat(1 + random.below(200)), { bold: random.below(2) === 0 }),
      () => text.length > 0 && text.delete(place(), 2 * random.below(100)),
      () =>
        list.insert(
          random.below(list.length + 1),
          Array.from({ length: random.below(200) }, (_, index) => index),
        ),
      () => map.set(`key ${random.below(3)}`, new YMap([["inner", random.below(9)]])),
      () => (doc.clientID = 1 + random.below(4)),
    ];
    for (let count = 0; count < 60; count += 1) changes[random.below(changes.length)]?.();
    for (const whole of [mergeUpdates(edits), encodeStateAsUpdate(doc)]) {
      const split = splitUpdate(whole, { bytesMax: 150, dropsDeleted });
      const updates = split.kind === "split" ? split.updates : [];
      expect(Math.max(...updates.map(({ byteLength }) => byteLength))).toBeLessThanOrEqual(150);
      const copy = new Doc();
      for (const update of seed % 2 === 0 ? updates : updates.toReversed()) applyUpdate(copy, update);
      expect(contentOf(copy)).toEqual(contentOf(doc));
    }
  }
});
