import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { SELF, viewOf } from "../../../test/formation-views.ts";
import { membershipOf } from "../../../test/member-fakes.ts";
import { instanceStateOf } from "./instance-state.ts";

const MEMBER = { membership: membershipOf([1, 2, 3]) };
const LEADERLESS = { ...MEMBER, hasLeader: false };
const AGREED = { kind: "agreed" };
const LATER = { kind: "wait", reason: "later" };
const FAILED = { kind: "failed", error: new AspenError("unavailable", "down") };
const NO_MAJORITY = {
  kind: "failed",
  error: new AspenError("unavailable", "few", { details: { missingVoters: true } }),
};
const COMPLETE = { kind: "complete" };
const FETCHING = { kind: "fetching", reason: "values" };
const PLANNED = { kind: "wait", reason: "planned" };
const state = (kind, reason) => ({ kind, reason: expect.stringMatching(reason) });

test.each([
  [COMPLETE, AGREED, { kind: "ready" }],
  [{ kind: "failing" }, AGREED, { kind: "ready" }],
  [COMPLETE, LATER, state("confirming", /^later$/)],
  [COMPLETE, FAILED, state("connecting", /: down$/)],
  [FETCHING, AGREED, state("fetching", /^values$/)],
  [FETCHING, LATER, state("fetching", /^values$/)],
  [FETCHING, FAILED, state("connecting", /: down$/)],
])("an instance is ready only with its content and the leader's consent: %j, %j", (content, response, expected) => {
  expect(instanceStateOf(viewOf([SELF], MEMBER), { kind: "ready" }, content, response)).toEqual(expected);
});

test.each([
  [{ kind: "reject", error: FAILED.error }, {}, AGREED, { kind: "refused", error: FAILED.error }],
  [{ kind: "bootstrap" }, {}, FAILED, state("bootstrapping", /yet: down$/)],
  [{ kind: "bootstrap" }, {}, LATER, state("bootstrapping", /yet$/)],
  [{ kind: "join" }, {}, AGREED, state("joining", /hear from the leader$/)],
  [{ kind: "join" }, {}, FAILED, state("joining", /: down$/)],
  [PLANNED, {}, AGREED, state("searching", /^planned$/)],
  [PLANNED, MEMBER, AGREED, state("connecting", /^planned$/)],
  [PLANNED, LEADERLESS, LATER, state("connecting", /hear from the leader$/)],
  [PLANNED, { ...LEADERLESS, reports: [] }, AGREED, state("connecting", /^planned$/)],
  [PLANNED, LEADERLESS, FAILED, state("connecting", /^planned$/)],
  [PLANNED, LEADERLESS, NO_MAJORITY, state("connecting", /^another member says: few$/)],
  [PLANNED, { ...LEADERLESS, connectedPeers: [] }, NO_MAJORITY, state("connecting", /^planned$/)],
])(
  "an instance with the plan %j is not ready, and gives the best reason (row %#)",
  (plan, fields, response, expected) => {
    expect(instanceStateOf(viewOf([SELF], fields), plan, COMPLETE, response)).toEqual(expected);
  },
);

const refused = (message) => ({
  kind: "refused",
  error: { code: "forbidden", message: expect.stringMatching(message) },
});

test.each([
  [true, { isStarting: true }, refused(/was removed/)],
  [false, { connectedPeers: [] }, refused(/at there does not know this node/)],
  [false, { connectedPeers: [], isStarting: true }, state("connecting", /does not know/)],
  [false, {}, state("connecting", /does not know/)],
])("only a denial by its own cluster (%s) proves that a node was removed: %j", (isOwnCluster, fields, expected) => {
  const denial = { kind: "denied", isOwnCluster, by: "there" };
  expect(instanceStateOf(viewOf([SELF], { ...MEMBER, ...fields }), { kind: "ready" }, COMPLETE, denial)).toMatchObject(
    expected,
  );
});
