import { expect, test } from "vitest";
import { choose, DOUBT_MS, NO_CHOICE, SILENCE_MS, type Sighting } from "./cluster-choice.ts";

const OWN = { clusterId: "derived", foundingId: "f1", peerIds: ["a", "b"], isServing: true };
const RESTORED = { ...OWN, clusterId: "random", foundingId: "f2", peerIds: ["c"] };
const ANEW = { ...OWN, foundingId: "f3", peerIds: ["d"] };
const EMPTY = { ...OWN, foundingId: undefined, peerIds: [], isServing: false };
const LEADERLESS = { ...OWN, isServing: false };
const earlier = (...peerIds: string[]) => ({ ...OWN, foundingId: undefined, peerIds });

/** Returns the verdicts on surveys that are `stepMs` apart. */
function verdicts(stepMs: number, surveys: Sighting[][], busy: string[] = []): string {
  let choice = NO_CHOICE;
  return surveys
    .map((sightings, position) => {
      const result = choose(choice, sightings, busy, position * stepMs);
      choice = result.choice;
      return result.verdict;
    })
    .join(" ");
}

test("a client that starts waits for exactly one cluster that serves", () => {
  expect(verdicts(1, [[], [EMPTY], [LEADERLESS], [OWN, ANEW], [OWN, earlier("a"), EMPTY]])).toBe(
    "waiting waiting waiting ambiguous serving",
  );
});

test("CFO1: the founding id, or else a common member, identifies the cluster through deploys", () => {
  const surveys = [[earlier("a")], [OWN], [earlier("b", "x")], [{ ...OWN, peerIds: ["y"] }], [earlier("z")]];
  expect(verdicts(1, surveys)).toBe("serving serving serving serving waiting");
});

test.each([RESTORED, ANEW, { ...OWN, clusterId: "recovered" }])("CFO3: it changes once to $clusterId", (next) => {
  expect(verdicts(SILENCE_MS / 2, [[OWN], [next], [next], [next]])).toBe("serving waiting waiting replaced");
  expect(verdicts(DOUBT_MS, [[OWN], [EMPTY], [next], [next], [OWN, next], [OWN], [OWN]])).toBe(
    "serving waiting waiting replaced serving onlyLeft onlyLeft",
  );
});

test("CFO2: it stays with a cluster that serves, and does not guess between two others", () => {
  expect(verdicts(DOUBT_MS, [[OWN], [ANEW], [ANEW, OWN], [ANEW], [], [ANEW], [ANEW, RESTORED]])).toBe(
    "serving waiting serving waiting waiting waiting ambiguous",
  );
});

test.each([
  ["has no leader", [OWN], [LEADERLESS, ANEW], []],
  ["is slow", [OWN], [ANEW], ["a"]],
  ["has served beside the other", [OWN, ANEW], [ANEW], []],
])("CFO2: it waits longer for a cluster that %s", (_, before, after, busy) => {
  expect(verdicts(DOUBT_MS / 2, [[OWN], before, after, after, after], busy)).toBe(
    "serving serving waiting waiting replaced",
  );
});
