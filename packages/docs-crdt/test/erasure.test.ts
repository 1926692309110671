import { expect, test, vi } from "vitest";
import { Doc } from "yjs";
import { findInconsistency } from "../src/document/consistency.ts";
import { mergeReplica } from "../src/document/merge-replica.ts";
import { SharedDocument } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { Reconciler } from "../src/reconciliation/reconciler.ts";
import { reconcile, synchronize } from "../src/reconciliation/reconciliation.ts";
import { RemoteProgress } from "../src/reconciliation/remote-progress.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";

const SECRET = "Eve earns 90,000";
const KEY = "notes/1";

const replicaOf = (owner: SharedDocument) => createMemoryDocument({ ticket: owner.createTicket() });
const bytesOf = ({ replica }: SharedDocument) => Array.from(replica.set.entriesAfter(0), ({ signed }) => signed.bytes);
const hasSecret = (document: SharedDocument) => Buffer.concat(bytesOf(document)).includes(SECRET);

async function guestOf(owner: SharedDocument): Promise<SharedDocument> {
  const guest = createMemoryDocument({ ticket: owner.createTicket({ grants: [{ access: "read" }] }) });
  expect((await synchronize(guest, owner)).heldBack).toBeUndefined();
  return guest;
}

/** Returns three replicas that all have Ada's secret. */
async function sharedSecret(office = createMemoryDocument()) {
  const [ada, bob] = [replicaOf(office), replicaOf(office)];
  await ada.put(KEY, SECRET);
  for (const each of [ada, bob]) await synchronize(each, office);
  return { office, ada, bob };
}

/** Makes the replica keep what other authors have deleted, as release 0.8.0 does. Returns a function that upgrades it. */
function keepDeleted({ replica: { set } }: SharedDocument): () => void {
  const add = set.add.bind(set);
  const spies = [
    vi.spyOn(set, "isDeletedSince").mockReturnValue(false),
    vi.spyOn(set, "add").mockImplementation((signed, hasContent) => {
      const others = Array.from(set.entriesAfter(0), (found) => found.signed).filter(
        ({ entry }) => entry.author !== signed.entry.author,
      );
      const isNew = add(signed, hasContent);
      // This adds the entries again that a deletion has just removed.
      for (const other of others) add(other);
      return isNew;
    }),
  ];
  return () => spies.forEach((spy) => spy.mockRestore());
}

const DELETIONS: Record<string, (document: SharedDocument) => Promise<void>> = {
  "the key": (document) => document.delete(KEY),
  "a prefix": (document) => document.deletePrefix("notes/"),
  "the key and then sets it again": async (document) => {
    await document.delete(KEY);
    await document.put(KEY, "public");
  },
};

test.each(Object.entries(DELETIONS))(
  "DE8: no replica keeps a value after another author deletes %s",
  async (_, run) => {
    const store = new MemoryStore();
    const { office, ada, bob } = await sharedSecret(new SharedDocument(store));
    await run(bob);
    expect((await synchronize(office, bob)).heldBack).toBeUndefined();
    expect((await synchronize(ada, office)).heldBack).toBeUndefined();
    const all = [office, ada, bob, await guestOf(office)];
    expect(all.map(hasSecret)).toEqual([false, false, false, false]);
    expect(new Set(all.map(({ fingerprint }) => fingerprint)).size).toBe(1);
    expect([await office.readText(KEY), findInconsistency(store)]).toEqual([await bob.readText(KEY), undefined]);
  },
);

test.each(Object.entries(DELETIONS))(
  "DX8: a peer that keeps deleted values is found equal after another author deletes %s",
  async (_, run) => {
    const { office, ada, bob } = await sharedSecret();
    const upgrade = keepDeleted(office);
    await run(bob);
    expect((await synchronize(office, bob)).heldBack).toBeUndefined();
    expect((await synchronize(bob, office)).heldBack).toBeUndefined();
    expect([hasSecret(office), hasSecret(bob)]).toEqual([true, false]);
    upgrade();
    for (const each of [bob, ada]) await synchronize(each, office);
    expect([hasSecret(office), ada.fingerprint]).toEqual([false, bob.fingerprint]);
  },
);

test.each(["the key", "a prefix"])(
  "DE8: a store that has kept a deletion of %s shows and sends no value",
  async (name) => {
    const store = new MemoryStore();
    const { office, bob } = await sharedSecret(new SharedDocument(store));
    const upgrade = keepDeleted(office);
    await DELETIONS[name]?.(bob);
    await synchronize(bob, office);
    upgrade();
    expect([hasSecret(office), office.entries().length]).toEqual([true, 1]);
    expect((await office.changes().next()).value?.entry.author).toBe(bob.author);
    const { lastPosition } = office.replica.set;
    const guest = await guestOf(office);
    expect([hasSecret(guest), hasSecret(office), guest.fingerprint]).toEqual([false, false, office.fingerprint]);
    expect([new SharedDocument(store).replica.set.lastPosition, findInconsistency(store)]).toEqual([
      lastPosition + 1,
      undefined,
    ]);
  },
);

test("DE9: a former deletion that was lost on its way is sent again", async () => {
  const { office, bob } = await sharedSecret();
  await DELETIONS["the key and then sets it again"]?.(bob);
  office.replica.accept(bytesOf(bob));
  const [seenByBob, seenByOffice] = [
    new RemoteProgress(bob.replica, "office"),
    new RemoteProgress(office.replica, "bob"),
  ];
  // Bob gets the secret, and his response with the deletion is lost.
  expect(seenByBob.accept(bytesOf(office)).deletions).toHaveLength(1);
  for (let round = 0; round < 2; round += 1) {
    await reconcile(
      seenByOffice,
      [""],
      async (message) => new Reconciler(bob.replica, [""], seenByBob).respond(message).reply,
    );
  }
  expect([hasSecret(office), office.fingerprint]).toEqual([false, bob.fingerprint]);
});

test("DE9: merging a newer backup into an older one removes a value that was deleted between them", async () => {
  const { office, bob } = await sharedSecret();
  await DELETIONS["the key and then sets it again"]?.(bob);
  mergeReplica(office.replica, bob.replica);
  expect([hasSecret(office), office.fingerprint]).toEqual([false, bob.fingerprint]);
});

test("DG2: a revocation brings back an overwritten value, but not a deleted one", async () => {
  const { office, bob } = await sharedSecret();
  await office.put("title", "Trees");
  await synchronize(bob, office);
  await bob.write([
    { kind: "delete", key: KEY },
    { kind: "put", key: "title", value: "Spam" },
  ]);
  await synchronize(bob, office);
  await office.revoke(bob.author, { keepUntilMs: 0 });
  expect([await office.readText("title"), await office.readText(KEY)]).toEqual(["Trees", undefined]);
});

test("DE9: a deletion still counts after the author of a newer deletion is revoked", async () => {
  const { office, ada, bob } = await sharedSecret();
  await office.delete(KEY);
  await synchronize(bob, office);
  await bob.deletePrefix("notes/");
  await synchronize(bob, office);
  await office.revoke(bob.author, { keepUntilMs: 0 });
  await synchronize(ada, office);
  expect([hasSecret(ada), hasSecret(office), ada.fingerprint]).toEqual([false, false, office.fingerprint]);
});

/** Types a short text with the secret, stores it, and then deletes the secret. */
async function deleteTypedSecret(document: SharedDocument, doc = new Doc()): Promise<YjsProvider> {
  const provider = new YjsProvider(document, "page", doc);
  doc.getText().insert(0, `${SECRET}, and more`);
  await provider.flush();
  doc.getText().delete(0, SECRET.length);
  return provider;
}

test("DM12: deleted text is gone when its provider is destroyed", async () => {
  const office = createMemoryDocument();
  await (await deleteTypedSecret(office)).destroy();
  const guest = await guestOf(office);
  const doc = new Doc();
  await new YjsProvider(guest, "page", doc).whenSynced;
  expect([hasSecret(guest), doc.getText().toJSON()]).toEqual([false, ", and more"]);
});

test.each([false, true])("DM12: deleted text is gone when the document closes (Y.Doc destroyed: %s)", async (ends) => {
  const store = new MemoryStore();
  const document = new SharedDocument(store);
  const doc = new Doc();
  await deleteTypedSecret(document, doc);
  if (ends) doc.destroy();
  await document.close();
  const again = new SharedDocument(store);
  expect([hasSecret(again), again.entryCount]).toEqual([false, 1]);
});

test("DM12: deleted text stays without garbage collection", async () => {
  const office = createMemoryDocument();
  await (await deleteTypedSecret(office, new Doc({ gc: false }))).destroy();
  expect(hasSecret(office)).toBe(true);
});

test("DM12: a provider that ends writes no snapshot if the deleted text is gone already", async () => {
  const office = createMemoryDocument();
  await (await deleteTypedSecret(office)).destroy();
  const doc = new Doc();
  const provider = new YjsProvider(office, "page", doc);
  await provider.whenSynced;
  doc.getText().insert(0, "Oaks");
  await provider.destroy();
  expect(office.entryCount).toBe(2);
});
