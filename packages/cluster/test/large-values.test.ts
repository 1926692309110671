import { compareKeys, limits, type KeyValueEntry } from "@aspenjs/kv";
import { encodeValueBlob } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { bytes, scanPages, withCodec, type AspenClient } from "@aspenjs/client";
import { scanAll } from "@aspenjs/store-kit";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { NodeConfig } from "../src/foundation/node-config.ts";
import { DRIFT_BOUNDS_DEFAULT } from "../src/core/observation/clock-estimate.ts";
import { BLOB_GRACE_MS, MemoryCluster } from "./memory-cluster.ts";

const KIB = 1_024;
const LARGE_BYTES = 100 * KIB;
/** Small ones keep the tests quick. */
const CONFIG = { inlineValueBytesMax: 10 * KIB };
const NODES = [1, 2, 3] as const;
const text = new TextEncoder();
let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});
afterEach(() => cluster.close());

function content(seed: number, byteLength = LARGE_BYTES): Uint8Array {
  return new SeededRandom(seed).bytes(byteLength);
}

async function form(): Promise<AspenClient> {
  await cluster.formWith({ config: CONFIG }, ...NODES);
  const client = await cluster.connect();
  // The client has learned by then which values are large.
  await client.blobs.list();
  return client;
}

async function entryOf(client: AspenClient, key: string): Promise<KeyValueEntry> {
  const { entry } = await client.store.get({ key });
  assert(entry !== undefined, "the key exists");
  return entry;
}

async function expectValue(client: AspenClient, key: string, value: Uint8Array): Promise<void> {
  expect(Buffer.compare((await entryOf(client, key)).value, value)).toBe(0);
}

function isSame(left: Uint8Array, right: Uint8Array): boolean {
  return Buffer.compare(left, right) === 0;
}

/** The blobs that each node has. */
async function hashesOnNodes(): Promise<readonly (readonly string[])[]> {
  const lists: string[][] = [];
  for (const nodeId of cluster.nodes.keys()) {
    const client = await cluster.connectTo(nodeId);
    const { items } = await client.blobs.list();
    lists.push(items.filter(({ state }) => state === "complete").map(({ hash }) => hash));
  }
  return lists;
}

test("a large value is read from every node as it was written, and scans name its size and hash", async () => {
  const client = await form();
  const value = content(1, 5 * KIB * KIB);
  await client.store.write({ kind: "set", key: "film", value });
  for (const nodeId of NODES) await expectValue(await cluster.connectTo(nodeId), "film", value);
  const { blob } = await entryOf(client, "film");
  const page = await client.store.scan({ range: { kind: "prefix", prefix: "" }, omitLargeValues: true });
  expect(page.entries).toMatchObject([{ key: "film", value: new Uint8Array(), blob }]);
  expect(blob?.byteLength).toBe(value.byteLength);
});

test("getMulti, and the scans and watches of typed stores, return whole values", async () => {
  const client = await form();
  const values = [content(1), content(2)];
  await client.store.write({ kind: "set", key: "b/1", value: values[0] ?? text.encode("") });
  const watch = await withCodec(client.namespace("b"), bytes()).watch({ filter: { kind: "prefix", prefix: "" } });
  await client.store.write({ kind: "set", key: "b/2", value: values[1] ?? text.encode("") });
  await client.store.write({ kind: "set", key: "b/3", value: text.encode("small") });
  const keys = ["b/2", "b/1", "b/4"];
  const { entries } = await client.store.getMulti({ keys });
  expect(entries.map((entry) => entry && values.findIndex((value) => isSame(entry.value, value)))).toEqual([
    1,
    0,
    undefined,
  ]);
  const named = await client.store.getMulti({ keys, omitLargeValues: true });
  expect(named.entries[0]).toMatchObject({ value: new Uint8Array(), blob: { byteLength: LARGE_BYTES } });
  const page = await client.withCodec(bytes()).scan({ range: { kind: "prefix", prefix: "b/" } });
  expect(page.entries.map(({ value }) => value.byteLength)).toEqual([LARGE_BYTES, LARGE_BYTES, 5]);
  for await (const { changes } of watch) {
    const [change] = changes;
    expect(change?.kind === "put" && isSame(change.entry.value, content(2))).toBe(true);
    break;
  }
});

describe("commands with large values", () => {
  test("compare them by their hashes, and not by order", async () => {
    const client = await form();
    const [first, second] = [content(1), content(2)];
    await client.store.write({ kind: "set", key: "a", value: first });
    const swap = { kind: "compareAndSwap", key: "a", value: second } as const;
    const expected = (value: Uint8Array) => ({ kind: "value", value }) as const;
    expect(await client.store.write({ ...swap, expected: expected(second) })).toMatchObject({
      outcome: "conflict",
      actual: { value: { byteLength: LARGE_BYTES }, blob: { byteLength: LARGE_BYTES } },
    });
    expect(await client.store.write({ ...swap, expected: expected(first) })).toMatchObject({ outcome: "ok" });
    const transaction = {
      kind: "transaction",
      compares: [{ target: "value", key: "a", operator: "=", value: second }],
      success: [
        { kind: "set", key: "b", value: first },
        { kind: "get", key: "b" },
      ],
      failure: [],
    } as const;
    expect(await client.store.write(transaction)).toMatchObject({ succeeded: true });
    await expectValue(client, "b", first);
    const ordered = [{ target: "value", key: "a", operator: "<", value: second }] as const;
    await expect(client.store.write({ ...transaction, compares: ordered })).rejects.toMatchObject({
      code: "invalid_request",
    });
    const nested = { ...transaction, success: [{ ...transaction, compares: ordered }] };
    await expect(client.store.write(nested)).rejects.toMatchObject({ code: "invalid_request" });
    const withSmall = { ...transaction, compares: [{ ...ordered[0], value: text.encode("m") }], success: [] };
    await expect(client.store.write(withSmall)).rejects.toMatchObject({
      code: "invalid_request",
      details: { key: "a" },
    });
    await client.put("a", "b");
    expect(await client.store.write(withSmall)).toMatchObject({ succeeded: true });
  });

  test.each([
    ["of the store", (client) => client.store],
    ["of a namespace", (client) => client.namespace("inner")],
  ])("return them whole in every result %s, unless the read omits them", async (_, storeOf) => {
    const store = storeOf(await form());
    const [value, range] = [content(1), { kind: "prefix", prefix: "a" }] as const;
    const set = { kind: "set", key: "a", value, returnPrevious: true } as const;
    await store.write(set);
    const read = async (how: object) => {
      await using watch = await store.watch({ filter: range, withPrevious: true, ...how });
      await store.write({ ...set, returnPrevious: false });
      const [change] = (await watch[Symbol.asyncIterator]().next()).value.changes;
      const pages = [
        await store.scan({ range, ...how }),
        ...(await Array.fromAsync(scanPages(store, { range, ...how }))),
      ];
      const all = await Array.fromAsync(scanAll(store, { range, atOneRevision: true, ...how }));
      const { entry } = await store.get({ key: "a", ...how });
      return [change.entry, change.previous, ...pages.flatMap(({ entries }) => entries), ...all, entry];
    };
    expect((await read({ omitLargeValues: true })).map((entry) => entry.value.byteLength)).toEqual([0, 0, 0, 0, 0, 0]);
    const steps = [
      { kind: "get", key: "a" },
      { kind: "scan", range },
    ];
    const { results } = await store.write({ kind: "transaction", compares: [], success: steps, failure: [] });
    const entries = [
      ...(await read({})),
      results[0].entry,
      ...results[1].entries,
      (await store.write(set)).previous,
      (await store.write({ kind: "compareAndDelete", key: "a", expected: { kind: "modRevision", modRevision: 1_000 } }))
        .actual,
      ...(await store.write({ kind: "delete", key: "a", returnPrevious: true })).previous,
    ];
    expect(entries.map((entry) => isSame(entry.value, value))).toEqual(Array(11).fill(true));
  });

  test("keep a small value that looks like a reference apart from one", async () => {
    const client = await form();
    const value = encodeValueBlob({ hash: "0".repeat(64), byteLength: 7 });
    await client.store.write({ kind: "set", key: "a", value });
    await expectValue(client, "a", value);
  });

  test("store nothing when they are invalid otherwise", async () => {
    const client = await form();
    const writing = client.store.write({ kind: "set", key: "", value: content(1) });
    await expect(writing).rejects.toMatchObject({ code: "invalid_request" });
    expect(await hashesOnNodes()).toEqual([[], [], []]);
  });
});

test("a watch fails at previous values that the history has not kept, unless it omits large values", async () => {
  const client = await form();
  const request = { filter: { kind: "prefix", prefix: "" }, withPrevious: true } as const;
  const keys = Array.from({ length: 200 }, (_, number) => String(number));
  await client.putMulti(keys.map((key) => ({ key, value: "x".repeat(8 * KIB) })));
  const watches = [
    await client.store.watch(request),
    await client.text().watch(request),
    await client.store.watch({ ...request, omitLargeValues: true }),
  ];
  const { revision } = await client.store.write({ kind: "deleteMulti", keys });
  const reason = { code: "value_too_large", details: { revision } };
  expect(await Promise.allSettled(watches.map((watch) => watch[Symbol.asyncIterator]().next()))).toMatchObject([
    { reason },
    { reason },
    { value: { value: { revision } } },
  ]);
});

test("a watch can deliver the reference, whose content can be read for the grace period after an overwrite", async () => {
  const client = await form();
  const watch = await client.store.watch({ filter: { kind: "key", key: "a" }, omitLargeValues: true });
  const value = content(1);
  await client.store.write({ kind: "set", key: "a", value });
  await client.store.write({ kind: "set", key: "a", value: text.encode("small") });
  for await (const { changes } of watch) {
    const [change] = changes;
    assert(change?.kind === "put" && change.entry.blob !== undefined, "the first change is that of the large value");
    expect(change.entry.value).toEqual(new Uint8Array());
    const pieces: Uint8Array[] = [];
    for await (const piece of await client.blobs.get(change.entry.blob.hash)) pieces.push(piece);
    expect(Buffer.compare(Buffer.concat(pieces), value)).toBe(0);
    break;
  }
});

test("streams of any size are written and read, also in part", async () => {
  const client = await form();
  const value = content(1, 600 * KIB);
  const source = [value.subarray(0, 7), value.subarray(7, 300_000), value.subarray(300_000)];
  await client.store.putStream({ key: "a", source });
  const stream = await client.store.getStream({ key: "a", start: 20_000, end: 500_001 });
  const pieces: Uint8Array[] = [];
  for await (const piece of stream ?? []) pieces.push(piece);
  expect(Buffer.compare(Buffer.concat(pieces), value.subarray(20_000, 500_001))).toBe(0);
  expect(await client.store.getStream({ key: "b" })).toBeUndefined();
});

describe("garbage", () => {
  test("is what no key names any more, whichever way the key has lost it", async () => {
    const client = await form();
    const { store } = client;
    const set = (key: string, seed: number) => store.write({ kind: "set", key, value: content(seed) });
    for (const [position, key] of ["kept", "over", "deleted", "range/1", "range/2", "moved"].entries()) {
      await set(key, position + 1);
    }
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 600_000 });
    await store.write({ kind: "set", key: "leased", value: content(7), leaseId });
    // Two keys with one content: each of them is enough.
    await set("twin/1", 8);
    await set("twin/2", 8);
    await set("over", 9);
    await store.write({ kind: "delete", key: "deleted" });
    await store.write({ kind: "deleteRange", range: { kind: "prefix", prefix: "range/" } });
    await store.write({ kind: "leaseRevoke", leaseId });
    await store.write({ kind: "delete", key: "twin/1" });
    const operations = [{ kind: "delete", key: "moved" }] as const;
    await store.write({ kind: "transaction", compares: [], success: operations, failure: [] });
    const kept = [(await entryOf(client, "kept")).blob, (await entryOf(client, "over")).blob];
    const hashes = [...kept, (await entryOf(client, "twin/2")).blob]
      .map((blob) => blob?.hash ?? "")
      .toSorted(compareKeys);
    // Nodes collect by themselves.
    await cluster.pass(3 * BLOB_GRACE_MS);
    await cluster.eventually(async () => expect(await hashesOnNodes()).toEqual([hashes, hashes, hashes]));
  });

  test("stays while a key names it that a transaction has appended or moved", async () => {
    const client = await form();
    const run = (...success) => client.store.write({ kind: "transaction", compares: [], success, failure: [] });
    await client.store.write({ kind: "set", key: "from/a", value: content(1) });
    const { results } = await run({ kind: "append", prefix: "line/", value: content(2) });
    await run({
      kind: "transaction",
      compares: [],
      success: [{ kind: "move", from: "from/", to: "to/", limit: 1 }],
      failure: [],
    });
    await cluster.pass(3 * BLOB_GRACE_MS);
    await client.blobs.collect();
    await expectValue(client, "to/a", content(1));
    await expectValue(client, results[0].key, content(2));
    await run({ kind: "move", from: "to/", limit: 1 }, { kind: "move", from: "line/", limit: 1 });
    await cluster.pass(3 * BLOB_GRACE_MS);
    await cluster.eventually(async () => expect(await hashesOnNodes()).toEqual([[], [], []]));
  });

  test("can be removed at once by its hash, but not while a key names it", async () => {
    const client = await form();
    const { hash } = await client.blobs.add(content(1), { tag: "film" });
    await expect(client.blobs.delete(hash)).rejects.toMatchObject({ code: "conflict" });
    expect((await client.blobs.status(hash))?.copies).toEqual(NODES.map((nodeId) => ({ nodeId, state: "complete" })));
    expect(await client.blobs.tags.delete("film")).toBe(true);
    await client.blobs.delete(hash);
    expect(await client.blobs.status(hash)).toBeUndefined();
  });
});

test("a node that was away, and one with an empty disk, fetch what keys name", async () => {
  const client = await form();
  await client.store.write({ kind: "set", key: "a", value: content(1) });
  await cluster.node(3).stop();
  cluster.nodes.delete(3);
  await client.store.write({ kind: "set", key: "b", value: content(2) });
  await cluster.startNode(3, { config: CONFIG, keepsDisks: true, losesBlobs: true });
  const entries = [await entryOf(client, "a"), await entryOf(client, "b")];
  const hashes = entries.map(({ blob }) => blob?.hash ?? "").toSorted(compareKeys);
  await cluster.eventually(async () => expect((await hashesOnNodes()).at(-1)).toEqual(hashes));
});

test("a node that gets the state as a snapshot fetches the blobs that it names", async () => {
  const config = { ...CONFIG, compactionEntries: 20, retainedEntriesMin: 0 };
  await cluster.formWith({ config }, ...NODES);
  const client = await cluster.connect();
  await client.blobs.list();
  await client.store.write({ kind: "set", key: "a", value: content(1) });
  for (let count = 0; count < 50; count += 1) {
    await client.store.write({ kind: "set", key: "b", value: text.encode(String(count)) });
  }
  // Whichever node leads, it lacks the entries that a new node would need.
  await cluster.eventually(() => {
    for (const nodeId of NODES) expect(cluster.node(nodeId).metrics().purgedLogId.index).toBeGreaterThan(0);
  });
  await cluster.startNode(4, { config });
  await client.cluster.addLearner(cluster.node(4).record, { waitForCatchUp: true });
  const hash = (await entryOf(client, "a")).blob?.hash ?? "";
  const copy = { nodeId: 4, state: "complete" };
  await cluster.eventually(async () => expect((await client.blobs.status(hash))?.copies).toContainEqual(copy));
  expect(cluster.node(4).metrics().snapshotLogId.index).toBeGreaterThan(0);
});

describe("while a node is away", () => {
  const write = async (config: Partial<NodeConfig>): Promise<AspenClient> => {
    await cluster.formWith({ config: { ...CONFIG, ...config } }, ...NODES);
    const client = await cluster.connect();
    const valueOf = (seed: number) => content(seed, limits.valueBytesMax + 1);
    await client.store.write({ kind: "set", key: "before", value: valueOf(1) });
    await cluster.node(3).stop();
    await client.store.write({ kind: "set", key: "a", value: valueOf(2) }, { deadlineMs: 5_000 });
    return client;
  };

  test("large values are written to the others", async () => {
    const client = await write({});
    expect((await entryOf(client, "a")).value.byteLength).toBe(limits.valueBytesMax + 1);
  });

  test("the first one of a cluster is rejected, with the node to start", async () => {
    await cluster.formWith({ config: CONFIG }, ...NODES);
    const client = await cluster.connect();
    await cluster.node(3).stop();
    const value = content(1, limits.valueBytesMax + 1);
    await expect(client.store.write({ kind: "set", key: "a", value }, { deadlineMs: 2_000 })).rejects.toMatchObject({
      code: "unavailable",
      message: expect.stringContaining("node 3 does not answer"),
    });
  });

  test("they are rejected if the settings ask for as many copies as there are nodes", async () => {
    await expect(write({ valueReplicas: 3 })).rejects.toMatchObject({ details: { outcome: "not_applied" } });
  });
});

test("a value is rejected at once if no node has room for it, or if it is larger than the settings allow", async () => {
  const observation = { driftBounds: DRIFT_BOUNDS_DEFAULT, diskAvailableBytes: async () => 300 * KIB * KIB };
  await cluster.formWith({ config: { valueBytesMax: 100 * KIB * KIB }, observation }, ...NODES);
  const client = await cluster.connect();
  const put = (byteLength: number) => client.store.putStream({ key: "a", source: [], byteLength });
  await expect(put(50 * KIB * KIB)).rejects.toMatchObject({ code: "disk_full" });
  await expect(put(101 * KIB * KIB)).rejects.toMatchObject({ code: "value_too_large" });
});

describe("a ticket for some keys", () => {
  test("reaches the blobs that these keys name, and no others", async () => {
    const client = await form();
    await client.store.write({ kind: "set", key: "a/film", value: content(1) });
    await client.store.write({ kind: "set", key: "b/film", value: content(2) });
    const own = (await entryOf(client, "a/film")).blob?.hash ?? "";
    const other = (await entryOf(client, "b/film")).blob ?? { hash: "", byteLength: 0 };
    const limited = await cluster.connect(
      cluster.ticket({ id: "22".repeat(16), access: "write", keyPrefixes: ["a/"] }),
    );
    await expectValue(limited, "a/film", content(1));
    expect((await limited.blobs.list()).items.map(({ hash }) => hash)).toEqual([own]);
    await expect(limited.blobs.get(other.hash)).rejects.toMatchObject({ code: "not_found" });
    // Nor can it name a blob whose hash it knows.
    await expect(limited.blobs.tags.set("x", other.hash)).rejects.toMatchObject({ code: "not_found" });
    await limited.store.write({ kind: "set", key: "a/own", value: content(3) });
    await expectValue(limited, "a/own", content(3));
  });

  test("can be issued for one blob", async () => {
    const client = await form();
    const { hash } = await client.blobs.add(content(1));
    const shared = await cluster.connect(await client.blobs.ticket(hash, { ttlMs: 60_000 }));
    const pieces: Uint8Array[] = [];
    for await (const piece of await shared.blobs.get(hash)) pieces.push(piece);
    expect(Buffer.compare(Buffer.concat(pieces), content(1))).toBe(0);
    expect((await shared.blobs.list()).items).toHaveLength(1);
  });
});

describe("with a member that stores no blobs", () => {
  test("large values are rejected while a member has no blob store, with what to do", async () => {
    for (const nodeId of NODES) await cluster.startNode(nodeId, { hasNoBlobs: nodeId === 3 });
    await cluster.node(1).controller.init(cluster.records(NODES));
    const client = await cluster.connect();
    const value = content(1, limits.valueBytesMax + 1);
    await expect(client.store.write({ kind: "set", key: "a", value })).rejects.toMatchObject({
      code: "value_too_large",
      message: expect.stringContaining("has no blob store"),
    });
    await client.store.write({ kind: "set", key: "a", value: text.encode("small") });
  });
});
