import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const RETRY_MS = 20;
let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(() => cluster.close());

/** Adds the node as a learner, and tries again while another change is under way. */
async function addLearner(nodeId: NodeId): Promise<void> {
  for (;;) {
    try {
      await cluster.node(1).controller.addLearner(cluster.node(nodeId).record);
      return;
    } catch (error) {
      if (!(error instanceof AspenError) || !error.retryable) throw error;
    }
    await cluster.pass(RETRY_MS);
  }
}

test("learners that are added at the same time all become members", async () => {
  const added = [2, 3, 4, 5, 6];
  await cluster.form(1);
  for (const nodeId of added) await cluster.startNode(nodeId);
  await Promise.all(added.map(addLearner));
  const { membership } = await cluster.node(1).controller.currentState();
  expect(membership.learners).toEqual(added);
});

test("without a leader a change is rejected, and the error says that it was not applied", async () => {
  await cluster.form(1, 2);
  await cluster.node(2).stop();
  const { controller } = cluster.node(1);
  await cluster.eventually(async () => expect(await controller.getLeader()).toBeUndefined());
  const changes = [
    () => controller.addLearner({ nodeId: 3, peerId: "peer-3", addresses: ["/memory/peer-3"] }),
    () => controller.promoteLearner(2),
    () => controller.changeMembership([1]),
    () => controller.removeNode(2),
    () => controller.transferLeadership(2),
  ];
  for (const change of changes) {
    await expect(change()).rejects.toMatchObject({ code: "unavailable", details: { outcome: "not_applied" } });
  }
});

test("a learner that has caught up is promoted, if the configuration says so", async () => {
  await cluster.startNode(1, { config: { isPromotingLearners: true } });
  await cluster.node(1).controller.init(cluster.records([1]));
  const client = await cluster.connect();
  for (let count = 0; count < 200; count += 1) {
    await client.store.write({ kind: "set", key: `k${count}`, value: new Uint8Array(10) });
  }
  const learner = await cluster.startNode(2);
  await learner.join(cluster.node(1).addresses);
  await cluster.eventually(() => {
    const line: unknown = expect.objectContaining({ message: "a learner has caught up and is now a voter" });
    expect(cluster.lines).toContainEqual(line);
  });
  expect((await client.cluster.currentState()).membership.voters).toEqual([1, 2]);
});
