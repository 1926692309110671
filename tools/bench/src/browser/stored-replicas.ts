/** Measures how Chromium opens a stored document, of Aspen and of Yjs with y-indexeddb in turns. */
import { Profile, Site, type Tab } from "@aspenjs/browser-tests";
import { SharedDocument } from "@aspenjs/docs-crdt";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import { encodeBlock, type RowChange } from "../../../../packages/docs-crdt/src/indexeddb/log/block.ts";
import { inBatches } from "../harness/callers.ts";
import { inTurns } from "../harness/turns.ts";
import { keyOf, valueOf } from "./entries.ts";
import type * as Page from "./page.ts";

const COMMIT_ENTRIES = 5_000;
const POLICY = "default-src 'none'; script-src 'self'; connect-src blob:";

export const SYSTEMS: Readonly<Record<Page.System, string>> = {
  aspen: "Aspen",
  aspenLoaded: "Aspen without `blob:`",
  yjs: "Yjs",
};

export interface Visit {
  readonly openMs: number;
  readonly memoryMib: number;
  readonly readsMs: number;
  readonly writeMs: number;
}

/** A store that records its changed rows, so that the page can store them without signing each entry itself. */
class RecordingStore extends MemoryStore {
  readonly changes: RowChange[] = [];

  override put(key: Uint8Array, value: Uint8Array): void {
    super.put(key, value);
    this.changes.push({ key: new Uint8Array(key), value: new Uint8Array(value) });
  }

  override delete(key: Uint8Array): void {
    super.delete(key);
    this.changes.push({ key: new Uint8Array(key), value: undefined });
  }
}

/** Returns the visits of each system, in the order of `SYSTEMS`. */
export async function measureVisits(count: number, runs: number): Promise<Visit[][]> {
  const script = new URL("page.ts", import.meta.url);
  const site = await Site.serve<typeof Page>(script, { minify: true, headers: { "content-security-policy": POLICY } });
  const profile = await Profile.create();
  try {
    await fill(await profile.open(site), count);
    await profile.quit();
    const turn = async (system: Page.System, run: number): Promise<Visit> => {
      const result = await visit(await profile.open(site), system, Math.floor((count * (run + 0.5)) / runs), count);
      console.error(`${count} entries, ${SYSTEMS[system]}: open after ${Math.round(result.openMs)} ms`);
      return result;
    };
    const visits = await inTurns(Object.keys(SYSTEMS) as Page.System[], runs, turn, "fixed");
    const [error] = profile.errors;
    if (error !== undefined) throw error;
    return visits;
  } finally {
    await profile.close();
    site.close();
  }
}

async function fill(tab: Tab<typeof Page>, count: number): Promise<void> {
  const store = new RecordingStore();
  const document = new SharedDocument(store, { wallMs: () => Date.now() });
  await inBatches({ count, size: COMMIT_ENTRIES }, async (numbers) => {
    await document.write(numbers.map((number) => ({ kind: "put", key: keyOf(number), value: valueOf(number) })));
    await tab.call("commitRows", encodeBlock(store.changes.splice(0), []));
  });
  await tab.call("finishFilling", count);
}

async function visit(tab: Tab<typeof Page>, system: Page.System, number: number, count: number): Promise<Visit> {
  const devtools = await tab.page.context().newCDPSession(tab.page);
  const usedBytes = async (): Promise<number> => {
    await devtools.send("HeapProfiler.collectGarbage");
    const { usedSize, backingStorageSize, embedderHeapUsedSize } = await devtools.send("Runtime.getHeapUsage");
    return usedSize + backingStorageSize + embedderHeapUsedSize;
  };
  await tab.call("loaded");
  const before = await usedBytes();
  const openMs = await tab.call("openAndRead", system, number);
  const memoryMib = ((await usedBytes()) - before) / 2 ** 20;
  const readsMs = await tab.call("readScattered", count);
  const writeMs = await tab.call("writeOne", number);
  await tab.close();
  return { openMs, memoryMib, readsMs, writeMs };
}
