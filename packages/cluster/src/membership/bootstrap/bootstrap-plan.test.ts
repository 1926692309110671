import type { NodeRecord } from "@aspenjs/ports";
import type { NodeDescription } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { planBootstrap } from "./bootstrap-plan.ts";

const recordOf = (nodeId: number): NodeRecord => ({
  nodeId,
  peerId: `peer${nodeId}`,
  addresses: [`/ip4/10.0.0.${nodeId}/tcp/7600`],
});
const newNode = (nodeId: number): NodeDescription => ({ ...recordOf(nodeId), clusterId: "c", isInitialized: false });
const member = (nodeId: number): NodeDescription => ({ ...newNode(nodeId), isInitialized: true });

test("KB1: a node that can reach a member joins, even when enough new nodes are there", () => {
  const plan = planBootstrap({ self: recordOf(1), others: [newNode(2), member(3)], foundingNodeCount: 3 });
  expect(plan).toEqual({ kind: "join", addresses: ["/ip4/10.0.0.3/tcp/7600"] });
});

test("KB2, KB3: of the right number of new nodes, only the one with the lowest id bootstraps the cluster", () => {
  const plans = [3, 1, 2].map((nodeId) => {
    const others = [1, 2, 3].filter((other) => other !== nodeId).map(newNode);
    return planBootstrap({ self: recordOf(nodeId), others, foundingNodeCount: 3 });
  });
  expect(plans).toEqual([
    { kind: "wait", reason: "node 1 founds the cluster" },
    { kind: "bootstrap", members: [1, 2, 3].map(recordOf) },
    { kind: "wait", reason: "node 1 founds the cluster" },
  ]);
});

test("KB2: with too few or too many new nodes there is no initiator", () => {
  const planOf = (others: readonly number[]) =>
    planBootstrap({ self: recordOf(1), others: others.map(newNode), foundingNodeCount: 3 });
  expect(planOf([2])).toEqual({ kind: "wait", reason: "2 of 3 founding nodes can be reached" });
  expect(planOf([2, 3, 4])).toEqual({
    kind: "wait",
    reason: "4 of 3 founding nodes can be reached: 1, 2, 3, 4; stop the surplus nodes until there is a cluster",
  });
});

test("a node that bootstraps no cluster waits for a member", () => {
  const plan = planBootstrap({ self: recordOf(1), others: [newNode(2)], foundingNodeCount: undefined });
  expect(plan).toEqual({ kind: "wait", reason: "no member of the cluster can be reached" });
});

test("a cluster of one node is bootstrapped at once", () => {
  const plan = planBootstrap({ self: recordOf(7), others: [], foundingNodeCount: 1 });
  expect(plan).toEqual({ kind: "bootstrap", members: [recordOf(7)] });
});
