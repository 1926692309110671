import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { membershipOf } from "../../../test/member-fakes.ts";
import { limits } from "../../limits.ts";
import { timing } from "../formation/timing.ts";
import { isVoteNeeded, planDeparture } from "./departure-plan.ts";

const LAST_MS = limits.departureMs - timing.censusMs;
const AGREED = { response: { kind: "agreed" }, sinceMs: 500 };
const WAIT = { response: { kind: "wait", reason: "not yet" }, sinceMs: 500 };
const FAILED = { response: { kind: "failed", error: new AspenError("timeout", "too late") }, sinceMs: 500 };
const PENDING = { kind: "pending", reason: "copying" };
const done = (asOfMs) => ({ kind: "done", asOfMs });

/** Node 1 closes. `others` has the standings of the nodes from 2 on. By default, nodes 1 to 3 vote. */
function viewOf(others, fields = {}) {
  const standings = new Map(others.split(" ").flatMap((standing, index) => (standing ? [[index + 2, standing]] : [])));
  const membership = membershipOf([1, 2, 3]);
  return {
    nodeId: 1,
    membership,
    standings,
    handOverMs: limits.departureMs,
    elapsedMs: 600,
    leader: WAIT,
    content: PENDING,
    ...fields,
  };
}

test.each([
  [undefined, done(600), { kind: "handingOverVote" }],
  [WAIT, done(600), { kind: "handingOverVote", reason: "not yet" }],
  [FAILED, done(600), { kind: "handingOverVote", reason: expect.stringContaining("too late") }],
  // A node that was removed has no vote to hand over.
  [{ response: { kind: "denied" }, sinceMs: 500 }, PENDING, { kind: "handingOverContent" }],
  [AGREED, PENDING, { kind: "handingOverContent", reason: "copying" }],
  [AGREED, done(499), { kind: "handingOverContent" }],
  [AGREED, done(500), { kind: "handedOver" }],
  [AGREED, done(600), { kind: "handedOver" }],
])(
  "MF6: a node needs the leader's consent, and a copy of its content from after it: %j, %j",
  (leader, content, state) => {
    expect(planDeparture(viewOf("staying staying", { leader, content }))).toMatchObject(state);
  },
);

test.each([
  ["staying staying", "handingOverVote"],
  ["staying closing", "handingOverVote"],
  ["staying left", "handingOverVote"],
  ["staying gone", "handingOverVote"],
  ["unheard unheard", "handingOverVote"],
  ["unheard closing", "handingOverVote"],
  ["unheard left", "handingOverVote"],
  ["unheard gone", "handingOverVote"],
  ["closing closing", "allStop"],
  ["closing left", "allStop"],
  ["closing gone", "allStop"],
  ["left left", "allStop"],
  ["left gone", "allStop"],
  ["gone gone", "failed"],
  // The fourth node has no vote.
  ["closing closing staying", "handingOverVote"],
  ["closing gone unheard", "handingOverVote"],
  ["closing closing closing", "allStop"],
  ["left left staying", "failed"],
  ["gone gone staying", "failed"],
  ["gone gone closing", "failed"],
])("MF6: one of three voters closes while the other members are %s: %s", (others, kind) => {
  expect(planDeparture(viewOf(others)).kind).toBe(kind);
});

test.each([
  ["the only voter", membershipOf([1]), "", "allStop"],
  ["the only voter, with a successor", membershipOf([1], [2]), "staying", "handingOverVote"],
  ["one of two voters", membershipOf([1, 2]), "gone", "failed"],
  ["one of five voters", membershipOf([1, 2, 3, 4, 5]), "closing gone gone gone", "failed"],
  ["one of five voters", membershipOf([1, 2, 3, 4, 5]), "closing left gone gone", "allStop"],
  ["one of five voters", membershipOf([1, 2, 3, 4, 5]), "staying left left gone", "failed"],
  ["one of five voters", membershipOf([1, 2, 3, 4, 5]), "staying closing gone gone", "handingOverVote"],
  ["a learner", membershipOf([2, 3, 4], [1]), "closing gone gone", "failed"],
  ["a learner", membershipOf([2, 3, 4], [1]), "closing left gone", "allStop"],
  ["a voter during a change", membershipOf([1, 2], [], [3, 4]), "staying gone gone", "failed"],
])("MF6: %s counts the majority by the votes (row %#)", (_name, membership, others, kind) => {
  expect(planDeparture(viewOf(others, { membership })).kind).toBe(kind);
});

test.each([
  ["staying staying staying", [1, 2, 3], timing.voteDeferralMs],
  ["unheard gone staying", [1, 2, 3], timing.voteDeferralMs],
  ["closing staying staying", [1, 2, 3], timing.majorityDeferralMs],
  ["left staying staying", [1, 2, 3], timing.majorityDeferralMs],
  ["staying staying", [1, 2, 3], 0],
  ["staying staying closing", [1, 2, 3], 0],
  ["staying staying unheard", [1, 2, 3], 0],
  ["staying staying staying", [2, 3], 0],
])(
  "a closing voter delays offering its vote only if a non-voter stays, and longer if most voters close (row %#)",
  (others, voters, deferralMs) => {
    const membership = membershipOf(voters);
    const kindAt = (elapsedMs) => planDeparture(viewOf(others, { membership, elapsedMs, leader: undefined })).kind;
    if (deferralMs > 0) expect(kindAt(deferralMs - 1)).toBe("deferring");
    expect(kindAt(deferralMs)).toBe("handingOverVote");
  },
);

test.each([
  [WAIT, "handingOverVote", "not yet (the option handOverMs allows 24 s)"],
  [AGREED, "handingOverContent", "copying (the option handOverMs allows 24 s)"],
])("MF6: a node gives up in time to find out what only its disk has: %j", (leader, kind, reason) => {
  const stateAt = (elapsedMs) => planDeparture(viewOf("staying staying", { leader, elapsedMs }));
  expect([stateAt(LAST_MS - 1).kind, stateAt(LAST_MS)]).toEqual([kind, { kind: "failed", reason }]);
});

test.each(["staying staying", "gone gone", "closing closing"])(
  "a complete hand-over counts even after the time limit, among %s",
  (others) => {
    const view = viewOf(others, { leader: AGREED, content: done(600), elapsedMs: limits.departureMs });
    expect(planDeparture(view)).toEqual({ kind: "handedOver" });
  },
);

test.each([
  [membershipOf([1, 2, 3]), "staying staying", false],
  [membershipOf([1, 2, 3]), "staying closing", true],
  [membershipOf([1, 2, 3]), "staying unheard", true],
  [membershipOf([1, 2, 3], [4]), "staying left staying", true],
  [membershipOf([2, 3], [1]), "gone gone", false],
  [membershipOf([2, 3], [], [1, 2]), "staying staying", true],
])("a vote is needed if the voters that stay are no majority (row %#)", (membership, others, isNeeded) => {
  expect(isVoteNeeded(viewOf(others, { membership }))).toBe(isNeeded);
});
