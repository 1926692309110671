import { expect, test } from "vitest";
import {
  addSpare,
  expectVoters,
  formThree,
  LIST,
  membershipAt,
  reach,
  start,
  states,
  useNewCluster,
  warnings,
} from "../../../test/instances.ts";

let cluster;
useNewCluster((created) => (cluster = created));

const FIVE = [...LIST, "d", "e"];

/** @returns how long the stop took */
async function close(nodeId) {
  const startMs = cluster.clock.nowMs();
  await cluster.node(nodeId).stop();
  return cluster.clock.nowMs() - startMs;
}

function cutOff(nodeId, others, how = "stall") {
  for (const other of others) cluster.network.partition(`peer-${nodeId}`, `peer-${other}`, { how, direction: "both" });
}

async function addValues(nodeId, count) {
  await using client = cluster.node(nodeId).createClient();
  for (let n = 0; n < count; n += 1) await client.blobs.add(Uint8Array.of(n), { tag: `tag-${n}` });
}

const blobCountOf = (nodeId) =>
  cluster
    .blobStoreOf(nodeId)
    .list()
    .filter(({ isComplete }) => isComplete).length;

test("MF6, MF8: of two voters that close together, one leaves, and the other serves until a successor votes", async () => {
  await formThree();
  await cluster.pass(3_000);
  const closing = Promise.all([close(2), close(3)]);
  await cluster.pass(10_000);
  await cluster.node(1).store.write({ kind: "set", key: "meanwhile", value: Uint8Array.of(1) });
  await Promise.all([start(4, "d", ["a", "d", "e"]), start(5, "e", ["a", "d", "e"])]);
  const [firstMs, secondMs] = (await closing).toSorted((left, right) => left - right);
  expect(firstMs).toBeLessThan(3_000);
  expect(secondMs).toBeGreaterThan(10_000);
  expect(secondMs).toBeLessThan(15_000);
  await expectVoters(1, 4, 5);
  expect(warnings).toEqual([]);
});

test("MF8: a voter that waits leaves when the other one has restarted on its disk", async () => {
  await formThree();
  await close(2);
  const closing = close(3);
  await cluster.pass(4_000);
  await start(2, "b", LIST, { keepsDisks: true });
  expect(await closing).toBeLessThan(7_000);
  await cluster.node(1).store.write({ kind: "set", key: "after", value: Uint8Array.of(1) });
  expect(warnings).toEqual([]);
});

test("MF6: of three instances that are stopped one by one, the second waits, and is told to keep its disk", async () => {
  await formThree();
  await addValues(1, 3);
  expect(await close(3)).toBeLessThan(3_000);
  expect(await close(2)).toSatisfy((tookMs) => tookMs >= 23_000 && tookMs <= 25_000);
  expect(await close(1)).toBeLessThan(3_000);
  expect(warnings).toEqual([
    {
      nodeId: 2,
      code: "ASPEN_HAND_OVER",
      message: expect.stringMatching(/Keep this disk.* It has a vote that [^;]*$/),
    },
  ]);
});

test("MF6: a voter that waits leaves at once when the last instance closes too", async () => {
  await formThree();
  await close(3);
  const closing = close(2);
  await cluster.pass(5_000);
  expect(await close(1)).toBeLessThan(2_500);
  expect(await closing).toBeLessThan(7_500);
  expect(warnings).toEqual([]);
});

test.each(["stall", "reset"])("MF6: a hand-over continues after an outage of 10 s: %s", async (how) => {
  await formThree();
  await addSpare(4);
  await addSpare(5);
  for (const nodeId of [1, 2]) {
    cutOff(
      nodeId,
      [1, 2, 3, 4, 5].filter((other) => other !== nodeId),
      how,
    );
  }
  const closing = Promise.all([close(1), close(2)]);
  await cluster.pass(10_000);
  cluster.network.healAll();
  await closing;
  await expectVoters(3, 4, 5);
  expect(warnings).toEqual([]);
});

test("MF6: an instance that stays cut off names what only its disk may have", async () => {
  await formThree();
  await addValues(3, 7);
  await cluster.node(3).documents.create("notes");
  const notes = cluster.node(3).documents.open("notes");
  await notes.put("first", "word");
  cutOff(3, [1, 2]);
  await notes.put("last", "word");
  expect(await close(3)).toBeGreaterThan(22_000);
  expect(warnings).toHaveLength(1);
  expect(warnings[0].message).toMatch(/Keep this disk.*large values .*tag-0.* and 2 more\); changes of documents/);
});

test("KMC2: a voter that leaves with its vote first hands over the values that only it stores", async () => {
  const config = { valueReplicas: 1 };
  await Promise.all(LIST.map((name, position) => start(position + 1, name, LIST, { config })));
  await expectVoters(1, 2, 3);
  await addValues(1, 20);
  await cluster.restartNode(1, { config, losesBlobs: true }).then((node) => node.formCluster());
  await close(3);
  await using client = cluster.node(1).createClient();
  const hashes = [1, 2].flatMap((nodeId) => cluster.blobStoreOf(nodeId).list());
  expect(new Set(hashes.filter(({ isComplete }) => isComplete).map(({ hash }) => hash)).size).toBe(20);
  expect(await client.get("ready")).toBeUndefined();
});

test("KZ2: next to five voters, a new instance is ready only with every large value", async () => {
  await Promise.all(FIVE.map((name, position) => start(position + 1, name, FIVE)));
  await expectVoters(1, 2, 3, 4, 5);
  await addValues(1, 20);
  await addSpare(6);
  expect(blobCountOf(6)).toBe(20);
});

test("no vote moves if the instances without one close within a moment", async () => {
  await formThree();
  await addSpare(4);
  await addSpare(5);
  const closing = [1, 2, 3].map(close);
  await cluster.pass(2_000);
  expect(Math.max(...(await Promise.all([...closing, close(4), close(5)])))).toBeLessThan(4_500);
  await Promise.all(LIST.map((name, position) => start(position + 1, name, LIST, { keepsDisks: true })));
  await expectVoters(1, 2, 3);
  expect(warnings).toEqual([]);
});

test("if votes have moved to the instances that stopped last, the next start names those", async () => {
  await formThree();
  await addSpare(4);
  await addSpare(5);
  await Promise.all([1, 2, 3].map(close));
  expect((await membershipAt(4)).voters).toEqual(expect.arrayContaining([4, 5]));
  await Promise.all([4, 5].map(close));
  await Promise.all(LIST.map((name, position) => start(position + 1, name, LIST, { keepsDisks: true })));
  await cluster.pass(5_000);
  for (const nodeId of [1, 2, 3]) expect(states.get(nodeId)).toMatch(/node 4 at .*node 5 at .*stopped later: start/);
  await start(4, "spare-4", LIST, { keepsDisks: true });
  for (const nodeId of [1, 2, 3, 4]) await reach(nodeId, /^ready$/);
});

test("an instance that has found no leader stops at once", async () => {
  await formThree();
  await Promise.all([1, 2, 3].map(close));
  await start(1, "a", LIST, { keepsDisks: true });
  await cluster.pass(1_000);
  expect(await close(1)).toBeLessThan(1_000);
  expect(warnings).toEqual([]);
});

test.each([3, 5])("MF9: of %i voters, a majority is replaced by instances that cannot fetch in time", async (count) => {
  const names = FIVE.slice(0, count);
  const all = names.map((_name, position) => position + 1);
  await Promise.all(all.map((nodeId) => start(nodeId, names[nodeId - 1], names)));
  await expectVoters(...all);
  await addValues(1, 30);
  const drained = all.slice((count - 1) / 2);
  const closing = Promise.all(drained.map(close));
  await cluster.pass(2_000);
  let availableBytes = 0;
  const observation = {
    driftBounds: { warnMs: 1_000, alertMs: 2_000 },
    diskAvailableBytes: async () => availableBytes,
  };
  for (const nodeId of drained) await start(nodeId + 10, `new-${nodeId}`, ["a"], { observation });
  await closing;
  await cluster.node(1).store.write({ kind: "set", key: "after", value: Uint8Array.of(1) });
  expect(warnings).toEqual([]);
  expect(drained.map((nodeId) => states.get(nodeId + 10))).not.toContain("ready");
  availableBytes = 2 ** 40;
  for (const nodeId of drained) await reach(nodeId + 10, /^ready$/);
  const stored = [1, ...drained.map((nodeId) => nodeId + 10)].flatMap((nodeId) => cluster.blobStoreOf(nodeId).list());
  expect(new Set(stored.filter(({ isComplete }) => isComplete).map(({ hash }) => hash)).size).toBe(30);
});

test.each([5_000, 90_000])(
  "MF6: a hand-over lasts for a handOverMs of %i, and its warning names it",
  async (handOverMs) => {
    await Promise.all(LIST.map((name, position) => start(position + 1, name, LIST, { config: { handOverMs } })));
    await expectVoters(1, 2, 3);
    await close(3);
    expect(await close(2)).toSatisfy((tookMs) => tookMs >= handOverMs - 1_000 && tookMs <= handOverMs + 1_000);
    expect(warnings).toMatchObject([{ message: expect.stringContaining(`handOverMs allows ${handOverMs / 1_000} s`) }]);
  },
);

test("a short handOverMs leaves the only voter the time to move its vote", async () => {
  const config = { voters: 1, handOverMs: 2_000 };
  await start(1, "a", ["a"], { config });
  await expectVoters(1);
  await start(2, "b", ["a"], { config });
  await reach(2, /^ready$/);
  expect(await close(1)).toBeLessThan(2_000);
  expect([(await membershipAt(2)).voters, warnings]).toEqual([[2], []]);
});
