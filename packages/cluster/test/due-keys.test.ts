/** The background deletion is switched off here, and an idle leader records no log time. So only calls advance it. */
import { formatStamp } from "@aspenjs/kv/internal";
import { readBackup } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { WriteFence } from "../src/core/replication/write-fence.ts";
import { DueKeys } from "../src/features/expiry/due-keys.ts";
import { KeySweeper } from "../src/features/expiry/key-sweeper.ts";
import { LeaseKeeper } from "../src/features/leases/lease-keeper.ts";
import { MemoryCluster } from "./memory-cluster.ts";

const TTL_MS = 60_000;
const OTHER_COUNT = 700;
const value = new TextEncoder().encode("5");
const prefix = (text) => ({ kind: "prefix", prefix: text });

let cluster: MemoryCluster;
let store;

const setAll = (keys, ttlMs) =>
  store.write({
    kind: "transaction",
    compares: [],
    success: keys.map((key) => ({ kind: "set", key, value, ttlMs })),
    failure: [],
  });
const numbered = (start, count) => Array.from({ length: count }, (_, at) => start + String(at).padStart(4, "0"));
const count = async (text) => (await store.scan({ range: prefix(text), limit: 0 })).count;
const keysOf = ({ entries }) => entries.map((entry) => entry?.key);
const transact = (success, compares = []) => store.write({ kind: "transaction", compares, success, failure: [] });
const leaderId = () => cluster.node(1).metrics().leader;

/** Returns the result of the calls, and how many log entries they have caused. */
async function withEntries(calls) {
  const indexOf = async () => (await store.get({ key: "first" })).appliedIndex;
  const before = await indexOf();
  return [await calls(), (await indexOf()) - before];
}

async function form(nodeIds, role) {
  await cluster.form(...nodeIds);
  await cluster.node(1).store.write({ kind: "set", key: "first", value });
  store = cluster.node(nodeIds.find((nodeId) => (nodeId === leaderId()) === (role === "leader"))).store;
}

beforeEach(() => {
  cluster = new MemoryCluster();
  vi.spyOn(KeySweeper.prototype, "plan").mockImplementation(() => {});
  vi.spyOn(LeaseKeeper.prototype, "beginTerm").mockImplementation(() => {});
});

afterEach(async () => {
  await cluster.close();
  vi.restoreAllMocks();
});

describe.each([
  ["a lone node", [1], "leader"],
  ["a follower", [1, 2, 3], "follower"],
])("on %s", (_, nodeIds, role) => {
  beforeEach(async () => {
    await form(nodeIds, role);
    await setAll(numbered("other/", OTHER_COUNT), TTL_MS / 2);
    await setAll(["k/a"], TTL_MS);
    await setAll(["k/b"], 10 * TTL_MS);
    await cluster.pass(TTL_MS);
  });

  const firstResult = async (step) => (await transact([step])).results[0];
  const holds = async (compare) => (await transact([], [compare])).succeeded;
  const key = "k/a";
  const range = prefix("k/");

  test.each([
    ["get", async () => (await store.get({ key })).entry, undefined],
    ["a get with a lease read", async () => (await store.get({ key, consistency: "lease" })).entry, undefined],
    ["getMulti", async () => keysOf(await store.getMulti({ keys: [key, "k/b"] })), [undefined, "k/b"]],
    ["scan", async () => keysOf(await store.scan({ range, limit: 1 })), ["k/b"]],
    ["a reverse scan", async () => keysOf(await store.scan({ range, reverse: true })), ["k/b"]],
    ["count", async () => (await store.scan({ range, limit: 0 })).count, 1],
    ["the step touch", async () => (await firstResult({ kind: "touch", key, ttlMs: TTL_MS })).isRestarted, false],
    ["set", async () => (await store.write({ kind: "set", key, value, returnPrevious: true })).previous, undefined],
    ["delete", async () => (await store.write({ kind: "delete", key })).deletedCount, 0],
    ["deleteMulti", async () => (await store.write({ kind: "deleteMulti", keys: [key] })).deletedCount, 0],
    ["deleteRange", async () => (await store.write({ kind: "deleteRange", range })).deletedCount, 1],
    [
      "compareAndSwap",
      async () => (await store.write({ kind: "compareAndSwap", key, value, expected: { kind: "absent" } })).outcome,
      "ok",
    ],
    ["a compare", () => holds({ key, target: "version", operator: "=", number: 0 }), true],
    ["a compare of a count", () => holds({ range, target: "count", operator: "=", number: 1 }), true],
    ["the step get", async () => (await firstResult({ kind: "get", key })).entry, undefined],
    ["the step add", async () => (await firstResult({ kind: "add", key, amount: 1 })).number, 1],
    ["the step scan", async () => keysOf(await firstResult({ kind: "scan", range, limit: 1 })), ["k/b"]],
    ["the step move", async () => keysOf(await firstResult({ kind: "move", from: "k/", to: "m/", limit: 1 })), ["m/b"]],
  ])("KDK1: %s does not see a due key", async (_name, call, expected) => {
    expect((await store.get({ key, consistency: "stale" })).entry?.key).toBe(key);
    expect(await withEntries(call)).toEqual([expected, 1]);
    expect((await store.get({ key, consistency: "stale" })).entry?.expiry).toBeUndefined();
  });

  test("KDK2: reads that meet no due key cause no entry", async () => {
    const reads = async () => [
      (await store.get({ key: "k/b" })).entry.key,
      keysOf(await store.scan({ range: prefix("k/b") })),
      await count("k/b"),
    ];
    expect(await withEntries(reads)).toEqual([["k/b", ["k/b"], 1], 0]);
  });

  test("KDK2: all reads that wait share one entry, and keys that they skip already cause no more", async () => {
    const gets = numbered("other/", OTHER_COUNT).map((name) => async () => (await store.get({ key: name })).entry);
    const calls = [...gets, () => count("other/"), async () => keysOf(await store.scan({ range }))];
    const reads = () => Promise.all(calls.map((call) => call()));
    const expected = [...gets.map(() => undefined), 0, ["k/b"]];
    expect(await withEntries(reads)).toEqual([expected, 1]);
    await cluster.pass(1_000);
    expect(await withEntries(reads)).toEqual([expected, 0]);
  });

  test("KDK2: a read of a due key works on a full disk", async () => {
    for (const nodeId of nodeIds) cluster.setAvailableBytes(nodeId, nodeId === leaderId() ? 0 : 2 ** 40);
    await cluster.pass(3_000);
    await expect(store.write({ kind: "delete", key: "first" })).rejects.toMatchObject({ code: "resource_exhausted" });
    expect((await store.get({ key })).entry).toBeUndefined();
  });

  test("KDK1: a scan finds no due key behind those that are deleted while it waits", async () => {
    await setAll(["k/aa", "k/c"], TTL_MS);
    await setAll(["k/d"]);
    await cluster.pass(TTL_MS);
    const { store: other } = await cluster.connect();
    const { pass } = DueKeys.prototype;
    vi.spyOn(DueKeys.prototype, "pass").mockImplementationOnce(async function (span) {
      await pass.call(this, span);
      await other.write({ kind: "delete", key: "k/b" });
      // A follower has applied the deletion once it has answered a read.
      await store.get({ key: "first" });
    });
    expect(keysOf(await store.scan({ range, limit: 1 }))).toEqual(["k/d"]);
  });

  test("a label has the applied log time, and how far the leader's clock is ahead", async () => {
    const { entry, logTimeMs, lagMs } = await store.get({ key: "k/b" });
    expect(logTimeMs).toBe(entry.expiry.deadlineMs - 10 * TTL_MS);
    expect(lagMs).toBeCloseTo(TTL_MS, -2);
  });

  test("a page keeps an earlier log time, but a later one hides no key", async () => {
    const { logTimeMs } = await store.get({ key: "first" });
    expect(keysOf(await store.scan({ range, logTimeMs: 100 * TTL_MS }))).toEqual(["k/b"]);
    expect(keysOf(await store.scan({ range, logTimeMs }))).toEqual([key, "k/b"]);
  });

  test("a watch hears the expiry once, before the next write of the key", async () => {
    const watch = await store.watch({ filter: range });
    await Promise.all([
      store.write({ kind: "set", key, value }),
      store.get({ key }),
      transact([{ kind: "add", key, amount: 1 }]),
      store.write({ kind: "delete", key: "k/b" }),
    ]);
    const heard = [];
    for await (const event of watch) {
      for (const change of event.changes ?? []) {
        if ((change.entry?.key ?? change.key) === key) heard.push([change.kind, change.entry?.version]);
      }
      if (heard.length >= 3) break;
    }
    expect(heard).toEqual([
      ["delete", undefined],
      ["put", 1],
      ["put", 2],
    ]);
  });
});

test("KDK2: a queue and a count cause no further entries while the keys of a cache expire", async () => {
  await form([1, 2, 3], "follower");
  await setAll(numbered("q/", 20));
  await setAll(numbered("sessions/", 100), 100 * TTL_MS);
  for (const key of numbered("pages/", 20)) await setAll([key], TTL_MS + 1_000 * Number(key.slice(-2)));
  await cluster.pass(TTL_MS);
  const work = async () => {
    for (let step = 0; step < 20; step += 1) {
      await cluster.pass(1_000);
      expect(await count("sessions/")).toBe(100);
      await transact([
        { kind: "move", from: "q/", to: "held/", limit: 1 },
        { kind: "deleteRange", range: prefix("ids/") },
      ]);
    }
    return count("held/");
  };
  expect(await withEntries(work)).toEqual([20, 20]);
});

test("a move finds no expired key behind the keys whose stamps are not due", async () => {
  await form([1], "leader");
  const stamped = (line, dueMs, position) => line + formatStamp({ dueMs, revision: 1, position });
  await setAll(Array.from({ length: 300 }, (_, position) => stamped("q/a", 10 ** 12, position)));
  await setAll([stamped("q/b", 0, 0)], TTL_MS);
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS / 2);
  await cluster.pass(TTL_MS);
  const { results } = await transact([{ kind: "move", from: "q/", limit: 1, isDueOnly: true }]);
  expect(results[0].entries).toEqual([]);
});

test("KDK3: a follower whose bound is ahead asks once, causes no entry, and the key stays until its time", async () => {
  await form([1, 2, 3], "follower");
  await setAll(["k"], TTL_MS);
  await store.get({ key: "k" });
  const asked = vi.spyOn(DueKeys.prototype, "askLeader");
  await cluster.pass(TTL_MS / 2);
  expect((await store.get({ key: "k" })).entry).toBeDefined();
  expect(asked).toHaveBeenCalledTimes(0);
  await cluster.pass(TTL_MS / 2 - 400);
  const get = async () => (await store.get({ key: "k" })).entry?.key;
  for (let step = 0; step < 3; step += 1) expect(await withEntries(get)).toEqual(["k", 0]);
  expect(asked).toHaveBeenCalledTimes(1);
  await cluster.pass(400);
  expect((await store.get({ key: "k" })).entry).toBeUndefined();
});

test("a new time to live does not bring a due key back", async () => {
  await form([1], "leader");
  const client = await cluster.connect();
  await setAll(["due"], TTL_MS);
  await setAll(["live"], 2 * TTL_MS);
  await cluster.pass(TTL_MS);
  const touch = (key) => client.touch(key, { ttlMs: 5 * TTL_MS });
  expect([await touch("due"), await touch("live")]).toEqual([false, true]);
  await cluster.pass(2 * TTL_MS);
  expect(keysOf(await store.getMulti({ keys: ["due", "live"] }))).toEqual([undefined, "live"]);
});

test("KDK2: a read of a due key works in a read-only cluster", async () => {
  await form([1, 2, 3], "follower");
  await setAll(["k"], TTL_MS);
  await cluster.pass(TTL_MS);
  const error = new AspenError("conflict", "the cluster is read-only");
  const refusals = vi.spyOn(WriteFence.prototype, "propose").mockRejectedValue(error);
  expect([(await store.get({ key: "k" })).entry, refusals.mock.calls]).toEqual([undefined, []]);
});

test("KL4: an idle leader records log time while keys have deadlines, so that stale reads skip them too", async () => {
  vi.mocked(LeaseKeeper.prototype.beginTerm).mockRestore();
  await form([1, 2, 3], "follower");
  await setAll(["k"], TTL_MS);
  await cluster.pass(TTL_MS + 1_500);
  expect((await store.get({ key: "k", consistency: "stale" })).entry).toBeUndefined();
});

test("after a night, a node is ready without deleting its expired keys", async () => {
  await form([1], "leader");
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS);
  await cluster.node(1).stop();
  await cluster.pass(TTL_MS);
  const node = await cluster.startNode(1, { keepsDisks: true });
  await node.formCluster();
  ({ store } = node);
  expect([(await store.get({ key: "other/0000" })).entry, await count("other/")]).toEqual([undefined, 0]);
  expect(keysOf(await store.scan({ range: prefix("other/"), logTimeMs: 0 }))).toHaveLength(OTHER_COUNT);
});

test("KDK1: a backup has no due key", async () => {
  await form([1], "leader");
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS);
  await cluster.pass(TTL_MS);
  const items = await Array.fromAsync(readBackup((await cluster.connect()).backup()));
  const keys = items.flatMap(({ entries = [] }) => entries.map(({ key }) => key));
  expect(keys.filter((key) => !key.startsWith("\0"))).toEqual(["first"]);
});
