import { encodeLogCommand } from "@aspenjs/protocol/internal";
import { describe, expect, test } from "vitest";
import { NodeCluster } from "./clusters/node-cluster.ts";

describe("RaftNode", () => {
  test("three nodes agree: a write at the leader is readable on each node after a read index", async () => {
    const cluster = new NodeCluster(1);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    const result = await cluster.clock.settle(cluster.set(leader, "a", "1"));
    expect(result).toMatchObject({ kind: "written", result: { kind: "set", revision: 1 } });
    for (const node of cluster.nodes.values()) {
      await cluster.clock.settle(node.raft.readIndex("quorum"));
      expect(cluster.valueAt(node, "a")).toBe("1");
    }
  });

  test("RS7: a node takes the state of another member, and keeps its log and vote", async () => {
    const cluster = new NodeCluster(1);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    await cluster.clock.settle(cluster.set(leader, "a", "1"));
    await cluster.clock.advance(500);
    const [node, source] = [...cluster.nodes.values()].filter((each) => each !== leader);
    const { hardState, last, purged } = node.raft.view;
    await cluster.clock.settle(node.raft.replaceState(source.nodeId, last.index, new AbortController().signal));
    expect(node.machine.latestSnapshot.lastIncluded).toEqual(last);
    expect(node.raft.view).toMatchObject({ hardState, last, purged });
    expect(cluster.valueAt(node, "a")).toBe("1");
  });

  test("a follower refuses writes and names the leader", async () => {
    const cluster = new NodeCluster(2);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    await cluster.clock.advance(500);
    const follower = [...cluster.nodes.values()].find((node) => node !== leader);
    if (follower === undefined) throw new Error("there is a follower");
    await expect(cluster.clock.settle(cluster.set(follower, "a", "1"))).rejects.toMatchObject({
      code: "not_leader",
      details: { leader: leader.nodeId },
    });
  });

  test("many writes of one turn share a log write and come back in order", async () => {
    const cluster = new NodeCluster(3);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    const syncsBefore = cluster.logDisk(leader.nodeId).syncCount;
    const writes = Array.from({ length: 500 }, (_, position) => cluster.set(leader, `k${position}`, "v"));
    const results = await cluster.clock.settle(Promise.all(writes));
    expect(results.map((result) => (result.kind === "written" ? result.result.revision : -1))).toEqual(
      Array.from({ length: 500 }, (_, position) => position + 1),
    );
    expect(cluster.logDisk(leader.nodeId).syncCount - syncsBefore).toBeLessThan(5);
  });

  test("when the leader dies, the others elect a new one within a fraction of an election timeout, and no write is lost", async () => {
    const cluster = new NodeCluster(4);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    await cluster.clock.settle(cluster.set(leader, "a", "1"));
    await cluster.clock.advance(300);
    const killedAtMs = cluster.clock.nowMs();
    await cluster.kill(leader.nodeId);
    const next = await cluster.leader();
    expect(next.nodeId).not.toBe(leader.nodeId);
    expect(cluster.clock.nowMs() - killedAtMs).toBeLessThan(400);
    await cluster.clock.settle(cluster.set(next, "b", "2"));
    const restarted = await cluster.start(leader.nodeId);
    await cluster.until(() => cluster.valueAt(restarted, "b") === "2", "the restarted node catches up");
    expect(cluster.valueAt(restarted, "a")).toBe("1");
  });

  test("a learner joins a compacted log by snapshot, becomes a voter, and states are equal", async () => {
    const cluster = new NodeCluster(5, { compactionEntries: 50, retainedEntriesMin: 10 });
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    for (let round = 0; round < 10; round += 1) {
      await cluster.clock.settle(
        Promise.all(Array.from({ length: 30 }, (_, position) => cluster.set(leader, `k${position}`, `v${round}`))),
      );
    }
    await cluster.until(() => leader.raft.view.purged.index > 100, "the log is compacted");
    const learner = await cluster.start(4);
    const { voters, nodes } = cluster.membership([1, 2, 3]);
    await cluster.clock.settle(
      leader.raft.changeMembership({ voters, learners: [4], nodes: [...nodes, cluster.record(4)] }),
    );
    await cluster.until(() => cluster.valueAt(learner, "k29") === "v9", "the learner has the state");
    expect(learner.raft.view.purged.index).toBeGreaterThan(100);
    const membership = await cluster.clock.settle(
      leader.raft.changeMembership({ voters: [1, 2, 3, 4], learners: [], nodes: [] }),
    );
    expect(membership.voters).toEqual([1, 2, 3, 4]);
    await cluster.clock.settle(learner.raft.readIndex("quorum"));
    const applied = leader.machine.appliedState.lastApplied.index;
    await cluster.until(() => learner.machine.appliedState.lastApplied.index === applied, "the learner follows");
    expect(await learner.machine.checksum()).toBe(await leader.machine.checksum());
  });

  test("leadership moves on request, and a removed leader hands over", async () => {
    const cluster = new NodeCluster(6);
    await cluster.form(1, 2, 3);
    const first = await cluster.leader();
    const target = [1, 2, 3].find((nodeId) => nodeId !== first.nodeId);
    expect(await cluster.clock.settle(first.raft.transferLeadership(target))).toBe(target);
    const second = await cluster.leader();
    expect(second.nodeId).toBe(target);
    const others = [1, 2, 3].filter((nodeId) => nodeId !== second.nodeId);
    await cluster.clock.settle(second.raft.changeMembership({ voters: others, learners: [], nodes: [] }));
    await cluster.until(() => second.raft.view.role === "follower", "the removed leader steps down");
    const third = await cluster.leader();
    expect(others).toContain(third.nodeId);
    await cluster.clock.settle(cluster.set(third, "x", "y"));
  });

  test("a transfer whose target dies before it is elected fails when the old leader is elected again", async () => {
    // Either of the two remaining nodes may win the election, so this searches for a run in which the old leader does.
    for (let seed = 1; seed <= 50; seed += 1) {
      const cluster = new NodeCluster(seed);
      await cluster.form(1, 2, 3);
      const leader = await cluster.leader();
      const target = [1, 2, 3].find((nodeId) => nodeId !== leader.nodeId) ?? 0;
      const voters = [1, 2, 3].filter((nodeId) => nodeId !== target).map((nodeId) => cluster.logDisk(nodeId));
      // Votes leave when they are durable: the target gets none.
      for (const disk of voters) disk.setSync("manual");
      const outcome = leader.raft.transferLeadership(target).then(String, (error: unknown) => error);
      await cluster.until(() => leader.raft.view.role === "follower", "the leader hears of the election");
      await cluster.kill(target);
      for (const disk of voters) {
        disk.setSync("immediate");
        disk.completeSync();
      }
      if ((await cluster.leader()) !== leader) continue;
      expect(await cluster.clock.settle(outcome)).toMatchObject({ code: "unavailable" });
      return;
    }
    expect.fail("the old leader was elected again in none of the runs");
  });

  test("a log that cannot be written stops the node, and its callers get an error", async () => {
    const cluster = new NodeCluster(7);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    cluster.logDisk(leader.nodeId).failNextSync("disk_full");
    const write = cluster.set(leader, "a", "1");
    await expect(cluster.clock.settle(write)).rejects.toMatchObject({ code: "shutting_down" });
    expect(leader.failures).toMatchObject([{ kind: "storage", fault: { code: "disk_full" } }]);
    await expect(leader.raft.readIndex("quorum")).rejects.toMatchObject({ code: "shutting_down" });
  });

  test("a state machine that ends between two calls stops the node, even if nothing is written", async () => {
    const cluster = new NodeCluster(11);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    const fault = { code: "disk_full", message: "a checkpoint failed" } as const;
    Object.assign(leader.machine, { fault });
    await cluster.until(() => leader.failures.length > 0, "the node fails");
    expect(leader.failures).toEqual([{ kind: "storage", fault }]);
  });

  test("a leader whose state is damaged hands over; one that cannot apply an entry votes and replicates", async () => {
    const cluster = new NodeCluster(12);
    await cluster.form(1, 2, 3);
    const damaged = await cluster.leader();
    const isApplied = () => damaged.machine.appliedState.lastApplied.index === damaged.raft.view.last.index;
    await cluster.until(isApplied, "the leader applies the first entry of its term");
    const fault = { code: "corrupt", message: "a row is damaged" } as const;
    const refusable = {
      index: damaged.raft.view.last.index + 1,
      prepare: () => expect.unreachable("the others apply the write"),
    };
    Object.assign(damaged.machine, { apply: async () => ({ kind: "damaged", fault, refusable }) });
    const write = cluster.set(damaged, "a", "1");
    await expect(cluster.clock.settle(write)).rejects.toMatchObject({ details: { outcome: "unknown" } });
    const refusal = { code: "unavailable", details: { outcome: "not_applied" } };
    await expect(cluster.set(damaged, "a", "2")).rejects.toMatchObject(refusal);
    await expect(damaged.raft.readIndex("quorum")).rejects.toMatchObject(refusal);
    Object.assign(damaged.machine, { damage: fault });
    await cluster.until(() => damaged.raft.view.role === "follower", "the damaged leader hands over");
    const next = await cluster.leader();
    await cluster.until(() => cluster.valueAt(next, "a") === "1", "the next leader applies the entry");
    const third = [1, 2, 3].find((nodeId) => ![damaged.nodeId, next.nodeId].includes(nodeId)) ?? 0;
    await cluster.kill(next.nodeId);
    await cluster.until(() => damaged.raft.view.leader === third, "the other voter is elected");
    await cluster.clock.settle(cluster.set(await cluster.leader(), "a", "3"));
    expect(damaged.failures).toEqual([]);
  });

  test("no node joins one that has refused a write of its log", async () => {
    const cluster = new NodeCluster(12);
    await cluster.form(1);
    const { machine, raft } = await cluster.leader();
    Object.assign(machine, { damage: { code: "corrupt", message: "a row is damaged", isFinal: true } });
    const nodes = [...raft.view.membership.membership.nodes, { nodeId: 2, peerId: "second", addresses: [] }];
    await expect(raft.changeMembership({ voters: [1], learners: [2], nodes })).rejects.toThrow("no node can join");
  });

  test("without a quorum reads and writes are not answered, and the leader steps down", async () => {
    const cluster = new NodeCluster(8);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    for (const nodeId of [1, 2, 3]) if (nodeId !== leader.nodeId) await cluster.kill(nodeId);
    const [write, read] = await cluster.clock.settle(
      Promise.allSettled([cluster.set(leader, "a", "1"), leader.raft.readIndex("quorum")]),
    );
    expect(write).toMatchObject({ reason: { code: "unavailable", details: { outcome: "unknown" } } });
    expect(read).toMatchObject({ reason: { code: "unavailable" } });
    expect(leader.raft.view.role).not.toBe("leader");
  });

  test("an entry that is under way for longer than an election timeout does not cost the leader its role", async () => {
    const cluster = new NodeCluster(10);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    const { term } = leader.raft.view.hardState;
    cluster.network.setDelay({ kind: "fixed", ms: 100 });
    const value = new Uint8Array(1_000_000);
    const pairs = ["a", "b", "c", "d", "e", "f"].map((key) => ({ key, value }));
    const startMs = cluster.clock.nowMs();
    await cluster.clock.settle(
      leader.raft.propose(encodeLogCommand({ logTimeMs: 0, action: { kind: "setMulti", pairs } })),
    );
    expect(cluster.clock.nowMs() - startMs).toBeGreaterThan(1_500);
    expect(leader.raft.view).toMatchObject({ role: "leader", hardState: { term } });
  });

  test("a write is acknowledged once the disks of a quorum have it, and not before (RS2, RS3)", async () => {
    const cluster = new NodeCluster(9);
    await cluster.form(1, 2, 3);
    const leader = await cluster.leader();
    const follower = [1, 2, 3].find((nodeId) => nodeId !== leader.nodeId) ?? 0;
    for (const nodeId of [1, 2, 3]) cluster.logDisk(nodeId).setSync("manual");
    let isAcknowledged = false;
    const write = cluster.set(leader, "a", "1").then(() => {
      isAcknowledged = true;
    });
    await cluster.clock.advance(200);
    expect([isAcknowledged, cluster.logDisk(leader.nodeId).completeSync()]).toEqual([false, true]);
    await cluster.clock.advance(200);
    expect([isAcknowledged, cluster.logDisk(follower).completeSync()]).toEqual([false, true]);
    await cluster.clock.settle(write);
  });
});
