import { expect, test } from "vitest";
import {
  addSpare,
  expectVoters,
  formThree,
  LIST,
  reach,
  start,
  states,
  useNewCluster,
  warnings,
} from "../../../test/instances.ts";
import { planFormation } from "./formation-plan.ts";

let cluster, aliases;
useNewCluster((...created) => ([cluster, aliases] = created));

const OTHERS = ["x", "y", "z"];
const BOTH = [...LIST, ...OTHERS];
const NAME = "/dns/others/tcp/7600";

/** @returns a function that changes where the name in the lists of this cluster leads */
async function formSecond() {
  let names = OTHERS;
  const overrides = { config: { voters: 3 }, discovery: { resolve: async () => names } };
  await Promise.all(OTHERS.map((name, position) => start(position + 11, name, [NAME], overrides)));
  await expectVoters(11, 12, 13);
  return (next) => void (names = next);
}

async function failingTasksAt(nodeId) {
  const client = await cluster.connectTo(nodeId);
  return (await client.checkState({ withDetails: true })).details.failingTasks;
}

test("MF7: running members of both clusters tell their applications once, and the health check while it lasts", async () => {
  await formThree();
  const resolveTo = await formSecond();
  resolveTo(BOTH);
  await cluster.pass(20_000);
  expect(warnings.map(({ nodeId }) => nodeId).toSorted((left, right) => left - right)).toEqual([1, 2, 3, 11, 12, 13]);
  expect(warnings[0]).toMatchObject({
    code: "ASPEN_OTHER_CLUSTER",
    message: expect.stringContaining("keep all directories"),
  });
  expect(await failingTasksAt(1)).toEqual([
    { task: "the check for a second cluster", reason: expect.stringContaining("peer-11") },
  ]);
  await Promise.all([11, 12, 13].map((nodeId) => cluster.node(nodeId).stop()));
  await cluster.pass(35_000);
  expect(await failingTasksAt(1)).toBeUndefined();
});

test("MF7: neither a member nor an empty instance opens while its list leads to two clusters", async () => {
  await formThree();
  await formSecond();
  await cluster.node(3).stop();
  await start(3, "c", BOTH, { keepsDisks: true });
  await start(4, "d", ["a", "x"]);
  await reach(3, /^conflict: this directory and the node at .* belong to different clusters/);
  await reach(4, /^conflict: the node at .* and the node at .* belong to different clusters/);
});

test("MF7: an old directory is told to be kept, and does not keep the new cluster from restarting", async () => {
  await formThree();
  await Promise.all([1, 2, 3].map((nodeId) => cluster.node(nodeId).stop()));
  await formSecond();
  await start(1, "a", ["a", ...OTHERS], { keepsDisks: true });
  await reach(1, /^conflict: .*keep all directories/);
  await cluster.node(13).stop();
  await start(13, "z", ["a", ...OTHERS], { keepsDisks: true });
  await reach(13, /^ready$/);
  await cluster.eventually(() => expect(warnings.map(({ nodeId }) => nodeId)).toContain(13));
});

test("MF7: a directory from before founding ids is not told that it was removed", async () => {
  await cluster.form(1, 2, 3);
  await Promise.all([1, 2, 3].map((nodeId) => cluster.node(nodeId).stop()));
  await formSecond();
  await start(1, "a", ["a", ...OTHERS], { keepsDisks: true });
  await reach(1, /^forbidden: the cluster at .* does not know this node. Keep this directory/);
});

test("MF7: a cluster from before founding ids gets one", async () => {
  await cluster.form(1, 2, 3);
  for (const [position, name] of LIST.entries()) {
    await cluster.node(position + 1).stop();
    await start(position + 1, name, LIST, { keepsDisks: true });
  }
  await expectVoters(1, 2, 3);
  (await formSecond())(BOTH);
  await cluster.eventually(() => expect(warnings).toHaveLength(6));
});

test("MF7: instances that join, are forgotten and return are no other cluster", async () => {
  await formThree();
  await addSpare(4);
  await cluster.node(4).stop();
  await expectVoters(1, 2, 3);
  await addSpare(4, { keepsDisks: true });
  await cluster.pass(10_000);
  expect([states.get(4), warnings]).toEqual(["ready", []]);
});

test("MF7: the last member of a lost cluster is no other cluster once it has stopped", async () => {
  await formThree();
  await Promise.all([2, 3].map((nodeId) => cluster.node(nodeId).stop()));
  await Promise.all([start(12, "b"), start(13, "c")]);
  await cluster.pass(3_000);
  await cluster.node(1).stop();
  await start(11, "a");
  await expectVoters(11, 12, 13);
  await cluster.pass(10_000);
  expect(warnings.filter(({ code }) => code === "ASPEN_OTHER_CLUSTER")).toEqual([]);
});

test("MF7: a node of another cluster is noticed at the address that a member has just left", async () => {
  await formThree();
  await formSecond();
  await cluster.pass(3_000);
  await cluster.node(3).stop();
  await start(3, "moved", ["a", "b"], { keepsDisks: true });
  aliases.set("c", "peer-11");
  await cluster.eventually(() => expect(warnings.map(({ nodeId }) => nodeId)).toEqual(expect.arrayContaining([1, 2])));
});

test("MF7: a starting member waits until each listed stranger has named its founding id", () => {
  const [self, stranger] = [1, 2].map((nodeId) => ({
    nodeId,
    peerId: `peer-${nodeId}`,
    addresses: [],
    isInitialized: true,
  }));
  const others = [3, 4].map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [] }));
  const view = {
    self,
    reports: [{ kind: "node", address: "x", node: stranger }],
    membership: { voters: [1, 3, 4], outgoingVoters: [], learners: [], nodes: [self, ...others] },
    connectedPeers: ["peer-2", "peer-3"],
    hasLeader: true,
    isStarting: true,
    foundingId: "own",
  };
  const planWith = (...ids) =>
    planFormation({ ...view, strangers: ids.map((foundingId) => ({ node: stranger, foundingId, hasLeader: true })) })
      .kind;
  expect([planWith(), planWith("own"), planWith("other")]).toEqual(["wait", "ready", "reject"]);
});
