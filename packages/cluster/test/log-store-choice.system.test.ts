import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectClient } from "@aspenjs/client";
import type { LogStoreKind } from "@aspenjs/data-directory";
import { compactDataDirectory, prepareRecovery, restoreBackup, undoRecovery } from "@aspenjs/data-directory/fs";
import { examine } from "@aspenjs/data-directory/internal/fs";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { readIdentity } from "@aspenjs/transport/libp2p";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NodeBuilder } from "../src/default/index.ts";
import type { AspenNode } from "../src/index.ts";

const secret = ClusterSecret.parse("ab".repeat(32));
const config = { heartbeatMs: 50, electionMsMin: 400, electionMsMax: 800 };
const ports = { clock: createSystemClock(), random: createSystemRandom() };
const network = createMemoryNetwork(ports);
const OTHER = { lmdb: "segments", segments: "lmdb" } as const;

let root = "";
let copies = 0;
const backup: Uint8Array[] = [];

async function withNode(dataDirectory: string, logStore?: LogStoreKind, use?: (node: AspenNode) => Promise<void>) {
  const node = await new NodeBuilder({ dataDirectory, secret, config, logStore })
    .withTransport(async ({ privateKey, gate }) => network.createTransport(readIdentity(privateKey).peerId, { gate }))
    .open();
  try {
    await node.start();
    await use?.(node);
  } finally {
    await node.stop();
  }
}

async function takeBackup(node: AspenNode): Promise<void> {
  const transport = network.createTransport("client", { gate: { mayConnect: () => true, mayUse: () => true } });
  await transport.start();
  const ticket = node.issueTicket({ access: "admin" });
  const client = await connectClient({ ticket, transport, ownsTransport: true, ...ports });
  for await (const bytes of client.backup()) backup.push(Uint8Array.from(bytes));
  await client.close();
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-log-stores-"));
  for (const logStore of ["lmdb", "segments"] as const) {
    await withNode(join(root, logStore), logStore, async (node) => {
      await node.controller.init([node.record]);
      await node.store.write({ kind: "set", key: "kept", value: Uint8Array.of(1) });
      if (logStore === "lmdb") await takeBackup(node);
    });
  }
});
afterAll(() => rm(root, { recursive: true }));

async function copyOf(logStore: LogStoreKind): Promise<string> {
  const directory = join(root, String((copies += 1)));
  await cp(join(root, logStore), directory, { recursive: true });
  return directory;
}

async function storeOfFiles(directory: string): Promise<LogStoreKind> {
  return (await readdir(join(directory, "log"))).some((name) => name.endsWith(".segment")) ? "segments" : "lmdb";
}

async function damageIn(directory: string): Promise<readonly string[]> {
  const { findings } = await examine({ directory, scratchDirectory: await mkdtemp(join(root, "scratch-")) }, () => {});
  return findings.filter(({ severity }) => severity === "damage").map(({ kind }) => kind);
}

/** Starts the node without the option. */
async function expectWhole(directory: string, logStore: LogStoreKind): Promise<void> {
  expect(await damageIn(directory)).toEqual([]);
  await withNode(directory, undefined, async ({ store }) => {
    expect((await store.get({ key: "kept" })).entry?.value).toHaveLength(1);
  });
  expect(await storeOfFiles(directory)).toBe(logStore);
}

async function editIdentity(directory: string, fields: object): Promise<string> {
  const path = join(directory, "identity.json");
  const text = JSON.stringify({ ...JSON.parse(await readFile(path, "utf8")), checksum: undefined, ...fields });
  await writeFile(path, text);
  return text;
}

test("a new directory with LMDB has the current formats", async () => {
  const stateFormat = async (store: string) =>
    (await readFile(join(root, store, "state/state.sqlite"))).readInt32BE(60);
  expect(await stateFormat("lmdb")).toBe(await stateFormat("segments"));
  const identity: unknown = JSON.parse(await readFile(join(root, "lmdb/identity.json"), "utf8"));
  expect(identity).toMatchObject({ version: 6, logStore: "lmdb", checksum: expect.any(Number) });
});

test.for([
  { store: "lmdb", version: 6, remedy: "restore it into an empty directory" },
  { store: "lmdb", version: 1, remedy: "restore it into an empty directory" },
  { store: "segments", version: 2, remedy: "restore it into an empty directory" },
] as const)("the other store than $store is rejected, and version $version stays as it is", async (row) => {
  const directory = await copyOf(row.store);
  const identity = await editIdentity(directory, { version: row.version });
  const refusal = { code: "invalid_request", message: expect.stringContaining(row.remedy) };
  await expect(withNode(directory, OTHER[row.store])).rejects.toMatchObject(refusal);
  expect(await readFile(join(directory, "identity.json"), "utf8")).toBe(identity);
  await expect(compactDataDirectory({ directory, logStore: OTHER[row.store] })).rejects.toMatchObject(refusal);
  expect(await readFile(join(directory, "identity.json"), "utf8")).toBe(identity);
  expect(await storeOfFiles(directory)).toBe(row.store);
});

test("an unknown store is rejected", async () => {
  await expect(withNode(join(root, "unknown"), "LMDB" as LogStoreKind)).rejects.toThrow("segments or lmdb");
});

test.for(["lmdb", "segments"] as const)("an identity for %s begins no log beside the other one", async (store) => {
  const directory = await copyOf(OTHER[store]);
  await editIdentity(directory, { logStore: store === "lmdb" ? store : undefined, isLogExpected: false });
  const files = await readdir(join(directory, "log"));
  await expect(withNode(directory)).rejects.toMatchObject({ code: "corrupt" });
  expect(await readdir(join(directory, "log"))).toEqual(files);
});

test("a first start that is killed while it creates the log keeps its choice", async () => {
  const directory = await copyOf("lmdb");
  await editIdentity(directory, { isLogExpected: false, founding: null });
  for (const part of ["log", "state"]) await rm(join(directory, part), { recursive: true });
  await mkdir(join(directory, "log"));
  await writeFile(join(directory, "log/raft-log.mdb.new-1"), "incomplete");
  expect(await damageIn(directory)).toEqual([]);
  await withNode(directory);
  expect((await readdir(join(directory, "log"))).toSorted()).toEqual(["raft-log.mdb", "raft-log.mdb-lock"]);
});

test("a compaction and a recovery keep LMDB", async () => {
  const directory = await copyOf("lmdb");
  await compactDataDirectory({ directory });
  await (await prepareRecovery({ directory })).commit();
  await expectWhole(directory, "lmdb");
});

test.for(["lmdb", "segments"] as const)("a recovery can leave %s, and its undoing returns to it", async (store) => {
  const directory = await copyOf(store);
  await (await prepareRecovery({ directory, logStore: OTHER[store] })).commit();
  await expectWhole(directory, OTHER[store]);
  await undoRecovery({ directory });
  await expectWhole(directory, store);
});

test.for(["lmdb", undefined] as const)("a backup of a node with LMDB is restored with the store %s", async (store) => {
  const directory = join(root, `restored-${store}`);
  await restoreBackup({ directory, source: ReadableStream.from(backup), secret, logStore: store });
  await expectWhole(directory, store ?? "segments");
});
