/** The transaction step that reads how long a key has left. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const REFUSED = { code: "unsupported", details: { outcome: "not_applied" } };
const set = (key, lifetime) => ({ kind: "set", key, value: new Uint8Array(1), ...lifetime });
const ttl = (key) => ({
  kind: "transaction",
  compares: [],
  success: [{ kind: "get", key, onlyTtl: true }],
  failure: [],
});
let cluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(async () => {
  await cluster.close();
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
