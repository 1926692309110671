import { ChainedLogStore } from "@aspenjs/log-store";
import { afterEach, expect, test, vi } from "vitest";
import { NodeCluster, type ClusterNode } from "./clusters/node-cluster.ts";

afterEach(() => void vi.restoreAllMocks());

async function startAlone(): Promise<{ readonly cluster: NodeCluster; readonly node: ClusterNode }> {
  const cluster = new NodeCluster(1);
  await cluster.form(1);
  const node = await cluster.leader();
  await cluster.clock.settle(cluster.set(node, "a", "1"));
  return { cluster, node };
}

/** Time stands still, so the core takes no step. */
async function readsAtOnce({ raft }: ClusterNode): Promise<boolean> {
  const read = raft.readIndex("quorum").then(
    () => true,
    () => false,
  );
  await Promise.resolve();
  return Promise.race([read, Promise.resolve(false)]);
}

test("the only voter reads without a step, but a loop of reads lets the event loop turn", async () => {
  const { cluster, node } = await startAlone();
  let count = 0;
  while (count < 1_000 && (await readsAtOnce(node))) count += 1;
  expect(count).toBe(256);
  await cluster.clock.advance(1);
  expect(await readsAtOnce(node)).toBe(true);
});

test("a read waits until what is committed has been applied", async () => {
  const { cluster, node } = await startAlone();
  const apply = node.machine.apply.bind(node.machine);
  const released = Promise.withResolvers<undefined>();
  vi.spyOn(node.machine, "apply").mockImplementation((entries) => released.promise.then(() => apply(entries)));
  void cluster.set(node, "a", "2");
  await cluster.clock.advance(50);
  expect(node.raft.view.committed).toBe(node.raft.view.last.index);
  const read = node.raft.readIndex("quorum").then(() => cluster.valueAt(node, "a"));
  await cluster.clock.advance(50);
  released.resolve(undefined);
  expect(await cluster.clock.settle(read)).toBe("2");
});

test("after a restart, a read waits for the first commit of the new term (R6)", async () => {
  const { cluster } = await startAlone();
  await cluster.kill(1);
  const disk = cluster.logDisk(1);
  disk.setSync("manual");
  const node = await cluster.start(1);
  await cluster.until(() => node.raft.view.role === "candidate", "the node campaigns");
  expect(await readsAtOnce(node)).toBe(false);
  disk.completeSync();
  await cluster.until(() => node.raft.view.role === "leader", "the node leads");
  const read = node.raft.readIndex("quorum").then(() => cluster.valueAt(node, "a"));
  await cluster.clock.advance(50);
  disk.setSync("immediate");
  disk.completeSync();
  expect(await cluster.clock.settle(read)).toBe("1");
});

test("a read needs the second voter as soon as the joint membership is in the log", async () => {
  const { cluster, node } = await startAlone();
  const { nodes } = cluster.membership([1, 2]);
  await cluster.clock.settle(node.raft.changeMembership({ voters: [1], learners: [2], nodes }));
  expect(await readsAtOnce(node)).toBe(true);
  const change = node.raft.changeMembership({ voters: [1, 2], learners: [], nodes });
  await cluster.clock.advance(1);
  expect(node.raft.view.membership.membership.outgoingVoters).toEqual([1]);
  const outcomes = await cluster.clock.settle(Promise.allSettled([node.raft.readIndex("quorum"), change]));
  expect(outcomes[0]).toMatchObject({ reason: { code: "unavailable" } });
});

test("a read needs the voter that leaves until the joint membership has ended", async () => {
  const cluster = new NodeCluster(2);
  await cluster.form(1, 2);
  const node = await cluster.leader();
  await cluster.kill(3 - node.nodeId);
  const change = node.raft.changeMembership({ voters: [node.nodeId], learners: [], nodes: [] });
  await cluster.clock.advance(1);
  expect(node.raft.view.membership.membership.voters).toEqual([node.nodeId]);
  const outcomes = await cluster.clock.settle(Promise.allSettled([node.raft.readIndex("quorum"), change]));
  expect(outcomes[0]).toMatchObject({ reason: { code: "unavailable" } });
});

test("a damaged state takes a step, and a failed or stopped node refuses", async () => {
  const { cluster, node } = await startAlone();
  const fault = { code: "corrupt", message: "a row is damaged" } as const;
  Object.assign(node.machine, { damage: fault });
  expect(await readsAtOnce(node)).toBe(false);
  Object.assign(node.machine, { damage: undefined, fault });
  await expect(cluster.clock.settle(node.raft.readIndex("quorum"))).rejects.toMatchObject({ code: "shutting_down" });
  const other = await startAlone();
  await other.cluster.kill(1);
  await expect(other.node.raft.readIndex("lease")).rejects.toMatchObject({ code: "shutting_down" });
});

test("the log may block the thread only while the cluster has no other member", async () => {
  const { cluster, node } = await startAlone();
  const append = vi.spyOn(ChainedLogStore.prototype, "append");
  await cluster.clock.settle(cluster.set(node, "a", "2"));
  const { nodes } = cluster.membership([1, 2]);
  await cluster.clock.settle(node.raft.changeMembership({ voters: [1], learners: [2], nodes }));
  await cluster.clock.settle(cluster.set(node, "a", "3"));
  const written = append.mock.calls.filter(([{ entries }]) => entries.length > 0);
  expect(written.map(([{ isAlone }]) => isAlone)).toEqual([true, undefined, undefined]);
});
