/** The time between a backup and its restore, among instances of which one has a wrong clock. */
import { beforeEach, expect, test } from "vitest";
import { expectVoters, formThree, LIST, reach, start, states, useNewCluster } from "./instances.ts";
import type { MemoryCluster } from "./memory-cluster.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const value = new Uint8Array();

let cluster: MemoryCluster;
useNewCluster((created) => (cluster = created));

const stopAll = () => Promise.all([...cluster.nodes.values()].map((node) => node.stop()));
const put = (nodeId, key, ttlMs) => cluster.node(nodeId).store.write({ kind: "set", key, value, ttlMs });
const get = async (nodeId, key) => (await cluster.node(nodeId).store.get({ key })).entry;

/** The nodes 1 to 3 have a token of an hour and a session of ten. Node 11 has restored their state eight hours later. */
beforeEach(async () => {
  await formThree();
  await put(1, "token", HOUR_MS);
  await put(1, "session", 10 * HOUR_MS);
  await stopAll();
  await cluster.pass(8 * HOUR_MS);
  await cluster.restore(1, 11);
});

/** The last digit of the id is the instance's position in the list. */
function run(nodeId, wallAheadMs = 0, { members = LIST, config = {} } = {}) {
  return start(nodeId, LIST[(nodeId % 10) - 1], members, { keepsDisks: true, wallAheadMs, config });
}

async function hoursLeft(nodeId) {
  const success = [{ kind: "get", key: "session", onlyTtl: true }];
  const { results } = await cluster
    .node(nodeId)
    .store.write({ kind: "transaction", compares: [], success, failure: [] });
  return results[0].ttlMs / HOUR_MS;
}

async function expectRightTime(nodeId, hours = 2) {
  expect(await get(nodeId, "token")).toBeUndefined();
  expect(await hoursLeft(nodeId)).toBeCloseTo(hours, 1);
}

async function expectToHoldCalls(nodeId) {
  const reading = cluster.node(nodeId).store.get({ key: "token" }, { deadlineMs: 30_000 });
  await expect(reading).rejects.toMatchObject({ code: "timeout" });
}

const hasWarned = (text) => cluster.lines.some(({ level, message }) => level === "warn" && message.includes(text));

test.each([
  ["the restoring instance is a day ahead", [DAY_MS, 0, 0]],
  ["the restoring instance is a day behind", [-DAY_MS, 0, 0]],
  ["the restoring instance is half an hour behind", [-HOUR_MS / 2, 0, 0]],
  ["another instance is a day ahead", [0, DAY_MS, 0]],
  ["another instance is a day behind", [0, 0, -DAY_MS]],
])("KTI7: the first call finds the right keys and date, although %s", async (_, aheadMs) => {
  await run(11, aheadMs[0]);
  const first = Promise.all([get(11, "token"), cluster.node(11).store.clusterTime()]);
  await Promise.all([run(12, aheadMs[1]), run(13, aheadMs[2])]);
  const [token, dateMs] = await first;
  expect(token).toBeUndefined();
  expect(Math.abs(dateMs - cluster.clock.wallMs())).toBeLessThan(20_000);
  await expectVoters(11, 12, 13);
  await expectRightTime(13);
});

test("KTI7: the restored node serves nothing until others start, also after it has crashed meanwhile", async () => {
  await run(11, DAY_MS);
  await expectToHoldCalls(11);
  expect(hasWarned("Start the other instances")).toBe(true);
  await stopAll();
  await cluster.pass(HOUR_MS);
  await run(11, DAY_MS);
  await expectToHoldCalls(11);
  await Promise.all([run(12), run(13)]);
  await expectVoters(11, 12, 13);
  await expectRightTime(11, 1);
});

test("two of three instances whose clocks agree do not wait for the third", async () => {
  const startMs = cluster.clock.nowMs();
  await Promise.all([run(11), run(12)]);
  await expectRightTime(11);
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(3_000);
});

test("two of three instances count the shorter time if the third stays away, and its start changes nothing", async () => {
  await Promise.all([run(11, DAY_MS), run(12)]);
  await expectVoters(11, 12);
  await expectRightTime(12);
  expect(hasWarned("keys may expire late")).toBe(true);
  await run(13);
  await expectVoters(11, 12, 13);
  await expectRightTime(13);
});

test.each([
  ["the third instance starts", () => run(13)],
  [
    "that clock is corrected",
    () =>
      cluster
        .node(12)
        .stop()
        .then(() => run(12)),
  ],
])("a clock that is before the backup settles nothing, until %s", async (_, settle) => {
  await Promise.all([run(11), run(12, -DAY_MS)]);
  await expectToHoldCalls(11);
  expect(states.get(11)).toMatch(/clocks of two instances disagree/);
  await settle();
  await reach(11, /^ready$/);
  await expectRightTime(11);
});

test.each([
  ["ahead", DAY_MS, 2],
  ["behind", -DAY_MS, 10],
])("a cluster of two instances, one of them a day %s, counts the shorter time and warns", async (_, aheadMs, hours) => {
  const members = LIST.slice(0, 2);
  await Promise.all([run(11, aheadMs, { members }), run(12, 0, { members })]);
  await expectVoters(11, 12);
  expect(await hoursLeft(12)).toBeCloseTo(hours, 1);
  expect(hasWarned("keys may expire late")).toBe(true);
});

test("a lone instance trusts its own clock", async () => {
  await run(11, HOUR_MS, { members: [] });
  await expectRightTime(11, 1);
});

test("with an unreliable clock the time does not count, and no other instance is needed", async () => {
  await run(11, DAY_MS, { config: { isClockUnreliable: true } });
  expect(await get(11, "token")).toBeDefined();
  expect(await hoursLeft(11)).toBeCloseTo(10, 1);
});

test("a recovered node that has kept its id does not trust its clock either", async () => {
  await cluster.restore(1, 1);
  await Promise.all([run(1, DAY_MS), run(12), run(13)]);
  await expectVoters(1, 12, 13);
  await expectRightTime(1);
});

test("a leader that is elected before the time is settled measures it in the same way", async () => {
  await Promise.all([run(11, -DAY_MS), run(12)]);
  await reach(11, /disagree/);
  const { controller } = cluster.node(11);
  await controller.addLearner(cluster.node(12).record, { waitForCatchUp: true });
  await controller.changeMembership([11, 12]);
  await stopAll();
  await Promise.all([run(11, -DAY_MS), run(12), run(13)]);
  await expectVoters(11, 12, 13);
  await expectRightTime(12);
});

test.each([
  ["ahead", DAY_MS],
  ["behind", -DAY_MS],
])("a clock that is a day %s does no harm later either", async (_, aheadMs) => {
  const runThree = (first) => Promise.all([run(first, aheadMs), run(first + 1), run(first + 2)]);
  await runThree(11);
  await put(11, "first write", HOUR_MS);
  await stopAll();
  // Node 21 restores the state of the moment in which node 11 was the only voter.
  await cluster.restore(11, 21);
  await cluster.pass(HOUR_MS / 2);
  await runThree(11);
  await expectVoters(11, 12, 13);
  await expectRightTime(12, 1.5);
  await stopAll();
  await cluster.pass(HOUR_MS / 2);
  await runThree(21);
  await expectVoters(21, 22, 23);
  await expectRightTime(22, 1);
});
