import { membershipOf } from "@aspenjs/ports";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";
import { BootstrapAgreement } from "./bootstrap-agreement.ts";

let cluster: MemoryCluster;

beforeEach(async () => {
  cluster = new MemoryCluster();
  for (const nodeId of [1, 2, 3]) await cluster.startNode(nodeId);
});

afterEach(() => cluster.close());

test("a second initiator is rejected while the agreement with the first one is still being written", async () => {
  let founding: string | undefined;
  const agreement = new BootstrapAgreement({
    identity: { nodeId: 3, peerId: "peer-3", storeId: "store", clusterId: "cluster" },
    get founding() {
      return founding;
    },
    recordFounding: async (digest) => {
      await new Promise((resolve) => setImmediate(resolve));
      founding = digest;
    },
  });
  const [first, second] = [membershipOf([1, 3], [], []), membershipOf([2, 3], [], [])];
  const responses = await Promise.all([agreement.agree(first), agreement.agree(second), agreement.agree(first)]);
  expect(responses).toEqual([undefined, expect.stringContaining("another founding membership"), undefined]);
});

test("of two initiators at the same moment, a node that both name agrees to one", async () => {
  const outcomes = await Promise.allSettled([
    cluster.node(1).controller.init(cluster.records([1, 3])),
    cluster.node(2).controller.init(cluster.records([2, 3])),
  ]);
  const reasons = outcomes.flatMap((outcome): unknown[] => (outcome.status === "rejected" ? [outcome.reason] : []));
  expect(reasons).toEqual([expect.objectContaining({ code: "already_initialized" })]);
});

test("no node agrees to a membership with a node that cannot be reached", async () => {
  const { controller } = cluster.node(1);
  const misspelt = { nodeId: 3, peerId: "peer-3", addresses: ["/memory/peer-33"] };
  const members = [...cluster.records([1, 2]), misspelt];
  await expect(controller.init(members)).rejects.toMatchObject({ code: "unavailable" });
  const state = await controller.init(cluster.records([1, 2, 3]));
  expect(state.membership.voters).toEqual([1, 2, 3]);
});

test("a member of a cluster bootstraps no other one", async () => {
  await cluster.node(1).controller.init(cluster.records([1, 2, 3]));
  const refusal = { code: "already_initialized" };
  await expect(cluster.node(2).controller.init(cluster.records([1, 2]))).rejects.toMatchObject(refusal);
  const fourth = await cluster.startNode(4);
  await expect(fourth.controller.init(cluster.records([3, 4]))).rejects.toMatchObject(refusal);
  expect(fourth.isInitialized).toBe(false);
});
