import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MemoryDashboard } from "../../test/memory-dashboard.ts";

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-tui-"));
  const line = (level: number, msg: string) =>
    `${JSON.stringify({ level, time: "2026-01-01T00:00:00.000Z", part: "raft", msg })}\n`;
  for (const nodeId of [1, 2]) {
    await mkdir(join(directory, String(nodeId)));
    const file = { nodeId: String(nodeId), peerId: "p", clusterId: "memory", addresses: ["/a"], pid: 1 };
    await writeFile(join(directory, String(nodeId), "node.json"), JSON.stringify(file));
    await writeFile(
      join(directory, String(nodeId), "node.log"),
      line(30, `started ${nodeId}`) + line(30, "connected").repeat(3_000) + line(50, "\u001b[2Jdisk full"),
    );
  }
});

afterEach(() => rm(directory, { recursive: true }));

/** Files are read in real time. */
async function shows(memory: MemoryDashboard, pattern: RegExp): Promise<void> {
  await vi.waitFor(async () => {
    await memory.settle();
    expect(memory.text).toMatch(pattern);
  }, 30_000);
}

test("the logs of local nodes are filtered by node, level and text", async () => {
  const memory = await MemoryDashboard.start({ upDirectory: directory });
  await memory.press("7");
  await shows(memory, /started 1[^]*started 2/);
  expect(memory.text).toContain("\\u001b[2Jdisk full");
  await memory.press("l", "l");
  expect(memory.text).not.toContain("started");
  await memory.press("l", "l", "n", "n", "/");
  await memory.type("STARTED");
  expect(memory.text).toContain("started 2");
  expect(memory.text).not.toContain("started 1");
});

test("connections neither bury other events nor push them out", async () => {
  const memory = await MemoryDashboard.start({ upDirectory: directory });
  await memory.press("7");
  await shows(memory, /started 1/);
  expect(memory.text).not.toContain("info  connected");
  await memory.press("c");
  expect(memory.text).toContain("info  connected");
});

test("Enter on a node leads to its log", async () => {
  const memory = await MemoryDashboard.start({ upDirectory: directory });
  await memory.press("down", "enter");
  await shows(memory, /node 2 \(db-2\), info and above[^]*started 2/);
  await memory.press("esc");
  expect(memory.text).toMatch(/^1 +db-1 +leader/m);
});

test("without local logs, it shows what the nodes report, and says where their logs are", async () => {
  const memory = await MemoryDashboard.start();
  await memory.press("7");
  expect(memory.text).toContain("journalctl");
  expect(memory.text).toMatch(/ 1 \(db-1\) info +leads +term=1[^]* 2 \(db-2\) info +follows 1 \(db-1\)/);
  await memory.press("/", "x", "y");
  expect(memory.text).toContain("nothing matches among the last 6 events");
});
