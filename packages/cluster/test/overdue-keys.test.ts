/** The background deletion is switched off here, so a key goes only if a call ends it. */
import { formatStamp } from "@aspenjs/kv/internal";
import { readBackup } from "@aspenjs/protocol";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { KeySweeper } from "../src/features/expiry/key-sweeper.ts";
import { OverdueKeys } from "../src/features/expiry/overdue-keys.ts";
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
const storedCount = async (text) => (await store.scan({ range: prefix(text), limit: 0, consistency: "stale" })).count;
const transact = (success, compares = []) => store.write({ kind: "transaction", compares, success, failure: [] });
const leaderId = () => cluster.node(1).metrics().leader;

async function form(nodeIds, role) {
  await cluster.form(...nodeIds);
  await cluster.node(1).store.write({ kind: "set", key: "first", value });
  store = cluster.node(nodeIds.find((nodeId) => (nodeId === leaderId()) === (role === "leader"))).store;
}

beforeEach(() => {
  cluster = new MemoryCluster();
  vi.spyOn(KeySweeper.prototype, "plan").mockImplementation(() => {});
});

afterEach(async () => {
  await cluster.close();
  vi.restoreAllMocks();
});

describe.each([
  ["a lone node", [1], "leader"],
  ["a follower", [1, 2, 3], "follower"],
])("on %s", (_, nodeIds, role) => {
  let leaseId;

  beforeEach(async () => {
    await form(nodeIds, role);
    await setAll(numbered("other/", OTHER_COUNT), TTL_MS / 2);
    await setAll(["k/a"], TTL_MS);
    await setAll(["k/b"], 10 * TTL_MS);
    ({ leaseId } = (await store.get({ key: "k/a" })).entry);
    await cluster.pass(TTL_MS);
  });

  const keysOf = ({ entries }) => entries.map((entry) => entry?.key);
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
    ["getLease", async () => (await store.getLease({ leaseId })).lease, undefined],
    ["listLeases", async () => (await store.listLeases({ after: leaseId - 1 })).leases.length, 1],
    ["a renewal", () => store.keepLeaseAlive(leaseId).catch(({ code }) => code), "not_found"],
    ["a revocation", async () => (await store.write({ kind: "leaseRevoke", leaseId })).wasGranted, false],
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
  ])("KOV1, KOV2: %s ends its overdue key, and no other", async (_name, call, expected) => {
    expect((await store.get({ key, consistency: "stale" })).entry?.key).toBe(key);
    expect(await call()).toEqual(expected);
    expect(await storedCount("other/")).toBe(OTHER_COUNT);
  });

  test("KOV1: a count ends all overdue keys of its range, and a short scan those before its page", async () => {
    await setAll(["other/0200-live", "other/0201-live"]);
    expect(keysOf(await store.scan({ range: prefix("other/"), limit: 1 }))).toEqual(["other/0200-live"]);
    expect(await storedCount("other/")).toBeGreaterThan(2);
    expect((await store.scan({ range: prefix("other/"), limit: 0 })).count).toBe(2);
    expect(await storedCount("k/")).toBe(2);
  });

  test("KOV1: a scan finds no overdue key behind those that are deleted while it waits", async () => {
    const live = numbered("k/b", 50);
    await setAll(live);
    await setAll(["k/c"], TTL_MS);
    await setAll(["k/d"]);
    await cluster.pass(TTL_MS);
    const { store: other } = await cluster.connect();
    const { end } = OverdueKeys.prototype;
    vi.spyOn(OverdueKeys.prototype, "end").mockImplementationOnce(async function (touched, signal) {
      await end.call(this, touched, signal);
      await other.write({ kind: "deleteMulti", keys: ["k/b", ...live] });
      // A follower has applied the deletion once it has answered a read.
      await store.get({ key: "first" });
    });
    expect(keysOf(await store.scan({ range, limit: 1 }))).toEqual(["k/d"]);
  });

  test("KOV1: a short page of leases has none of an overdue key, however many come before the first live one", async () => {
    const { leases } = await store.listLeases({ limit: 1 });
    expect(leases.map(({ ttlMs }) => ttlMs)).toEqual([10 * TTL_MS]);
  });

  test("a watch hears the expiry once, before the write that has ended the key", async () => {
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

test("KOV1: a step that reaches behind the keys of earlier steps finds no overdue key there", async () => {
  await form([1], "leader");
  await setAll(numbered("k/", 300));
  await setAll(["k/overdue"], TTL_MS);
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS / 2);
  await cluster.pass(TTL_MS);
  const { results } = await transact([
    { kind: "move", from: "k/", limit: 300 },
    { kind: "scan", range: prefix("k/"), limit: 1 },
  ]);
  expect(results[1].entries).toEqual([]);
});

test.each([
  ["deletions", (keys) => keys.map((key) => ({ kind: "delete", key })), false],
  ["one large deletion", (keys) => [{ kind: "deleteMulti", keys }], false],
  ["moves", (keys) => keys.map(() => ({ kind: "move", from: "k/0", limit: 1 })), false],
  ["a revocation", () => [{ kind: "leaseRevoke", leaseId: 10 ** 9 }], true],
])("KOV1: a step finds no overdue key behind the keys of %s that it has not awaited", async (_, writesOf, isLeased) => {
  await form([1, 2, 3], "follower");
  const keys = numbered("k/", 200);
  await store.write({ kind: "leaseGrant", leaseId: 10 ** 9, ttlMs: 10 * TTL_MS });
  await transact(keys.map((key) => ({ kind: "set", key, value, ...(isLeased && { leaseId: 10 ** 9 }) })));
  await setAll(["k/overdue"], TTL_MS);
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS / 2);
  await cluster.pass(TTL_MS);
  const earlier = writesOf(keys).map((write) => (write.kind === "move" ? transact([write]) : store.write(write)));
  // Another client sends the step, because this one would hold it back behind so many writes to its range.
  const { store: other } = cluster.node(leaderId());
  const { admits } = OverdueKeys.prototype;
  const arrived = Promise.withResolvers();
  vi.spyOn(OverdueKeys.prototype, "admits").mockImplementation(function (command) {
    arrived.resolve();
    return admits.call(this, command);
  });
  await arrived.promise;
  const scan = { kind: "scan", range: prefix("k/"), limit: 1 };
  const { results } = await other.write({ kind: "transaction", compares: [], success: [scan], failure: [] });
  await Promise.all(earlier);
  expect(results[0].entries.map(({ key }) => key)).not.toContain("k/overdue");
});

test("KOV2: a move from a long line does not wait while many other keys are overdue", async () => {
  await form([1], "leader");
  for (const line of ["q/a", "q/b", "q/c"]) await setAll(numbered(line, 1_000));
  for (const other of ["other/a", "other/b", "other/c"]) await setAll(numbered(other, 1_000), TTL_MS);
  await cluster.pass(TTL_MS);
  const waits = vi.spyOn(OverdueKeys.prototype, "end");
  for (let count = 0; count < 20; count += 1) await transact([{ kind: "move", from: "q/", to: "held/", limit: 100 }]);
  expect([await storedCount("held/"), waits.mock.calls.length]).toEqual([2_000, 0]);
});

test("KOV1: a move finds no overdue key behind the keys that are not due", async () => {
  await form([1], "leader");
  const stamped = (line, dueMs, position) => line + formatStamp({ dueMs, revision: 1, position });
  await setAll(Array.from({ length: 300 }, (_, position) => stamped("q/a", 10 ** 12, position)));
  await setAll([stamped("q/b", 0, 0)], TTL_MS);
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS / 2);
  await cluster.pass(TTL_MS);
  const { results } = await transact([{ kind: "move", from: "q/", limit: 1, isDueOnly: true }]);
  expect(results[0].entries).toEqual([]);
});

test("KOV3: a follower whose bound is ahead asks once, and the key stays until its time", async () => {
  await form([1, 2, 3], "follower");
  await setAll(["k"], TTL_MS);
  await store.get({ key: "k" });
  const asked = vi.spyOn(OverdueKeys.prototype, "askLeader");
  await cluster.pass(TTL_MS / 2);
  expect((await store.get({ key: "k" })).entry).toBeDefined();
  expect(asked).toHaveBeenCalledTimes(0);
  await cluster.pass(TTL_MS / 2 - 400);
  for (let count = 0; count < 3; count += 1) expect((await store.get({ key: "k" })).entry).toBeDefined();
  expect(asked).toHaveBeenCalledTimes(1);
  await cluster.pass(400);
  expect((await store.get({ key: "k" })).entry).toBeUndefined();
});

test("after a night, a node is ready without deleting its overdue keys", async () => {
  await form([1], "leader");
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS);
  await cluster.node(1).stop();
  await cluster.pass(TTL_MS);
  const node = await cluster.startNode(1, { keepsDisks: true });
  await node.formCluster();
  ({ store } = node);
  expect((await store.get({ key: "other/0000" })).entry).toBeUndefined();
  expect(await storedCount("other/")).toBe(OTHER_COUNT - 1);
});

test("a backup has no overdue key, which a restore would bring back", async () => {
  await form([1], "leader");
  await setAll(numbered("other/", OTHER_COUNT), TTL_MS);
  await cluster.pass(TTL_MS);
  const items = await Array.fromAsync(readBackup((await cluster.connect()).backup()));
  const keys = items.flatMap(({ entries = [] }) => entries.map(({ key }) => key));
  expect(keys.filter((key) => !key.startsWith("\0"))).toEqual(["first"]);
});
