/** Cases for keys with a time to live of their own: their entries, the step `touch`, and their end. */
import type { KeyValueStore, TransactionOperation, Watch } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import {
  bytes,
  keysOf,
  presentKeys,
  setAll,
  test,
  type KeyValueStoreCase,
  type KeyValueStoreSubject,
} from "../key-value-store-subject.ts";
import { refusal } from "../refusal.ts";
import { expiryOf, grant, LONG_TTL_MS, removeExpired, revoke } from "./lease-numbers.ts";

const SHORT_TTL_MS = 200;
const value = bytes("value");

function run(store: KeyValueStore, ...success: readonly TransactionOperation[]) {
  return store.write({ kind: "transaction", compares: [], success, failure: [] });
}

function timed(key: string, ttlMs: number) {
  return { kind: "set", key, value, ttlMs } as const;
}

/** Lets the deadlines of keys with `SHORT_TTL_MS` pass, with room for the difference between two clocks. */
function outlive(subject: KeyValueStoreSubject): Promise<void> {
  return subject.pass(SHORT_TTL_MS + 50);
}

/** Describes the changes that a watch reports, up to the first change of the key `last`. */
async function heardUntil(watch: Watch, last: string): Promise<string[]> {
  const heard: string[] = [];
  for await (const { changes } of watch) {
    if (changes.some((change) => changedKey(change) === last)) break;
    heard.push(...changes.map((change) => `${change.kind} ${changedKey(change)}`));
  }
  return heard;
}

const entryCases: readonly KeyValueStoreCase[] = [
  test("a set with a time to live gives the entry an expiry, and creates no lease", async ({ store, prefix, key }) => {
    const leaseIds = async () => (await store.listLeases()).leases.map(({ leaseId }) => leaseId);
    const before = await leaseIds();
    const { revision } = await store.write(timed(key, LONG_TTL_MS));
    const { entries, logTimeMs = Number.NaN } = await store.scan({ range: { kind: "prefix", prefix } });
    const deadlineMs = entries[0]?.expiry?.deadlineMs ?? Number.NaN;
    const expiry = { ttlMs: LONG_TTL_MS, deadlineMs };
    const entry = { key, value, createRevision: revision, modRevision: revision, version: 1, expiry };
    deepEqual([entries, (await store.getMulti({ keys: [key] })).entries], [[entry], [entry]]);
    deepEqual((await store.get({ key })).entry, entry);
    const leftMs = deadlineMs - logTimeMs;
    ok(leftMs > LONG_TTL_MS / 2 && leftMs <= LONG_TTL_MS + 1, `the scan's logTimeMs leaves ${leftMs} ms`);
    deepEqual(
      (await leaseIds()).filter((leaseId) => !before.includes(leaseId)),
      [],
    );
    deepEqual((await store.write({ kind: "delete", key, returnPrevious: true })).previous, [entry]);
  }),
  test("a get step with onlyTtl returns the time that a key has left", async ({ store, prefix, key }) => {
    const lasting = `${prefix}lasting`;
    const gets = [key, lasting, `${prefix}absent`].map((each) => ({ kind: "get", key: each, onlyTtl: true }) as const);
    const { results } = await run(store, timed(key, LONG_TTL_MS), { kind: "set", key: lasting, value }, ...gets);
    const leftMs = results.slice(2).map((result) => (result.kind === "get" ? result.ttlMs : 0));
    deepEqual(leftMs, [LONG_TTL_MS, Infinity, undefined]);
    await store.write({ kind: "delete", key });
  }),
];

const touchCases: readonly KeyValueStoreCase[] = [
  test("a touch moves the deadline and changes nothing else, and no watch hears it", async ({
    subject,
    store,
    prefix,
    key,
  }) => {
    await store.write(timed(key, LONG_TTL_MS));
    const { entry: before } = await store.get({ key });
    await using watch = await store.watch({ filter: { kind: "prefix", prefix } });
    await subject.pass(100);
    const { results } = await run(store, { kind: "touch", key, ttlMs: LONG_TTL_MS });
    deepEqual(results, [{ kind: "touch", isRestarted: true }]);
    const { entry } = await store.get({ key });
    ok((entry?.expiry?.deadlineMs ?? 0) > (before?.expiry?.deadlineMs ?? Infinity), "the deadline is later");
    deepEqual([{ ...entry, expiry: before?.expiry }, entry?.expiry?.ttlMs], [before, LONG_TTL_MS]);
    await setAll(subject, [`${prefix}end`]);
    deepEqual(await heardUntil(watch, `${prefix}end`), []);
    await store.write({ kind: "delete", key });
  }),
  test("a touch changes no key that lacks exactly its time to live", async ({ subject, store, prefix }) => {
    const keys = ["absent", "lasting", "leased", "other"].map((end) => prefix + end);
    const [, lasting = "", leased = "", other = ""] = keys;
    const leaseId = await grant(subject);
    await setAll(subject, [lasting]);
    await run(store, { kind: "set", key: leased, value, leaseId }, timed(other, 2 * LONG_TTL_MS));
    const before = await store.getMulti({ keys });
    const touched = await run(store, ...keys.map((key) => ({ kind: "touch", key, ttlMs: LONG_TTL_MS }) as const));
    deepEqual(
      touched.results,
      keys.map(() => ({ kind: "touch", isRestarted: false })),
    );
    deepEqual([(await store.getMulti({ keys })).entries, touched.revision], [before.entries, before.revision]);
    await revoke(subject, leaseId);
    await store.write({ kind: "delete", key: other });
  }),
  test("a key that is touched in time outlives its time to live", async ({ subject, store, key }) => {
    const ttlMs = 1_000;
    await store.write(timed(key, ttlMs));
    for (let round = 0; round < 6; round += 1) {
      await subject.pass(ttlMs / 4);
      await run(store, { kind: "touch", key, ttlMs });
    }
    equal((await expiryOf(subject, key))?.ttlMs, ttlMs);
    await store.write({ kind: "delete", key });
  }),
  test("a touch of a key that its branch also changes, or with an invalid time, is an invalid_request", async ({
    store,
    prefix,
    key,
  }) => {
    const touch = { kind: "touch", key, ttlMs: LONG_TTL_MS } as const;
    const range = { kind: "prefix", prefix } as const;
    for (const change of [timed(key, LONG_TTL_MS), { kind: "delete", key }, { kind: "deleteRange", range }] as const) {
      await refusal(run(store, touch, change), "invalid_request");
    }
    for (const ttlMs of [0, 99, 100.5, Infinity]) await refusal(run(store, { ...touch, ttlMs }), "invalid_request");
  }),
];

const endCases: readonly KeyValueStoreCase[] = [
  test("an expired key is absent in gets, scans and counts", async ({ subject, store, prefix }) => {
    const keys = ["a", "b", "c", "d"].map((end) => prefix + end);
    const [a = "", b = "", c = "", d = ""] = keys;
    await setAll(subject, [b, d]);
    await store.write(timed(a, SHORT_TTL_MS));
    await run(store, timed(c, SHORT_TTL_MS));
    await outlive(subject);
    const range = { kind: "prefix", prefix } as const;
    equal((await store.scan({ range, limit: 0 })).count, 2);
    const page = await store.scan({ range, limit: 2 });
    deepEqual([keysOf(page.entries), page.isTruncated], [[b, d], false]);
    deepEqual(keysOf((await store.scan({ range, reverse: true })).entries), [d, b]);
    deepEqual([await presentKeys(subject, keys), (await store.get({ key: a })).entry], [[b, d], undefined]);
    await removeExpired(subject, [a, c]);
  }),
  test("an expired key is absent in compares, moves, touches and other writes", async ({ subject, store, prefix }) => {
    const from = `${prefix}from/`;
    const keys = ["added", "deleted", "swapped", "touched"].map((end) => from + end);
    const [added = "", deleted = "", swapped = "", touched = ""] = keys;
    await run(store, ...keys.map((key) => timed(key, SHORT_TTL_MS)));
    await outlive(subject);
    const { succeeded, results } = await store.write({
      kind: "transaction",
      compares: [
        { key: swapped, target: "version", operator: "=", number: 0 },
        { range: { kind: "prefix", prefix }, target: "count", operator: "=", number: 0 },
        { range: { kind: "prefix", prefix }, target: "newestModRevision", operator: "=", number: 0 },
      ],
      success: [
        { kind: "touch", key: touched, ttlMs: SHORT_TTL_MS },
        { kind: "delete", key: deleted },
        { kind: "move", from, to: `${prefix}to/`, limit: 10 },
        { kind: "add", key: added, amount: 1 },
      ],
      failure: [],
    });
    ok(succeeded, "the compares see no key");
    deepEqual(
      results.map((result) => (result.kind === "move" ? result.entries : result)),
      [
        { kind: "touch", isRestarted: false },
        { kind: "delete", deletedCount: 0 },
        [],
        { kind: "add", isAdded: true, number: 1 },
      ],
    );
    await store.write({ kind: "compareAndSwap", key: swapped, value, expected: { kind: "absent" } });
    const { entries } = await store.scan({ range: { kind: "prefix", prefix } });
    deepEqual(
      entries.map(({ key, version, expiry }) => [key, version, expiry]),
      [added, swapped].map((key) => [key, 1, undefined]),
    );
    await removeExpired(subject, [deleted, touched]);
  }),
  test("a watch hears an expiry once, before a later write of the key", async ({ subject, store, prefix, key }) => {
    await using watch = await store.watch({ filter: { kind: "prefix", prefix } });
    await store.write(timed(key, SHORT_TTL_MS));
    await outlive(subject);
    await store.write({ kind: "set", key, value });
    await subject.pass(100);
    await setAll(subject, [`${prefix}end`]);
    deepEqual(await heardUntil(watch, `${prefix}end`), [`put ${key}`, `delete ${key}`, `put ${key}`]);
  }),
];

export const expiryCases: readonly KeyValueStoreCase[] = [...entryCases, ...touchCases, ...endCases];
