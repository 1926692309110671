import { expect, onTestFinished, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const TTL_MS = 60_000;

test("ttl and touch count the time in which an idle cluster wrote nothing, at every node", async () => {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  await cluster.form(1, 2, 3);
  const client = await cluster.connect();
  for (const nodeId of [1, 2, 3]) {
    const reader = await cluster.connectTo(nodeId);
    const { revision } = await client.put("a", "1", { ttlMs: TTL_MS });
    await cluster.pass(20_000);
    expect(await reader.ttl("a"), `node ${nodeId}`).toBeCloseTo(40_000, -3);
    expect(await client.touch("a")).toBe(true);
    await cluster.pass(50_000);
    expect(await reader.ttl("a"), `node ${nodeId}`).toBeCloseTo(10_000, -3);
    expect(await client.scan("a")).toMatchObject([{ modRevision: revision }]);
    await cluster.pass(11_000);
    expect([await reader.ttl("a"), await client.touch("a")]).toEqual([undefined, false]);
  }
});
