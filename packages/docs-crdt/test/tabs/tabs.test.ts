import { crc32 as nativeCrc32 } from "node:zlib";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import type { SharedDocument } from "../../src/document/shared-document.ts";
import { crc32 } from "../../src/indexeddb/log/checksum.ts";
import { removedError } from "../../src/indexeddb/storage-errors.ts";
import type { LogStore } from "../../src/indexeddb/log/log-store.ts";
import { startDocument } from "../../src/indexeddb/start-document.ts";
import { createMemoryDocument } from "../../src/memory/create-memory-document.ts";
import { RemoteProgress } from "../../src/reconciliation/remote-progress.ts";
import { synchronize } from "../../src/reconciliation/reconciliation.ts";
import { documentStoreCases } from "../../src/testing/document-store-cases.ts";
import { SimulatedBrowser, TINY_LIMITS } from "./simulated-browser.ts";
import { runDocumentHistory, runRowHistory } from "./tab-histories.ts";

const DOCUMENT_LIMITS = { ...TINY_LIMITS, logBytesTarget: 10_000, blockBytesTarget: 1_000, cacheBytesMax: 30_000 };
const EVERYTHING = { from: Uint8Array.of(), before: Uint8Array.of(0xff), limit: 10_000 };

const newBrowser = (): SimulatedBrowser => new SimulatedBrowser(new SeededRandom(1));

async function openTab(browser: SimulatedBrowser): Promise<SharedDocument> {
  const { store } = await browser.open(DOCUMENT_LIMITS);
  return startDocument(store, {});
}

async function fill(store: LogStore, end: number, start = 0): Promise<void> {
  for (let number = start; number < end; number += 1) {
    await store.inTurn(() =>
      store.transaction(() => store.put(Buffer.from(`key ${number}`), Buffer.from(`${number}`))),
    );
  }
}

describe("on a log with segments", () => {
  for (const { name, run } of documentStoreCases) {
    test(name, async () => {
      const browsers = new Map<string, SimulatedBrowser>();
      await run({
        open: async (of) => {
          const browser = browsers.get(of) ?? newBrowser();
          browsers.set(of, browser);
          return (await browser.open(DOCUMENT_LIMITS)).store;
        },
      });
    });
  }
});

test("DI2, DI3, DI5: tabs that crash, freeze and fail lose no acknowledged change, and read no wrong row", async () => {
  let overtakenCount = 0;
  for (let seed = 1; seed <= 6; seed += 1) overtakenCount += await runRowHistory(seed);
  expect(overtakenCount).toBeGreaterThan(0);
});

test("DI1: tabs keep what they hold in memory equal to the store", async () => {
  for (const seed of [1, 2, 3, 1_014_601_108]) await runDocumentHistory(seed);
});

test("DI1: a tab is woken by the changes of another, and its own ones are newer", async () => {
  const browser = newBrowser();
  const [first, second] = await Promise.all([openTab(browser), openTab(browser)]);
  const change = second.changes().next();
  await first.put("a", "1");
  expect((await change).value?.entry.key).toBe("a");
  await second.put("b", "2");
  expect(second.get("b")?.timeUs).toBeGreaterThan(second.get("a")?.timeUs ?? Number.NaN);
});

test("DI5: a full storage refuses a write, and the copy can still be opened, read, sent to peers and written later", async () => {
  const browser = newBrowser();
  const document = await openTab(browser);
  await document.put("kept", "1");
  const { fingerprint } = document;
  browser.isFull = true;
  await expect(document.deletePrefix("", { all: true })).rejects.toMatchObject({ code: "disk_full" });
  expect([await document.readText("kept"), document.fingerprint]).toEqual(["1", fingerprint]);
  const peer = createMemoryDocument({ ticket: document.createTicket() });
  await synchronize(await openTab(browser), peer);
  expect(peer.fingerprint).toBe(fingerprint);
  browser.isFull = false;
  await document.put("later", "2");
  expect((await openTab(browser)).list().map(({ key }) => key)).toEqual(["kept", "later"]);
});

test("DI6: when the storage is gone, waiting writes, subscribers and later calls fail, and the copy closes", async () => {
  const browser = newBrowser();
  const document = await openTab(browser);
  const outcomes = Promise.allSettled([document.changes().next(), document.put("a", "1")]);
  await browser.step();
  for (const lose of browser.lossListeners) lose(removedError());
  const lost = { reason: { code: "not_found" } };
  expect(await outcomes).toMatchObject([lost, lost]);
  await expect(document.read("a")).rejects.toMatchObject(lost.reason);
  await document.close();
});

test("a full storage lets a stored copy take a newer ticket, and refuses a new copy", async () => {
  const [browser, owner] = [newBrowser(), createMemoryDocument()];
  const start = async (): Promise<SharedDocument> =>
    startDocument((await browser.open()).store, { ticket: owner.createTicket() });
  browser.isFull = true;
  await expect(start()).rejects.toMatchObject({ code: "disk_full" });
  browser.isFull = false;
  await (await start()).put("unsynchronized", "1");
  browser.isFull = true;
  await synchronize(await start(), owner);
  expect(await owner.readText("unsynchronized")).toBe("1");
});

test("a subscriber misses no entry that an undone write had replaced", async () => {
  const browser = newBrowser();
  const document = await openTab(browser);
  for (const key of ["a", "b"]) await document.put(key, "1");
  browser.isFull = true;
  const refused = document.put("a", "2").catch((error: unknown) => error);
  while (!document.replica.isTentative) await browser.step();
  const changes = document.changes();
  expect((await changes.next()).value?.entry.key).toBe("a");
  expect(await refused).toMatchObject({ code: "disk_full" });
  expect((await changes.next()).value?.entry.key).toBe("b");
});

test("a peer is not taken to have the entries that got the positions of its undone ones", async () => {
  const browser = newBrowser();
  const document = await openTab(browser);
  const { replica } = document;
  const peer = createMemoryDocument({ ticket: document.createTicket() });
  await peer.put("theirs", "1");
  const other = new RemoteProgress(replica, "peer");
  browser.isFull = true;
  const receiving = replica.commit(() => {
    other.accept(Array.from(peer.replica.set.entriesAfter(0), ({ signed }) => signed.bytes));
    other.noteReceived(0, 1);
    other.noteEqual(1);
    other.noteReceived(0, 1);
  });
  await expect(receiving).rejects.toMatchObject({ code: "disk_full" });
  browser.isFull = false;
  await document.put("own", "2");
  other.noteEqual(0);
  expect(other.equalPosition).toBe(0);
});

test("writes that wait share commits, and a close lets them finish", async () => {
  const browser = newBrowser();
  const { store } = await browser.open({ ...DOCUMENT_LIMITS, logBytesTarget: 1e6, batchChangesMax: 100 });
  const document = await startDocument(store, {});
  await Promise.all([...Array.from({ length: 50 }, (_, number) => document.put(`${number}`, "x")), document.close()]);
  expect(browser.records.size).toBe(2);
  expect((await openTab(browser)).entryCount).toBe(50);
});

test("the store fails if another tab overtakes a change that was made without the lock", async () => {
  const browser = newBrowser();
  const [{ store: first }, { store: second }] = await Promise.all([browser.open(), browser.open()]);
  first.transaction(() => first.put(Uint8Array.of(1), Uint8Array.of(1)));
  await fill(second, 1);
  await expect(first.flush()).rejects.toMatchObject({ code: "conflict" });
});

test("DI3: the storage stays small, and an open reads little of it", async () => {
  const browser = newBrowser();
  const writer = await browser.open();
  await fill(writer.store, 1_000);
  await writer.store.close();
  expect(browser.segments.size).toBeLessThan(6);
  expect(browser.records.size).toBeLessThan(20);
  browser.readBytes = 0;
  const { store } = await browser.open();
  expect(store.get(Buffer.from("key 500"))).toEqual(new TextEncoder().encode("500"));
  expect(browser.readBytes).toBeLessThan(store.usedBytes / 20);
});

test("an open, `read` and fingerprints stop a page for no read, and many other reads load the rest", async () => {
  const browser = newBrowser();
  const writer = await openTab(browser);
  await writer.write(Array.from({ length: 300 }, (_, number) => ({ kind: "put", key: `${number}`, value: "x" })));
  await writer.close();
  const { store } = await browser.open({ ...DOCUMENT_LIMITS, cacheBytesMax: 1e6 });
  const document = await startDocument(store, {});
  expect(await document.readText("150")).toBe("x");
  expect(await document.replica.commit(() => document.entryCount)).toBe(300);
  expect(browser.synchronousReadCount).toBe(0);
  for (let number = 0; number < 300; number += 20) document.get(`${number}`);
  await browser.settle();
  browser.synchronousReadCount = 0;
  expect([document.list().length, browser.synchronousReadCount]).toEqual([300, 0]);
});

test("DI4: every changed byte, and every lost segment or earlier record, gives `corrupt` and no wrong row", async () => {
  const browser = newBrowser();
  const writer = await browser.open();
  let count = 0;
  while (browser.segments.size < 2 || browser.records.size < 3) {
    await fill(writer.store, count + 1, count);
    await browser.settle();
    count += 1;
  }
  await writer.store.close();
  const readAll = async (): Promise<number> => {
    const { store } = await browser.open({ ...TINY_LIMITS, logBytesTarget: 1e6 });
    try {
      return store.range(EVERYTHING).length;
    } finally {
      await store.close();
    }
  };
  const records = [...browser.records].filter(([, bytes]) => bytes.length > 0);
  const stored = [...browser.segments.values()].flatMap(({ index, bytes }) => [index, bytes]);
  for (const bytes of [...stored, ...records.map(([, each]) => each)]) {
    for (const [offset, byte] of bytes.entries()) {
      bytes[offset] = byte ^ 16;
      await expect(readAll()).rejects.toMatchObject({ code: "corrupt" });
      bytes[offset] = byte;
    }
  }
  for (const [name, segment] of [...browser.segments]) {
    browser.segments.delete(name);
    await expect(readAll()).rejects.toMatchObject({ code: "corrupt" });
    browser.segments.set(name, segment);
  }
  for (const [sequence, bytes] of records.toSorted(([left], [right]) => left - right).slice(0, -1)) {
    browser.records.delete(sequence);
    await expect(readAll()).rejects.toMatchObject({ code: "corrupt" });
    browser.records.set(sequence, bytes);
  }
  expect(await readAll()).toBe(count);
});

test("the checksum is CRC-32", () => {
  const bytes = new SeededRandom(1).bytes(300);
  for (let length = 0; length < 300; length += 1) {
    expect(crc32(bytes.subarray(1, length), 7)).toBe(length < 2 ? 7 : nativeCrc32(bytes.subarray(1, length), 7));
  }
});
