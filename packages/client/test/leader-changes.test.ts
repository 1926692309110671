import { notLeaderError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { firstRequests, ScriptedCluster, set } from "./scripted-cluster.ts";

describe("leaders", () => {
  test("a hint is followed at once, even to a node that is not connected", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.leader = 2;
    const startedAtMs = cluster.clock.nowMs();
    await cluster.clock.settle(client.store.write(set("b")));
    // One round trip for the refusal, two for the connection, one for the hello, one for the write.
    expect(cluster.clock.nowMs() - startedAtMs).toBeLessThanOrEqual(12);
    expect(cluster.seenOf("write").map(({ nodeId }) => nodeId)).toEqual([1, 1, 2]);
    await cluster.clock.settle(client.store.write(set("c")));
    expect(cluster.seenOf("write").at(-1)?.nodeId).toBe(2);
  });

  test("when the leader changes during a thousand writes, each is retried at most once and takes effect once", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("warm")));
    const writes = Array.from({ length: 1_000 }, (_, index) => client.store.write(set(`k${index}`)));
    let seen = 0;
    cluster.faultOf = ({ kind }) => {
      if (kind === "write" && (seen += 1) === 500) cluster.leader = 3;
      return undefined;
    };
    await cluster.clock.settle(Promise.all(writes));
    expect(cluster.log.setCounts.size).toBe(1_001);
    expect([...cluster.log.setCounts.values()].every((count) => count === 1)).toBe(true);
    expect(cluster.seenOf("write").length).toBeLessThanOrEqual(2_001);
  });

  test("a hint to an unknown node makes the client ask for the members", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.startNode(9);
    cluster.leader = 9;
    await cluster.clock.settle(client.store.write(set("a")));
    expect(cluster.seenOf("write").map(({ nodeId }) => nodeId)).toEqual([9]);
    expect(cluster.seenOf("currentState")).toHaveLength(1);
  });

  test("nodes that keep naming each other cause a bounded number of requests", async () => {
    const cluster = await new ScriptedCluster().start(2);
    const client = await cluster.connect();
    cluster.faultOf = ({ kind }, nodeId) => (kind === "get" ? { refuse: notLeaderError(3 - nodeId) } : undefined);
    await expect(cluster.clock.settle(client.store.get({ key: "a" }, { deadlineMs: 5_000 }))).rejects.toMatchObject({
      code: "unavailable",
      cause: { code: "not_leader" },
    });
    // At most five in a row, then waits that grow to 250..500 ms.
    expect(cluster.seenOf("get").length).toBeLessThanOrEqual(5 * 25);
    expect(cluster.seenOf("get").length).toBeGreaterThan(10);
  });

  test("without a leader, writes are retried with growing waits until there is one", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    cluster.leader = undefined;
    const write = client.store.write(set("a"));
    await cluster.clock.advance(900);
    const before = cluster.seenOf("openSession").length;
    expect(before).toBeGreaterThan(3);
    expect(before).toBeLessThan(30);
    cluster.leader = 2;
    await cluster.clock.settle(write);
    expect(cluster.clock.nowMs()).toBeLessThan(1_500);
    expect(cluster.log.setCounts.get("a")).toBe(1);
  });

  test("after the leader crashes, the client changes to another node at once", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.faultOf = ({ kind }, nodeId) => (kind === "get" && nodeId === 1 ? { isUnanswered: true } : undefined);
    const read = client.store.get({ key: "a" });
    await cluster.clock.advance(5);
    cluster.leader = 2;
    const crashedAtMs = cluster.clock.nowMs();
    await cluster.crash(1);
    expect((await cluster.clock.settle(read)).entry?.key).toBe("a");
    expect(cluster.clock.nowMs() - crashedAtMs).toBeLessThanOrEqual(12);
  });

  test("a write after the connection to the leader broke goes to another node, with a known outcome", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    await cluster.crash(1);
    cluster.leader = 2;
    await cluster.clock.advance(5);
    cluster.log.sessions.clear();
    await cluster.clock.settle(client.store.write(set("b")));
    expect(cluster.log.setCounts.get("b")).toBe(1);
  });

  test("an unresponsive node does not use up the whole deadline", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.faultOf = ({ kind }, nodeId) => (kind === "get" && nodeId === 1 ? { isUnanswered: true } : undefined);
    await cluster.clock.settle(client.store.get({ key: "a" }));
    expect(cluster.clock.nowMs()).toBeLessThan(3_100);
  });
});

describe("cluster calls", () => {
  test("a change whose response was lost fails and is not repeated", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.cluster.currentState());
    cluster.faultOf = firstRequests(1, "removeNode", { loseAnswer: true });
    await expect(cluster.clock.settle(client.cluster.removeNode(3))).rejects.toMatchObject({ code: "unavailable" });
    expect(cluster.seenOf("removeNode")).toHaveLength(1);
  });

  test("a change is sent to the new leader", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.cluster.currentState());
    cluster.leader = 2;
    expect(await cluster.clock.settle(client.cluster.removeNode(3))).toMatchObject({ clusterId: "scripted" });
    expect(cluster.seenOf("removeNode").map(({ nodeId }) => nodeId)).toEqual([1, 2]);
  });

  test("a change that could not be sent goes to the next node", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.cluster.currentState());
    cluster.leader = 2;
    await cluster.crash(1);
    await cluster.clock.settle(client.cluster.removeNode(3));
    expect(cluster.seenOf("removeNode").at(-1)?.nodeId).toBe(2);
  });

  test("a call fails with not_initialized when every node has answered that", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    const refuse = new AspenError("not_initialized", "init was never called");
    cluster.faultOf = ({ kind }) => (kind === "get" ? { refuse } : undefined);
    await expect(cluster.clock.settle(client.store.get({ key: "a" }))).rejects.toMatchObject({
      code: "not_initialized",
    });
    expect(new Set(cluster.seenOf("get").map(({ nodeId }) => nodeId))).toEqual(new Set([1, 2, 3]));
    expect(cluster.clock.nowMs()).toBeLessThan(100);
  });
});

test("a call waits for the first leader of a member alongside a node that belongs to no cluster yet", async () => {
  for (let seed = 1; seed <= 8; seed += 1) {
    const cluster = await new ScriptedCluster(seed).start(2);
    cluster.leader = undefined;
    cluster.faultOf = ({ kind }, nodeId) => {
      if (kind !== "write" && kind !== "openSession") return undefined;
      if (nodeId === 2) return { refuse: new AspenError("not_initialized", "this node belongs to no cluster yet") };
      return cluster.clock.nowMs() < 2_000 ? { refuse: notLeaderError(undefined) } : undefined;
    };
    cluster.clock.setTimer(2_000, () => (cluster.leader = 1));
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
  }
});
