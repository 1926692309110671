import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const FORBIDDEN = { code: "forbidden" };
const UNAUTHORIZED = { code: "unauthorized" };
let cluster: MemoryCluster;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1);
});

afterEach(() => cluster.close());

describe("a ticket", () => {
  test("gives access to keys with its prefixes, at every request", async () => {
    const reader = await cluster.connect(cluster.ticket({ access: "read", keyPrefixes: ["a/"] }));
    const write = { kind: "set", key: "a/1", value: bytes("1") } as const;
    await expect(reader.store.write(write)).rejects.toMatchObject(FORBIDDEN);
    await expect(reader.cluster.removeNode(1)).rejects.toMatchObject(FORBIDDEN);
    expect((await reader.store.get({ key: "a/1" })).entry).toBeUndefined();
    await expect(reader.store.get({ key: "b/1" })).rejects.toMatchObject(FORBIDDEN);
    expect((await reader.store.scan({ range: { kind: "prefix", prefix: "a/b" } })).entries).toEqual([]);
    await expect(reader.store.scan({ range: { kind: "prefix", prefix: "a" } })).rejects.toMatchObject(FORBIDDEN);
    const writer = await cluster.connect(cluster.ticket({ access: "write", keyPrefixes: ["a/", "c/"] }));
    await writer.store.write({ kind: "set", key: "c/1", value: bytes("1") });
    const pairs = ["a/2", "b/2"].map((key) => ({ key, value: bytes("2") }));
    await expect(writer.store.write({ kind: "setMulti", pairs })).rejects.toMatchObject(FORBIDDEN);
  });

  test("gives access to a range that ends right after the last key with a prefix, and to no longer one", async () => {
    const { store } = await cluster.connect(cluster.ticket({ access: "write", keyPrefixes: ["a/"] }));
    await store.write({ kind: "set", key: "a/1", value: bytes("1") });
    const scan = (end: string) => store.scan({ range: { kind: "range", start: "a/", end } });
    expect((await scan("a0")).entries.map(({ key }) => key)).toEqual(["a/1"]);
    for (const end of ["a0\u0001", "b"]) await expect(scan(end)).rejects.toMatchObject(FORBIDDEN);
  });

  test("issues tickets only for keys and times that it has itself", async () => {
    const scoped = await cluster.connect(cluster.ticket({ keyPrefixes: ["a/"] }));
    await expect(scoped.issueTicket({ access: "read" })).rejects.toMatchObject(FORBIDDEN);
    const outside = { access: "read", keyPrefixes: ["a/1/", "b/"] } as const;
    await expect(scoped.issueTicket(outside)).rejects.toMatchObject(FORBIDDEN);
    await expect(scoped.joinTicket()).rejects.toMatchObject(FORBIDDEN);
    const reader = await cluster.connect(await scoped.issueTicket({ access: "read", keyPrefixes: ["a/1/"] }));
    expect((await reader.store.get({ key: "a/1/x" })).entry).toBeUndefined();

    const expiring = await cluster.connect(cluster.ticket({ expiresAtMs: cluster.clock.wallMs() + 60_000 }));
    await expect(expiring.issueTicket({ access: "read" })).rejects.toMatchObject(FORBIDDEN);
    await expect(expiring.issueTicket({ access: "read", ttlMs: 70_000 })).rejects.toMatchObject(FORBIDDEN);
    expect(await expiring.issueTicket({ access: "read", ttlMs: 1_000 })).toMatch(/^aspenclient/);
  });

  test("that was issued works, and only administrators can issue more", async () => {
    const admin = await cluster.connect();
    const writer = await cluster.connect(await admin.issueTicket({ access: "write", ttlMs: 60_000 }));
    await writer.store.write({ kind: "set", key: "k", value: bytes("v") });
    await expect(writer.issueTicket({ access: "read" })).rejects.toMatchObject(FORBIDDEN);
    await expect(writer.joinTicket()).rejects.toMatchObject(FORBIDDEN);
    expect(await admin.joinTicket()).toMatch(/^aspen/);
  });

  test("KV1: of another secret, of another cluster, or that has expired, is rejected", async () => {
    const { addresses } = cluster.node(1);
    const otherSecret = new MemoryCluster(2).ticket({ addresses });
    const expired = cluster.ticket({ expiresAtMs: cluster.clock.wallMs() });
    for (const ticket of [otherSecret, cluster.ticket({ clusterId: "another" }), expired]) {
      await expect(cluster.connect(ticket)).rejects.toMatchObject(UNAUTHORIZED);
    }
  });

  test("KV2: that expires ends its connection", async () => {
    const client = await cluster.connect(cluster.ticket({ expiresAtMs: cluster.clock.wallMs() + 2_000 }));
    await client.store.get({ key: "a" });
    await cluster.pass(2_000);
    await expect(client.store.get({ key: "a" })).rejects.toMatchObject(UNAUTHORIZED);
  });

  test("KV2: that is revoked ends its connection and watches, is rejected by every node, and leaves others valid", async () => {
    const second = await cluster.startNode(2);
    await second.join(cluster.node(1).addresses);
    const admin = await cluster.connectTo(1);
    const ticket = await admin.issueTicket({ access: "read" });
    const client = await cluster.connectTo(2, ticket);
    const watch = await client.store.watch({ filter: { kind: "prefix", prefix: "" } });
    const watching = watch[Symbol.asyncIterator]().next();
    watching.catch(() => {});
    await client.store.get({ key: "a" });
    expect(await admin.revokeTicket(ticket)).toBe(1);
    // Node 2 applies the revocation shortly after the leader.
    await cluster.eventually(() => expect(client.store.get({ key: "a" })).rejects.toMatchObject(UNAUTHORIZED));
    await expect(watching).rejects.toMatchObject(UNAUTHORIZED);
    for (const nodeId of [1, 2]) {
      await cluster.eventually(() => expect(cluster.connectTo(nodeId, ticket)).rejects.toMatchObject(UNAUTHORIZED));
    }
    expect((await admin.store.scan({ range: { kind: "prefix", prefix: "" } })).entries).toEqual([]);
    for (const invalid of ["nonsense", await admin.joinTicket()]) {
      await expect(admin.revokeTicket(invalid)).rejects.toMatchObject({ code: "invalid_request" });
    }
  });
});
