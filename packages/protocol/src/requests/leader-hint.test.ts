import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { leaderHintOf, notLeaderError } from "./leader-hint.ts";

test("the error names the leader when it is known", () => {
  expect(leaderHintOf(notLeaderError(3))).toBe(3);
  expect(leaderHintOf(notLeaderError(undefined))).toBeUndefined();
});

test("an invalid hint is ignored", () => {
  expect(leaderHintOf(new AspenError("not_leader", "", { details: { leader: 0 } }))).toBeUndefined();
  expect(leaderHintOf(new AspenError("not_leader", "", { details: { leader: "3" } }))).toBeUndefined();
  expect(leaderHintOf(new AspenError("conflict", "", { details: { leader: 3 } }))).toBeUndefined();
});
