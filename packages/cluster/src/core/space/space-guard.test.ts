import { expect, onTestFinished, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const MIB = 1_048_576;

test("FS4: a deletion uses the reserve, and is rejected at once where another program has taken that too", async () => {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  await cluster.form(1);
  const client = await cluster.connect();
  await client.put("greeting", "hello");
  cluster.setAvailableBytes(1, 8 * MIB);
  await cluster.pass(3_000);
  await expect(client.delete("greeting")).rejects.toMatchObject({
    code: "resource_exhausted",
    retryable: false,
    message: expect.stringContaining("Free space outside of its data directory"),
  });
  cluster.setAvailableBytes(1, 12 * MIB);
  await cluster.pass(3_000);
  await expect(client.put("more", "data")).rejects.toMatchObject({ code: "resource_exhausted" });
  await client.delete("greeting");
  expect(await client.get("greeting")).toBeUndefined();
});
