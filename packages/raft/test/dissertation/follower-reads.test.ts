import { describe, expect, test } from "vitest";
import { ManualCluster } from "../clusters/manual-cluster.ts";

function led(voterCount) {
  const cluster = ManualCluster.of(voterCount);
  cluster.elect(1);
  cluster.run(12);
  return cluster;
}

/** Reads at a follower, and delivers only its request and the leader's answer. */
function afterOneRoundTrip(cluster, nodeId) {
  const token = cluster.read(nodeId);
  cluster.pass("readIndexRequest");
  cluster.pass("readIndexResponse");
  return cluster.answer(token);
}

describe("a read at a follower (R15)", () => {
  test.each([2, 3])("takes one round trip and no heartbeat with %i voters", (voterCount) => {
    const cluster = led(voterCount);
    expect(afterOneRoundTrip(cluster, 2)).toBe("ready at 2");
    expect(cluster.flight).toEqual([]);
  });

  test.each([4, 5])("needs a round with %i voters", (voterCount) => {
    expect(afterOneRoundTrip(led(voterCount), 2)).toBe("waits");
  });

  test("needs a round at a learner", () => {
    const cluster = led(4);
    cluster.change(1, [1, 2, 3], [4]);
    cluster.run(12);
    expect(afterOneRoundTrip(cluster, 4)).toBe("waits");
    expect(afterOneRoundTrip(cluster, 3)).toBe("ready at 4");
  });

  // https://github.com/etcd-io/etcd/issues/10589
  test("is answered at a learner of the only voter", () => {
    const cluster = led(2);
    cluster.change(1, [1], [2]);
    cluster.run(12);
    expect(afterOneRoundTrip(cluster, 2)).toBe("ready at 4");
  });

  // https://github.com/etcd-io/etcd/issues/20418
  test("confirms no other read when a copy of its request reaches a deposed leader", () => {
    const cluster = led(3);
    cluster.read(2);
    const [request] = cluster.flying("readIndexRequest");
    cluster.settle();
    cluster.isolate(1);
    cluster.run(400, [2, 3]);
    expect(cluster.view(2).committed).toBe(3);
    const tokens = [cluster.read(1), cluster.read(2)];
    const [{ message: answer }] = cluster.receive(1, 2, request);
    expect(answer).toMatchObject({ kind: "readIndexResponse", readIndex: 2 });
    cluster.receive(2, 1, answer);
    expect(tokens.map((token) => cluster.answer(token))).toEqual(["waits", "waits"]);
  });

  test("needs a round in a joint membership, unless the two are a majority of both halves", () => {
    const cluster = led(4);
    cluster.change(1, [1, 2, 3], [4]);
    cluster.run(12);
    cluster.change(1, [1, 2, 4]);
    expect([2, 3, 4].map((nodeId) => afterOneRoundTrip(cluster, nodeId))).toEqual(["ready at 4", "waits", "waits"]);
  });

  test("needs a round if the sender is an earlier owner of the node id", () => {
    const cluster = led(3);
    cluster.receive(1, 2, { kind: "readIndexRequest", term: 1, requestId: 7 }, "an-earlier-peer");
    expect(cluster.flying("readIndexResponse")).toEqual([]);
    expect(cluster.flying("heartbeatRequest")).toHaveLength(2);
  });

  // https://github.com/tikv/tikv/pull/6340
  test("waits for the first commit of the leader's term", () => {
    const cluster = ManualCluster.of(3);
    cluster.step(1, { kind: "campaign" });
    for (const kind of ["preVoteRequest", "preVoteResponse", "voteRequest", "voteResponse", "appendRequest"]) {
      cluster.pass(kind);
      for (const nodeId of [1, 2, 3]) cluster.sync(nodeId);
    }
    expect(cluster.view(2).leader).toBe(1);
    expect(afterOneRoundTrip(cluster, 2)).toBe("waits");
  });

  test("learns the commit index from the answer, but only for an entry that it has", () => {
    const cluster = led(3);
    cluster.propose(1, "a");
    cluster.pass("appendRequest", 1, 2);
    for (const nodeId of [1, 2]) cluster.sync(nodeId);
    cluster.pass("appendResponse");
    cluster.drop();
    expect([2, 3].map((nodeId) => afterOneRoundTrip(cluster, nodeId))).toEqual(["ready at 3", "ready at 3"]);
    expect([2, 3].map((nodeId) => cluster.view(nodeId).committed)).toEqual([3, 2]);
  });

  test("does not commit an entry of an earlier term at the read index", () => {
    const cluster = ManualCluster.withLogs([[2], [2], [1, 1]]);
    cluster.isolate(3);
    cluster.elect(1);
    const { term } = cluster.view(1).hardState;
    cluster.receive(3, 1, { kind: "heartbeatRequest", term, committed: 0, round: 1 });
    const token = cluster.read(3);
    const { requestId } = cluster.effectsOf(3, "send").at(-1).message;
    cluster.receive(3, 1, { kind: "readIndexResponse", term, requestId, readIndex: 3 });
    expect(cluster.answer(token)).toBe("ready at 3");
    expect(cluster.view(3).committed).toBeLessThan(2);
  });
});
