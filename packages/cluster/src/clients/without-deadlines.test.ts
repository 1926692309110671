import { connectClient } from "@aspenjs/client";
import { decodeClientAnswer, decodeClientCall, encodeClientAnswer, PROTOCOL_IDS } from "@aspenjs/protocol";
import { DEADLINES_FEATURE } from "@aspenjs/protocol/internal";
import { expect, onTestFinished, test } from "vitest";
import { MemoryCluster } from "../../test/memory-cluster.ts";

const value = Uint8Array.of(1);
const HOUR_MS = 3_600_000;
const UPGRADE = { code: "unsupported", message: expect.stringContaining("upgrade the client") };
const transaction = (success, compares = []) => ({ kind: "transaction", compares, success, failure: [] }) as const;

/** `old` does not learn that the node knows deadlines, and so sends version 1. */
async function start() {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  await cluster.form(1);
  const client = await cluster.connect();
  const transport = cluster.network.createTransport("old", { gate: { mayConnect: () => true, mayUse: () => true } });
  await transport.start();
  const request = transport.request.bind(transport);
  const responseVersions = new Set<number | undefined>();
  transport.request = async (peerId, protocol, body, options) => {
    const response = await request(peerId, protocol, body, options);
    if (protocol !== PROTOCOL_IDS.client) return response;
    responseVersions.add(response[1]);
    if (decodeClientCall(body).request.kind !== "exchangeFeatures") return response;
    const answer = decodeClientAnswer("exchangeFeatures", response);
    const features = answer.features.filter((name) => name !== DEADLINES_FEATURE);
    return encodeClientAnswer("exchangeFeatures", { ...answer, features });
  };
  const { clock, random } = cluster;
  const old = await connectClient({ ticket: cluster.ticket(), transport, ownsTransport: true, clock, random });
  onTestFinished(() => old.close());
  await cluster.eventually(async () => {
    await client.store.write({ kind: "set", key: "a", value, ttlMs: HOUR_MS });
    expect((await client.store.get({ key: "a" })).entry?.expiry).toBeDefined();
  });
  const { leaseId } = (await old.store.get({ key: "a" })).entry;
  return { client, old, leaseId, responseVersions };
}

test("KWD1: every response of version 1 has a lease in place of an expiry, and no log time", async () => {
  const { old, leaseId, responseVersions } = await start();
  const { store } = old;
  const range = { kind: "prefix", prefix: "a" } as const;
  const conflict = { kind: "compareAndSwap", key: "a", value, expected: { kind: "absent" } } as const;
  const batch = await Promise.all([store.write(conflict), store.write(conflict)]);
  const entries = [
    ...(await store.getMulti({ keys: ["a"] })).entries,
    ...(await store.scan({ range })).entries,
    (await store.write(conflict)).actual,
    ...batch.map(({ actual }) => actual),
    (await store.write(transaction([transaction([{ kind: "get", key: "a" }])]))).results[0].results[0].entry,
    ...(await store.write({ kind: "deleteRange", range, returnPrevious: true })).previous,
  ];
  await Promise.all([store.listLeases(), store.getLease({ leaseId: 1 })]);
  expect(leaseId).toBeGreaterThan(2 ** 52);
  expect(entries.map((entry) => [entry.leaseId, entry.expiry])).toEqual(
    Array.from({ length: 7 }, () => [leaseId, undefined]),
  );
  expect([...responseVersions]).toEqual([1]);
});

test("KWD1, KWD3: a watch of version 1 has a lease for each deadline, and no watch hears a touch", async () => {
  const { client, old, leaseId } = await start();
  const watches = await Promise.all(
    [old, client].map(({ store }) => store.watch({ filter: { kind: "key", key: "a" }, withPrevious: true })),
  );
  const { revision } = await client.store.write({ kind: "set", key: "a", value, ttlMs: 2 * HOUR_MS });
  await client.store.write(transaction([{ kind: "touch", key: "a", ttlMs: 2 * HOUR_MS }]));
  await client.store.write({ kind: "delete", key: "a" });
  const [ofOld, ofNew] = await Promise.all(
    watches.map(async (watch) => {
      const batches = watch[Symbol.asyncIterator]();
      return [(await batches.next()).value, (await batches.next()).value];
    }),
  );
  for (const batches of [ofOld, ofNew]) {
    expect(batches).toEqual([revision, revision + 2].map((each) => ({ revision: each, changes: [expect.anything()] })));
  }
  const [{ entry, previous }] = ofOld[0].changes;
  expect([previous.leaseId, previous.expiry, entry.expiry]).toEqual([leaseId, undefined, undefined]);
  expect(entry.leaseId).toBeGreaterThanOrEqual(leaseId + HOUR_MS);
  expect(ofNew[0].changes[0]).toMatchObject({
    entry: { expiry: { ttlMs: 2 * HOUR_MS } },
    previous: { expiry: { ttlMs: HOUR_MS } },
  });
});

test("KWD2: version 1 cannot use a placeholder, even if a lease has its id, and the rest of its batch takes effect", async () => {
  const { client, old, leaseId } = await start();
  await client.store.write({ kind: "leaseGrant", leaseId, ttlMs: HOUR_MS });
  const commands = [
    { kind: "set", key: "b", value, leaseId },
    { kind: "leaseRevoke", leaseId },
    transaction([transaction([], [{ key: "a", target: "lease", operator: "=", number: leaseId }])]),
  ];
  await expect(old.store.getLease({ leaseId })).rejects.toMatchObject(UPGRADE);
  await expect(old.store.keepLeaseAlive(leaseId)).rejects.toMatchObject(UPGRADE);
  for (const command of commands) await expect(old.store.write(command)).rejects.toMatchObject(UPGRADE);
  const outcomes = await Promise.allSettled([old.put("c", "1"), old.store.write(commands[0]), old.put("d", "2")]);
  expect(outcomes).toMatchObject([{ status: "fulfilled" }, { reason: UPGRADE }, { status: "fulfilled" }]);
  expect(await Promise.all(["b", "c", "d"].map((key) => client.get(key)))).toEqual([undefined, "1", "2"]);
  expect(await client.store.keepLeaseAlive(leaseId)).toMatchObject({ leaseId });
});

test("KF4: a subscriber of version 1 gets no touch and no deletion of expired keys", async () => {
  const { client, old } = await start();
  const subscriptions = await Promise.all([old, client].map(({ log }) => log.subscribe({ keyPrefixes: ["a"] })));
  const touch = { kind: "touch", key: "a", ttlMs: HOUR_MS } as const;
  const set = { kind: "set", key: "a/short", value, ttlMs: 1_000 } as const;
  const watch = await client.store.watch({ filter: { kind: "key", key: set.key } });
  await client.store.write(transaction([touch]));
  await client.store.write(transaction([transaction([touch]), set]));
  for await (const { changes } of watch) if (changes[0]?.kind === "delete") break;
  await client.put("a/end", "");
  const [ofOld, ofNew] = await Promise.all(
    subscriptions.map(async (subscription) => {
      const records = [];
      for await (const batch of subscription) {
        if (records.push(...batch.records) > 0 && records.at(-1).action.kind === "set") break;
      }
      return records;
    }),
  );
  expect(ofNew.map(({ action }) => action.kind)).toEqual(["transaction", "transaction", "expireKeys", "set"]);
  expect(ofOld).toMatchObject([
    { action: transaction([transaction([]), set]), isPartial: true },
    { action: { kind: "set" } },
  ]);
});

test("a write that changes nothing tells a client of version 2 its log time, alone and in a batch", async () => {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  await cluster.form(1);
  const { client, transport } = await cluster.connectWithTransport(cluster.ticket());
  await client.put("a", "1");
  const request = transport.request.bind(transport);
  const responses: Uint8Array[] = [];
  transport.request = async (...given) => responses[responses.push(await request(...given)) - 1];
  await cluster.pass(50);
  await client.delete("absent");
  const { logTimeMs } = await client.store.get({ key: "a" });
  expect(decodeClientAnswer("write", responses[0])).toMatchObject({ logTimeMs });
  await Promise.all([client.delete("absent"), client.delete("other")]);
  const batch = decodeClientAnswer("writeBatch", responses.at(-1));
  for (const { bytes } of batch) expect(decodeClientAnswer("write", bytes).logTimeMs).toBeGreaterThanOrEqual(logTimeMs);
});
