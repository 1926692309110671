import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

const MIB = 1_048_576;
const large = (key: string) => ({ kind: "set", key, value: new Uint8Array(MIB) }) as const;

test("large writes that need seconds are sent once", async () => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  cluster.faultOf = ({ kind }) => (kind === "write" ? { delayMs: 1_700 } : undefined);
  await cluster.clock.settle(Promise.all(["a", "b", "c", "d"].map((key) => client.store.write(large(key)))));
  expect(cluster.seenOf("write")).toHaveLength(4);
});

test("a large write that times out before it is sent reports the errors of the writes ahead of it", async () => {
  const cluster = await new ScriptedCluster().start(1);
  const client = await cluster.connect();
  const refuse = new AspenError("resource_exhausted", "the node is full");
  cluster.faultOf = ({ kind }) => (kind === "write" ? { refuse } : undefined);
  const pairs = Array.from({ length: 5 }, (_, index) => ({ key: `k${index}`, value: new Uint8Array(MIB) }));
  const writes = [3_000, 2_000].map((deadlineMs) => client.store.write({ kind: "setMulti", pairs }, { deadlineMs }));
  const [, second] = await cluster.clock.settle(Promise.allSettled(writes));
  expect(second).toMatchObject({
    reason: { details: { outcome: "not_applied" }, message: expect.stringContaining("the node is full") as string },
  });
});

test("a small call moves on from a silent node after 0.8 s", async () => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  await cluster.clock.settle(client.store.write(set("a")));
  cluster.faultOf = (_request, nodeId) => (nodeId === 1 ? { isUnanswered: true } : undefined);
  const startedAtMs = cluster.clock.nowMs();
  await cluster.clock.settle(client.store.get({ key: "a" }));
  expect(cluster.clock.nowMs() - startedAtMs).toBeLessThan(850);
});

test("a large write to a full node waits longer before it is sent again", async () => {
  const cluster = await new ScriptedCluster().start(1);
  const client = await cluster.connect();
  const refuse = new AspenError("resource_exhausted", "the node is full");
  cluster.faultOf = ({ kind }) => (kind === "write" ? { refuse } : undefined);
  const write = client.store.write(large("a"), { deadlineMs: 2_000 });
  await expect(cluster.clock.settle(write)).rejects.toMatchObject({
    code: "timeout",
    message: expect.stringContaining("the node is full") as string,
  });
  expect(cluster.seenOf("write").length).toBeLessThan(12);
});

test("CG3: reads that an overloaded node has not answered are repeated a few at a time", async () => {
  const cluster = await new ScriptedCluster().start(1);
  const client = await cluster.connect();
  cluster.network.setDelay({ kind: "fixed", ms: 10 });
  cluster.faultOf = ({ consistency }) => (consistency === "linearizable" ? { isUnanswered: true } : undefined);
  const reads = Promise.all(Array.from({ length: 500 }, () => client.get("a")));
  await cluster.clock.advance(2_000);
  expect(cluster.askedKeys).toHaveLength(500 + 16);
  await cluster.clock.settle(client.get("a", { consistency: "stale", deadlineMs: 50 }));
  cluster.faultOf = () => undefined;
  await cluster.clock.settle(reads);
  expect(cluster.clock.nowMs()).toBeLessThan(2_700);
});
