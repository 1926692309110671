/**
 * The writes that an application starts together share a request and a log entry, and each still behaves as if it had
 * come alone.
 */
import { limits } from "@aspenjs/kv";
import {
  clientTicketBytes,
  decodeClientAnswer,
  decodeClientCall,
  encodeClientCall,
  PROTOCOL_IDS,
} from "@aspenjs/protocol";
import { CLIENT_FEATURES, encodeWriteCall, writeCells } from "@aspenjs/protocol/internal";
import { decodeWireError } from "@aspenjs/transport/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const LATER = { deadlineMs: 5_000 };
const bytes = (text) => new TextEncoder().encode(text);
const set = (key, text = key) => ({ kind: "set", key, value: bytes(text) });
const transaction = (success, compares = []) => ({ kind: "transaction", compares, success, failure: [] });
const add = (key) => transaction([{ kind: "add", key, amount: 1 }]);
const times = (count, make) => Array.from({ length: count }, (_, position) => make(position));
const codesOf = async (calls) => (await Promise.allSettled(calls)).map(({ reason }) => reason?.code ?? "ok");
let cluster;
let client;

beforeEach(async () => {
  cluster = new MemoryCluster();
  cluster.network.setDelay({ kind: "fixed", ms: 1 });
  await cluster.form(1, 2, 3);
  client = await connect();
});

afterEach(async () => {
  globalThis.aspenFaultPoint = undefined;
  await cluster.close();
});

/** The first write opens the session. */
async function connect(ticket) {
  const connected = await cluster.connect(ticket);
  await connected.put("a/first", "");
  return connected;
}

async function costOf(work) {
  const lastIndex = () => cluster.node(1).metrics().lastLogId.index;
  const before = lastIndex();
  let requestCount = 0;
  // The client passes this point once for each response.
  globalThis.aspenFaultPoint = (name) => void (requestCount += name === "client/answer-lost" ? 1 : 0);
  const result = await work();
  return { result, requestCount, entryCount: lastIndex() - before };
}

/** Sends requests as they are. */
async function rawClient() {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const transport = cluster.network.createTransport("raw", { gate });
  await transport.start();
  const peerId = await transport.connect(cluster.node(1).addresses[0], LATER);
  const ask = async (request) => {
    const body = encodeClientCall({ ...LATER, request });
    return decodeClientAnswer(request.kind, await transport.request(peerId, PROTOCOL_IDS.client, body, LATER));
  };
  await ask({ kind: "hello", ticket: clientTicketBytes(cluster.ticket()).bytes });
  await ask({ kind: "exchangeFeatures", features: CLIENT_FEATURES });
  return ask;
}

test("CWB1: writes of every kind share one request and one entry, and each has its own revision and result", async () => {
  const { revision } = await client.store.write(set("old"));
  const { result, ...cost } = await costOf(() =>
    Promise.all([
      client.store.write(set("a")),
      client.store.write({ ...set("b"), ttlMs: 60_000 }),
      client.store.write({ kind: "delete", key: "old", returnPrevious: true }),
      client.store.write({ kind: "delete", key: "absent" }),
      client.store.write({ ...set("a", "2"), kind: "compareAndSwap", expected: { kind: "absent" } }),
      client.store.write(add("n")),
    ]),
  );
  expect(cost).toEqual({ requestCount: 1, entryCount: 1 });
  expect(result).toMatchObject([
    { kind: "set", revision: revision + 1 },
    { kind: "set", revision: revision + 2 },
    { kind: "delete", revision: revision + 3, previous: [{ key: "old" }] },
    { kind: "delete", revision: revision + 3, deletedCount: 0 },
    { outcome: "conflict", actual: { value: bytes("a") } },
    { revision: revision + 4, results: [{ number: 1 }] },
  ]);
});

test("jobs that are added together share an entry", async () => {
  const queue = client.queue("mail");
  const { entryCount } = await costOf(() => Promise.all(times(50, (n) => queue.add(n))));
  expect([entryCount, (await queue.counts()).waiting]).toEqual([1, 50]);
});

test("the writes of a client that has not written yet share an entry", async () => {
  const fresh = await cluster.connect();
  const { entryCount } = await costOf(() => Promise.all(times(64, (n) => fresh.put(`k${n}`, "v"))));
  // The other entry opens the session.
  expect(entryCount).toBe(2);
});

test("keys of one batch get leases of their own, and end at their own times", async () => {
  await Promise.all([client.put("short", "", { ttlMs: 1_000 }), client.put("long", "", { ttlMs: 60_000 })]);
  await cluster.pass(3_000);
  expect(await client.getMany(["short", "long"])).toEqual([undefined, ""]);
});

test("writes to one key take effect in the order of their calls, and a watch sees each", async () => {
  await using watch = await client.store.watch({ filter: { kind: "key", key: "k" } });
  const { entryCount } = await costOf(() => Promise.all(times(200, (n) => client.put("k", String(n)))));
  expect(entryCount).toBe(1);
  const seen = [];
  for await (const { changes } of watch) {
    seen.push(changes.map(({ entry }) => new TextDecoder().decode(entry.value)));
    if (seen.length === 200) break;
  }
  expect(seen).toEqual(times(200, (n) => [String(n)]));
});

test("CWB3: an application may use its buffer again as soon as it has started a write", async () => {
  const value = new Uint8Array(1);
  await Promise.all(times(3, (n) => client.store.write({ kind: "set", key: `k${n}`, value: value.fill(48 + n) })));
  expect(await client.getMany(["k0", "k1", "k2"])).toEqual(["0", "1", "2"]);
});

test("a write that is too large, forbidden, rejected or aborted fails alone", async () => {
  const scoped = await connect(cluster.ticket({ access: "write", keyPrefixes: ["a/"] }));
  const stop = new AbortController();
  const { result, entryCount } = await costOf(() => {
    const calls = [
      scoped.put("a/1", "v"),
      scoped.put(`a/${"k".repeat(limits.keyBytesMax)}`, "v"),
      scoped.put("b/forbidden", "v"),
      scoped.store.write(transaction([{ kind: "add", key: "a/1", amount: 1 }])),
      scoped.put("a/aborted", "v", { signal: stop.signal }),
      scoped.put("a/2", "v"),
    ];
    stop.abort();
    return codesOf(calls);
  });
  expect(result).toEqual(["ok", "key_too_large", "forbidden", "conflict", "timeout", "ok"]);
  expect(entryCount).toBe(1);
  expect(await client.getMany(["a/1", "b/forbidden", "a/aborted", "a/2"])).toEqual(["v", undefined, undefined, "v"]);
});

test("a write with a short deadline ends alone", async () => {
  cluster.network.setDelay({ kind: "fixed", ms: 50 });
  const calls = [client.put("hasty", "v", { deadlineMs: 20 }), client.put("patient", "v")];
  expect(await codesOf(calls)).toEqual(["timeout", "ok"]);
});

test("the node checks each write of a batch itself", async () => {
  const ask = await rawClient();
  const writes = [set("a"), set("\0system"), set("b"), set("\0other"), set("c")];
  const cells = writes.map((command) => writeCells({ kind: "write", command }));
  const { result, entryCount } = await costOf(() => ask(decodeClientCall(encodeWriteCall(1, cells)).request));
  const codes = result.map((response) => (response.isError ? decodeWireError(response.bytes).code : "ok"));
  expect([entryCount, ...codes]).toEqual([1, "ok", "invalid_request", "ok", "invalid_request", "ok"]);
  await expect(ask({ kind: "writeBatch", items: Uint8Array.of(255) })).rejects.toMatchObject({
    code: "invalid_request",
  });
});

test("when the response to a batch is lost, each write takes effect once, and gets its first result", async () => {
  globalThis.aspenFaultPoint = (name) => {
    if (name !== "client/answer-lost") return false;
    globalThis.aspenFaultPoint = undefined;
    return true;
  };
  const results = await Promise.all(times(20, () => client.store.write(add("n"))));
  expect(globalThis.aspenFaultPoint).toBeUndefined();
  expect(results.map(({ results: [{ number }] }) => number)).toEqual(times(20, (n) => n + 1));
  expect(await client.get("n")).toBe("20");
});

test("a batch that reaches a former leader takes effect at the new one, and the next batch goes there", async () => {
  await cluster.node(1).controller.transferLeadership(2);
  await Promise.all(times(20, () => client.store.write(add("n"))));
  const { requestCount } = await costOf(() => Promise.all(times(20, () => client.store.write(add("n")))));
  expect([requestCount, await client.get("n")]).toEqual([1, "40"]);
});

test("results that are too large for one response together all arrive", async () => {
  const value = new Uint8Array(limits.valueBytesMax).fill(1);
  for (let n = 0; n < 8; n += 1) await client.store.write({ kind: "set", key: `k${n}`, value });
  const results = await Promise.all(times(8, (n) => client.store.write({ ...set(`k${n}`), returnPrevious: true })));
  expect(results.map(({ previous }) => previous.value.byteLength)).toEqual(times(8, () => value.byteLength));
});

test("CWB2: writes that may touch many keys get entries of their own, in their place", async () => {
  const range = { kind: "prefix", prefix: "k" };
  const { result, entryCount } = await costOf(() =>
    Promise.all([set("k1"), set("k2"), { kind: "deleteRange", range }, set("k3")].map((c) => client.store.write(c))),
  );
  expect([entryCount, result[2].deletedCount, await client.count("k")]).toEqual([3, 2, 1]);
});

test("more writes than fit one batch all take effect", async () => {
  const { entryCount } = await costOf(() => Promise.all(times(3_000, (n) => client.put(`k${n}`, "v"))));
  expect(await client.count("k")).toBe(3_000);
  expect(entryCount).toBeLessThan(30);
});

test("each write of a full batch gets its result, also if that is more than a revision", async () => {
  const { result, requestCount } = await costOf(() => Promise.all(times(500, (n) => client.delete(`k${n}`))));
  expect([requestCount, result]).toEqual([1, times(500, () => false)]);
});

test("writes that a client sends alone keep an entry each", async () => {
  const ask = await rawClient();
  const { entryCount } = await costOf(() =>
    Promise.all(times(5, (n) => ask({ kind: "write", command: set(`k${n}`) }))),
  );
  expect(entryCount).toBe(5);
});

test("a subscriber of the log gets a record for each write, with the index of its entry", async () => {
  await using log = await client.log.subscribe({ keyPrefixes: ["a/"] });
  await Promise.all(["a/1", "b/hidden", "a/2"].map((key) => client.put(key, "v")));
  const { value: batch } = await log[Symbol.asyncIterator]().next();
  const index = batch.throughIndex;
  const { sequence } = batch.records[0].write;
  expect(batch.records).toMatchObject([
    { index, action: set("a/1", "v"), isPartial: false, write: { sequence } },
    { index, action: set("a/2", "v"), isPartial: false, write: { sequence: sequence + 2 } },
  ]);
});
