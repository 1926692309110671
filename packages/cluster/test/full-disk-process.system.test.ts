import { randomBytes } from "node:crypto";
import { BlobExchange } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import type { AspenClient } from "@aspenjs/client";
import { DocumentSync } from "@aspenjs/docs-crdt";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { AspenError } from "@aspenjs/runtime";
import { expect, test, vi } from "vitest";
import { SmallDisks } from "./small-disks.ts";

const MIB = 1_048_576;
const WAIT = { timeout: 20_000, interval: 100 };
const SLOW = { timeout: 120_000 };
const VALUE = randomBytes(MIB / 4);

const put = ({ store }: AspenClient, key: string, value: Uint8Array = VALUE) =>
  store.write({ kind: "set", key, value });
const deleteLogs = ({ store }: AspenClient) =>
  store.write({ kind: "deleteRange", range: { kind: "prefix", prefix: "logs/" } });
const refusal = (limit: string, nodeId?: number) => ({
  code: "resource_exhausted",
  retryable: false,
  message: expect.stringContaining("Delete data"),
  details: { limit, ...(nodeId === undefined ? {} : { nodeId }) },
});

/** Four callers write until each is rejected. */
async function fill(write: (key: string) => Promise<unknown>, countMax = 2_000) {
  let next = 0;
  let count = 0;
  const errors = await Promise.all(
    Array.from({ length: 4 }, async () => {
      try {
        for (; next < countMax; count += 1) await write(`logs/${(next += 1)}`);
        return undefined;
      } catch (error) {
        if (error instanceof AspenError) return error;
        throw error;
      }
    }),
  );
  return { count, error: errors[0] };
}

async function untilFull(disks: SmallDisks, client: AspenClient): Promise<void> {
  await vi.waitFor(async () => {
    await fill((key) => put(client, `${key}-${randomBytes(4).toString("hex")}`));
    const observations = await Promise.all([...disks.nodes.values()].map((node) => node.observe()));
    expect(observations.map(({ space }) => space?.status)).toContain("full");
  }, WAIT);
}

// The tests cover FS1, FS2, FS4 and FS5 on real disks.
test(
  "three full disks reject what adds data, serve all else, and take writes after a deletion",
  SLOW,
  async (context) => {
    await using disks = await SmallDisks.create();
    for (const nodeId of [1, 2, 3]) await disks.mount(nodeId, 160, context);
    const client = await disks.form(3);
    const { leaseId } = await client.store.write({ kind: "leaseGrant", ttlMs: 600_000 });
    const { count, error } = await fill((key) => put(client, key));
    expect(error).toMatchObject(refusal("reserve"));
    expect(count * VALUE.byteLength).toBeGreaterThan(16 * MIB);
    await untilFull(disks, client);

    const newcomer = await disks.connect();
    await expect(put(newcomer, "small", Buffer.from("x"))).rejects.toMatchObject(refusal("reserve"));
    await expect(put(newcomer, "large", randomBytes(2 * MIB))).rejects.toMatchObject(refusal("reserve"));
    expect((await newcomer.store.get({ key: "greeting" })).entry?.version).toBe(1);
    await client.store.keepLeaseAlive(leaseId);
    await client.store.write({ kind: "leaseRevoke", leaseId });
    await newcomer.store.write({
      kind: "transaction",
      compares: [],
      success: [{ kind: "delete", key: "greeting" }],
      failure: [],
    });

    // The log was purged, so the learner needs a snapshot from a full disk.
    const learner = await disks.start(4);
    await client.cluster.addLearner(learner.record, { waitForCatchUp: true });
    await client.cluster.removeNode(4);

    let backupBytes = 0;
    for await (const { byteLength } of client.backup()) backupBytes += byteLength;
    expect(backupBytes).toBeGreaterThan(count * VALUE.byteLength);

    await deleteLogs(newcomer);
    await vi.waitFor(() => put(client, "again"), WAIT);
    const second = await fill((key) => put(client, key));
    expect(second.error).toMatchObject(refusal("reserve"));
    expect(second.count).toBeGreaterThan(count / 2);
    expect(disks.failures).toEqual([]);
  },
);

test("a follower with the only small disk limits the writes, until it is removed", SLOW, async (context) => {
  await using disks = await SmallDisks.create();
  await disks.mount(3, 96, context);
  const client = await disks.form(3);
  expect((await fill((key) => put(client, key))).error).toMatchObject(refusal("reserve", 3));
  await client.cluster.removeNode(3);
  await vi.waitFor(() => put(client, "again", randomBytes(MIB)), WAIT);
  expect(disks.failures).toEqual([]);
});

test.for([
  ["too many entries", { compactionBytes: 1_024 * MIB }],
  ["too large a snapshot", { compactionBytes: 4 * MIB }],
] as const)("a follower that returns to %s stays up, and catches up with room", SLOW, async ([, config], context) => {
  await using disks = await SmallDisks.create();
  await disks.mount(3, 32, context);
  const client = await disks.form(3, config);
  await disks.stop(3);
  await vi.waitFor(() => put(client, "away", randomBytes(MIB)), WAIT);
  expect((await fill((key) => put(client, key), 120)).error).toBeUndefined();
  const follower = await disks.start(3, config);
  const readLast = () => follower.store.get({ key: "logs/120", consistency: "stale" });
  // An unprotected node would continue until it fails. This one stops taking bytes.
  await vi.waitFor(
    async () => {
      const before = await disks.availableBytes(3);
      await new Promise((resolve) => setTimeout(resolve, 4_000));
      expect(await disks.availableBytes(3)).toBe(before);
    },
    { timeout: 60_000 },
  );
  expect(disks.failures).toEqual([]);
  expect((await readLast()).entry).toBeUndefined();
  await disks.mount(3, 512, context);
  await vi.waitFor(async () => expect((await readLast()).entry).toBeDefined(), WAIT);
  expect(disks.failures).toEqual([]);
});

test("large values stop at the reserve, and a rejected stream leaves nothing", SLOW, async (context) => {
  await using disks = await SmallDisks.create();
  await disks.mount(1, 96, context);
  const client = await disks.form(1);
  await put(client, "fits", randomBytes(8 * MIB));
  const before = await disks.availableBytes(1);
  async function* endless() {
    for (let count = 0; count < 1_000; count += 1) yield VALUE;
  }
  await expect(client.blobs.add(endless())).rejects.toMatchObject(refusal("reserve"));
  await vi.waitFor(async () => expect(await disks.availableBytes(1)).toBeGreaterThan(before - 4 * MIB), WAIT);
  await vi.waitFor(() => put(client, "again"), WAIT);
  expect(disks.failures).toEqual([]);
});

test("a quota counts keys and large values, and not the history", SLOW, async () => {
  await using disks = await SmallDisks.create();
  const client = await disks.form(3, { quotaBytes: 16 * MIB });
  for (let round = 0; round < 80; round += 1) await put(client, "overwritten");
  await put(client, "large", randomBytes(6 * MIB));
  await expect(put(client, "too large", randomBytes(12 * MIB))).rejects.toMatchObject(refusal("quota"));
  const { count, error } = await fill((key) => put(client, key));
  expect(error).toMatchObject(refusal("quota"));
  expect(count * VALUE.byteLength).toBeGreaterThan(6 * MIB);
  expect(count * VALUE.byteLength).toBeLessThan(10 * MIB);
  await deleteLogs(client);
  await vi.waitFor(() => put(client, "again", randomBytes(MIB)), WAIT);
});

test("documents stop at the quota, and take writes after a deletion", SLOW, async () => {
  await using disks = await SmallDisks.create();
  const client = await disks.form(1, { quotaBytes: 4 * MIB });
  await client.documents.create("notes");
  const write = (key: string) => client.documents.open("notes").put(key, randomBytes(4_000));
  expect((await fill(write)).error).toMatchObject(refusal("quota"));
  await client.documents.open("notes").write([{ kind: "deletePrefix", key: "logs/" }]);
  await vi.waitFor(() => write("again"), WAIT);
});

test("a peer that is not a member cannot pass the quota by content, imports or entries", SLOW, async () => {
  await using disks = await SmallDisks.create();
  const client = await disks.form(1, { quotaBytes: 4 * MIB });
  await client.documents.create("notes", { priority: 1, isEnabled: true });
  const notes = client.documents.open("notes");
  const usedBytes = async () => (await disks.nodes.get(1)?.observe())?.space?.quota?.usedBytes;
  const ports = disks.createPeer("laptop");
  const store = createMemoryBlobStore();
  const sync = new DocumentSync({ ...ports, exchange: new BlobExchange({ ...ports, store, mayRead: () => true }) });
  const document = createMemoryDocument({ ticket: await notes.createTicket(), values: store, wallMs: Date.now });
  await ports.transport.start();
  try {
    await document.put("too large", randomBytes(8 * MIB));
    // These fit as content, and not once more as imported keys.
    for (let count = 0; count < 3; count += 1) await document.put(`fits/${count}`, randomBytes(900_000));
    sync.add(document);
    const peerId = await ports.transport.connect(disks.nodes.get(1)?.addresses[0] ?? "", { deadlineMs: 5_000 });
    await sync.synchronize(document, peerId);
    await vi.waitFor(async () => {
      const [status] = await client.documents.list();
      expect(status?.transfer?.problem).toContain("no room for this within its quota");
    }, WAIT);
    // Until the next flush, the size of imported keys is an estimate.
    await vi.waitFor(async () => expect(await usedBytes()).toBeLessThan(4 * MIB), WAIT);

    for (let count = 0; count < 500; count += 1) await document.put(`logs/${count}`, randomBytes(4_000));
    await vi.waitFor(() => expect(sync.synchronize(document, peerId)).rejects.toMatchObject(refusal("quota")), WAIT);
    expect(await usedBytes()).toBeLessThan(4.5 * MIB);
  } finally {
    sync.close();
    await ports.transport.stop();
  }
});
