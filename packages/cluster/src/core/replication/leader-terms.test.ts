import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { limits } from "../../limits.ts";
import { LeaderTerms, type LeaderDuty } from "./leader-terms.ts";

const SET = { kind: "set", key: "a", value: new Uint8Array(1) } as const;

function createNode(duty: LeaderDuty, logger = SILENT_LOGGER) {
  const clock = createVirtualClock();
  const consensus = new LoneConsensus(clock);
  const { state } = consensus;
  return { clock, consensus, terms: new LeaderTerms({ state, clock, logger, duties: [duty] }) };
}

test("KT1: a duty begins when everything that was committed before the election is applied", async () => {
  const appliedKeys: (string | undefined)[] = [];
  const { clock, consensus, terms } = createNode(() => void appliedKeys.push(consensus.machine.get("a")?.key));
  consensus.commit(SET);
  consensus.failure = new AspenError("unavailable", "no quorum");
  terms.setLeading(true);
  await clock.advance(10 * limits.leaderRetryMs);
  expect(appliedKeys).toEqual([]);
  consensus.failure = undefined;
  await clock.advance(10 * limits.leaderRetryMs);
  expect(appliedKeys).toEqual(["a"]);
});

test("a duty that fails is tried again until the term ends", async () => {
  let tries = 0;
  const { clock, terms } = createNode(async () => {
    tries += 1;
    throw new AspenError("unavailable", "no quorum");
  });
  terms.setLeading(true);
  await clock.advance(2 * limits.leaderRetryMs);
  expect(tries).toBe(3);
  terms.setLeading(false);
  await clock.advance(10 * limits.leaderRetryMs);
  expect([tries, clock.pendingTimers]).toEqual([3, 0]);
});

test("timers of a term end with it", async () => {
  let ticks = 0;
  const { clock, terms } = createNode((term) => {
    term.setTimer(100, () => (ticks += 1));
    term.setTimer(300, () => (ticks += 1));
  });
  terms.setLeading(true);
  await clock.advance(200);
  terms.setLeading(false);
  await clock.advance(1_000);
  expect([ticks, clock.pendingTimers]).toEqual([1, 0]);
});

test.each([
  ["unavailable", 0],
  ["corrupt", 1],
] as const)("a duty that keeps failing with %s causes %i warnings", async (code, count) => {
  const levels: string[] = [];
  const logger = { ...SILENT_LOGGER, log: (level: string) => void levels.push(level) };
  const { clock, terms } = createNode(() => Promise.reject(new AspenError(code, "it fails")), logger);
  terms.setLeading(true);
  await clock.advance(10 * limits.leaderRetryMs);
  expect(levels.filter((level) => level === "warn")).toHaveLength(count);
});
