import type { AspenClient } from "@aspenjs/client";
import type { KeyValueStore } from "@aspenjs/kv";
import { createNamespace, listNamespaces, namespacePrefix, scanAll } from "@aspenjs/store-kit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const set = (key: string) => ({ kind: "set", key, value: bytes(key) }) as const;
const everything = { kind: "prefix", prefix: "" } as const;
const FORBIDDEN = { code: "forbidden" };
const cluster = new MemoryCluster();
let admin: AspenClient;

beforeAll(async () => {
  await cluster.form(1);
  admin = await cluster.connect();
});

afterAll(() => cluster.close());

async function keysOf(store: KeyValueStore): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of scanAll(store, { range: everything, pageEntries: 1 })) keys.push(key);
  return keys;
}

describe("a ticket for a namespace", () => {
  const connect = async (access: "read" | "write", name = "tickets/a"): Promise<AspenClient> => {
    return cluster.connect(await admin.issueTicket({ access, keyPrefixes: [namespacePrefix(name)] }));
  };

  test("gives all kinds of access to the keys of the namespace", async () => {
    const client = await connect("write");
    const store = client.namespace("tickets/a");
    await store.write({ kind: "setMulti", pairs: [set("1"), set("2"), set("x/1")] });
    expect(await keysOf(store)).toEqual(["1", "2", "x/1"]);
    expect((await store.scan({ range: everything, limit: 0 })).count).toBe(3);
    expect((await store.scan({ range: everything, reverse: true, limit: 1 })).entries[0]?.key).toBe("x/1");
    const range = { kind: "range", start: "", end: "\u{10FFFF}".repeat(200) } as const;
    expect((await store.scan({ range })).count).toBe(3);
    expect((await store.getMulti({ keys: ["1", "3"] })).entries.map((entry) => entry?.key)).toEqual(["1", undefined]);
    const names: string[] = [];
    for await (const { name } of listNamespaces(client.store, { within: "tickets/a" })) names.push(name);
    expect(names).toEqual(["x"]);
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 60_000 });
    await store.write({ ...set("leased"), leaseId });
    await store.keepLeaseAlive(leaseId);
    expect(await store.getLease({ leaseId })).toMatchObject({ lease: { leaseId }, keyCount: 1, keys: [] });
    const nested = store.namespace("x");
    expect(await keysOf(nested)).toEqual(["1"]);
    const result = await store.write({
      kind: "transaction",
      compares: [{ key: "1", target: "version", operator: "=", number: 1 }],
      success: [
        { kind: "deleteRange", range: { kind: "prefix", prefix: "x/" } },
        { kind: "scan", range: everything },
      ],
      failure: [],
    });
    expect(result.results).toMatchObject([{ deletedCount: 1 }, { count: 3 }]);
    expect(await store.write({ kind: "deleteRange", range: everything, all: true })).toMatchObject({ deletedCount: 3 });
  });

  test("gives no access to other keys", async () => {
    const client = await connect("write");
    await admin.store.write({ kind: "setMulti", pairs: [set("tickets/ab/1"), set("tickets/b/1"), set("tickets/a")] });
    const outside = [client.store, ...["tickets/ab", "tickets/b", "tickets"].map((name) => client.namespace(name))];
    for (const store of outside) {
      await expect(store.get({ key: "1" })).rejects.toMatchObject(FORBIDDEN);
      await expect(store.write(set("1"))).rejects.toMatchObject(FORBIDDEN);
      await expect(store.scan({ range: everything })).rejects.toMatchObject(FORBIDDEN);
      await expect(store.write({ kind: "deleteRange", range: everything, all: true })).rejects.toMatchObject(FORBIDDEN);
    }
    // Keys are not paths: this one is in the namespace.
    const store = client.namespace("tickets/a");
    await store.write(set("../b/1"));
    expect((await admin.store.get({ key: "tickets/b/1" })).entry?.version).toBe(1);
    expect(await keysOf(store)).toEqual(["../b/1"]);
    // Leases may have keys of other namespaces: this call needs a ticket for all keys.
    await expect(store.listLeases()).rejects.toMatchObject(FORBIDDEN);
    const compares = [{ key: "1", target: "version", operator: "=", number: 0 }] as const;
    const leak = { kind: "transaction", compares, success: [], failure: [] } as const;
    await expect(createNamespace(client.store, "tickets/b").write(leak)).rejects.toMatchObject(FORBIDDEN);
  });

  test("with admin access cannot change the cluster, which holds all keys", async () => {
    const ticket = await admin.issueTicket({ access: "admin", keyPrefixes: [namespacePrefix("tickets/a")] });
    const { cluster: controller } = await cluster.connect(ticket);
    const [record] = cluster.records([1]);
    if (record === undefined) throw new Error("there is a node");
    const changes = [
      controller.init([record]),
      controller.addLearner(record),
      controller.promoteLearner(1),
      controller.changeMembership([1]),
      controller.removeNode(1),
      controller.transferLeadership(),
      controller.triggerSnapshot(),
    ];
    for (const change of changes) await expect(change).rejects.toMatchObject(FORBIDDEN);
  });

  test("with read access cannot write", async () => {
    const client = await connect("read");
    const store = client.namespace("tickets/a");
    await store.get({ key: "1" });
    await expect(store.write(set("1"))).rejects.toMatchObject(FORBIDDEN);
  });
});
