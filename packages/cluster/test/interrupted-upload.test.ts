import { expect, onTestFinished, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

test.each([1, 3, 5, 7, 9, 11, 13, 15])(
  "an upload continues when its connection breaks after %i ms",
  async (delayMs) => {
    const cluster = new MemoryCluster();
    onTestFinished(() => cluster.close());
    await cluster.form(1);
    const client = await cluster.connect();
    cluster.network.setDelay({ kind: "uniform", minMs: 1, maxMs: 1 });
    const value = "x".repeat(5_000_000);
    const written = client.put("large", value);
    await cluster.pass(delayMs);
    cluster.network.resetConnections("peer-1");
    await written;
    expect(await client.get("large")).toHaveLength(value.length);
  },
);
