import type { KeyValueEntry, ScanRequest } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { collected } from "../../test/collected.ts";
import { faultyStore } from "../../test/faulty-store.ts";
import { text } from "../codecs/text-codec.ts";
import { openMirror } from "../mirrors/open-mirror.ts";
import { scanAll, scanPages } from "../views/scan-pages.ts";
import { readRange } from "./read-range.ts";

const range = { kind: "prefix", prefix: "" } as const;
const AT_ONE = { range, pageEntries: 2, atOneRevision: true };
const keysOf = (entries: readonly KeyValueEntry[]) => entries.map(({ key }) => key).join("");

/**
 * A store that skips keys by `time.logMs`, and deletes them only when the test does, as a cluster that is slow to delete
 * expired keys. The clock of the store behind it stays before all deadlines.
 */
async function lazyStore(deadlines: Readonly<Record<string, number>>) {
  const parts = faultyStore();
  const { cluster, store, clock } = parts;
  for (const [key, ttlMs] of Object.entries(deadlines)) {
    await cluster.write({ kind: "set", key, value: new Uint8Array(), ttlMs });
  }
  const startMs = clock.nowMs();
  const time = { logMs: 0, perScanMs: 0 };
  store.scan = async ({ limit = 1_000, continuation = "", logTimeMs: pinnedMs }: ScanRequest) => {
    const logTimeMs = startMs + time.logMs;
    time.logMs += time.perScanMs;
    const all = await cluster.scan({ range });
    const live = all.entries.filter(
      ({ key, expiry }) => key > continuation && expiry.deadlineMs > (pinnedMs ?? logTimeMs),
    );
    const entries = live.slice(0, Math.min(limit, 2));
    const isTruncated = limit > 0 && live.length > entries.length;
    const page = { ...all, logTimeMs, entries, count: limit === 0 ? live.length : entries.length, isTruncated };
    return isTruncated ? { ...page, continuation: entries.at(-1).key } : page;
  };
  return { ...parts, time, sweep: (...keys: string[]) => cluster.write({ kind: "deleteMulti", keys }) };
}

const DEADLINES = { a: 9_000, b: 9_000, c: 2_000, d: 3_000, e: 2_000, f: 3_000, g: 9_000 };

test("AVS5 a scan leaves out the keys that had expired at its start, and has those that expire later, deleted or not", async () => {
  const { cluster, store, time, sweep } = await lazyStore(DEADLINES);
  time.logMs = 2_000;
  const pages = scanPages(store, AT_ONE);
  const { value: first } = await pages.next();
  time.logMs = 4_000;
  await sweep("c", "d");
  await cluster.write({ kind: "set", key: "c", value: new Uint8Array(), ttlMs: 9_000 });
  const rest = await collected(pages);
  expect(keysOf([first, ...rest].flatMap(({ entries }) => entries))).toBe("abdfg");
  expect(rest.map(({ logTimeMs }) => logTimeMs)).toEqual(rest.map(() => first.logTimeMs));
});

test("AVS5 the first page is read again if one of its keys may have expired before the count", async () => {
  const { store, time } = await lazyStore({ ...DEADLINES, a: 1_000 });
  time.perScanMs = 1_000;
  expect(keysOf(await collected(scanAll(store, AT_ONE)))).toBe("bcdefg");
});

test("AVS1 a range is read into memory at the log time of its first page", async () => {
  const { store, time } = await lazyStore(DEADLINES);
  Object.assign(time, { logMs: 2_000, perScanMs: 1_000 });
  expect(keysOf((await readRange(store, { range })).entries)).toBe("abdfg");
});

test("a scan whose reader pauses opens its watch before the history moves on, and needs it only after a change", async () => {
  for (const isRefused of [false, true]) {
    const { store, clock, sweep } = await lazyStore(DEADLINES);
    const refuse = () => Promise.reject(new AspenError("compacted", "gone"));
    if (isRefused) store.watch = refuse;
    const entries = scanAll(store, AT_ONE);
    await entries.next();
    await clock.advance(500);
    store.watch = refuse;
    if (!isRefused) await sweep("c", "d", "e", "f");
    expect(keysOf(await clock.settle(collected(entries)))).toBe("bcdefg");
  }
});

test("a mirror ends with the right keys, and does not report the deletion of a key that it never had", async () => {
  const { store, time, sweep } = await lazyStore(DEADLINES);
  time.logMs = 2_000;
  await using mirror = await openMirror(store, text());
  const changes = mirror.changes();
  await mirror.waitFor((await sweep("c", "e")).revision);
  await mirror.waitFor((await sweep("d", "f")).revision);
  await mirror.close();
  expect([...mirror.keys()].join("")).toBe("abg");
  expect((await collected(changes)).map(({ kind, key }) => `${kind} ${key}`)).toEqual(["delete d", "delete f"]);
});
