/** Values that do not fit in the log, on real nodes with real disks. */
import { open, readdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import { afterEach, expect, test } from "vitest";
import { CountingWriter } from "../src/counting-writer.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const MIB = 1_048_576;
const GRACE_MS = 500;
const FLAGS = ["--blob-grace-ms", String(GRACE_MS)];
const DEADLINE = { deadlineMs: 60_000 };
const POLL_MS = 250;
const OVERWRITES = 100;

let cluster: ProcessCluster | undefined;
afterEach(() => cluster?.close(), 60_000);

async function eventually(check: () => Promise<void>, withinMs = 90_000): Promise<void> {
  const endMs = performance.now() + withinMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** The size of all blob files of a node, also of those that its store does not know. */
async function blobBytes(directory: string): Promise<number> {
  const folder = join(directory, "blobs", "content");
  const files = await readdir(folder, { recursive: true, withFileTypes: true });
  const sizes = files.filter((file) => file.isFile()).map((file) => stat(join(file.parentPath, file.name)));
  return (await Promise.all(sizes)).reduce((sum, { size }) => sum + size, 0);
}

async function expectOnEveryNode(running: ProcessCluster, key: string, value: Uint8Array): Promise<void> {
  for (const node of running.nodes.values()) {
    const client = await running.connect({ endpoint: node.address, ...DEADLINE });
    const { entry } = await client.store.get({ key });
    expect(Buffer.compare(entry?.value ?? new Uint8Array(), value), `node ${node.nodeId}`).toBe(0);
    await running.disconnect(client);
  }
}

async function collect(client: AspenClient): Promise<void> {
  await client.blobs.collect({}, DEADLINE);
}

test(`after ${OVERWRITES} overwrites and deletions under load, and a killed node, the last value is left alone`, async () => {
  const running = await ProcessCluster.form(3, FLAGS);
  cluster = running;
  const client = await running.connect(DEADLINE);
  const load = new CountingWriter((await running.connect(DEADLINE)).store, "counter");
  await load.start();
  const random = new SeededRandom(1);
  const value = random.bytes(5 * MIB);
  for (let round = 1; round <= OVERWRITES; round += 1) {
    value.set(random.bytes(64), random.below(value.byteLength - 64));
    if (round === OVERWRITES / 2) await running.node(2).kill();
    if (round === OVERWRITES / 2 + 10) await running.node(2).start();
    if (round % 10 === 0) await client.store.write({ kind: "delete", key: "film" });
    await client.store.write({ kind: "set", key: "film", value });
  }
  const { errors } = await load.stop();
  expect(errors).toEqual([]);
  await expectOnEveryNode(running, "film", value);
  await eventually(async () => {
    await collect(client);
    for (const nodeId of running.nodes.keys()) {
      // The content and its hash tree.
      const bytes = await blobBytes(join(running.directory, String(nodeId)));
      expect(bytes, `node ${nodeId}`).toBeLessThan(5.1 * MIB);
      expect(bytes, `node ${nodeId}`).toBeGreaterThanOrEqual(5 * MIB);
    }
  });
}, 600_000);

/** The resident memory of a process that no file backs, in bytes. */
async function memoryOf(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  return Number(/^RssAnon:\s+(\d+) kB/m.exec(status)?.[1] ?? 0) * 1_024;
}

test.skipIf(process.platform !== "linux")(
  "a value of 300 MiB streams through little memory",
  async () => {
    const running = await ProcessCluster.form(3, FLAGS);
    cluster = running;
    const client = await running.connect(DEADLINE);
    // Both directions once, so that code and buffers are there.
    await client.store.putStream({ key: "warm", source: new Uint8Array(8 * MIB) }, DEADLINE);
    for await (const _piece of (await client.store.getStream({ key: "warm" })) ?? []);
    const pids = [process.pid, ...[...running.nodes.values()].map(({ pid }) => pid)];
    const idle = await Promise.all(pids.map(memoryOf));
    const peaks = [...idle];
    const sampler = setInterval(() => {
      for (const [position, pid] of pids.entries()) {
        void memoryOf(pid).then((bytes) => (peaks[position] = Math.max(peaks[position] ?? 0, bytes)));
      }
    }, 50);
    const piece = new SeededRandom(1).bytes(MIB);
    const pieceOf = (index: number): Uint8Array => {
      const bytes = piece.slice();
      new DataView(bytes.buffer).setUint32(0, index);
      return bytes;
    };
    function* source(): Generator<Uint8Array, undefined> {
      for (let index = 0; index < 300; index += 1) yield pieceOf(index);
    }
    try {
      const { byteLength } = await client.store.putStream({ key: "film", source: source() }, DEADLINE);
      expect(byteLength).toBe(300 * MIB);
      const stream = await client.store.getStream({ key: "film" }, DEADLINE);
      let offset = 0;
      let expected = pieceOf(0);
      for await (const bytes of stream ?? []) {
        const start = offset % MIB;
        if (start === 0) expected = pieceOf(offset / MIB);
        if (Buffer.compare(bytes, expected.subarray(start, start + bytes.byteLength)) !== 0) {
          throw new Error(`other content at ${offset}`);
        }
        offset += bytes.byteLength;
      }
      expect(offset).toBe(300 * MIB);
    } finally {
      clearInterval(sampler);
    }
    const grownMiB = peaks.map((peak, position) => Math.round((peak - (idle[position] ?? 0)) / MIB));
    console.log(`memory above idle, in MiB: client ${grownMiB[0]}, nodes ${grownMiB.slice(1).join(", ")}`);
    for (const grown of grownMiB) expect(grown).toBeLessThan(150);
  },
  300_000,
);

test("an empty node in the place of a lost one gets all blobs that keys name", async () => {
  const running = await ProcessCluster.form(3, FLAGS);
  cluster = running;
  const client = await running.connect(DEADLINE);
  const random = new SeededRandom(1);
  const values = Array.from({ length: 4 }, () => random.bytes(3 * MIB));
  for (const [index, value] of values.entries()) await client.store.write({ kind: "set", key: `film/${index}`, value });
  await client.store.write({ kind: "delete", key: "film/0" });
  const sql = "SELECT key, large_value ->> 'size' AS size FROM kv WHERE large_value IS NOT NULL ORDER BY key LIMIT 1";
  expect((await client.sql.query({ sql }, { deadlineMs: 30_000 })).rows).toEqual([["film/1", 3 * MIB]]);
  await running.node(3).kill();
  running.nodes.delete(3);
  await rm(join(running.directory, "3"), { recursive: true });
  const node = await running.startNode(4, FLAGS);
  await client.cluster.addLearner(node.record, { waitForCatchUp: true, ...DEADLINE });
  await client.cluster.promoteLearner(4, { replace: 3, ...DEADLINE });
  await eventually(async () => {
    const bytes = await blobBytes(join(running.directory, "4"));
    expect(bytes).toBeGreaterThanOrEqual(9 * MIB);
    expect(bytes).toBeLessThan(9.2 * MIB);
  });
  for (const [index, value] of values.entries()) {
    if (index > 0) await expectOnEveryNode(running, `film/${index}`, value);
  }
}, 300_000);

test("a lost member's blobs get another copy, and a damaged copy is repaired while the node runs", async () => {
  const running = await ProcessCluster.form(4, FLAGS);
  cluster = running;
  const client = await running.connect(DEADLINE);
  const random = new SeededRandom(1);
  const values = Array.from({ length: 4 }, () => random.bytes(3 * MIB));
  for (const [index, value] of values.entries()) await client.store.write({ kind: "set", key: `film/${index}`, value });
  const { leader } = await client.cluster.getMetrics();
  const lost = leader === 4 ? 3 : 4;
  await running.node(lost).kill();
  running.nodes.delete(lost);
  const left = [...running.nodes.keys()];
  await client.cluster.changeMembership(left, DEADLINE);
  await eventually(async () => {
    for (const nodeId of left) {
      expect(await blobBytes(join(running.directory, String(nodeId)))).toBeGreaterThanOrEqual(12 * MIB);
    }
  });
  const node = running.node(left[0] ?? 0);
  const folder = join(running.directory, String(node.nodeId), "blobs", "content");
  const files = await readdir(folder, { recursive: true });
  const paths = files.filter((name) => name.endsWith(".data")).map((name) => join(folder, name));
  const before = await Promise.all(paths.map((path) => readFile(path)));
  for (const path of paths) {
    await using file = await open(path, "r+");
    await file.write(new Uint8Array(100), 0, 100, 2 * MIB);
  }
  const reader = await running.connect({ endpoint: node.address, ...DEADLINE });
  for (const [index, value] of values.entries()) {
    const { entry } = await reader.store.get({ key: `film/${index}` });
    expect(Buffer.compare(entry?.value ?? new Uint8Array(), value)).toBe(0);
  }
  await eventually(async () => {
    for (const [index, path] of paths.entries()) {
      expect((await readFile(path)).equals(before[index] ?? Buffer.alloc(0))).toBe(true);
    }
  });
}, 300_000);
