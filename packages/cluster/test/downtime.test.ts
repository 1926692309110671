import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const HOUR_MS = 3_600_000;
const YEAR_MS = 8_760 * HOUR_MS;
const value = new Uint8Array();

let cluster: MemoryCluster;
/** Nodes read `wallAheadMs` whenever they look at their clock. */
let machines;

beforeEach(() => {
  cluster = new MemoryCluster();
  machines = [0, 1, 2, 3, 4, 5].map(() => ({ wallAheadMs: 0, keepsDisks: true }));
});

afterEach(() => cluster.close());

async function form(nodeIds) {
  for (const nodeId of nodeIds) await cluster.startNode(nodeId, machines[nodeId]);
  await cluster.node(1).controller.init(cluster.records(nodeIds));
}

async function switchOff(offMs, meanwhile = () => {}, started = [...cluster.nodes.keys()]) {
  await Promise.all([...cluster.nodes.values()].map((node) => node.stop()));
  meanwhile();
  await cluster.pass(offMs);
  for (const nodeId of started) await cluster.startNode(nodeId, machines[nodeId]);
}

const store = (nodeId = 1) => cluster.node(nodeId).store;
const put = (key, ttlMs) => store().write({ kind: "set", key, value, ttlMs });

async function hoursLeft(key, nodeId = 1) {
  const { entry, logTimeMs, lagMs } = await store(nodeId).get({ key });
  return entry && (entry.expiry.deadlineMs - logTimeMs - lagMs) / HOUR_MS;
}

test.each([[[1]], [[1, 2, 3]]])(
  "KTI3: on the nodes %j, the first calls after a night find no expired key",
  async (nodeIds) => {
    await form(nodeIds);
    await Promise.all(Array.from({ length: 3_500 }, (_, number) => put(`short/${number}`, HOUR_MS)));
    await put("long", 10 * HOUR_MS);
    await switchOff(8 * HOUR_MS);
    const range = { kind: "prefix", prefix: "short/" };
    const [deletion, ...scans] = await Promise.all([
      store().write({ kind: "delete", key: "short/3499" }),
      ...nodeIds.map((nodeId) => store(nodeId).scan({ range, limit: 0 })),
    ]);
    expect(deletion.deletedCount).toBe(0);
    expect(scans.map(({ count }) => count)).toEqual(nodeIds.map(() => 0));
    expect(await hoursLeft("long")).toBeCloseTo(2);
    expect(cluster.lines.filter(({ fields }) => fields.gapMs >= 8 * HOUR_MS)).toHaveLength(1);
  },
);

test.each([1, 2, 3].flatMap((nodeId) => [YEAR_MS, -YEAR_MS].map((byMs) => [nodeId, byMs])))(
  "KTI2: the clock of node %i, set by %i ms during the night, changes nothing",
  async (nodeId, byMs) => {
    await form([1, 2, 3]);
    await put("key", 10 * HOUR_MS);
    await switchOff(8 * HOUR_MS, () => (machines[nodeId].wallAheadMs = byMs));
    expect(await hoursLeft("key")).toBeCloseTo(2);
  },
);

test("KTI2: of two nodes that disagree, the shorter time counts, with a warning", async () => {
  await form([1, 2, 3]);
  await put("key", 10 * HOUR_MS);
  await switchOff(HOUR_MS, () => (machines[1].wallAheadMs = YEAR_MS), [1, 2]);
  expect(await hoursLeft("key")).toBeCloseTo(9);
  expect(cluster.lines.some(({ level, message }) => level === "warn" && message.includes("expire late"))).toBe(true);
});

test.each([[[1, 2]], [[1, 2, 3]]])(
  "KTI1: clocks that are set apart while the nodes %j run end nothing",
  async (nodeIds) => {
    await form(nodeIds);
    await put("key", 10 * HOUR_MS);
    for (const nodeId of nodeIds) machines[nodeId].wallAheadMs = nodeId * YEAR_MS;
    await cluster.pass(2_000);
    await switchOff(HOUR_MS);
    expect(await hoursLeft("key")).toBeCloseTo(9);
  },
);

test("a lone node that starts once with its clock behind does not take the correction for downtime", async () => {
  await form([1]);
  await put("key", 10 * HOUR_MS);
  await switchOff(HOUR_MS, () => (machines[1].wallAheadMs = -YEAR_MS));
  expect(await hoursLeft("key")).toBeCloseTo(10);
  await switchOff(HOUR_MS);
  expect(await hoursLeft("key")).toBeCloseTo(9);
  await switchOff(HOUR_MS, () => (machines[1].wallAheadMs = 0));
  expect(await hoursLeft("key")).toBeCloseTo(7);
});

/** Sets the clocks of all machines; those that are not named show the right time. */
function setClocks(hoursAhead) {
  for (const [nodeId, machine] of machines.entries()) machine.wallAheadMs = (hoursAhead[nodeId] ?? 0) * HOUR_MS;
}

async function pollClocks(hoursAhead) {
  setClocks(hoursAhead);
  await cluster.pass(2_500);
}

test.each([
  { nodeIds: [1, 2, 3], before: { 1: -2 }, after: { 2: 2 }, offHours: 0 },
  { nodeIds: [1, 2, 3], before: { 3: -2 }, after: { 1: 2 }, offHours: 8 },
  { nodeIds: [1, 2, 3], before: { 1: 2 }, after: { 2: 2 }, offHours: 8 },
  { nodeIds: [1, 2, 3], before: { 1: -8_760 }, after: { 2: 8_760 }, offHours: 8 },
  { nodeIds: [1, 2], before: { 1: -2 }, after: { 2: 2 }, offHours: 0 },
  { nodeIds: [1, 2, 3, 4, 5], before: { 1: -2, 2: -2 }, after: { 3: 2 }, offHours: 8 },
])("KTI5: the clocks $before are corrected, $after go wrong, and $offHours hours count", async (row) => {
  setClocks(row.before);
  await form(row.nodeIds);
  await put("key", 10 * HOUR_MS);
  await cluster.pass(2_500);
  await switchOff(row.offHours * HOUR_MS, () => setClocks(row.after));
  expect(await hoursLeft("key")).toBeCloseTo(10 - row.offHours);
});

test("KTI5: two clocks that were behind in turn, one of them on a voter that is away, end nothing early", async () => {
  await form([1, 2, 3]);
  await put("key", 10 * HOUR_MS);
  await pollClocks({ 3: -2 });
  await cluster.node(3).stop();
  await pollClocks({ 2: -2 });
  await switchOff(HOUR_MS, () => setClocks({}));
  expect(await hoursLeft("key")).toBeCloseTo(9);
});

test("KTI5: a voter that was away does not add later what an election has left out", async () => {
  await form([1, 2, 3]);
  await put("key", HOUR_MS);
  await switchOff(8 * HOUR_MS, () => setClocks({ 1: -8 }), [1, 2]);
  await cluster.eventually(async () =>
    (await cluster.connect()).store.write({ kind: "set", key: "later", value, ttlMs: HOUR_MS }),
  );
  await switchOff(0, () => setClocks({ 2: 8 }), [1, 2, 3]);
  expect(await hoursLeft("later")).toBeCloseTo(1);
});

test("KTI5: a voter that was corrected while away ends nothing early after an election that could not tell the date", async () => {
  await form([1, 2, 3]);
  await put("key", 10 * HOUR_MS);
  await pollClocks({ 3: -2 });
  await switchOff(0, () => setClocks({ 1: 100 }), [1, 2]);
  expect(await hoursLeft("key")).toBeCloseTo(10);
  await switchOff(0, () => setClocks({ 2: 2 }), [1, 2, 3]);
  expect(await hoursLeft("key")).toBeCloseTo(10);
});

test.each([2, -2, 8_760, -8_760])(
  "a night counts although a clock stays wrong by %i hours and the leader stops first",
  async (hours) => {
    setClocks({ 2: hours });
    await form([1, 2, 3]);
    await put("key", 10 * HOUR_MS);
    await cluster.pass(2_500);
    expect((await cluster.node(1).controller.currentState()).leader).toBe(1);
    await cluster.node(1).stop();
    await cluster.pass(5_000);
    await switchOff(8 * HOUR_MS);
    expect(await hoursLeft("key")).toBeCloseTo(2);
  },
);

test("a night counts on two voters, although the clock of one has always been a year behind", async () => {
  setClocks({ 2: -8_760 });
  await form([1, 2, 3]);
  await put("key", 10 * HOUR_MS);
  await switchOff(8 * HOUR_MS, () => {}, [1, 2]);
  expect(await hoursLeft("key")).toBeCloseTo(2);
});

test.each([
  ["while it runs", () => pollClocks({ 1: -2 })],
  [
    "at two starts",
    async () => {
      await switchOff(0, () => setClocks({ 1: -2 }));
      await hoursLeft("key");
      await switchOff(0, () => setClocks({ 1: -4 }));
      await hoursLeft("key");
    },
  ],
])("KTI5: a lone node whose clock goes back %s does not take the correction for downtime", async (_, setBack) => {
  await form([1]);
  await put("key", 10 * HOUR_MS);
  await setBack();
  await switchOff(HOUR_MS, () => setClocks({}));
  expect(await hoursLeft("key")).toBeCloseTo(9);
});

function suspend(hours) {
  for (const machine of machines) machine.wallAheadMs += hours * HOUR_MS;
}

test.each([[1], [1, 2, 3]].flatMap((nodeIds) => ["read", "write", "poll", "stop"].map((first) => [nodeIds, first])))(
  "KTI6: a suspend of the nodes %j counts once, if a %s comes first",
  async (nodeIds, first) => {
    await form(nodeIds);
    await Promise.all([put("short", HOUR_MS), put("long", 10 * HOUR_MS)]);
    suspend(8);
    if (first === "write") await put("later", HOUR_MS);
    if (first === "stop") await switchOff(0);
    if (first === "poll") await cluster.pass(1_500);
    const consistency = first === "poll" ? "stale" : "linearizable";
    expect((await store().get({ key: "short", consistency })).entry).toBeUndefined();
    if (first !== "write") await put("later", HOUR_MS);
    await cluster.pass(2_500);
    await switchOff(HOUR_MS / 2);
    expect([await hoursLeft("long"), await hoursLeft("later")]).toEqual([expect.closeTo(1.5), expect.closeTo(0.5)]);
  },
);

test.each([
  { nodeIds: [1, 2, 3], steps: [{ 1: 8 }] },
  { nodeIds: [1, 2, 3], steps: [{ 2: 8 }, { 1: 8 }] },
  { nodeIds: [1, 2, 3], steps: [{ 1: -8 }, { 2: 8 }] },
  { nodeIds: [1], steps: [{ 1: -8 }, {}] },
])("KTI6: the clocks $steps of the running nodes $nodeIds are no suspend", async ({ nodeIds, steps }) => {
  await form(nodeIds);
  await put("key", 10 * HOUR_MS);
  for (const step of steps) await pollClocks(step);
  expect(await hoursLeft("key")).toBeCloseTo(10);
});

test("KTI6: a member without a vote contradicts the clock of the only voter", async () => {
  await form([1]);
  await cluster.startNode(2, machines[2]);
  await cluster.node(1).controller.addLearner(cluster.records([2])[0]);
  await put("key", 10 * HOUR_MS);
  for (const step of [{}, { 1: 8 }]) await pollClocks(step);
  expect(await hoursLeft("key")).toBeCloseTo(10);
});

test("KTI6: after a suspend, a holder that renews at its usual time keeps its lease, and a dead one does not", async () => {
  await form([1]);
  for (const leaseId of [1, 2]) await store().write({ kind: "leaseGrant", leaseId, ttlMs: HOUR_MS });
  suspend(8);
  await cluster.pass(15_000);
  await store().keepLeaseAlive(1);
  await cluster.pass(50_000);
  expect((await store().listLeases()).leases).toMatchObject([{ leaseId: 1 }]);
});

/** Leaves the logs of the nodes 1 and 2 compacted through a term whose leader has stopped before its first command. */
async function compactThroughEmptyTerm() {
  // The leader waits for the third voter, because the two clocks disagree. A compaction may leave the newest entry.
  for (let terms = 0; terms < 3; terms += 1) {
    await switchOff(0, () => setClocks({ 1: 100 }), [1, 2]);
    await cluster.pass(2_500);
  }
  await switchOff(8 * HOUR_MS, () => setClocks({}), [1, 2]);
}

const COMPACTING = { compactionEntries: 1, retainedEntriesMin: 0 };

test("KTI4: a night counts although the log was compacted through a term without a command", async () => {
  for (const machine of machines) machine.config = COMPACTING;
  await form([1, 2, 3]);
  await put("key", 10 * HOUR_MS);
  await compactThroughEmptyTerm();
  expect(await hoursLeft("key")).toBeCloseTo(2);
});

test("KTI4: what an unreliable clock has left out is not added later, although its commands were compacted", async () => {
  machines[1].config = COMPACTING;
  await form([1]);
  await put("key", 10 * HOUR_MS);
  await switchOff(20 * HOUR_MS, () => (machines[1].config = { ...COMPACTING, isClockUnreliable: true }));
  await put("later", HOUR_MS);
  await cluster.pass(1);
  await switchOff(0, () => (machines[1].config = COMPACTING));
  expect(await hoursLeft("later")).toBeCloseTo(1);
});

test("KTI4: with an unreliable clock time stands still, and what it has left out is not added later", async () => {
  await form([1]);
  await put("key", 10 * HOUR_MS);
  await switchOff(20 * HOUR_MS, () => (machines[1].config = { isClockUnreliable: true }));
  expect(await hoursLeft("key")).toBeCloseTo(10);
  await put("later", HOUR_MS);
  await switchOff(0, () => (machines[1].config = {}));
  expect(await hoursLeft("later")).toBeCloseTo(1);
});

test("idle time counts across a change of leader, and an idle cluster writes nothing", async () => {
  await form([1, 2, 3]);
  const step = { kind: "move", from: "a", limit: 0 };
  const tell = () => store(2).write({ kind: "transaction", compares: [], success: [step], failure: [] });
  const before = await tell();
  await cluster.pass(30_000);
  expect((await store().get({ key: "a" })).revision).toBe(before.revision);
  await cluster.node(1).stop();
  expect((await tell()).results[0].logTimeMs - before.results[0].logTimeMs).toBeGreaterThan(29_900);
});

test("KL1: a holder has its grace after two outages in a row, and the lease of a dead one ends", async () => {
  await form([1, 2, 3]);
  for (const leaseId of [1, 2]) await store().write({ kind: "leaseGrant", leaseId, ttlMs: 10_000 });
  await cluster.pass(6_000);
  for (let outages = 0; outages < 2; outages += 1) {
    await switchOff(HOUR_MS);
    await store().get({ key: "a" });
    await cluster.pass(1_000);
  }
  await store().keepLeaseAlive(1);
  await cluster.pass(5_000);
  expect((await store().listLeases()).leases).toMatchObject([{ leaseId: 1 }]);
});

test("a lone node that runs for a moment at a time gives the grace once", async () => {
  await form([1]);
  await store().write({ kind: "leaseGrant", ttlMs: 10_000 });
  await switchOff(HOUR_MS);
  expect((await store().listLeases()).leases).toHaveLength(1);
  await switchOff(0);
  expect((await store().listLeases()).leases).toEqual([]);
});

test("KL1: a key that is due just after a start gets no grace", async () => {
  await form([1]);
  await put("key", HOUR_MS);
  await switchOff(HOUR_MS - 2_000);
  expect(await hoursLeft("key")).toBeGreaterThan(0);
  await cluster.pass(2_100);
  expect(await hoursLeft("key")).toBeUndefined();
});

test.each([false, true])(
  "a write that arrives with the deciding vote does not move log time (unreliable clock: %s)",
  async (isClockUnreliable) => {
    // The monotonic clocks are far ahead of log time.
    await cluster.pass(5 * HOUR_MS);
    await cluster.formWith({ config: { isClockUnreliable } }, 1, 2, 3);
    await put("key", 10 * HOUR_MS);
    const { leader } = await cluster.node(1).controller.currentState();
    const next = (leader % 3) + 1;
    const client = await cluster.connectTo(next);
    const { leaseId } = await store().write({ kind: "leaseGrant", ttlMs: 10 * HOUR_MS });
    const transfer = cluster.node(leader).controller.transferLeadership(next);
    // The cluster processes one event in each turn.
    const writes = [];
    while (writes.length < 200) {
      writes.push(client.store.keepLeaseAlive(leaseId).catch((error) => expect(error.code).toBe("not_leader")));
      await nextTurn();
    }
    await Promise.all([transfer, ...writes]);
    expect(await hoursLeft("key")).toBeCloseTo(10);
  },
);
