import { expect, test } from "vitest";
import { limits } from "../../limits.ts";
import { planChange, verdictOn } from "./voter-plan.ts";

function member(nodeId, fields = {}) {
  const usual = {
    isVoter: true,
    isInstance: true,
    presence: "present",
    isFollowing: true,
    silenceMs: 0,
    isReleased: false,
  };
  return { nodeId, ...usual, announced: { phase: "complete" }, ...fields };
}

const LEAVING = { announced: { phase: "leaving" } };

test.each([
  ["present", "wait"],
  ["silent", "wait"],
  ["away", "agreed"],
])("a voter that closes waits for a spare instance unless it is away: %s", (presence, kind) => {
  const members = [member(1, LEAVING), member(2), member(3), member(4, { isVoter: false, presence })];
  expect(verdictOn(members[0], members, 0).kind).toBe(kind);
});

test.each([
  ["runs", {}, "agreed"],
  ["closes, and waits", LEAVING, "agreed"],
  ["was let go", { ...LEAVING, isReleased: true }, "wait"],
  ["is silent", { presence: "silent" }, "wait"],
  ["has not answered since the question", { silenceMs: 101 }, "wait"],
  ["installs a snapshot", { isFollowing: false }, "wait"],
])("MF8: one of three voters closes while another %s", (_name, fields, kind) => {
  const members = [member(1, LEAVING), member(2, fields), member(3)];
  expect(verdictOn(members[0], members, 100).kind).toBe(kind);
});

test.each([
  ["one of five", 1, ["fetching"], undefined],
  ["three of five", 3, ["fetching", "fetching"], { promoted: [6], demoted: [1], isUrgent: true }],
  ["three of five", 3, ["fetching", "complete", "complete"], { promoted: [7, 8], demoted: [1, 2], isUrgent: true }],
  ["four of five", 4, ["fetching", "fetching", "complete"], { promoted: [8, 6], demoted: [1, 2], isUrgent: true }],
])(
  "MF9: an instance that still fetches content gets a vote only if the majority needs it (%s voters close; row %#)",
  (_name, leavingCount, phases, change) => {
    const voters = [1, 2, 3, 4, 5].map((nodeId) => member(nodeId, nodeId <= leavingCount ? LEAVING : {}));
    const spares = phases.map((phase, position) =>
      member(6 + position, { isVoter: false, announced: { phase, unlisted: [] } }),
    );
    expect(planChange([...voters, ...spares])).toEqual(change);
  },
);

const announcing = (fields) => ({ announced: { phase: "complete", unlisted: [], isNew: false, ...fields } });
const spare = (fields) => ({ isVoter: false, ...announcing(), ...fields });
const wanting = (voters) => announcing({ voters });
const VOTER = announcing();
const SILENT = { presence: "silent", silenceMs: 2_000 };
const AWAY = { presence: "away", silenceMs: limits.voterAwayMs, announced: undefined };
const GONE = { ...AWAY, silenceMs: limits.copyGoneMs };
const SPARE = spare();
const FETCHING = spare(announcing({ phase: "fetching" }));
/** Members get the ids from 1 on. */
const membersOf = (all) => all.map((fields, position) => member(position + 1, fields));
const swap = (promoted, demoted) => ({ promoted, demoted });
const urgent = (promoted, demoted) => ({ promoted, demoted, isUrgent: true });

test.each([
  ["all voters run", [VOTER, VOTER, VOTER, SPARE], undefined],
  ["a voter is silent", [VOTER, VOTER, SILENT, SPARE], undefined],
  ["a voter is away", [VOTER, AWAY, VOTER, SPARE, SPARE], swap([4], [2])],
  ["a voter closes", [VOTER, LEAVING, VOTER, SPARE], swap([4], [2])],
  ["a voter is gone, without a spare", [VOTER, VOTER, GONE], undefined],
  ["the spare still fetches", [VOTER, VOTER, AWAY, FETCHING], undefined],
  ["the spare is silent", [VOTER, VOTER, AWAY, spare(SILENT)], undefined],
  ["the spare needs a snapshot", [VOTER, VOTER, AWAY, spare({ isFollowing: false })], undefined],
  ["the spare closes too", [VOTER, VOTER, AWAY, spare(LEAVING)], undefined],
  ["the spare has not announced itself", [VOTER, VOTER, AWAY, spare({ announced: undefined })], undefined],
  ["the learner is no instance", [VOTER, VOTER, AWAY, spare({ isInstance: false })], undefined],
  ["two of five go, with two spares", [VOTER, VOTER, VOTER, LEAVING, AWAY, SPARE, SPARE], swap([6, 7], [5, 4])],
  ["two of five go, with one spare", [VOTER, VOTER, VOTER, LEAVING, AWAY, SPARE], swap([6], [5])],
  ["a voter closed, and is away", [VOTER, VOTER, { ...AWAY, ...LEAVING }, SPARE, SPARE], swap([4], [3])],
  ["a former voter is back", [VOTER, VOTER, VOTER, SPARE, spare({ substitute: 2 })], swap([5], [2])],
  ["its substitute no longer votes", [VOTER, VOTER, VOTER, SPARE, spare({ substitute: 4 })], undefined],
  [
    "a new instance has taken a silent voter's address",
    [VOTER, SILENT, SILENT, SPARE, spare(announcing({ isNew: true, unlisted: [3] }))],
    { ...swap([4], [3]), forgotten: 3 },
  ],
  [
    "a new instance does not list a running voter",
    [VOTER, VOTER, VOTER, spare(announcing({ isNew: true, unlisted: [3] }))],
    undefined,
  ],
  [
    "an old instance does not list a silent voter",
    [VOTER, VOTER, SILENT, spare(announcing({ unlisted: [3] }))],
    undefined,
  ],
])("MF3: a vote moves only to an instance that can use it: %s", (_name, members, change) => {
  expect(planChange(membersOf(members))).toEqual(change);
});

test.each([
  ["one voter, and two spares", [VOTER, SPARE, SPARE], { promoted: [2] }],
  ["one voter that wants no more", [wanting(1), spare(wanting(1))], undefined],
  ["one wish for five", [VOTER, wanting(5), VOTER, SPARE], { promoted: [4] }],
  ["five voters without a setting", [VOTER, VOTER, VOTER, VOTER, VOTER, SPARE], undefined],
  ["a lower setting at all but one", [wanting(1), wanting(1), VOTER], undefined],
  [
    "a lower setting, and a voter that has said nothing",
    [wanting(1), wanting(1), { ...SILENT, announced: undefined }],
    undefined,
  ],
  [
    "a lower setting, and a learner that has said nothing",
    [wanting(1), wanting(1), spare({ announced: undefined })],
    { demoted: [2] },
  ],
  ["a lower setting at all", [wanting(1), wanting(1), wanting(1), spare(wanting(1))], { demoted: [3] }],
  ["a lower setting, and a voter that is away", [wanting(1), AWAY, wanting(1)], { demoted: [2] }],
  [
    "a lower setting, and a silent voter",
    [announcing({ voters: 1, phase: "leaving" }), { ...wanting(1), ...SILENT }, wanting(1)],
    { demoted: [2] },
  ],
  [
    "a lower setting, and a voter that closes",
    [wanting(1), announcing({ voters: 1, phase: "leaving" }), wanting(1)],
    { demoted: [2] },
  ],
])("the number of voters follows the highest wish: %s", (_name, members, change) => {
  expect(planChange(membersOf(members))).toEqual(change);
});

test.each([
  ["two of three close", [VOTER, LEAVING, LEAVING, FETCHING, FETCHING], urgent([4], [2])],
  ["one closes, and one is away", [VOTER, LEAVING, AWAY, FETCHING], urgent([4], [3])],
  ["one of two closes", [VOTER, LEAVING, FETCHING], urgent([3], [2])],
  ["more spares are complete than needed", [VOTER, LEAVING, LEAVING, SPARE, SPARE, SPARE], urgent([4, 5], [2, 3])],
  ["all close, with one spare", [LEAVING, LEAVING, LEAVING, FETCHING], urgent([4], [1])],
  ["one closes, and one is only silent", [VOTER, LEAVING, SILENT, FETCHING], undefined],
  ["the one that closed is the one that is away", [VOTER, VOTER, { ...AWAY, ...LEAVING }, FETCHING], undefined],
  ["two are away, and none closes", [VOTER, AWAY, AWAY, FETCHING], undefined],
  ["the spare is silent", [VOTER, LEAVING, LEAVING, spare(SILENT)], undefined],
  ["the spare needs a snapshot", [VOTER, LEAVING, LEAVING, spare({ isFollowing: false })], undefined],
  ["the spare has no log", [VOTER, LEAVING, LEAVING, spare(announcing({ phase: "empty" }))], undefined],
  ["the spare has said nothing", [VOTER, LEAVING, LEAVING, spare({ announced: undefined })], undefined],
])("MF9: a vote moves before the content only to save the majority: %s", (_name, members, change) => {
  expect(planChange(membersOf(members))).toEqual(change);
});

test.each([
  ["an instance that is gone", spare(GONE), [], 4],
  ["an instance that is away", spare({ ...GONE, silenceMs: limits.copyGoneMs - 1 }), [], undefined],
  ["an instance within a long election timeout", spare({ ...GONE, presence: "silent" }), [], undefined],
  ["an operator's learner", spare({ ...GONE, isInstance: false }), [4], undefined],
  ["a plain node that has lost its vote", spare({ ...GONE, isInstance: false, substitute: 3 }), [], undefined],
  ["a plain node that is not listed either", spare({ ...GONE, isInstance: false, substitute: 3 }), [4], 4],
])("a member without a vote is removed only if it will not return: %s", (_name, fields, unlisted, forgotten) => {
  const members = membersOf([VOTER, announcing({ unlisted }), VOTER, fields]);
  expect(planChange(members)).toEqual(forgotten && { forgotten });
});

test.each([
  ["votes, and another voter is away", [VOTER, VOTER, AWAY], "agreed"],
  ["is spare, and all voters answer", [SPARE, VOTER, VOTER, { silenceMs: 100 }], "agreed"],
  ["is spare, and a voter has not answered since", [SPARE, VOTER, VOTER, { silenceMs: 101 }], "wait"],
  ["is spare, and another spare is away", [SPARE, VOTER, VOTER, VOTER, spare(AWAY)], "agreed"],
  ["is spare, and a vote is free", [SPARE, VOTER, VOTER], "wait"],
  ["is spare, and a voter closes", [SPARE, VOTER, VOTER, LEAVING], "wait"],
  ["is about to get its vote back", [spare({ substitute: 3 }), VOTER, VOTER, VOTER], "wait"],
  ["still fetches, and so is not ready anyway", [FETCHING, VOTER], "agreed"],
  ["closes without a vote", [spare(LEAVING), VOTER, AWAY, AWAY], "agreed"],
  ["closes as one of two voters", [LEAVING, VOTER], "wait"],
  ["closes as one of four voters, with one away", [LEAVING, VOTER, VOTER, AWAY], "wait"],
  ["closes as one of five voters, with one away", [LEAVING, VOTER, VOTER, { silenceMs: 100 }, AWAY], "agreed"],
  [
    "closes, and only an operator's learner would make a majority",
    [LEAVING, VOTER, AWAY, spare({ isInstance: false })],
    "wait",
  ],
  ["closes together with the spare", [LEAVING, VOTER, VOTER, spare(LEAVING)], "agreed"],
])("MF5, MF8: the response to an instance that %s", (_name, all, kind) => {
  const members = membersOf(all);
  expect(verdictOn(members[0], members, 100).kind).toBe(kind);
});
