import type { KeyValueStore } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { collected } from "../../test/collected.ts";
import { faultyStore } from "../../test/faulty-store.ts";
import { scanAll, scanPages } from "../views/scan-pages.ts";
import { viewOfWatch } from "../views/watch-view.ts";
import { readRange } from "./read-range.ts";

const range = { kind: "prefix", prefix: "k" } as const;
const AT_ONE = { range, pageEntries: 2, atOneRevision: true };
const set = (store: KeyValueStore, key: string, byte = 0) =>
  store.write({ kind: "set", key, value: Uint8Array.of(byte) });
// The last two are in another order in UTF-16.
const KEYS = [...Array.from({ length: 18 }, (_, number) => `k${number}`), "k\uFFFD", "k\u{1F332}", "other"];

/** A store with pages of at most three entries, and random writes before and after each. */
async function busyStore(seed: number) {
  const { cluster, store } = faultyStore();
  const random = new SeededRandom(seed);
  const contents = new Map<number, unknown[]>();
  const write = async (): Promise<void> => {
    const key = KEYS[random.below(KEYS.length)] ?? "";
    await (random.below(3) === 0 ? cluster.write({ kind: "delete", key }) : set(cluster, key, random.below(256)));
    const { revision, entries } = await cluster.scan({ range });
    contents.set(revision, [...entries]);
  };
  for (let count = 0; count < 30; count += 1) await write();
  store.scan = async (request) => {
    for (let count = random.below(4); count > 0; count -= 1) await write();
    const page = await cluster.scan({ ...request, limit: Math.min(request.limit ?? 3, 3) });
    for (let count = random.below(3); count > 0; count -= 1) await write();
    return page;
  };
  const contentAt = (revision = -1, reverse: boolean) =>
    reverse ? contents.get(revision)?.toReversed() : contents.get(revision);
  return { store, contentAt };
}

async function quietStore() {
  const subject = faultyStore();
  for (const key of ["k1", "k2", "k3", "k4", "k5"]) await set(subject.cluster, key);
  return subject;
}

test("AVS2 under random writes, all pages are those of one revision", async () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const { store, contentAt } = await busyStore(seed);
    const reverse = seed % 2 === 0;
    const pages = await collected(scanPages(store, { ...AT_ONE, reverse }));
    expect(new Set(pages.map(({ revision }) => revision)).size).toBe(1);
    expect(
      pages.flatMap(({ entries }) => entries),
      `seed ${seed}`,
    ).toEqual(contentAt(pages[0]?.revision, reverse));
  }
});

test("AVS1 under random writes, a range that is read into memory is that of its revision", async () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const { store, contentAt } = await busyStore(seed);
    const [reverse, limit] = [seed % 2 === 0, seed % 3 === 0 ? Infinity : seed % 11];
    const { revision, entries } = await readRange(store, { range, reverse, limit });
    expect(entries, `seed ${seed}`).toEqual(contentAt(revision, reverse)?.slice(0, limit));
  }
});

test("a quiet store gets no request but one count and those for the pages", async () => {
  const { store } = await quietStore();
  const [scan, watch] = [vi.spyOn(store, "scan"), vi.spyOn(store, "watch")];
  expect(await collected(scanAll(store, AT_ONE))).toHaveLength(5);
  expect([scan.mock.calls.length, watch.mock.calls.length]).toEqual([4, 0]);
});

test("a scan of keys restores a deleted key without its value, and closes its watch when the reader leaves", async () => {
  const { cluster, store } = await quietStore();
  const watch = vi.spyOn(store, "watch");
  const entries = scanAll(store, { ...AT_ONE, keysOnly: true });
  await entries.next();
  await cluster.write({ kind: "delete", key: "k3" });
  await entries.next();
  expect((await entries.next()).value).toMatchObject({ key: "k3", value: new Uint8Array() });
  const close = vi.spyOn(await watch.mock.results[0]?.value, "close");
  await entries.return();
  expect(close).toHaveBeenCalled();
});

test.each([
  ["k1", undefined],
  ["k4", "lagged"],
])("when the history omits the previous entry of %s, the scan ends with %s", async (key, code) => {
  const { cluster, store } = await quietStore();
  store.watch = (request) => cluster.watch({ ...request, withPrevious: false });
  const entries = scanAll(store, AT_ONE);
  await entries.next();
  await set(cluster, key, 1);
  expect(
    await collected(entries).then(
      () => undefined,
      (error: AspenError) => error.code,
    ),
  ).toBe(code);
});

test("AVS3 a scan fails if the history hides that a transaction has deleted a key and created it again", async () => {
  const { cluster, store } = await quietStore();
  store.watch = (request) => cluster.watch({ ...request, withPrevious: false });
  const entries = scanAll(store, AT_ONE);
  await entries.next();
  const success = [
    { kind: "transaction", compares: [], success: [{ kind: "delete", key: "k4" }], failure: [] },
    { kind: "set", key: "k4", value: Uint8Array.of(1) },
  ] as const;
  await cluster.write({ kind: "transaction", compares: [], success, failure: [] });
  await expect(collected(entries)).rejects.toMatchObject({ code: "lagged" });
});

test("a continuation is rejected, because the revision of its scan is gone", async () => {
  const { store } = await quietStore();
  const { continuation = "" } = await store.scan({ range, limit: 1 });
  await expect(collected(scanAll(store, { ...AT_ONE, continuation }))).rejects.toMatchObject({
    code: "invalid_request",
  });
});

test("a scan fails when the history has moved on, or its changes do not arrive", async () => {
  const { clock, cluster, store } = await quietStore();
  const rest = async () => {
    const entries = scanAll(store, AT_ONE);
    await entries.next();
    await set(cluster, "other");
    return collected(entries);
  };
  store.watch = () => Promise.reject(new AspenError("compacted", "gone"));
  await expect(rest()).rejects.toMatchObject({ code: "lagged", message: expect.stringContaining("start it again") });
  store.watch = async (request) => viewOfWatch(await cluster.watch(request), () => new Promise<never>(() => {}));
  await expect(clock.settle(rest())).rejects.toMatchObject({ code: "timeout" });
});

test("a page from a node that is behind is read again", async () => {
  const { cluster, store } = await quietStore();
  store.scan = async (request) => {
    const page = await cluster.scan(request);
    const isBehind = request.continuation !== undefined && request.consistency === "stale";
    return isBehind ? { ...page, revision: 2, entries: [], continuation: undefined } : page;
  };
  expect(await collected(scanAll(store, { ...AT_ONE, consistency: "stale" }))).toHaveLength(5);
});
