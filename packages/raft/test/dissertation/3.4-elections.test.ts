import { expect, test } from "vitest";
import { majorityOf } from "../../src/core/membership/quorum.ts";
import { ManualCluster } from "../clusters/manual-cluster.ts";

test("3.4 a node starts as a follower, without a leader", () => {
  const cluster = ManualCluster.of(3);
  expect(cluster.view(1)).toMatchObject({ role: "follower", leader: undefined });
});

test("3.4 a follower that hears from its leader within the timeout stays one", () => {
  const cluster = ManualCluster.of(3);
  cluster.elect(1);
  cluster.run(500);
  expect(cluster.view(1)).toMatchObject({ role: "leader", hardState: { term: 1 } });
  expect(cluster.view(2)).toMatchObject({ role: "follower", leader: 1 });
});

test("3.4 a leader sends heartbeats as often as it is told to", () => {
  const cluster = ManualCluster.of(3);
  cluster.elect(1);
  cluster.tick(1, 9);
  expect(cluster.flying("heartbeatRequest")).toHaveLength(0);
  cluster.tick(1);
  expect(cluster.flying("heartbeatRequest", 1, 2)).toHaveLength(1);
  expect(cluster.flying("heartbeatRequest", 1, 3)).toHaveLength(1);
});

test("3.4 every campaign draws a new election timeout from its range", () => {
  const cluster = ManualCluster.of(3);
  const draws = [0, 10, 75];
  cluster.addNode(
    1,
    {},
    { below: (bound) => (bound > 1_000 ? 0 : (draws.shift() ?? 0)), bytes: () => new Uint8Array() },
  );
  cluster.preset(1, 0, undefined, [], cluster.view(2).membership.membership);
  cluster.start(1);
  const campaignTicks: number[] = [];
  for (let tick = 1; tick <= 320; tick += 1) {
    const effects = cluster.step(1, { kind: "tick", elapsedTicks: 1 });
    if (effects.some((effect) => effect.kind === "roleChanged")) campaignTicks.push(tick);
  }
  expect(campaignTicks).toEqual([75, 75 + 85, 75 + 85 + 150]);
});

test.each([1, 2, 3, 4, 5, 6, 7])("3.4 of %i voters a majority elects, and no fewer (R1)", (count) => {
  const cluster = ManualCluster.of(count);
  cluster.step(1, { kind: "campaign" });
  cluster.pass("preVoteRequest");
  cluster.pass("preVoteResponse");
  cluster.sync(1);
  for (let votes = 1; votes < majorityOf(count); votes += 1) {
    expect(cluster.view(1).role).toBe("candidate");
    cluster.pass("voteRequest", 1, votes + 1);
    cluster.sync(votes + 1);
    cluster.pass("voteResponse", votes + 1, 1);
  }
  expect(cluster.view(1).role).toBe("leader");
});

test("3.4 a candidate that a majority refuses gives up at once (R1)", () => {
  const cluster = ManualCluster.of(3);
  cluster.step(1, { kind: "campaign" });
  cluster.pass("preVoteRequest", 1, 2);
  cluster.pass("preVoteResponse", 2, 1);
  cluster.sync(1);
  cluster.receive(1, 2, { kind: "voteResponse", term: 1, isGranted: false });
  expect(cluster.view(1).role).toBe("candidate");
  cluster.receive(1, 3, { kind: "voteResponse", term: 1, isGranted: false });
  expect(cluster.view(1).role).toBe("follower");
});

test("3.4 a candidate's own vote counts when it is durable, not before (R1)", () => {
  const cluster = ManualCluster.of(1);
  cluster.step(1, { kind: "campaign" });
  expect(cluster.view(1).role).toBe("candidate");
  cluster.sync(1);
  expect(cluster.view(1).role).toBe("leader");
});

test("3.4 a candidate's own vote is not durable when an earlier write is (R1)", () => {
  const cluster = ManualCluster.of(1);
  cluster.receive(1, 2, { kind: "voteResponse", term: 3, isGranted: false });
  cluster.step(1, { kind: "campaign" });
  expect(cluster.node(1).disk.writesUnderWay).toBe(2);
  cluster.sync(1, 1);
  expect(cluster.view(1).role).toBe("candidate");
  cluster.sync(1);
  expect(cluster.view(1).role).toBe("leader");
});

test("3.4 a vote of an earlier term does not count in a later one (R1)", () => {
  const cluster = ManualCluster.of(3);
  cluster.step(1, { kind: "campaign" });
  for (const term of [1, 2]) {
    cluster.tick(1, term === 1 ? 0 : 75);
    cluster.pass("preVoteRequest", 1, 2);
    cluster.pass("preVoteResponse", 2, 1);
    cluster.sync(1);
    expect(cluster.view(1)).toMatchObject({ role: "candidate", hardState: { term } });
  }
  cluster.receive(1, 2, { kind: "voteResponse", term: 1, isGranted: true });
  expect(cluster.view(1).role).toBe("candidate");
  cluster.receive(1, 2, { kind: "voteResponse", term: 2, isGranted: true });
  expect(cluster.view(1).role).toBe("leader");
});

test("3.4 votes of nodes that are not voters do not count (R1, R7)", () => {
  const cluster = ManualCluster.of(5);
  cluster.step(1, { kind: "campaign" });
  cluster.pass("preVoteRequest");
  cluster.pass("preVoteResponse");
  cluster.sync(1);
  for (const from of [6, 7, 8]) cluster.receive(1, from, { kind: "voteResponse", term: 1, isGranted: true });
  expect(cluster.view(1).role).toBe("candidate");
});

test("3.4 a voter grants its vote to the first candidate of a term, and repeats the answer to that one only (R1)", () => {
  const cluster = ManualCluster.of(3);
  const request = { kind: "voteRequest", term: 1, last: { term: 0, index: 1 }, isTransfer: false } as const;
  const answers = [1, 3, 1].map((from) =>
    cluster.receive(2, from, request).findLast((effect) => effect.kind === "send"),
  );
  expect(answers.map((effect) => effect?.message)).toMatchObject([
    { isGranted: true },
    { isGranted: false },
    { isGranted: true },
  ]);
});

test("3.4 a leader of the same term ends a candidacy, one of an earlier term does not (R1)", () => {
  const cluster = ManualCluster.of(3);
  cluster.step(1, { kind: "campaign" });
  cluster.pass("preVoteRequest", 1, 2);
  cluster.pass("preVoteResponse", 2, 1);
  cluster.sync(1);
  cluster.receive(1, 3, { kind: "heartbeatRequest", term: 0, committed: 0, round: 1 });
  expect(cluster.view(1).role).toBe("candidate");
  cluster.receive(1, 3, { kind: "heartbeatRequest", term: 1, committed: 0, round: 1 });
  expect(cluster.view(1)).toMatchObject({ role: "follower", leader: 3 });
});
