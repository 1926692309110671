import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import type { AspenClient } from "../src/index.ts";
import { firstRequests, ScriptedCluster, set } from "./scripted-cluster.ts";

async function start(seed = 1) {
  const cluster = await new ScriptedCluster(seed).start(3);
  const client = await cluster.connect();
  await cluster.clock.settle(client.put("first", "opens the session"));
  return { cluster, client };
}

/** Whether these writes to one key, none of which waits for another, take effect in order. */
async function isInOrder(client: AspenClient, count: number): Promise<boolean> {
  const results = await Promise.all(Array.from({ length: count }, () => client.store.write(set("hot"))));
  return results.every(({ revision }, index) => revision > (results[index - 1]?.revision ?? 0));
}

test("CO2: writes to one key share a round trip", async () => {
  const { cluster, client } = await start();
  const startMs = cluster.clock.nowMs();
  expect(await cluster.clock.settle(isInOrder(client, 500))).toBe(true);
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(10);
  expect(cluster.seenOf("write")).toHaveLength(501);
});

test.each([1, 2, 3])("CO1: the order survives a failover, and so does the pace (seed %i)", async (seed) => {
  const { cluster, client } = await start(seed);
  cluster.network.setDelay({ kind: "fixed", ms: 10 });
  const writing = isInOrder(client, 1_500);
  cluster.leader = undefined;
  cluster.clock.setTimer(300, () => (cluster.leader = 2));
  const startMs = cluster.clock.nowMs();
  await cluster.crash(1);
  expect(await cluster.clock.settle(writing)).toBe(true);
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(2_000);
  expect(cluster.log.index).toBeLessThan(4_500);
});

test.each([1, 2, 3, 4, 5])("CO1: the order survives refusals, copies and lost answers (seed %i)", async (seed) => {
  const { cluster, client } = await start(seed);
  const faults = [{ refuse: new AspenError("resource_exhausted", "busy") }, { repeat: true }, { loseAnswer: true }];
  cluster.faultOf = ({ kind }) => (kind === "write" ? faults[cluster.random.below(60)] : undefined);
  expect(await cluster.clock.settle(isInOrder(client, 50))).toBe(true);
  expect(cluster.log.setCounts.get("hot")).toBe(50);
});

test("CO1: the order survives the end of the session", async () => {
  const { cluster, client } = await start();
  cluster.log.sessions.clear();
  expect(await cluster.clock.settle(isInOrder(client, 50))).toBe(true);
});

test("CO2: a cluster that cannot order writes gets one write to a key at a time", async () => {
  const { cluster, client } = await start();
  const refuse = new AspenError("unsupported", "the cluster is below the write level");
  cluster.faultOf = (request) => (request.kind === "write" && request.session?.after ? { refuse } : undefined);
  expect(await cluster.clock.settle(isInOrder(client, 50))).toBe(true);
  expect(cluster.seenOf("write").length).toBeLessThan(105);
});

test("CO3: a late copy of an abandoned write does not undo the next one", async () => {
  const { cluster, client } = await start();
  cluster.faultOf = firstRequests(1, "write", { delayMs: 500 });
  const slow = client.put("other", "keeps the window from moving");
  await cluster.clock.settle(client.get("first"));
  cluster.faultOf = firstRequests(1, "write", { refuse: new AspenError("timeout", "still in a queue") });
  await expect(cluster.clock.settle(client.put("key", "old", { deadlineMs: 2 }))).rejects.toThrow("deadline");
  const late = cluster.seenOf("write").at(-1)?.call.request;
  await cluster.clock.settle(Promise.all([client.put("key", "new"), slow]));
  expect(late?.kind === "write" && cluster.log.write(late.command, late.session)).toMatchObject({
    reason: "acknowledged",
  });
});

test("a write that times out behind a long upload reports that cause, and other keys do not wait", async () => {
  const { cluster, client } = await start();
  const upload = new AbortController();
  const uploading = client.store.putStream({ key: "key", source: new Uint8Array(10) }, { signal: upload.signal });
  const failure = uploading.catch((error: unknown) => error);
  await expect(cluster.clock.settle(client.put("key", "x", { deadlineMs: 100 }))).rejects.toThrow("an earlier call");
  await cluster.clock.settle(client.put("other", "x", { deadlineMs: 100 }));
  upload.abort();
  await cluster.clock.settle(Promise.all([failure, client.put("key", "x", { deadlineMs: 100 })]));
});

test("CO7: a call that times out behind a pending sub-request reports that cause, and the sub-request blames no other call", async () => {
  const { cluster, client } = await start();
  cluster.network.setDelay({ kind: "fixed", ms: 500 });
  const calls = [client.deletePrefix("a", { deadlineMs: 200 }), client.get("a", { deadlineMs: 100 })];
  const [step, behind] = await cluster.clock.settle(Promise.all(calls.map((call) => call.catch(String))));
  expect(behind).toContain("an earlier call");
  expect(step).toMatch(/of 200 ms passed(?!.*earlier call)/);
});

test.each([{ consistency: "stale" }, { fallback: "local" }])(
  "CO7: a get with %j between writes answers without a leader",
  async (options) => {
    const { cluster, client } = await start();
    cluster.leader = undefined;
    const calls = [client.put("a", "1"), client.get("a", options), client.put("a", "2")];
    const outcomes = await cluster.clock.settle(Promise.allSettled(calls));
    expect(outcomes.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "rejected"]);
  },
);
