import { compareKeys, type CommandResult } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { KEYS } from "./command-arbitraries.ts";
import { backendsAgree, plainSetsAreOrdinary, replayRestoresState } from "./random-logs.ts";
import { backendsMatchModel } from "./random-transactions.ts";

const SEED = 1;

/** What the random commands must reach, so that the comparison with the model covers it. */
const OUTCOMES = [
  "succeeded",
  "failed",
  "ok",
  "conflict",
  "set",
  "delete",
  "leaseGrant",
  "leaseExists",
  "leaseNotFound",
  "keys revoked",
  "nothing revoked",
  "some leases touched",
  "no leases touched",
];

function outcomeOf(result: CommandResult): string {
  if (result.kind === "refused") return result.reason;
  if (result.kind === "leasesTouched") return result.leaseIds.length > 0 ? "some leases touched" : "no leases touched";
  if (result.kind !== "written") return result.kind;
  if (result.result.kind === "compare") return result.result.outcome;
  if (result.result.kind === "transaction") return result.result.succeeded ? "succeeded" : "failed";
  if (result.result.kind === "leaseRevoke") return result.result.deletedCount > 0 ? "keys revoked" : "nothing revoked";
  return result.result.kind;
}

test("random transactions give the results and the state of the reference model, in memory and on SQLite", async () => {
  const outcomes = new Set((await backendsMatchModel(SEED, 15)).map(outcomeOf));
  expect(OUTCOMES.filter((outcome) => !outcomes.has(outcome))).toEqual([]);
});

test("SQLite and memory agree on random logs, for all divisions into batches", () => backendsAgree(SEED, 15));

test("a plain set has the results, the state and the history of one on the general path", () =>
  plainSetsAreOrdinary(SEED, 60));

test("after restarts and power cuts, applying the rest of a random log gives the same state", () =>
  replayRestoresState(SEED, 30));

test("the keys of these tests are all different, and their order by UTF-16 is another one", () => {
  expect(new Set(KEYS).size).toBe(KEYS.length);
  expect([...KEYS].sort(compareKeys)).not.toEqual([...KEYS].sort());
});
