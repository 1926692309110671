import { expect, test } from "vitest";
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
])("MF9: %s voters close (%i), and the instances without a vote are %j", (_name, leavingCount, phases, change) => {
  const voters = [1, 2, 3, 4, 5].map((nodeId) => member(nodeId, nodeId <= leavingCount ? LEAVING : {}));
  const spares = phases.map((phase, position) =>
    member(6 + position, { isVoter: false, announced: { phase, unlisted: [] } }),
  );
  expect(planChange([...voters, ...spares])).toEqual(change);
});
