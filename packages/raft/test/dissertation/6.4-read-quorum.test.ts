import { describe, expect, test } from "vitest";
import { ManualCluster } from "../clusters/manual-cluster.ts";

/** Node 1 leads, and these followers were the first to confirm its last read. */
function afterRead(count: number, fastest: number[]): ManualCluster {
  const cluster = ManualCluster.of(count);
  cluster.elect(1);
  cluster.run(12);
  cluster.read(1);
  cluster.pass("heartbeatRequest");
  for (const nodeId of fastest) cluster.pass("heartbeatResponse", nodeId, 1);
  cluster.settle();
  return cluster;
}

function asked(cluster: ManualCluster): number[] {
  return [...cluster.nodes.keys()].filter((nodeId) => cluster.flying("heartbeatRequest", 1, nodeId).length > 0);
}

describe("a read round after another one", () => {
  test("asks the fastest quorum only, and needs all of its answers (R6)", () => {
    const cluster = afterRead(5, [5, 3]);
    const token = cluster.read(1);
    expect(asked(cluster)).toEqual([3, 5]);
    cluster.pass("heartbeatRequest");
    cluster.pass("heartbeatResponse", 3, 1);
    expect(cluster.answer(token)).toBe("waits");
    cluster.pass("heartbeatResponse", 5, 1);
    expect(cluster.answer(token)).toBe("ready at 2");
  });

  test("asks all followers after two ticks without an answer, and then leaves the silent one out", () => {
    const cluster = afterRead(3, [3]);
    cluster.isolate(3);
    const token = cluster.read(1);
    expect(cluster.node(1).core.ticksUntilDue).toBe(2);
    cluster.run(1);
    expect(cluster.answer(token)).toBe("waits");
    cluster.run(1);
    expect(cluster.answer(token)).toBe("ready at 2");
    const next = cluster.read(1);
    cluster.settle();
    expect(cluster.answer(next)).toBe("ready at 2");
  });

  test("does not postpone the heartbeats of the other followers", () => {
    const cluster = afterRead(3, [2]);
    for (let tick = 0; tick < 200; tick += 1) {
      cluster.read(1);
      cluster.settle();
      cluster.run(1);
      for (const { contactAgeTicks } of cluster.leading(1).peers) expect(contactAgeTicks).toBeLessThanOrEqual(10);
    }
  });

  test("asks all followers after a new entry", () => {
    const cluster = afterRead(3, [3]);
    cluster.propose(1, "a");
    cluster.settle();
    cluster.read(1);
    expect(asked(cluster)).toEqual([2, 3]);
  });

  test("asks all followers when one of them forwarded the read", () => {
    const cluster = afterRead(5, [5, 3]);
    cluster.read(2);
    cluster.pass("readIndexRequest");
    expect(asked(cluster)).toEqual([2, 3, 4, 5]);
  });
});
