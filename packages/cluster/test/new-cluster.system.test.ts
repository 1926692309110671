import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { connect } from "@aspenjs/client/libp2p";
import { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { restoreBackup } from "@aspenjs/data-directory/fs";
import { openDefaultNode, type DefaultNodeOptions } from "../src/default/index.ts";
import type { AspenNode } from "../src/node/aspen-node.ts";

const secret = ClusterSecret.parse("cd".repeat(32));
const OLD_ID = clusterIdOf(secret);
const LONG_WAIT = { timeout: 30_000 };
const EVERY_KEY = { kind: "prefix", prefix: "" } as const;
const running: AspenNode[] = [];
let root: string;
let backup: Buffer;

async function start(name: string, options: Partial<DefaultNodeOptions> = {}): Promise<AspenNode> {
  const listen = ["/ip4/127.0.0.1/tcp/0"];
  const node = await openDefaultNode({ dataDirectory: join(root, name), secret, listen, ...options });
  running.push(node);
  await node.start();
  return node;
}

async function restored(
  name: string,
  bytes = backup,
  discovery: DefaultNodeOptions["discovery"] = {},
): Promise<AspenNode> {
  await restoreBackup({ directory: join(root, name), source: Readable.from([bytes]), secret, clusterId: OLD_ID });
  return start(name, { clusterId: OLD_ID, discovery });
}

async function backupOf(node: AspenNode): Promise<Buffer> {
  await using client = await connect(node.issueTicket({ access: "admin" }));
  const chunks: Uint8Array[] = [];
  for await (const chunk of client.backup()) chunks.push(chunk);
  return Buffer.concat(chunks);
}

async function freeAddress(): Promise<string> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return `/ip4/127.0.0.1/tcp/${port}`;
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-new-cluster-"));
  const old = await start("old");
  await old.controller.init([old.record]);
  await old.store.write({ kind: "set", key: "kept", value: Uint8Array.of(1) });
  backup = await backupOf(old);
  await old.stop();
});

afterEach(() => Promise.all(running.splice(0).map((node) => node.stop())));
afterAll(() => rm(root, { recursive: true }));

test("KFN2: restores never share revisions or lease ids, and a watch from another one ends", async () => {
  const first = await restored("first");
  const second = await restored("second");
  const ofFirst = await backupOf(first);
  const nodes = [first, second, await restored("third", ofFirst), await restored("fourth", ofFirst)];
  const numbers: number[] = [];
  for (const { store } of nodes) {
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 60_000 });
    const { revision } = await store.write({ kind: "set", key: "new", value: new Uint8Array(), leaseId });
    expect(Math.min(leaseId, revision)).toBeGreaterThan(Math.max(0, ...numbers) + 1_000);
    numbers.push(leaseId, revision);
  }
  expect(new Set([OLD_ID, ...nodes.map(({ identity }) => identity.clusterId)]).size).toBe(5);
  // The second is what a client brings from a restore on a machine whose clock was an hour ahead.
  for (const fromRevision of [Math.min(...numbers), Math.max(...numbers) + 3_600_000_000]) {
    await expect(second.store.watch({ filter: EVERY_KEY, fromRevision })).rejects.toMatchObject({ code: "compacted" });
  }
});

test("empty nodes with the secret join a restored cluster, and bootstrap no other", async () => {
  const first = await restored("joined");
  const found = await start("found", { discovery: { peers: first.addresses } });
  found.bootstrap({ foundingNodeCount: 1 });
  await vi.waitUntil(() => found.isInitialized, LONG_WAIT);
  const added = await start("added");
  await first.controller.addLearner(added.record, { waitForCatchUp: true });
  for (const node of [found, added]) {
    expect(node.identity.clusterId).toBe(first.identity.clusterId);
    await using client = await connect(node.issueTicket({ access: "read" }), { endpoint: node.addresses[0] ?? "" });
    expect((await client.store.get({ key: "kept" })).entry).toBeDefined();
  }
  await added.stop();
  expect((await start("added", { clusterId: OLD_ID })).identity.clusterId).toBe(first.identity.clusterId);
});

test("DT6: empty nodes that use only the DHT join a restored cluster, and bootstrap no other", async () => {
  const [ofFirst, ofNear] = [await freeAddress(), await freeAddress()];
  const first = await restored("dht", backup, { dht: { listen: [ofFirst] } });
  const near = await start("near", {
    nodeId: 12,
    discovery: { dht: { listen: [ofNear], entrances: [ofFirst] } },
  });
  // This one would be the initiator, and knows only the other empty node.
  const dht = { listen: ["/ip4/127.0.0.1/tcp/0"], entrances: [ofNear] };
  const far = await start("far", { nodeId: 11, discovery: { dht } });
  for (const node of [near, far]) node.bootstrap({ foundingNodeCount: 2 });
  await vi.waitUntil(() => near.isInitialized && far.isInitialized, LONG_WAIT);
  for (const node of [near, far]) expect(node.identity.clusterId).toBe(first.identity.clusterId);
});

test("DT6: a node that has seen the DHT of a restored cluster bootstraps none, and says what to do", async () => {
  const entrance = await freeAddress();
  const first = await restored("seen", backup, { dht: { listen: [entrance] } });
  const lines: string[] = [];
  const logger: Logger = { log: (...line) => void lines.push(JSON.stringify(line)), child: () => logger };
  const dht = { listen: ["/ip4/127.0.0.1/tcp/0"], entrances: [entrance] };
  const empty = await start("seeing", { clusterId: "pinned", logger, discovery: { dht } });
  empty.bootstrap({ foundingNodeCount: 1 });
  const hasWaited = (reason: RegExp) => empty.isInitialized || lines.some((line) => reason.test(line));
  await vi.waitUntil(() => hasWaited(/waiting for a cluster.*another cluster/), LONG_WAIT);
  lines.length = 0;
  await first.stop();
  await vi.waitUntil(() => hasWaited(/waiting for a cluster.*aspen cluster ticket --join/), LONG_WAIT);
  expect(empty.isInitialized).toBe(false);
  await expect(empty.controller.init([empty.record])).rejects.toThrow(first.identity.clusterId);
});

test("an old member is rejected, and a node that is given another id says why it bootstraps nothing", async () => {
  const first = await restored("refusing");
  const old = await start("old");
  await expect(old.join(first.addresses)).rejects.toThrow(/belongs to another cluster.*empty data directories/);
  expect(old.identity.clusterId).toBe(OLD_ID);
  const lines: string[] = [];
  const logger: Logger = {
    ...SILENT_LOGGER,
    log: (...line) => void lines.push(JSON.stringify(line)),
    child: () => logger,
  };
  const pinned = await start("pinned", { clusterId: "pinned", logger, discovery: { peers: first.addresses } });
  pinned.bootstrap({ foundingNodeCount: 1 });
  await vi.waitUntil(() => lines.some((line) => /waiting for a cluster.*another cluster/.test(line)), LONG_WAIT);
  expect(pinned.isInitialized).toBe(false);
});
