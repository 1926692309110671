/** What nodes say when something fails while they run. docs/reference/errors.md explains each message. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { AspenClient } from "@aspenjs/client";
import { afterEach, expect, test, vi } from "vitest";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

const PAGE = readFileSync(fileURLToPath(new URL("../../../../docs/reference/errors.md", import.meta.url)), "utf8");
const WAIT = { timeout: 60_000, interval: 50 };
const WRITES_MAX = 5_000;
const SKEWED_NODE = fileURLToPath(new URL("programs/skewed-node.ts", import.meta.url));

let cluster: ProcessCluster | undefined;
let mounted: string | undefined;

afterEach(async () => {
  await cluster?.node(1).kill();
  if (mounted !== undefined) spawnSync("umount", ["-l", mounted]);
  await cluster?.close();
  cluster = undefined;
  mounted = undefined;
});

/** The row of the table about this. */
function rowAbout(text: string): { readonly parts: readonly string[]; readonly remedy: string } {
  const lines = PAGE.slice(PAGE.indexOf("## Messages of a node")).split("\n");
  const row = lines.find((line) => line.startsWith("| `") && line.includes(text)) ?? "";
  const [, message = "", , remedy = ""] = row.split("|").map((cell) => cell.trim());
  return { parts: message.replaceAll("`", "").split("…").filter(Boolean), remedy };
}

/** The log has the message of the table. */
function expectLogged(log: string, text: string): void {
  const { parts } = rowAbout(text);
  expect(parts).not.toEqual([]);
  for (const part of parts) expect(log).toContain(part);
}

/** Writes until the only node has failed. */
async function writeUntilFailure(client: AspenClient, node: NodeProcess): Promise<void> {
  for (let count = 0; node.isRunning && count < WRITES_MAX; count += 1) {
    const value = new Uint8Array(100_000);
    await client.store.write({ kind: "set", key: "key", value }, { deadlineMs: 2_000 }).catch(() => {});
  }
  await vi.waitFor(() => expect(node.isRunning).toBe(false), WAIT);
}

test("a disk that fills up", async (context) => {
  cluster = await ProcessCluster.create();
  const disk = join(cluster.directory, "1");
  await mkdir(disk);
  if (spawnSync("mount", ["-t", "tmpfs", "-o", "size=40m", "none", disk]).status !== 0) {
    console.log("skipped: no small file system can be mounted here");
    return context.skip();
  }
  mounted = disk;
  const node = await cluster.startNode(1);
  const client = await cluster.connect();
  await client.cluster.init([node.record]);
  // A running node refuses writes before they fail, so another program fills the disk while it is stopped.
  await node.stop();
  await expect(writeFile(join(disk, "other"), new Uint8Array(50_000_000))).rejects.toThrow("ENOSPC");
  await expect(node.start()).rejects.toThrow("disk_full");
  expect(node.log).toContain(`what to do: ${rowAbout("disk_full").remedy}`);
});

test("a disk that fails", async (context) => {
  const probe = spawnSync("strace", ["-D", "-f", "-o", "/dev/null", "true"]);
  if (probe.status !== 0) {
    console.log("skipped: strace cannot trace here");
    return context.skip();
  }
  cluster = await ProcessCluster.create();
  const inject = ["-e", "trace=pwrite64", "-e", "inject=pwrite64:error=EIO:when=100+"];
  const node = new NodeProcess({
    nodeId: 1,
    dataDirectory: join(cluster.directory, "1"),
    secretFile: cluster.secretFile,
    wrapper: ["strace", "-D", "-f", "-o", "/dev/null", ...inject],
  });
  cluster.nodes.set(1, node);
  await node.start();
  const client = await cluster.connect();
  await client.cluster.init([node.record]);
  await writeUntilFailure(client, node);
  expect(node.log).toContain(`what to do: ${rowAbout("I/O error").remedy}`);
});

test("another secret, and a clock that is far off", async () => {
  cluster = await ProcessCluster.create();
  const other = await ProcessCluster.create();
  try {
    const second = new NodeProcess({
      nodeId: 2,
      dataDirectory: join(cluster.directory, "2"),
      secretFile: cluster.secretFile,
      main: SKEWED_NODE,
    });
    cluster.nodes.set(2, second);
    const [first] = await Promise.all([cluster.startNode(1), second.start()]);
    const client = await cluster.connect();
    await client.cluster.init([first.record, second.record]);
    const stranger = await other.startNode(3, ["--peers", first.address]);
    await vi.waitFor(() => {
      expectLogged(first.log, "wall clocks");
      expectLogged(first.log + stranger.log, "another cluster secret");
    }, WAIT);
  } finally {
    await other.close();
  }
});
