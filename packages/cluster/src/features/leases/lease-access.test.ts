import type { AspenClient } from "@aspenjs/client";
import type { KeyValueStore, LeaseId } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const TTL_MS = 600_000;
const bytes = (text: string) => new TextEncoder().encode(text);
const set = (key: string, leaseId?: LeaseId) =>
  ({ kind: "set", key, value: bytes(key), ...(leaseId === undefined ? {} : { leaseId }) }) as const;
const MISSING: LeaseId = 987_654_321;
const cluster = new MemoryCluster();
let admin: AspenClient;

beforeAll(async () => {
  await cluster.form(1, 2, 3);
  admin = await cluster.connect();
});

afterAll(() => cluster.close());

/** A client with a new ticket for these keys. */
async function connect(...keyPrefixes: readonly string[]): Promise<KeyValueStore> {
  return (await cluster.connect(await admin.issueTicket({ access: "write", keyPrefixes }))).store;
}

async function grant(store: KeyValueStore, leaseId?: LeaseId): Promise<LeaseId> {
  const chosen = leaseId === undefined ? {} : { leaseId };
  return (await store.write({ kind: "leaseGrant", ttlMs: TTL_MS, ...chosen })).leaseId;
}

/** Every call that names a lease by its number, with the key `a/new`. */
const CALLS: Readonly<Record<string, (store: KeyValueStore, leaseId: LeaseId) => Promise<unknown>>> = {
  keepLeaseAlive: (store, leaseId) => store.keepLeaseAlive(leaseId),
  getLease: (store, leaseId) => store.getLease({ leaseId }),
  "getLease with keys": (store, leaseId) => store.getLease({ leaseId, keysLimit: 10 }),
  set: (store, leaseId) => store.write(set("a/new", leaseId)),
  transaction: (store, leaseId) =>
    store.write({ kind: "transaction", compares: [], success: [set("a/new", leaseId)], failure: [] }),
  "transaction in the other branch": (store, leaseId) =>
    store.write({ kind: "transaction", compares: [], success: [], failure: [set("a/new", leaseId)] }),
  leaseRevoke: (store, leaseId) => store.write({ kind: "leaseRevoke", leaseId }),
};

/** The response or the error, without the position of the log. */
async function outcomeOf(call: Promise<unknown>): Promise<unknown> {
  try {
    return { ...((await call) as object), revision: 0, appliedIndex: 0 };
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    return { code: error.code, message: error.message, details: error.details };
  }
}

describe("a ticket with key prefixes", () => {
  test.each(Object.keys(CALLS))("KA2: %s is forbidden for a lease of others, and does not change it", async (name) => {
    const call = CALLS[name] ?? expect.unreachable();
    const [own, other] = [await connect("a/"), await connect("b/")];
    const bound = await grant(other);
    await other.write(set("b/1", bound));
    const mixed = await grant(admin.store);
    await admin.store.write({
      kind: "transaction",
      compares: [],
      success: [set("a/1", mixed), set("b/2", mixed)],
      failure: [],
    });
    const leases = { bound, mixed, empty: await grant(other), "an administrator's": await grant(admin.store) };
    expect(await outcomeOf(call(own, MISSING))).not.toMatchObject({ code: "forbidden" });
    for (const [kind, leaseId] of Object.entries(leases)) {
      const before = await admin.store.getLease({ leaseId, keysLimit: 10 });
      expect([kind, await outcomeOf(call(own, leaseId))]).toMatchObject([kind, { code: "forbidden" }]);
      const after = await admin.store.getLease({ leaseId, keysLimit: 10 });
      expect([after.lease?.ttlMs, after.keys]).toEqual([TTL_MS, before.keys]);
      expect(after.lease?.remainingMs).toBeLessThanOrEqual(before.lease?.remainingMs ?? 0);
    }
  });

  test("KA1: uses the leases that it has created, and so does another ticket that reaches the same keys", async () => {
    const store = await connect("a/", "c/");
    for (const chosen of [undefined, 77_000]) {
      const leaseId = await grant(store, chosen);
      for (const successor of [
        store,
        await connect("c/", "a/"),
        (await cluster.connect(cluster.ticket({ access: "write", keyPrefixes: [""] }))).store,
      ]) {
        expect(await successor.keepLeaseAlive(leaseId)).toMatchObject({ leaseId, ttlMs: TTL_MS });
      }
      await expect((await connect("a/")).keepLeaseAlive(leaseId)).rejects.toMatchObject({ code: "forbidden" });
      await store.write(set("a/1", leaseId));
      await store.write(set("c/1", leaseId));
      const lease = { lease: { leaseId }, keyCount: 2, keys: ["a/1", "c/1"] };
      expect(await store.getLease({ leaseId, keysLimit: 10 })).toMatchObject(lease);
      expect(await admin.store.getLease({ leaseId, keysLimit: 10 })).toMatchObject(lease);
      expect(await admin.store.getLease({ leaseId, keysLimit: 1 })).toMatchObject({ keyCount: 2, keys: ["a/1"] });
      const revoked = await store.write({ kind: "leaseRevoke", leaseId });
      expect(revoked).toMatchObject({ wasGranted: true, deletedCount: 2 });
    }
  });

  test("KA1: uses a lease of others whose keys it all reaches", async () => {
    const store = await connect("a/");
    const leaseId = await grant(admin.store);
    const keys = Array.from({ length: 40 }, (_, position) => `a/${100 + position}`);
    const success = keys.map((key) => set(key, leaseId));
    await admin.store.write({ kind: "transaction", compares: [], success, failure: [] });
    expect(await store.getLease({ leaseId, keysLimit: 1 })).toMatchObject({ keyCount: 40, keys: ["a/100"] });
    await store.keepLeaseAlive(leaseId);
    await admin.store.write(set("b", leaseId));
    await expect(store.keepLeaseAlive(leaseId)).rejects.toMatchObject({ code: "forbidden" });
    await admin.store.write({ kind: "delete", key: "b" });
    expect(await store.write({ kind: "leaseRevoke", leaseId })).toMatchObject({ wasGranted: true, deletedCount: 40 });
  });

  test("KA3: owns its lease after a change of leader, and after a restart of all nodes", async () => {
    const leaseId = await grant(await connect("a/"));
    await admin.cluster.transferLeadership();
    expect(await (await connect("a/")).keepLeaseAlive(leaseId)).toMatchObject({ leaseId });
    for (const nodeId of [1, 2, 3]) await cluster.restartNode(nodeId);
    expect(await (await connect("a/")).keepLeaseAlive(leaseId)).toMatchObject({ leaseId });
    await expect((await connect("b/")).keepLeaseAlive(leaseId)).rejects.toMatchObject({ code: "forbidden" });
  });

  test("does not own a lease that has taken the number of its own one", async () => {
    const store = await connect("a/");
    await grant(store, 78_000);
    await store.write({ kind: "leaseRevoke", leaseId: 78_000 });
    await grant(admin.store, 78_000);
    await expect(grant(store, 78_000)).rejects.toMatchObject({ code: "conflict" });
    await expect(store.keepLeaseAlive(78_000)).rejects.toMatchObject({ code: "forbidden" });
  });
});
