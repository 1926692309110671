import { membershipOf, type Membership } from "@aspenjs/ports";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { NextApply } from "../../core/replication/next-apply.ts";
import { NODE_CONFIG_DEFAULTS } from "../../foundation/node-config.ts";
import { LocalController, type LocalControllerDeps } from "./local-controller.ts";

const NODES = [1, 2, 3, 4].map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [] }));

/** Node 1, which was just elected: its first entry is at index 8, and 7 entries are applied. */
function electNode() {
  const clock = createVirtualClock();
  const progress = { applied: 7 };
  const changes: Membership[] = [];
  let membership = membershipOf([1, 2], [3, 4], NODES);
  const peers = NODES.slice(1).map(({ nodeId }) => ({ nodeId, matchIndex: 8, lastContactMs: 0 }));
  const raft = {
    get view() {
      const leading = { termStart: 8, peers };
      return { role: "leader", leader: 1, hardState: { term: 2 }, membership: { membership }, leading, ...progress };
    },
    metrics: () => ({ nodeId: 1, peers, lastLogId: { term: 2, index: 8 } }),
    assertApplying: () => {},
    changeMembership: async (target: Omit<Membership, "outgoingVoters">) => {
      membership = { ...target, outgoingVoters: [] };
      changes.push(membership);
    },
  };
  const controller = new LocalController({
    raft: raft as unknown as LocalControllerDeps["raft"],
    peers: { identify: async () => {}, prepareMember: async () => {} },
    directory: { withLatestAddresses: (given) => given },
    identity: { nodeId: 1, peerId: "peer-1", storeId: "store", clusterId: "cluster" },
    content: { prepare: async () => {} },
    roster: { isPermanentLearner: () => false },
    nextApply: new NextApply(),
    clock,
    config: NODE_CONFIG_DEFAULTS,
    writeLevel: undefined as unknown as LocalControllerDeps["writeLevel"],
    agreement: undefined as unknown as LocalControllerDeps["agreement"],
  });
  return { clock, progress, changes, controller };
}

test("a new leader promotes learners after its first commit, and keeps every change that was made meanwhile", async () => {
  const { clock, progress, changes, controller } = electNode();
  const promotions = Promise.all([controller.promoteLearner(3), controller.promoteLearner(4)]);
  await clock.advance(1_000);
  expect(changes).toEqual([]);
  progress.applied = 8;
  await clock.settle(promotions);
  expect(changes.map(({ voters }) => voters)).toEqual([
    [1, 2, 3],
    [1, 2, 3, 4],
  ]);
});
