import { withPrimitives } from "@aspenjs/client/internal";
import { ClusterSecret } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import {
  addSpare,
  APP,
  expectVoters,
  formThree,
  LIST,
  membershipAt,
  reach,
  runAlone,
  start,
  states,
  useNewCluster,
} from "../../../test/instances.ts";

let cluster;
useNewCluster((created) => (cluster = created));

test("MF1: nodes wait for the whole list, whether it names them or not, and say who is missing", async () => {
  await start(3, "a");
  await start(2, "b", ["a", "c"]);
  await cluster.pass(10_000);
  for (const nodeId of [2, 3]) expect(states.get(nodeId)).toMatch(/or a member: c cannot be reached \([^;]*\)$/);
  await start(4, "c");
  await expectVoters(2, 3, 4);
});

test("MF1: a node that the others do not list bootstraps nothing with them, and joins them later", async () => {
  await start(1, "d");
  // Nodes 2 to 4 agree among themselves only when they all reach "e".
  await Promise.all(LIST.map((name, position) => start(position + 2, name, [...LIST, "e"])));
  await reach(1, "another list");
  await start(5, "e");
  await reach(1, /^ready$/);
  expect(await membershipAt(1)).toMatchObject({ voters: [2, 3, 4, 5], learners: [1] });
});

test("MF3: a node that has lost its directory takes the place of its former self", async () => {
  await formThree();
  await cluster.node(1).stop();
  await start(4, "a");
  await expectVoters(2, 3, 4);
});

test("MF3: a cluster of five keeps five voters while two are away, and one of them is replaced", async () => {
  const five = [...LIST, "d", "e"];
  await Promise.all(five.map((name, position) => start(position + 1, name, five)));
  await expectVoters(1, 2, 3, 4, 5);
  await Promise.all([cluster.node(1).stop(), cluster.node(2).stop()]);
  await start(6, "b", five);
  await reach(6, /^ready$/);
  await cluster.pass(5_000);
  expect((await membershipAt(6)).voters).toHaveLength(5);
  expect((await membershipAt(6)).voters).toContain(6);
  await start(1, "a", five, { keepsDisks: true });
  await expectVoters(1, 3, 4, 5, 6);
});

test("MF1: a majority that has lost its directories bootstraps no second cluster", async () => {
  await formThree();
  for (const nodeId of [1, 2, 3]) await cluster.node(nodeId).stop();
  await Promise.all([start(4, "a"), start(5, "b")]);
  await cluster.pass(10_000);
  await start(3, "c", LIST, { keepsDisks: true });
  await cluster.pass(10_000);
  for (const nodeId of [3, 4, 5]) expect(states.get(nodeId)).toContain("aspen-node recover");
  expect([4, 5].map((nodeId) => cluster.node(nodeId).isInitialized)).toEqual([false, false]);
});

test("MF2: a node that ran alone grows to three with its data, also if the new nodes start first", async () => {
  await runAlone(3);
  await Promise.all([start(1, "a"), start(2, "b")]);
  await cluster.pass(5_000);
  await start(3, "c", LIST, { keepsDisks: true });
  await expectVoters(1, 2, 3);
  await cluster.node(3).stop();
  expect((await cluster.node(1).store.get({ key: "kept" })).entry?.value).toEqual(Uint8Array.of(3));
});

test("MF2: two nodes that ran alone are not ready by themselves, and reject each other", async () => {
  await runAlone(1);
  await runAlone(2);
  await start(1, "a", LIST, { keepsDisks: true });
  await reach(1, "has 1 of the 2 voters");
  await start(2, "b", LIST, { keepsDisks: true });
  for (const nodeId of [1, 2]) await reach(nodeId, /^conflict: .*different clusters/);
});

test("a node with another secret is rejected, and the others name it after it has gone", async () => {
  await Promise.all([
    start(1, "a"),
    start(2, "b"),
    start(3, "c", LIST, { secret: ClusterSecret.generate(cluster.random) }),
  ]);
  await reach(3, /^unauthorized: .*\(a, b\)/);
  await cluster.node(3).stop();
  await reach(1, /c cannot be reached .*had another secret/);
});

test("MF1: a name that leads only to this node asks for the number of initial members", async () => {
  await start(1, "a", [APP]);
  await reach(1, /^invalid_request: .*"voters: 3"/);
});

test("MF1: two nodes that a balancer shows to each other bootstrap no cluster", async () => {
  await start(1, "a", [APP], { discovery: { resolve: async () => ["b"] } });
  await start(2, "b", [APP], { discovery: { resolve: async () => ["a"] } });
  for (const nodeId of [1, 2]) await reach(nodeId, /^invalid_request: .*"voters: 3"/);
});

test("MF1: a name and a number make one cluster with that many voters", async () => {
  const config = { voters: 3 };
  for (const nodeId of [4, 5]) await start(nodeId, `copy-${nodeId}`, [APP], { config });
  await reach(4, "needs 3 instances, and peers leads to 2");
  await Promise.all([1, 2, 3].map((nodeId) => start(nodeId, `copy-${nodeId}`, [APP], { config })));
  for (const nodeId of [1, 2, 3, 4, 5]) await reach(nodeId, /^ready$/);
  expect(await membershipAt(5)).toMatchObject({ voters: [1, 2, 3], learners: [4, 5] });
});

test("MF4: a first start goes on after an initiator was replaced, but only when the first attempt is over", async () => {
  await start(1, "a");
  await start(2, "b", [...LIST, "d"]);
  await start(3, "c");
  await reach(1, "another list");
  await cluster.node(2).stop();
  await start(4, "b");
  await reach(1, "an earlier attempt");
  await expectVoters(1, 3, 4);
});

test("two instances that list each other get a warning, and three do not", async () => {
  await Promise.all([start(1, "a", ["b"]), start(2, "b", ["a"])]);
  await expectVoters(1, 2);
  await start(3, "c");
  await expectVoters(1, 2, 3);
  expect(cluster.node(1).formationWarning).toContain("survives no failure");
  expect(cluster.node(3).formationWarning).toBeUndefined();
});

test("MF3: a voter hands its vote over when it stops, and gets it back after a restart", async () => {
  await formThree();
  await addSpare(4);
  await cluster.node(1).stop();
  expect(await membershipAt(2)).toMatchObject({ voters: [2, 3, 4] });
  await start(1, "a", LIST, { keepsDisks: true });
  await reach(1, /^ready$/);
  expect(await membershipAt(1)).toMatchObject({ voters: [1, 2, 3], learners: [4] });
});

test("MF3: a voter keeps its vote if no instance can replace it", async () => {
  await formThree();
  await cluster.node(3).stop();
  await cluster.pass(60_000);
  expect(await membershipAt(1)).toMatchObject({ voters: [1, 2, 3] });
});

test("MF5: a new instance is not ready before it has the vote of a voter that has just gone silent", async () => {
  await formThree();
  for (const other of [1, 2, 4]) {
    cluster.network.partition("peer-3", `peer-${other}`, { how: "stall", direction: "both" });
  }
  await addSpare(4);
  expect((await membershipAt(4)).voters).toEqual([1, 2, 4]);
});

test("the setting raises the number of voters, and lowers it only when all instances have it", async () => {
  await formThree();
  for (const nodeId of [4, 5]) await addSpare(nodeId, { config: { voters: 5 } });
  for (const [position, name] of [...LIST, "d", "e"].entries()) {
    expect((await membershipAt(5)).voters).toHaveLength(5);
    await cluster.node(position + 1).stop();
    await start(position + 1, name, LIST, { keepsDisks: true, config: { voters: 3 } });
    await reach(position + 1, /^ready$/);
  }
  await cluster.pass(5_000);
  expect((await membershipAt(1)).voters).toHaveLength(3);
});

test("a single voter is replaced by an instance that starts first", async () => {
  await start(1, "a", [APP], { config: { voters: 1 } });
  await expectVoters(1);
  await start(2, "b", [APP], { config: { voters: 1 } });
  await reach(2, /^ready$/);
  await cluster.node(1).stop();
  await expectVoters(2);
});

test("an instance that was forgotten joins again, and one that an operator has removed does not", async () => {
  await formThree();
  await addSpare(4);
  await cluster.node(4).stop();
  await expectVoters(1, 2, 3);
  await addSpare(4, { keepsDisks: true });
  await cluster.node(4).stop();
  await (await cluster.connect()).cluster.removeNode(4);
  await cluster.pass(3_000);
  await start(4, "d", LIST, { keepsDisks: true });
  await reach(4, /^forbidden: this node was removed/);
});

test("a learner without a list joins through a follower, and is neither promoted nor forgotten", async () => {
  await formThree();
  await (await cluster.startNode(4)).join(cluster.node(3).addresses);
  await cluster.node(3).stop();
  await cluster.pass(10_000);
  expect(cluster.node(4).isDependable()).toBe(false);
  await cluster.node(4).stop();
  await cluster.pass(60_000);
  expect(await membershipAt(1)).toMatchObject({ voters: [1, 2, 3], learners: [4] });
});

test.each(["reset", "stall"] as const)(
  "without a majority, every kind of call says who is missing: %s",
  async (how) => {
    await formThree();
    await using client = withPrimitives(cluster.node(1).createClient());
    await client.put("key", "value");
    for (const other of [2, 3]) cluster.network.partition("peer-1", `peer-${other}`, { how, direction: "both" });
    const calls = [
      client.put("key", "other"),
      client.get("key"),
      client.counter("n").add(1),
      client.tryLock("lock"),
      client.queue("q").add({}),
      client.put("large", "x".repeat(1_100_000)),
      client.watch("key"),
    ];
    const messages = await Promise.all(calls.map((call) => call.then(() => "no error", String)));
    expect(messages.filter((message) => !message.includes("2 of 3 voters are missing"))).toEqual([]);
  },
);

test("a client outside follows the members while all are replaced", async () => {
  await formThree();
  const client = await cluster.connect();
  for (const old of [3, 2, 1]) {
    await cluster.pass(2_500);
    await client.put("key", `before ${old}`);
    await cluster.node(old).stop();
    await start(old + 3, LIST[old - 1]);
    await reach(old + 3, /^ready$/);
  }
  expect(await client.get("key")).toBe("before 1");
});

test("a recovery is not advised in the first seconds without a majority", async () => {
  await formThree();
  await cluster.pass(5_000);
  await using client = cluster.node(1).createClient();
  for (const other of [2, 3]) cluster.network.partition("peer-1", `peer-${other}`, { how: "reset", direction: "both" });
  const failure = () => client.put("key", "value", { deadlineMs: 3_000 }).then(() => "no error", String);
  expect(await failure()).toMatch(/2 of 3 voters are missing(?!.*recover)/);
  await cluster.pass(3_000);
  expect(await failure()).toMatch(/aspen-node recover", which loses/);
});
