/** Some tables have keys that begin with an author or a hash. Unlike text, one in 256 of those begins with 0xFF. */
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { findInconsistency } from "../src/document/consistency.ts";
import { SharedDocument } from "../src/document/shared-document.ts";
import { keyBytes } from "../src/keys/key-id.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { Table } from "../src/rows/table.ts";

function setUp() {
  let nowMs = 1_000;
  const wallMs = () => (nowMs += 1);
  const owner = createMemoryDocument({ random: new SeededRandom(1), wallMs });
  for (let attempt = 0; attempt < 5_000; attempt += 1) {
    const store = new MemoryStore();
    const copy = new SharedDocument(store, { ticket: owner.createTicket(), wallMs });
    if (keyBytes(copy.author)[0] === 0xff) return { owner, store, copy, wallMs };
  }
  throw new Error("no author begins with 0xFF");
}

test("a table lists all of its rows in both directions, and none of its neighbours", () => {
  const store = new MemoryStore();
  const keys = [[], ...Array.from({ length: 256 }, (_, byte) => [[byte], [byte, 0xff]]).flat()];
  for (const name of "abc") for (const key of keys) new Table(store, name).put(Uint8Array.from(key));
  const listed = (isDescending: boolean) =>
    Array.from(new Table(store, "b").rows(undefined, isDescending), ({ key }) => [...key]);
  expect([listed(false), listed(true)]).toEqual([keys, keys.toReversed()]);
});

test("a copy with entries of such an author is intact", async () => {
  const { store, copy } = setUp();
  await copy.put("key", "value");
  expect(findInconsistency(store)).toBeUndefined();
});

test("a copy with a large value of such a hash is intact", async () => {
  const store = new MemoryStore();
  const values = { add: async () => ({ hash: "f".repeat(64) }), read: async () => new Uint8Array(5_000) };
  const copy = new SharedDocument(store, { values });
  await copy.put("key", new Uint8Array(5_000));
  expect([findInconsistency(store), ...copy.replica.set.blobs.hashes()]).toEqual([undefined, "f".repeat(64)]);
});

test("DG4: a copy that is opened again still carries over the changes of such an author", async () => {
  const { owner, store, copy, wallMs } = setUp();
  await owner.revoke(copy.author);
  await copy.put("card", "offline");
  await copy.close();
  const ticket = owner.createTicket();
  await new SharedDocument(store, { ticket, wallMs }).close();
  await synchronize(new SharedDocument(store, { ticket, wallMs }), owner);
  expect(await owner.readText("card")).toBe("offline");
});
