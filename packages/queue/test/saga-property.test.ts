import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import fc from "fast-check";
import { expect, test } from "vitest";
import { generateSaga } from "./generated-sagas.ts";
import { faultsOf, recordSaga } from "./saga-judge.ts";

const FOUND_SEEDS = {
  // A long sleep begins while another branch is still in a plain await before its finished step.
  // In the last, a deploy ends the run at such a moment.
  steady: [[60], [1_020], [1_410], [164_443_490]],
  // A step loses a race, and succeeds after the handler has thrown.
  retried: [[802], [838]],
  // A step is still running when another branch throws or snoozes.
  // In the last two, a run that is over gets its place in a limiter, for which the next run then waits.
  unsteady: [[92], [176], [1_087_841_064], [1_123_120_072]],
};

test.for([
  ["a deterministic handler keeps to one path", "steady"],
  ["a deterministic handler keeps to one path when its job is retried", "retried"],
  ["a handler that takes two exclusive branches is reported", "unsteady"],
])("with kills and deploys, a job ends, no finished step repeats, and %s", { timeout: 600_000 }, async ([, family]) => {
  const property = fc.asyncProperty(fc.noShrink(fc.noBias(fc.nat())), async (seed) => {
    const random = new SeededRandom(seed);
    const program = generateSaga(random, family);
    const events = await recordSaga(program, random);
    const history = [JSON.stringify(program), ...events.map((event) => Object.values(event).join(" "))].join("\n");
    expect(faultsOf(events, family === "unsteady"), history).toEqual([]);
  });
  await fc.assert(property, { numRuns: amount({ small: 60, large: 2_000 }), examples: FOUND_SEEDS[family] });
});
