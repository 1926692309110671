import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const MIB = 1_048_576;
let cluster: MemoryCluster;
let client: AspenClient;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  client = await cluster.connect();
  await client.blobs.list();
});
afterEach(() => cluster.close());

/** A stream that calls `onPiece` with the number of each MiB, and cannot be read again. */
async function* stream(bytes: Uint8Array, onPiece: (count: number) => unknown): AsyncGenerator<Uint8Array, undefined> {
  for (let count = 0; count * MIB < bytes.byteLength; count += 1) {
    await onPiece(count);
    yield bytes.subarray(count * MIB, (count + 1) * MIB);
  }
}

async function expectStored(bytes: Uint8Array): Promise<void> {
  const { entry } = await client.store.get({ key: "film" });
  expect(Buffer.compare(entry?.value ?? new Uint8Array(), bytes)).toBe(0);
}

test("KM1: an upload continues where the node is after lost connections", async () => {
  // The first bytes are no longer kept when the last connection is lost.
  const bytes = new SeededRandom(1).bytes(19 * MIB);
  const moved: number[] = [];
  const source = stream(bytes, (count) => {
    if (count === 3 || count === 18) cluster.network.resetConnections("client-1");
  });
  await client.store.putStream({ key: "film", source }, { onProgress: (movedBytes) => moved.push(movedBytes) });
  expect(moved.at(-1)).toBe(bytes.byteLength);
  await expectStored(bytes);
});

test("KM2: a node stops at once during an upload", async () => {
  const started = Promise.withResolvers<void>();
  const source = stream(new Uint8Array(3 * MIB), (count) => {
    if (count === 2) started.resolve();
    return count === 2 ? new Promise(() => {}) : undefined;
  });
  const uploading = client.store.putStream({ key: "film", source }, { deadlineMs: 1_000 });
  uploading.catch(() => {});
  await started.promise;
  // A node whose parts do not stop in time says so.
  expect(await Promise.all([...cluster.nodes.values()].map((node) => node.stop()))).toHaveLength(3);
});

test("another node gets all of a stream that is still kept when the leader is lost", async () => {
  const bytes = new SeededRandom(2).bytes(4 * MIB);
  // All members have to be up for the first large value of a cluster.
  await client.store.write({ kind: "set", key: "film", value: bytes.subarray(0, 2 * MIB) });
  const leader = `peer-${cluster.node(1).metrics().leader ?? 0}`;
  const source = stream(bytes, async (count) => {
    if (count === 2) await cluster.network.crash(leader);
  });
  await client.store.putStream({ key: "film", source }, { deadlineMs: 30_000 });
  await expectStored(bytes);
});
