import { expect, test } from "vitest";
import { judge, type Ballot } from "./verdict.ts";

/** One letter for each node from 1 on: a checksum, `!` for a damaged state, `-` for no response. */
function verdictOf(self: number, letters: string, voters = [1, 2, 3], outgoingVoters: number[] = []) {
  const ballots = new Map<number, Ballot>();
  for (const [position, letter] of letters.split("").entries()) {
    if (letter === "!") ballots.set(position + 1, { kind: "damaged" });
    else if (letter !== "-") ballots.set(position + 1, { kind: "computed", checksum: letter });
  }
  return judge(self, ballots, { voters, outgoingVoters });
}

test("KCS1: only a majority of all voters shows that a state is wrong", () => {
  expect(verdictOf(1, "baa")).toEqual({ kind: "differs", sources: [2, 3] });
  expect(verdictOf(2, "baa")).toEqual({ kind: "matches" });
  expect(verdictOf(1, "aa-")).toEqual({ kind: "matches" });
  expect(verdictOf(1, "a--")).toEqual({ kind: "unknown" });
  expect(verdictOf(1, "-aa")).toEqual({ kind: "unknown" });
  expect(verdictOf(1, "ab-")).toEqual({ kind: "disputed", others: [2] });
  expect(verdictOf(1, "abc")).toEqual({ kind: "disputed", others: [2, 3] });
  expect(verdictOf(1, "ab", [1, 2])).toEqual({ kind: "disputed", others: [2] });
  expect(verdictOf(1, "abb--", [1, 2, 3, 4, 5])).toEqual({ kind: "disputed", others: [2, 3] });
});

test("KCS1: learners are judged and do not count, and a joint membership needs both majorities", () => {
  expect(verdictOf(4, "aa-b")).toEqual({ kind: "differs", sources: [1, 2] });
  expect(verdictOf(1, "ab-bb")).toEqual({ kind: "disputed", others: [2] });
  expect(verdictOf(1, "abb--", [1, 2, 3], [1, 4, 5]).kind).toBe("disputed");
  expect(verdictOf(1, "abbbb", [1, 2, 3], [1, 4, 5]).kind).toBe("differs");
});

test("KCS2: a damaged state is replaced only from voters that no other voter can contradict", () => {
  expect(verdictOf(1, "!aa")).toEqual({ kind: "repairable", sources: [2, 3] });
  expect(verdictOf(1, "!!a")).toEqual({ kind: "repairable", sources: [3] });
  expect(verdictOf(1, "!a", [1, 2])).toEqual({ kind: "repairable", sources: [2] });
  expect(verdictOf(1, "!baaa", [1, 2, 3, 4, 5])).toEqual({ kind: "repairable", sources: [3, 4, 5] });
  for (const letters of ["!ab", "!a-", "!!!"]) expect(verdictOf(1, letters)).toEqual({ kind: "unknown" });
});
