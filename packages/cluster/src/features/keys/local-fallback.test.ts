import type { CallOptions, KeyValueStore, ReadLabel, ReadOptions } from "@aspenjs/kv";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const range = { kind: "prefix", prefix: "" } as const;
const FALLBACK = { fallback: "local" } as const;
const SHORTLY = { deadlineMs: 1_000 };
let cluster: MemoryCluster;

/** Every kind of read. */
const READS: readonly ((store: KeyValueStore, read: ReadOptions, options: CallOptions) => Promise<ReadLabel>)[] = [
  (store, read, options) => store.get({ key: "a", ...read }, options),
  (store, read, options) => store.getMulti({ keys: ["a", "b"], ...read }, options),
  (store, read, options) => store.scan({ range, ...read }, options),
  (store, read, options) => store.getLease({ leaseId: 1, ...read }, options),
  (store, read, options) => store.listLeases(read, options),
];

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
});

afterEach(() => cluster.close());

/** Resolves when all nodes have applied the write. */
async function writeEverywhere(key: string, value: string): Promise<number> {
  const client = await cluster.connect();
  const { revision } = await client.store.write({ kind: "set", key, value: bytes(value) });
  for (const nodeId of [1, 2, 3]) {
    const { store } = await cluster.connectTo(nodeId);
    await cluster.eventually(async () => {
      expect((await store.get({ key, consistency: "stale" })).revision).toBe(revision);
    });
  }
  return revision;
}

describe("a read that may fall back to local data", () => {
  test.each([1, 2, 3])("is answered by node %i when only that one is left", async (left) => {
    const revision = await writeEverywhere("a", "1");
    const client = await cluster.connect();
    for (const nodeId of [1, 2, 3]) if (nodeId !== left) await cluster.node(nodeId).stop();
    for (const read of READS) {
      expect(await read(client.store, FALLBACK, SHORTLY)).toMatchObject({ consistency: "stale", revision });
    }
    const { entry } = await client.store.get({ key: "a", ...FALLBACK }, SHORTLY);
    expect(entry).toMatchObject({ key: "a", value: bytes("1"), modRevision: revision });
    await expect(client.store.get({ key: "a" }, SHORTLY)).rejects.toMatchObject({ code: "unavailable" });
    const write = { kind: "set", key: "a", value: bytes("2") } as const;
    await expect(client.store.write(write, SHORTLY)).rejects.toMatchObject({ code: "unavailable" });
  });

  test("stays linearizable while there is a quorum", async () => {
    const client = await cluster.connect();
    const leader = await client.cluster.getLeader();
    await client.store.write({ kind: "set", key: "a", value: bytes("1") });
    await cluster.node(leader?.nodeId ?? 0).stop();
    const { revision } = await client.store.write({ kind: "set", key: "a", value: bytes("2") });
    for (const read of READS) {
      const label = await read(client.store, FALLBACK, { deadlineMs: 10_000 });
      expect(label).toMatchObject({ consistency: "linearizable", revision });
    }
    const lease = { key: "a", consistency: "lease", ...FALLBACK } as const;
    expect(await client.store.get(lease)).toMatchObject({ consistency: "lease", revision });
  });

  test("reaches only keys of the client's ticket", async () => {
    await writeEverywhere("a/1", "1");
    const client = await cluster.connect(cluster.ticket({ access: "read", keyPrefixes: ["a/"] }));
    await cluster.node(2).stop();
    await cluster.node(3).stop();
    await expect(client.store.get({ key: "b", ...FALLBACK })).rejects.toMatchObject({ code: "forbidden" });
    const { consistency, entry } = await client.store.get({ key: "a/1", ...FALLBACK }, SHORTLY);
    expect([consistency, entry?.value]).toEqual(["stale", bytes("1")]);
  });

  test("never claims to be newer than it is, while nodes stop one after the other", async () => {
    const writer = await cluster.connect();
    const reader = await cluster.connect();
    let acknowledged = 0;
    const readDuringWrite = async (): Promise<string> => {
      const command = { kind: "set", key: "a", value: bytes("v") } as const;
      const writing = writer.store.write(command, { deadlineMs: 400 }).then(
        ({ revision }) => (acknowledged = Math.max(acknowledged, revision)),
        () => undefined,
      );
      const before = acknowledged;
      const result = await reader.store.get({ key: "a", ...FALLBACK }, { deadlineMs: 400 });
      if (result.consistency !== "stale") expect(result.revision).toBeGreaterThanOrEqual(before);
      expect(result.entry?.modRevision ?? 0).toBeLessThanOrEqual(result.revision);
      await writing;
      return result.consistency;
    };
    const readOften = async (count: number): Promise<Set<string>> => {
      const consistencies = new Set<string>();
      for (let round = 0; round < count; round += 1) consistencies.add(await readDuringWrite());
      return consistencies;
    };
    const leader = async (): Promise<number> => (await reader.cluster.getLeader())?.nodeId ?? 0;
    expect(await readOften(50)).toEqual(new Set(["linearizable"]));
    const first = await leader();
    await cluster.node(first).stop();
    expect(await readOften(50)).toContain("linearizable");
    await cluster.eventually(async () => expect([0, first]).not.toContain(await leader()));
    await cluster.node(await leader()).stop();
    expect(await readOften(5)).toEqual(new Set(["stale"]));
  });
});
