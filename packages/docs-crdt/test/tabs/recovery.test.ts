// What a shared copy does after a full storage, an undo or a failed read.
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import type { DocumentOptions, SharedDocument } from "../../src/document/shared-document.ts";
import { LOG_LIMITS } from "../../src/indexeddb/log/log-limits.ts";
import { startDocument } from "../../src/indexeddb/start-document.ts";
import { limits } from "../../src/limits.ts";
import { createMemoryDocument } from "../../src/memory/create-memory-document.ts";
import { synchronize } from "../../src/reconciliation/reconciliation.ts";
import { ContentFetches } from "../../src/sync/content-fetches.ts";
import { SimulatedBrowser } from "./simulated-browser.ts";

async function createScene() {
  const browser = new SimulatedBrowser(new SeededRandom(1));
  const peer = createMemoryDocument({ values: createMemoryBlobStore() });
  const open = async (options: DocumentOptions) => startDocument((await browser.open(LOG_LIMITS)).store, options);
  const tab = await open({ ticket: peer.createTicket(), values: createMemoryBlobStore() });
  return { browser, peer, tab, open };
}

function fill(document: SharedDocument, suffix: string, count: number, byteLength: number): Promise<void> {
  const value = new Uint8Array(byteLength);
  return document.write(Array.from({ length: count }, (_, index) => ({ kind: "put", key: index + suffix, value })));
}

test.each([
  { ownCount: 1, otherCount: 700, byteLength: 4_000, hasMet: true },
  { ownCount: 300, otherCount: 300, byteLength: 1_000, hasMet: true },
  { ownCount: 100, otherCount: 700, byteLength: 4_000, hasMet: false },
])("DI5: a full copy sends its changes to a peer whose news do not fit: %o", async (sizes) => {
  const { browser, peer, tab } = await createScene();
  await tab.put("common", "1");
  if (sizes.hasMet) await synchronize(tab, peer);
  await fill(peer, " of the peer", sizes.otherCount, sizes.byteLength);
  await fill(tab, " of the tab", sizes.ownCount, sizes.byteLength);
  browser.isFull = true;
  await expect(synchronize(tab, peer)).rejects.toMatchObject({ code: "disk_full" });
  expect([tab.entryCount, peer.entryCount]).toEqual([1 + sizes.ownCount, 1 + sizes.ownCount + sizes.otherCount]);
  browser.isFull = false;
  await synchronize(tab, peer);
  expect(tab.fingerprint).toBe(peer.fingerprint);
});

test("DS3: news about an undone large value does not mark the entry that has got its position", async () => {
  const { browser, peer, tab } = await createScene();
  const position = tab.replica.set.lastPosition + 1;
  const hash = "a".repeat(64);
  browser.isFull = true;
  const undone = tab.write([{ kind: "blob", key: "undone", hash, byteLength: 5_000 }]);
  await expect(undone).rejects.toMatchObject({ code: "disk_full" });
  browser.isFull = false;
  await peer.put("large", new Uint8Array(5_000));
  await synchronize(tab, peer);
  await tab.put("inline", "1");
  await tab.replica.inTurn(() => {
    tab.replica.setMissing(position, hash, false);
    tab.replica.setMissing(position + 1, hash, true);
  });
  expect([...tab.replica.set.blobs.missingPositions()]).toEqual([position]);
});

test.each([false, true])(
  "DY4: content is fetched once for each mark that can be cleared (full: %s)",
  async (isFull) => {
    const { browser, peer, tab } = await createScene();
    await peer.put("large", new Uint8Array(5_000));
    await synchronize(tab, peer);
    browser.isFull = isFull;
    let fetchCount = 0;
    const fetch = (): Promise<{ byteLength: number }> => {
      fetchCount += 1;
      // An endless loop would never let the test continue.
      if (fetchCount === 1_000) fetches.close();
      return Promise.resolve({ byteLength: 5_000 });
    };
    const providers = () => [{ peerId: "peer", addresses: [] }];
    const clock = createVirtualClock();
    const fetches = new ContentFetches({ exchange: { fetch }, document: tab, clock, logger: SILENT_LOGGER, providers });
    fetches.retry();
    await browser.settle();
    expect([fetchCount, tab.missingContentCount, clock.pendingTimers]).toEqual(isFull ? [1, 1, 1] : [1, 0, 0]);
    browser.isFull = false;
    await clock.advance(limits.retryMsMin);
    await tab.waitForContent("large");
    fetches.close();
  },
);

test("DI1: a tab whose read of the changes of another has failed reads them again by itself", async () => {
  const { browser, tab, open } = await createScene();
  const idle = await open({});
  await browser.settle();
  const writing = tab.put("a", "1");
  while (tab.get("a") === undefined) await browser.step();
  browser.failingReadCount = 3;
  await writing;
  await expect.poll(() => idle.get("a")?.key).toBe("a");
  expect(browser.failingReadCount).toBe(0);
});
