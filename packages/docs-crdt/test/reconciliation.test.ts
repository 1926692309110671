import { describe, expect, test } from "vitest";
import { SHORT_HASH_BYTES } from "../src/entries/entry-head.ts";
import { SharedDocument } from "../src/document/shared-document.ts";
import { ALL_IDS } from "../src/entries/entry-id.ts";
import { limits } from "../src/limits.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { RemoteProgress } from "../src/reconciliation/remote-progress.ts";
import { Reconciler } from "../src/reconciliation/reconciler.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { addUnsigned } from "./sample-documents.ts";

const keys = (count: number, name = "key"): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${name}/${index}`);

test("DX3: copies that differ little exchange little, and equal ones a single fingerprint", async () => {
  const left = createMemoryDocument();
  const right = createMemoryDocument({ ticket: left.createTicket() });
  addUnsigned(left.replica.set, keys(1_500));
  addUnsigned(right.replica.set, keys(1_500).toReversed());
  for (let number = 0; number < 5; number += 1) {
    await left.put(`key/${number * 250}/left`, "x");
    await right.put(`key/${number * 231}/right`, "x");
  }
  const report = await synchronize(left, right);
  expect(report).toMatchObject({ sentEntries: 5, receivedEntries: 5 });
  expect(report.roundTrips).toBeLessThanOrEqual(4);
  expect(report.byteLength).toBeLessThan(15_000);
  expect(left.fingerprint).toBe(right.fingerprint);
  expect(await synchronize(left, right)).toMatchObject({ roundTrips: 1, sentEntries: 0, byteLength: 32 });
});

describe("DX6: copies that were equal before", () => {
  test("exchange what is new in one round trip, also after they were opened again", async () => {
    const stores = [new MemoryStore(), new MemoryStore()] as const;
    const first = new SharedDocument(stores[0]);
    const ticket = first.createTicket();
    await synchronize(first, new SharedDocument(stores[1], { ticket }));
    for (const key of keys(300)) await first.put(key, "old");
    const second = new SharedDocument(stores[1]);
    await synchronize(first, second);
    await Promise.all([first.close(), second.close()]);
    const [left, right] = [new SharedDocument(stores[0]), new SharedDocument(stores[1])];
    await left.put("key/7", "new");
    await right.put("key/8", "new");
    const report = await synchronize(left, right);
    expect(report).toMatchObject({ roundTrips: 1, sentEntries: 1, receivedEntries: 1 });
    expect(report.byteLength).toBeLessThan(1_000);
    expect(left.fingerprint).toBe(right.fingerprint);
  });

  test("exchange thousands of changes without comparing ranges", async () => {
    const left = createMemoryDocument();
    const right = createMemoryDocument({ ticket: left.createTicket() });
    await synchronize(left, right);
    const changes = keys(900).map((key) => ({ kind: "put", key, value: "x" }) as const);
    await left.write(changes);
    await right.write(changes);
    const { byteLength, sentEntries, receivedEntries } = await synchronize(left, right);
    expect([sentEntries, receivedEntries]).toEqual([900, 900]);
    const written = Array.from(left.replica.set.entriesAfter(0), ({ signed }) => signed.bytes.byteLength + 3);
    expect(byteLength).toBeLessThan(written.reduce((sum, length) => sum + length) + 2_000);
    expect(left.fingerprint).toBe(right.fingerprint);
  });

  test("become equal if one of them has lost what it had", async () => {
    const left = createMemoryDocument();
    const ticket = left.createTicket();
    const right = createMemoryDocument({ ticket });
    for (const key of keys(200)) await left.put(key, "x");
    await synchronize(left, right);
    const restored = createMemoryDocument({ ticket });
    for (const key of keys(3)) await restored.put(key, "y");
    await left.put("new", "x");
    await synchronize(restored, left);
    expect(restored.fingerprint).toBe(left.fingerprint);
    expect(restored.entryCount).toBe(204);
  });
});

test("DX5: a whole document moves in messages of bounded size, in either direction", async () => {
  const full = createMemoryDocument();
  for (const key of keys(150)) await full.put(key, "v".repeat(limits.inlineBytesMax));
  const first = createMemoryDocument({ ticket: full.createTicket() });
  const second = createMemoryDocument({ ticket: full.createTicket() });
  const pushed = await synchronize(full, first);
  const pulled = await synchronize(second, full);
  expect([first.fingerprint, second.fingerprint]).toEqual([full.fingerprint, full.fingerprint]);
  for (const { roundTrips } of [pushed, pulled]) expect(roundTrips).toBeGreaterThan(9);
});

test("DX4: a copy of a part has the keys below its prefixes, and what deletes them", async () => {
  const full = createMemoryDocument();
  const ticket = full.createTicket({
    grants: [
      { access: "read", prefix: "a/" },
      { access: "write", prefix: "b/" },
    ],
  });
  const part = createMemoryDocument({ ticket });
  for (const key of ["a", "a/1", "a/2", "b/1", "c"]) await full.put(key, "x");
  await synchronize(part, full);
  expect(part.list().map(({ key }) => key)).toEqual(["a/1", "a/2", "b/1"]);
  await full.deletePrefix("a");
  await part.put("b/2", "y");
  await expect(part.put("a/3", "y")).rejects.toMatchObject({ code: "forbidden" });
  await synchronize(full, part);
  expect(part.list().map(({ key }) => key)).toEqual(["b/1", "b/2"]);
  expect(full.list().map(({ key }) => key)).toEqual(["b/1", "b/2", "c"]);
  const outside = { kind: "wanted", range: ALL_IDS, hashes: new Uint8Array(SHORT_HASH_BYTES) } as const;
  const reconciler = new Reconciler(full.replica, ["a/"], new RemoteProgress(full.replica, part.author));
  expect(() => reconciler.respond({ entries: [], parts: [outside] })).toThrow("may not read");
});

test("DX1, DX2: equal sets have equal fingerprints in every range, however they came about", () => {
  const changed = createMemoryDocument().replica.set;
  const straight = createMemoryDocument().replica.set;
  const names = keys(600);
  addUnsigned(changed, names, 1);
  addUnsigned(changed, names.toReversed(), 2);
  addUnsigned(straight, names.toSorted(), 2);
  const parts = changed.fingerprints.divide(ALL_IDS, 7);
  expect(parts.length).toBeGreaterThan(4);
  for (const range of [ALL_IDS, ...parts]) {
    expect(straight.fingerprints.summary(range)).toEqual(changed.fingerprints.summary(range));
  }
  const counts = parts.map((range) => straight.fingerprints.summary(range).count);
  expect(counts.reduce((sum, count) => sum + count)).toBe(600);
});
