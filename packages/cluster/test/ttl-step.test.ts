/** The transaction step that reads how long a key has left, and its write level. */
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { PeerClient } from "../src/core/network/peer-client.ts";
import { MemoryCluster } from "./memory-cluster.ts";

const REFUSED = { code: "unsupported", details: { outcome: "not_applied" } };
const set = (key, lifetime) => ({ kind: "set", key, value: new Uint8Array(1), ...lifetime });
const ttl = (key) => ({
  kind: "transaction",
  compares: [],
  success: [{ kind: "get", key, onlyTtl: true }],
  failure: [],
});
const raisedCount = () => cluster.lines.filter(({ message }) => message.includes("write level, and")).length;
let cluster;
/** These nodes say that they run release 0.6.0. */
let earlier;

beforeEach(() => {
  cluster = new MemoryCluster();
  earlier = new Set();
  const listFeatures = Reflect.get(PeerClient.prototype, "listFeatures");
  vi.spyOn(PeerClient.prototype, "listFeatures").mockImplementation(async function (member) {
    const features = await listFeatures.call(this, member);
    return features.filter((feature) => feature !== "writeLevel6" || !earlier.has(member.nodeId));
  });
});

afterEach(async () => {
  await cluster.close();
  vi.restoreAllMocks();
});

test.for([{ keyPrefixes: [] }, { keyPrefixes: ["a/"] }])(
  "between writes, it sees each lifetime (prefixes $keyPrefixes)",
  async ({ keyPrefixes }) => {
    await cluster.form(1, 2, 3);
    const { store } = await cluster.connect(cluster.ticket({ access: "write", keyPrefixes }));
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 30_000 });
    await cluster.pass(10_000);
    const writes = [set("a/k", { ttlMs: 60_000 }), set("a/k", { leaseId }), set("a/k"), { kind: "delete", key: "a/k" }];
    const outcomes = await Promise.all(writes.flatMap((write) => [store.write(write), store.write(ttl("a/k"))]));
    const head = { kind: "get", entry: undefined };
    expect(outcomes.flatMap(({ results = [] }) => results)).toStrictEqual([
      { ...head, ttlMs: expect.closeTo(60_000, -3) },
      { ...head, ttlMs: expect.closeTo(20_000, -3) },
      { ...head, ttlMs: Infinity },
      head,
    ]);
  },
);

test("KA2: a ticket does not learn the time of a lease that it may not use", async () => {
  await cluster.form(1);
  const { store } = await cluster.connect();
  const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 30_000 });
  for (const key of ["a/k", "b/k"]) await store.write(set(key, { leaseId }));
  const scoped = await cluster.connect(cluster.node(1).issueTicket({ access: "write", keyPrefixes: ["a/"] }));
  await expect(scoped.store.write(ttl("a/k"))).rejects.toMatchObject(REFUSED);
  await expect(scoped.store.write(ttl("b/k"))).rejects.toMatchObject({ code: "forbidden" });
});

test.for(["up", "down"])("KWL1: while an earlier member is %s, it fails alone in its batch", async (state) => {
  earlier.add(3);
  await cluster.form(1, 2, 3);
  if (state === "down") await cluster.node(3).stop();
  const { store } = await cluster.connectTo(1);
  await store.write(set("k"));
  const calls = [set("k"), ttl("k"), set("k")].map((command) => store.write(command, { deadlineMs: 500 }));
  expect(await Promise.allSettled(calls)).toMatchObject([
    { status: "fulfilled" },
    { reason: REFUSED },
    { status: "fulfilled" },
  ]);
});

test("KWL5: an upgraded cluster keeps its level until the step is asked for", async () => {
  earlier.add(3);
  await cluster.form(1, 2, 3);
  const { store } = await cluster.connect();
  await expect(store.write(ttl("k"))).rejects.toMatchObject(REFUSED);
  await cluster.pass(5_000);
  earlier.clear();
  await cluster.pass(10_000);
  expect(raisedCount()).toBe(1);
  await expect(store.write(ttl("k"))).rejects.toMatchObject(REFUSED);
  await cluster.eventually(() => expect(raisedCount()).toBe(2));
  expect(await store.write(ttl("k"))).toMatchObject({ succeeded: true });
});

test.for([
  { fault: "crash", losesState: false },
  { fault: "power cut", losesState: true },
])("KWL1: a $fault after any event of the level's rise loses nothing", async ({ losesState }) => {
  let hadRisen = false;
  for (let eventCount = 0; !hadRisen; eventCount += 1) {
    expect(eventCount).toBeLessThan(200);
    await cluster.close();
    cluster = new MemoryCluster();
    earlier.add(3);
    await cluster.form(1, 2, 3);
    const before = await cluster.connect();
    await before.store.write(set("k", { ttlMs: 600_000 }));
    await cluster.pass(5_000);
    earlier.clear();
    await expect(before.store.write(ttl("k"))).rejects.toMatchObject(REFUSED);
    expect(raisedCount()).toBe(1);
    // The cluster processes one event in each turn of the event loop.
    for (let count = 0; count < eventCount; count += 1) await setImmediate();
    hadRisen = raisedCount() === 2;
    await cluster.crash({ losesState });

    const client = await cluster.connect();
    const left = expect.closeTo(600_000, -5);
    const expectStep = async () =>
      expect((await client.store.write(ttl("k"))).results).toMatchObject([{ ttlMs: left }]);
    // A level that was committed is there without being asked for again.
    if (hadRisen) await expectStep();
    const [, ttlMs] = await Promise.all([
      client.put("a", "1", { ttlMs: 600_000 }),
      client.ttl("a"),
      client.delete("a"),
    ]);
    expect(ttlMs).toEqual(left);
    await cluster.eventually(expectStep);
  }
});
