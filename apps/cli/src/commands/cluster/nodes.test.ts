import type { RegisteredNode } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { MemoryHost } from "../../../test/memory-host.ts";

const online: RegisteredNode = {
  nodeId: 1,
  peerId: "peer-1",
  addresses: ["/ip4/10.0.0.1/tcp/7600/p2p/peer-1"],
  status: "online",
  software: { release: "1.4.0", dataVersion: 2 },
  lastSeenWallMs: Date.UTC(2026, 0, 2, 3, 4, 5, 678),
};
const unknown: RegisteredNode = {
  nodeId: Number.MAX_SAFE_INTEGER,
  peerId: "peer-2",
  addresses: [],
  status: "starting",
  software: undefined,
  lastSeenWallMs: undefined,
};

test("the table has the status, release, data version, last contact and addresses of each node", async () => {
  const host = new MemoryHost({ nodes: [online, unknown] });
  const { output, exitCode } = await host.run("cluster", "nodes");
  expect(exitCode).toBe(0);
  expect(
    output
      .trimEnd()
      .split("\n")
      .map((line) => line.split(/ {2,}/)),
  ).toEqual([
    ["ID", "STATUS", "RELEASE", "DATA", "LAST SEEN", "ADDRESSES"],
    ["1", "online", "1.4.0", "2", "2026-01-02 03:04:05Z", "/ip4/10.0.0.1/tcp/7600"],
    ["9007199254740991", "starting", "-", "-", "-"],
  ]);
});

test("in JSON, unknown fields are null and IDs are text", async () => {
  const host = new MemoryHost({ nodes: [online, unknown] });
  const lines = [
    {
      nodeId: "1",
      hostName: null,
      status: "online",
      peerId: "peer-1",
      release: "1.4.0",
      dataVersion: 2,
      lastSeen: "2026-01-02T03:04:05.678Z",
      addresses: online.addresses,
    },
    {
      nodeId: "9007199254740991",
      hostName: null,
      status: "starting",
      peerId: "peer-2",
      release: null,
      dataVersion: null,
      lastSeen: null,
      addresses: [],
    },
  ];
  expect(JSON.parse((await host.run("cluster", "nodes", "-o", "json")).output)).toEqual({ nodes: lines });
  const { output } = await host.run("cluster", "nodes", "-o", "jsonl");
  expect(output).toBe(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  expect((await host.run("cluster", "nodes", "-o", "raw")).output).toBe("1 online\n9007199254740991 starting\n");
});

test("control characters of a node are escaped, and a time beyond the range of dates is printed as a number", async () => {
  const software = { release: "\u001b[31m1", dataVersion: 1 };
  const host = new MemoryHost({ nodes: [{ ...online, software, lastSeenWallMs: Number.MAX_SAFE_INTEGER }] });
  const { output, exitCode } = await host.run("cluster", "nodes");
  expect(exitCode).toBe(0);
  expect(output).not.toContain("\u001b");
  expect(output).toContain("9007199254740991");
});
