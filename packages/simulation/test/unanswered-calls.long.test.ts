import { expect, test } from "vitest";
import { drawRunOptions } from "../src/options/draw-run-options.ts";
import { simulateRun } from "../src/run/simulate-run.ts";

/** 66 of 257 calls on one group of keys stay without an answer: it takes a minute of a busy machine to decide them. */
const SEED = 80_700_028;

test("a history with many unanswered calls is decided within the step limit", async () => {
  const { violation } = await simulateRun(drawRunOptions(SEED, { everydayMs: 0 }));
  expect(violation).toBeUndefined();
});
