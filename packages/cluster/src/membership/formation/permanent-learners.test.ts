/** Instances with `voter: false` (MF11, MF12). */
import { afterEach, expect, test, vi } from "vitest";
import {
  addSpare,
  APP,
  formThree,
  LIST,
  membershipAt,
  reach,
  start,
  states,
  useNewCluster,
  warnings,
} from "../../../test/instances.ts";

const WORKER = { config: { voter: false } };
const READY = /^ready$/;
let cluster;
useNewCluster((created) => (cluster = created));
afterEach(() => vi.restoreAllMocks());

const votersAt = async (nodeId) => (await membershipAt(nodeId)).voters;
const stop = (...nodeIds) => Promise.all(nodeIds.map((nodeId) => cluster.node(nodeId).stop()));

test("it takes no vote of an absent voter, even if the leader promotes learners", async () => {
  await Promise.all(LIST.map((name, at) => start(at + 1, name, LIST, { config: { isPromotingLearners: true } })));
  await addSpare(4, WORKER);
  await stop(1);
  await cluster.pass(10_000);
  expect(await membershipAt(2)).toMatchObject({ voters: [1, 2, 3], learners: [4] });
  expect(warnings).toEqual([]);
  // Unlike a spare instance, a further one is ready while a voter is missing.
  await addSpare(5, WORKER);
});

test("an operator cannot give it a vote, even under a leader that has never heard from it", async () => {
  await formThree();
  await addSpare(4, WORKER);
  await stop(4);
  const admin = (await cluster.connect(cluster.node(1).issueTicket({ access: "admin" }))).cluster;
  await admin.transferLeadership(2);
  const refusal = { code: "invalid_request", message: expect.stringContaining("voter: false") };
  await expect(admin.promoteLearner(4)).rejects.toMatchObject(refusal);
  await expect(admin.promoteLearner(4, { force: true, replace: 3 })).rejects.toMatchObject(refusal);
  await expect(admin.changeMembership([1, 2, 4])).rejects.toMatchObject(refusal);
});

test("it is no initial member, although the name leads to it and its id is the lowest", async () => {
  const config = { voters: 3 };
  await start(1, "w", [APP], { config: { ...config, voter: false } });
  await Promise.all([2, 3].map((nodeId) => start(nodeId, `web-${nodeId}`, [APP], { config })));
  await cluster.pass(5_000);
  expect(states.get(1)).toMatch("waits for the other instances");
  expect(states.get(2)).toMatch("needs 3 instances, and peers leads to 2");
  await start(4, "web-4", [APP], { config });
  await reach(1, READY);
  expect(await membershipAt(2)).toMatchObject({ voters: [2, 3, 4], learners: [1] });
});

test("without a list it is rejected", async () => {
  await start(1, "w", [], WORKER);
  await reach(1, /^invalid_request: .*needs peers/);
});

test("an operator cannot add it", async () => {
  await formThree();
  await cluster.startNode(4, WORKER);
  const { nodeId } = await cluster.node(1).controller.getLeader();
  const adding = cluster.node(nodeId).controller.addLearner(cluster.node(4).record);
  await expect(adding).rejects.toMatchObject({ code: "forbidden" });
});

test("a voter that restarts with it is ready when its vote has moved, and votes again without it", async () => {
  await formThree();
  await stop(3);
  await start(3, "c", LIST, { ...WORKER, keepsDisks: true });
  await reach(3, /this directory has a vote/);
  await addSpare(4);
  await reach(3, READY);
  await stop(4);
  await cluster.pass(8_000);
  expect(await votersAt(1)).toEqual([1, 2, 4]);
  await stop(3);
  await start(3, "c", LIST, { keepsDisks: true });
  await reach(3, READY);
  expect(await votersAt(1)).toEqual([1, 2, 3]);
});

test("the voters stop together without waiting for it", async () => {
  await formThree();
  await addSpare(4, WORKER);
  let isStopped = false;
  const stopping = stop(1, 2, 3).then(() => (isStopped = true));
  await cluster.pass(3_000);
  expect(isStopped).toBe(true);
  await stopping;
  expect(warnings).toEqual([]);
});

test.for([
  { peers: LIST, lateMs: 0 },
  { peers: LIST, lateMs: 700 },
  { peers: LIST, lateMs: 1_400 },
  { peers: [APP], lateMs: 0 },
])(
  "empty instances that list $peers and start $lateMs ms after the voters' end wait, even when it stops",
  async ({ peers, lateMs }) => {
    await formThree();
    await addSpare(4, WORKER);
    await stop(1, 2, 3);
    await cluster.pass(lateMs);
    await Promise.all(LIST.map((name, at) => start(at + 5, name, peers, { config: { voters: 3 } })));
    for (const nodeId of [5, 6, 7]) await reach(nodeId, /holds the data of a cluster.*aspen-node recover/);
    await stop(4);
    await cluster.pass(5_000);
    expect([5, 6, 7].filter((nodeId) => cluster.node(nodeId).isInitialized)).toEqual([]);
  },
);
