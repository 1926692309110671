import { readFileSync } from "node:fs";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { createDocFromSnapshot, Doc, encodeStateAsUpdate, snapshot, UndoManager, type Text } from "yjs";
import { findInconsistency } from "../src/document/consistency.ts";
import { SharedDocument } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { RemoteProgress } from "../src/reconciliation/remote-progress.ts";
import { Reconciler } from "../src/reconciliation/reconciler.ts";
import { reconcile, synchronize } from "../src/reconciliation/reconciliation.ts";
import { encodeSnapshot, isSnapshotKey, spanOf } from "../src/snapshots/spans.ts";
import { segmentsOf } from "../src/snapshots/update-segment.ts";
import { viewPrefix } from "../src/views/document-views.ts";
import { newSessionPrefix, segmentWrites } from "../src/yjs/session-log.ts";
import { YjsProvider, type YjsProviderOptions } from "../src/yjs/yjs-provider.ts";

const LONG = "trees ".repeat(2_000);
const replicaOf = (owner: SharedDocument) => createMemoryDocument({ ticket: owner.createTicket() });
const entriesOf = ({ replica }: SharedDocument) => Array.from(replica.set.entriesAfter(0), ({ signed }) => signed);
const bytesOf = (document: SharedDocument) => entriesOf(document).map(({ bytes }) => bytes);
const storedIn = (document: SharedDocument) => Buffer.concat(bytesOf(document));
/** Makes the replica keep the updates that a snapshot replaces, as an old store does. */
const ignoreSnapshots = ({ replica }: SharedDocument) =>
  vi.spyOn(replica.set.snapshots, "replaces").mockReturnValue(false);

async function open(document: SharedDocument, doc = new Doc(), options: YjsProviderOptions = {}, key = "page") {
  const provider = new YjsProvider(document, key, doc, options);
  await provider.whenSynced;
  const type = async (change: (text: Text) => void): Promise<void> => {
    change(doc.getText());
    await provider.flush();
  };
  return { provider, doc, type, text: doc.getText() };
}

async function append(document: SharedDocument, words: string): Promise<void> {
  const { text, provider } = await open(document);
  text.insert(text.length, words);
  await provider.destroy();
}

const compact = async (document: SharedDocument) => (await open(document)).provider.compact();
const textOf = async (document: SharedDocument) => (await open(document)).text.toJSON();

test("DM1: a keystroke sends a few hundred bytes, however much was typed before", async () => {
  const owner = createMemoryDocument();
  const document = replicaOf(owner);
  const { type } = await open(document);
  await type((text) => text.insert(0, "x".repeat(3_000)));
  await synchronize(document, owner);
  for (let count = 0; count < 30; count += 1) {
    await type((text) => text.insert(text.length, "y"));
    expect((await synchronize(document, owner)).byteLength).toBeLessThan(520);
  }
});

test("DM8: visitors with a ticket each leave less than twice the state, and no deleted words", async () => {
  const store = new MemoryStore();
  const owner = new SharedDocument(store);
  const view = viewPrefix(owner, "page/", { codec: { encode: () => new Uint8Array(0), decode: () => 0 } });
  await append(owner, "trees ".repeat(800));
  for (let visit = 0; visit < 40; visit += 1) {
    const visitor = replicaOf(owner);
    await synchronize(visitor, owner);
    const { type, doc } = await open(visitor);
    await type((text) => text.insert(0, visit === 3 ? "a secret" : "a visit "));
    if (visit === 4) await type((text) => text.delete(8, 8));
    await synchronize(visitor, owner);
    expect(storedIn(owner).length).toBeLessThan(2 * encodeStateAsUpdate(doc).length);
    expect(view.getSnapshot().size).toBe(owner.entryCount);
  }
  expect([storedIn(owner).includes("secret"), findInconsistency(store)]).toEqual([false, undefined]);
  expect(await textOf(owner)).toBe("a visit ".repeat(39) + "trees ".repeat(800));
});

test("DM8: a large deletion is compacted at once, and can still be undone", async () => {
  const owner = createMemoryDocument();
  const { type, text } = await open(owner);
  await type(() => text.insert(0, LONG));
  const undo = new UndoManager(text);
  await type(() => text.delete(0, LONG.length));
  expect(storedIn(owner).includes("trees")).toBe(false);
  await type(() => undo.undo());
  expect(await textOf(owner)).toBe(LONG);
});

test("DM8: a Yjs document without garbage collection keeps its history", async () => {
  const owner = createMemoryDocument();
  const { type, doc, provider } = await open(owner, new Doc({ gc: false }));
  await type((text) => text.insert(0, "trees"));
  const version = snapshot(doc);
  await type((text) => text.delete(0, 5));
  await provider.compact();
  const later = await open(owner, new Doc({ gc: false }));
  expect(createDocFromSnapshot(later.doc, version).getText().toJSON()).toBe("trees");
});

test("DM7: a replica that missed several compactions brings its edits, and no deleted words", async () => {
  const owner = createMemoryDocument();
  const away = replicaOf(owner);
  const here = await open(owner);
  await here.type((text) => text.insert(0, "secret trees"));
  await synchronize(owner, away);
  await (await open(away)).type((text) => text.insert(3, "All"));
  await here.type((text) => text.delete(0, 6));
  for (const word of [" grow", " tall", "."]) {
    await append(owner, word);
    await compact(owner);
  }
  expect((await synchronize(away, owner)).heldBack).toBeUndefined();
  expect([await textOf(away), away.fingerprint]).toEqual(["All trees grow tall.", owner.fingerprint]);
  expect(storedIn(owner).includes("secret")).toBe(false);
});

test("DM7: a snapshot replaces nothing until its last part has come", async () => {
  const owner = createMemoryDocument();
  const visitor = replicaOf(owner);
  await append(owner, LONG);
  await synchronize(owner, visitor);
  await compact(visitor);
  for (const part of bytesOf(visitor).toReversed()) {
    owner.replica.accept([part]);
    expect(await textOf(owner)).toBe(LONG);
  }
  expect(owner.fingerprint).toBe(visitor.fingerprint);
});

test("DM7: a snapshot spares a later version of an entry, even if that only deletes more", async () => {
  const owner = createMemoryDocument();
  const visitor = replicaOf(owner);
  const { type } = await open(owner);
  await type((text) => text.insert(0, "trees!!"));
  await type((text) => text.delete(6, 1));
  await synchronize(owner, visitor);
  await type((text) => text.delete(5, 1));
  for (const word of ["a", "b"]) await (await open(visitor)).type(({ doc }) => doc?.getMap("map").set("later", word));
  await compact(visitor);
  await synchronize(owner, visitor);
  expect(await textOf(visitor)).toBe("trees");
});

test.each([1, 2, 3, 4, 5, 6])(
  "DM7: concurrent compactions of any subsets of the entries lose nothing (seed %d)",
  async (seed) => {
    const random = new SeededRandom(seed);
    const owner = createMemoryDocument({ random });
    const documents = [owner, ...[1, 2, 3].map(() => createMemoryDocument({ ticket: owner.createTicket(), random }))];
    if (seed % 2 === 0) ignoreSnapshots(owner);
    const editors = await Promise.all(
      documents.map((document, clientID) => open(document, Object.assign(new Doc(), { clientID }))),
    );
    const expected = new Set<string>();
    for (let step = 0; step < 200; step += 1) {
      const { text, provider } = random.pick(editors);
      const [action, index] = [random.below(10), random.below(text.length + 1)];
      const letter = String.fromCodePoint(0x100 + step);
      if (action < 3) {
        text.insert(index, letter, action === 0 ? { note: letter.repeat(random.below(500)) } : undefined);
        expected.add(letter);
      } else if (action === 3 && index < text.length) {
        expected.delete(text.toJSON().charAt(index));
        text.delete(index, 1);
      } else if (action === 4) await provider.compact();
      else if (action === 5) await synchronize(random.pick(documents), random.pick(documents));
      else {
        const { replica } = random.pick(documents);
        await replica.commit(() => replica.accept(bytesOf(random.pick(documents)).filter(() => random.below(2) === 0)));
      }
      await provider.flush();
    }
    for (const document of [...documents, ...documents]) await synchronize(document, owner);
    for (const document of documents) expect(Array.from(await textOf(document)).toSorted()).toEqual([...expected]);
  },
);

test("DM7: a snapshot replaces nothing that its author may not write", async () => {
  const owner = createMemoryDocument({ wallMs: () => 1 });
  await append(owner, "trees");
  const spans = entriesOf(owner).flatMap((signed) => spanOf(signed) ?? []);
  for (const prefix of ["page/00", "other/00"]) {
    const session = newSessionPrefix(owner, prefix);
    const ticket = owner.createTicket({ grants: [{ access: "write", prefix: session }] });
    const guest = createMemoryDocument({ ticket, wallMs: () => 2 });
    await guest.write(segmentWrites(session, 0, segmentsOf(encodeSnapshot(Uint8Array.of(0, 0), spans))));
    await synchronize(guest, owner);
    await owner.revoke(guest.author, { keepUntilMs: 0 });
  }
  expect(await textOf(owner)).toBe("trees");
});

test("DM8: a snapshot does not bring back a Yjs document that was deleted meanwhile", async () => {
  const owner = createMemoryDocument({ wallMs: () => 1 });
  const visitor = createMemoryDocument({ ticket: owner.createTicket(), wallMs: () => 1_000 });
  await append(owner, "trees");
  await synchronize(owner, visitor);
  await owner.deletePrefix("page/");
  await compact(visitor);
  await synchronize(owner, visitor);
  expect(await textOf(owner)).toBe("");
});

test("DM10: the text of others stays when the author of a snapshot is revoked", async () => {
  const owner = createMemoryDocument();
  const visitor = replicaOf(owner);
  const reader = createMemoryDocument({ ticket: owner.createTicket({ grants: [{ access: "read" }] }) });
  await append(owner, LONG);
  await synchronize(owner, visitor);
  await compact(visitor);
  await append(visitor, "spam");
  for (const document of [visitor, reader]) await synchronize(owner, document);
  await owner.revoke(visitor.author, { keepUntilMs: 0 });
  await synchronize(reader, owner);
  expect([await textOf(owner), await textOf(reader)]).toEqual([LONG, LONG]);
});

test("DX8: a replica that keeps replaced updates is found equal in both directions, and shrinks later", async () => {
  const owner = createMemoryDocument();
  const old = replicaOf(owner);
  const keeping = ignoreSnapshots(old);
  const { type, text, provider } = await open(owner);
  for (let count = 1; count <= 200; count += 1) {
    await type(() => text.insert(0, "x".repeat(200)));
    old.replica.accept(bytesOf(owner).slice(-1));
  }
  await provider.compact();
  for (const [left, right] of [
    [old, owner],
    [owner, old],
  ] as const) {
    expect((await synchronize(left, right)).heldBack).toBeUndefined();
  }
  expect([await textOf(old), old.entryCount > 150, owner.entryCount < 15]).toEqual([text.toJSON(), true, true]);
  keeping.mockRestore();
  expect((await synchronize(old, owner)).heldBack).toBeUndefined();
  expect(old.fingerprint).toBe(owner.fingerprint);
});

test.each([1, 2, 3])(
  "DX8: such a replica reports nothing as held back if a compaction precedes message %d",
  async (number) => {
    const owner = createMemoryDocument();
    const old = replicaOf(owner);
    ignoreSnapshots(old);
    await Promise.all([append(owner, "All"), append(old, "trees")]);
    const reconciler = new Reconciler(owner.replica, [""], new RemoteProgress(owner.replica, "old"));
    let count = 0;
    const report = await reconcile(new RemoteProgress(old.replica, "owner"), [""], async (message) => {
      count += 1;
      if (count === number) await compact(owner);
      return (await owner.replica.commit(() => reconciler.respond(message))).reply;
    });
    expect([count >= number, report.heldBack]).toEqual([true, undefined]);
  },
);

test("DM8: stored entries with client ids are compacted, except those that refer to a document below", async () => {
  const sample = Object.entries<string>(
    JSON.parse(readFileSync(new URL("samples/yjs-0.2.0.json", import.meta.url), "utf8")),
  );
  const owner = createMemoryDocument();
  await owner.write(sample.map(([key, value]) => ({ kind: "put", key, value: Buffer.from(value, "base64") })));
  const openAll = () =>
    Promise.all(["alone", "trees", "trees/7", "birds", "birds/owl"].map((key) => open(owner, new Doc(), {}, key)));
  const before = await openAll();
  for (const { provider } of before) await provider.compact();
  expect((await openAll()).map(({ text }) => text.toJSON())).toEqual(before.map(({ text }) => text.toJSON()));
  expect(owner.list({ prefix: "alone/" }).every(({ key }) => isSnapshotKey(key))).toBe(true);
});

test("DM9: initial content appears once, and stays deleted", async () => {
  const owner = createMemoryDocument();
  const visit = async (change: (text: Text) => void): Promise<void> => {
    const visitor = replicaOf(owner);
    const { type, provider } = await open(visitor, new Doc(), {
      initialContent: (doc) => doc.getText().insert(0, "Welcome"),
    });
    await type(change);
    await provider.compact();
    await synchronize(visitor, owner);
  };
  for (let count = 0; count < 3; count += 1) await visit((text) => text.insert(7, "!"));
  expect(await textOf(owner)).toBe("Welcome!!!");
  await visit((text) => text.delete(0, 7));
  await visit(() => {});
  expect(await textOf(owner)).toBe("!!!");
});

test("DM2: an edit that is too large to be read again is refused", async () => {
  const { type } = await open(createMemoryDocument(), new Doc(), { onError: () => {} });
  await expect(type(({ doc }) => doc?.getMap("map").set("film", new Uint8Array(2 ** 24)))).rejects.toMatchObject({
    code: "value_too_large",
  });
});
