import { unreachableAfter } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { MemoryDashboard, nodeRecord } from "../../test/memory-dashboard.ts";
import { withAnswer, withFailure } from "../state/cluster-view.ts";

test("a healthy cluster has a line for each node, and its last elections", async () => {
  const memory = await MemoryDashboard.start();
  expect(memory.text).toMatch(/^1 +db-1 +leader +1 .* 127\.0\.0\.1:7001$/m);
  expect(memory.text).toMatch(/^3 +db-3 +follower/m);
  expect(memory.text).toContain("all members are healthy");
  expect(memory.text).toContain("term 1  node 1 (db-1)");
});

test("a node that is gone is shown with its age, why it does not answer, and what to do", async () => {
  const memory = await MemoryDashboard.start();
  const cause = Object.assign(new Error("connect ECONNREFUSED"), { code: "ECONNREFUSED" });
  const failure = unreachableAfter(new AspenError("unavailable", "no answer", { cause }));
  memory.dashboard.dispatch({ kind: "clusterChanged", update: (view) => withFailure(view, 3, failure) });
  for (let second = 0; second < 10; second += 1) {
    await memory.clock.advance(700);
    await memory.poll([1, 2]);
  }
  expect(memory.text).toMatch(/^3 +db-3 +gone \d+s/m);
  expect(memory.text).toContain("node 3 (db-3) is not running: its machine refuses the connection");
  expect(memory.text).toContain("aspen doctor");
  expect(memory.lines[0]).toContain("1 fault");
});

test("at 80 columns, long ids leave room for the verdict, hosts and addresses, also while writes are allowed", async () => {
  const nodeIds = [1, 2, 3].map((last) => 8_123_456_789_012_340 + last);
  const memory = await MemoryDashboard.start({ nodeIds });
  await memory.press("w");
  expect(memory.lines[0]).toMatch(/ healthy +leader 8123456789012341 \(db-1\).* WRITES ALLOWED \(w\)$/);
  expect(memory.text).toMatch(/^8123456789012342 db-2 +follower .* 127\.0\.0\.1:7002$/m);
  for (const key of ["t", "p", "d", "s"]) {
    await memory.press("home", "down", key);
    expect(memory.text).toContain("Node 8123456789012342 (db-2) at 127.0.0.1:7002");
    await memory.press("esc");
  }
  await memory.press("r", ...Array.from("4=peer-4@/ip4/127.0.0.1/tcp/7004"));
  // The typing has taken longer than an answer stays fresh, so the review needs the next answers.
  await memory.press("enter");
  expect(memory.text).toContain("not all voters have answered yet");
  await memory.poll(nodeIds);
  await memory.press("enter");
  expect(memory.text.replaceAll(/\s+/g, " ")).toMatch(
    /Node 4 at \S+:7004 .* node 8123456789012342 \(db-2\) at \S+:7002/,
  );
});

test("a node that waits for a peer says for which, and is not advised to create a cluster", async () => {
  const memory = new MemoryDashboard();
  const connection = { kind: "noCluster", waitingFor: "10.0.0.3:7600 does not answer" } as const;
  memory.dashboard.dispatch({ kind: "clusterChanged", update: (view) => ({ ...view, connection }) });
  await memory.settle();
  expect(memory.text).toContain("10.0.0.3:7600");
  expect(memory.text).not.toMatch(/press i|create one/);
});

test("what may cost the quorum needs the ID of the node", async () => {
  const memory = await MemoryDashboard.start();
  await memory.press("w", "down", "x");
  expect(memory.text).toContain("Afterwards nodes 1 (db-1), 3 (db-3) vote");
  await memory.press("y", "enter");
  expect(memory.text).toContain("that is not 2");
  expect((await memory.controller.currentState()).membership.voters).toEqual([1, 2, 3]);
  await memory.press("backspace", "2", "enter");
  expect((await memory.controller.currentState()).membership.voters).toEqual([1, 3]);
  expect(memory.text).toContain("node 2 (db-2) is no longer a member");
});

test("leadership is transferred to the selected node after a question", async () => {
  const memory = await MemoryDashboard.start();
  await memory.press("w", "down", "t");
  expect(memory.text).toContain("Node 2 (db-2) at 127.0.0.1:7002 becomes the leader");
  await memory.press("n");
  expect((await memory.controller.getLeader())?.nodeId).toBe(1);
  await memory.press("t", "y");
  expect((await memory.controller.getLeader())?.nodeId).toBe(2);
});

test("a node is added by its description, and wrong input is explained next to the field", async () => {
  const memory = await MemoryDashboard.start();
  await memory.press("w", "a", ...Array.from("4=peer-4"), "enter");
  expect(memory.text).toContain("is not a member; use ID=PEERID@ADDRESS");
  await memory.press(...Array.from("@/ip4/127.0.0.1/tcp/7004"), "enter", "y");
  expect((await memory.controller.currentState()).membership.learners).toEqual([4]);
});

test("a ticket is shown as text, and as a QR code if there is room", async () => {
  const memory = await MemoryDashboard.start();
  await memory.press("w", "T", "enter", "enter", "enter", "y");
  expect(memory.text).toContain("an issued ticket");
  expect(memory.text).toMatch(/[▀▄█]/);
});

test("what must be typed follows the current voters, not those that the screen still shows", async () => {
  const memory = await MemoryDashboard.start();
  await memory.controller.addLearner(nodeRecord(4));
  await memory.poll([1, 2, 3, 4]);
  await memory.controller.promoteLearner(4);
  expect(memory.dashboard.model.cluster.nodes[3]?.member).toMatchObject({ nodeId: 4, kind: "learner" });
  await memory.press("w", "end", "x");
  expect(memory.text).toContain("Type 4 and press Enter");
  await memory.press("esc");
  await memory.controller.removeNode(4);
  await memory.press("x");
  expect(memory.text).toContain("node 4 is no longer a member");
});

test("nodes without a cluster become one", async () => {
  const memory = new MemoryDashboard();
  memory.dashboard.start();
  memory.dashboard.dispatch({
    kind: "clusterChanged",
    update: (view) => ({ ...view, connection: { kind: "noCluster" } }),
  });
  await memory.settle();
  expect(memory.text).toContain("do not belong to a cluster yet");
  await memory.press("w", "i", ...Array.from("1=peer-1@/ip4/127.0.0.1/tcp/7001"), "enter");
  expect(memory.text).toContain("Node 1 at 127.0.0.1:7001 becomes a new cluster");
  await memory.press("y");
  expect((await memory.controller.currentState()).membership.voters).toEqual([1]);
});

test("the age of the last backup is the leader's, and is not shown without a destination", async () => {
  const memory = await MemoryDashboard.start();
  expect(memory.text).not.toContain("Backup");
  for (const [nodeId, role, ageMs] of [
    [1, "follower", 9e9],
    [2, "leader", 12_000],
  ] as const) {
    const metrics = { ...(await memory.controller.getMetrics()), nodeId, role };
    const changes = { unstoredMs: ageMs / 4, hasBase: true };
    const details = { disputedWith: [], backups: { everyMs: 60_000, ageMs, changes, failingTasks: [] } };
    const given = { answer: { kind: "answered", metrics, details } };
    memory.dashboard.dispatch({
      kind: "clusterChanged",
      update: (view, nowMs) => withAnswer(view, nodeId, given, nowMs),
    });
  }
  await memory.poll([3]);
  expect(memory.text).toContain("Backup  the last good backup is 12 s old");
  expect(memory.text).toContain("Changes the changes of the last 3.0 s are not stored yet");
  expect(memory.text).toContain("all members are healthy");
});
