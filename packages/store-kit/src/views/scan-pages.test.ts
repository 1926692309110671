import type { KeyValueStore, ScanRequest } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { collected } from "../../test/collected.ts";
import { everything, set } from "../../test/store-requests.ts";
import { storeWithScan } from "../../test/store-with-scan.ts";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { scanAll, scanPages } from "./scan-pages.ts";
import { createNamespace } from "./view.ts";

const KEYS = Array.from({ length: 25 }, (_, item) => `k${String(item).padStart(2, "0")}`);

interface RecordingStore {
  readonly store: KeyValueStore;
  readonly scans: ScanRequest[];
}

async function recordingStore(): Promise<RecordingStore> {
  const inner = createMemoryKeyValueStore();
  await inner.write({ kind: "setMulti", pairs: KEYS.map((key) => set(key)) });
  const scans: ScanRequest[] = [];
  const store = storeWithScan(inner, (request, options) => {
    scans.push(request);
    return inner.scan(request, options);
  });
  return { store, scans };
}

test("scanAll yields every entry once, with any page size and in both directions", async () => {
  const { store, scans } = await recordingStore();
  for (const pageEntries of [1, 7, 25, 26]) {
    const keys = (await collected(scanAll(store, { range: everything, pageEntries }))).map(({ key }) => key);
    expect(keys).toEqual(KEYS);
    const back = await collected(scanAll(store, { range: everything, pageEntries, reverse: true, keysOnly: true }));
    expect(back.map(({ key, value }) => `${key}${value.byteLength}`)).toEqual(KEYS.map((key) => `${key}0`).reverse());
  }
  scans.length = 0;
  await collected(scanAll(store, { range: everything }));
  expect(scans.map(({ limit }) => limit)).toEqual([1_000]);
  const nested = createNamespace(store, "k");
  expect(await collected(scanAll(nested, { range: everything }))).toEqual([]);
});

test("each page has its own revision, and later pages include keys that were written meanwhile", async () => {
  const { store } = await recordingStore();
  const revisions: number[] = [];
  const keys: string[] = [];
  for await (const page of scanPages(store, { range: everything, pageEntries: 10 })) {
    revisions.push(page.revision);
    keys.push(...page.entries.map(({ key }) => key));
    await store.write(set(`z${page.revision}`));
  }
  expect(revisions).toEqual([1, 2, 3]);
  expect(keys).toEqual([...KEYS, "z1", "z2"]);
});

test("scanAll continues at the continuation of an earlier scan", async () => {
  const { store } = await recordingStore();
  const { continuation = "" } = await store.scan({ range: everything, limit: 20 });
  const rest = await collected(scanAll(store, { range: everything, continuation, pageEntries: 2 }));
  expect(rest.map(({ key }) => key)).toEqual(KEYS.slice(20));
});

test.each([0, -1, 1.5, 10_001])("a page of %s entries is refused", async (pageEntries) => {
  const { store } = await recordingStore();
  const scan = collected(scanAll(store, { range: everything, pageEntries }));
  await expect(scan).rejects.toMatchObject({ code: "invalid_request" });
});

describe("the end of a scan", () => {
  test("no further page is read when the reader stops early", async () => {
    const { store, scans } = await recordingStore();
    for await (const { key } of scanAll(store, { range: everything, pageEntries: 5 })) if (key === "k04") break;
    expect(scans).toHaveLength(1);
    const scan = scanAll(store, { range: everything, pageEntries: 5 });
    await scan.next();
    await scan.return();
    expect((await scan.next()).done).toBe(true);
    expect(scans).toHaveLength(2);
  });

  test("the signal ends the scan between pages and within one, with its own AspenError", async () => {
    const { store, scans } = await recordingStore();
    const controller = new AbortController();
    const { signal } = controller;
    const scan = scanAll(store, { range: everything, pageEntries: 5 }, { signal });
    await scan.next();
    controller.abort(new AspenError("shutting_down", "the program ends"));
    await expect(scan.next()).rejects.toMatchObject({ code: "shutting_down" });
    expect((await scan.next()).done).toBe(true);
    const pages = scanPages(store, { range: everything, pageEntries: 5 }, { signal: AbortSignal.abort("enough") });
    await expect(pages.next()).rejects.toMatchObject({ code: "timeout", retryable: false, cause: "enough" });
    expect(scans).toHaveLength(1);
  });

  test("an error of the store ends the scan after the entries that were read before", async () => {
    const { store, scans } = await recordingStore();
    const failing = storeWithScan(store, async (request, options) => {
      if (scans.length === 2) throw new AspenError("unavailable", "no quorum");
      return store.scan(request, options);
    });
    const keys: string[] = [];
    const read = async (): Promise<void> => {
      for await (const { key } of scanAll(failing, { range: everything, pageEntries: 5 })) keys.push(key);
    };
    await expect(read()).rejects.toMatchObject({ code: "unavailable" });
    expect(keys).toEqual(KEYS.slice(0, 10));
  });

  test("the deadline applies to each page", async () => {
    const { store } = await recordingStore();
    const deadlines: (number | undefined)[] = [];
    const recording = storeWithScan(store, (request, options) => {
      deadlines.push(options?.deadlineMs);
      return store.scan(request, options);
    });
    await collected(scanAll(recording, { range: everything, pageEntries: 10 }, { deadlineMs: 70 }));
    expect(deadlines).toEqual([70, 70, 70]);
  });
});
