import type { ClusterController } from "@aspenjs/kv";
import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import type { NodeMetrics } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { MemoryHost, nodeRecord } from "../../../test/memory-host.ts";

/** The cluster as seen by another of its nodes. */
function withMetrics(cluster: ClusterController, metrics: NodeMetrics): ClusterController {
  return Object.assign(Object.create(cluster) as ClusterController, { getMetrics: async () => metrics });
}

test("every member is read at its own address, and unreachable ones are shown", async () => {
  const cluster = createMemoryClusterController();
  await cluster.init([1, 2, 3].map(nodeRecord));
  const metrics = await cluster.getMetrics();
  const host: MemoryHost = new MemoryHost({
    cluster,
    connect: async ({ endpoint }) => {
      if (endpoint === undefined) return host.client();
      const nodeId = Number(endpoint.slice(-1));
      if (nodeId === 3) throw new AspenError("timeout", "no answer");
      const role = nodeId === 1 ? ("leader" as const) : ("follower" as const);
      const own = { ...metrics, nodeId, role, appliedIndex: metrics.committedIndex - (nodeId - 1) };
      return { ...host.client(), cluster: withMetrics(cluster, own) };
    },
  });
  const run = await host.run("cluster", "status", "-o", "jsonl");
  expect(run.exitCode).toBe(0);
  const lines = run.output
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as unknown);
  expect(lines).toMatchObject([
    { nodeId: "1", state: "answered", role: "leader", lag: 0 },
    { nodeId: "2", state: "answered", role: "follower", lag: 1 },
    { nodeId: "3", state: "unreachable", code: "timeout", absence: "silent" },
  ]);
  const table = (await host.run("cluster", "status")).output;
  expect(table).toMatch(/^3 +voter +unreachable +- +- +- +- +- +- +\/ip4\/127.0.0.1\/tcp\/7003 +-$/m);
});

test("another node at a member's address is not the member; without a leader it exits with 4", async () => {
  const cluster = createMemoryClusterController();
  await cluster.init([2, 3].map(nodeRecord));
  const metrics = await cluster.getMetrics();
  const host: MemoryHost = new MemoryHost({
    cluster,
    connect: async ({ endpoint }) => {
      if (endpoint === undefined) return host.client();
      return { ...host.client(), cluster: withMetrics(cluster, { ...metrics, nodeId: 9 }) };
    },
  });
  const run = await host.run("cluster", "status", "-o", "raw");
  expect(run).toMatchObject({ exitCode: 4, output: "2 unreachable\n3 unreachable\n" });
});
