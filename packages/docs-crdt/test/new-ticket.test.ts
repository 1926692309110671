import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTick } from "node:timers/promises";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { describe, expect, onTestFinished, test } from "vitest";
import { Doc } from "yjs";
import { SharedDocument, type DocumentOptions, type GrantTerms } from "../src/document/shared-document.ts";
import { startDocument } from "../src/indexeddb/start-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { openDocument } from "../src/sqlite/open-document.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";
import { SimulatedBrowser, TINY_LIMITS } from "./tabs/simulated-browser.ts";

type Open = (options: DocumentOptions) => Promise<SharedDocument>;

const STORES: Record<string, () => Open> = {
  memory: () => {
    const store = new MemoryStore();
    return async (options) => new SharedDocument(store, options);
  },
  SQLite: () => {
    const directory = mkdtempSync(join(tmpdir(), "aspen-new-ticket-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    return (options) => openDocument({ ...options, path: join(directory, "copy") });
  },
  browser: () => {
    const browser = new SimulatedBrowser(new SeededRandom(1));
    return async (options) => startDocument((await browser.open(TINY_LIMITS)).store, options);
  },
};

const keysOf = (document: SharedDocument) => document.list().map(({ key }) => key);

async function edit(document: SharedDocument, doc = new Doc()) {
  const errors: unknown[] = [];
  const provider = new YjsProvider(document, "text", doc, { onError: (error) => errors.push(error) });
  await provider.whenSynced;
  const text = doc.getText();
  const type = (words: string) => {
    text.insert(text.length, words);
    return provider.flush();
  };
  return { provider, doc, errors, type, shown: text.toJSON() };
}

describe.each(Object.entries(STORES))("in %s", (_, newStore) => {
  function setUp() {
    const clock = { nowMs: 1_000 };
    const wallMs = () => (clock.nowMs += 1);
    const [open, owner] = [newStore(), createMemoryDocument({ wallMs })];
    let copy: SharedDocument | undefined;
    onTestFinished(() => copy?.close());
    const renew = async (grant: GrantTerms = { access: "write" }) => {
      await copy?.close();
      return (copy = await open({
        wallMs,
        values: { add: () => expect.unreachable(), read: () => expect.unreachable() },
        ticket: owner.createTicket({ grants: [grant] }),
      }));
    };
    return { owner, renew, wallMs, clock };
  }

  test.each(["asks", "answers"])("DG4: changes after a revocation arrive when the copy %s", async (role) => {
    const { owner, renew } = setUp();
    const first = await renew();
    for (const key of ["deleted", "old/1"]) await first.put(key, "");
    await synchronize(first, owner);
    await owner.revoke(first.author);
    for (const key of ["card", "title"]) await first.put(key, "offline");
    await first.delete("deleted");
    await first.deletePrefix("old/");
    for (const key of ["title", "old/2"]) await owner.put(key, "later");
    await owner.revoke((await renew()).author);
    const copy = await renew();
    const report = await (role === "asks" ? synchronize(copy, owner) : synchronize(owner, copy));
    expect([report.heldBack, copy.fingerprint]).toEqual([undefined, owner.fingerprint]);
    expect([keysOf(owner), await owner.readText("title")]).toEqual([["card", "old/2", "title"], "later"]);
  });

  test.each(["revoked", "expired"])("DG4: text goes on after a ticket that is %s", async (end) => {
    const { owner, renew, clock } = setUp();
    const first = await renew({ access: "write", expiresAtMs: 9_000 });
    const before = await edit(first);
    await before.type("one ");
    await synchronize(first, owner);
    if (end === "revoked") await owner.revoke(first.author);
    await before.type("two ");
    if (end === "expired") clock.nowMs = 10_000;
    const copy = await renew();
    const after = await edit(copy);
    await synchronize(copy, owner);
    await after.type("three");
    await synchronize(copy, owner);
    expect([(await edit(owner)).shown, after.errors]).toEqual(["one two three", []]);
  });

  test("DG4: neither what the owner has removed on purpose nor what a thief wrote comes back", async () => {
    const { owner, renew, wallMs } = setUp();
    const first = await renew();
    await first.put("seen", "");
    await synchronize(first, owner);
    const thief = createMemoryDocument({ keys: first.keys, wallMs: () => wallMs() + 60_000 });
    await thief.put("stolen", "");
    await synchronize(first, thief);
    await first.put("unsent", "");
    await owner.revoke(first.author, { keepUntilMs: 0 });
    await synchronize(await renew(), owner);
    expect(keysOf(owner)).toEqual(["unsent"]);
  });

  test.each(["reads", "has other keys"])("DG5: changes wait, and are reported, while the ticket %s", async (limit) => {
    const { owner, renew } = setUp();
    const first = await renew();
    if (limit === "reads") await owner.revoke(first.author);
    const hash = "ab".repeat(32);
    await first.write([{ kind: "blob", key: "photo", hash, byteLength: 5_000 }]);
    const limited = await renew(limit === "reads" ? { access: "read" } : { access: "write", prefix: "inbox/" });
    expect((await synchronize(limited, owner)).heldBack).toEqual([expect.stringContaining("keeps 1 change")]);
    expect([[...limited.references()], keysOf(owner)]).toEqual([[{ hash, format: "raw" }], []]);
    const copy = await renew();
    expect(copy.replica.durablePosition).toBe(copy.replica.set.lastPosition);
    expect((await synchronize(copy, owner)).heldBack).toBeUndefined();
    expect([keysOf(owner), copy.missingContentCount]).toEqual([["photo"], 0]);
  });
});

test("DM6: an editor that shows text which a revocation has removed is told so, and can store it again", async () => {
  const owner = createMemoryDocument();
  const other = createMemoryDocument({ ticket: owner.createTicket() });
  await (await edit(other)).type("removed ");
  await synchronize(other, owner);
  const editor = await edit(owner);
  await owner.revoke(other.author, { keepUntilMs: 0 });
  await nextTick();
  expect(editor.errors).toMatchObject([{ code: "conflict" }]);
  await expect(editor.type("next")).rejects.toMatchObject({ code: "conflict" });
  await editor.provider.destroy();
  await (await edit(owner, editor.doc)).provider.flush();
  expect((await edit(owner)).shown).toBe("removed next");
});
