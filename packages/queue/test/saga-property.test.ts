import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DURATION_MS_MAX } from "./generated-handlers.ts";
import { generateOrder, recordOrder } from "./generated-orders.ts";
import { generateSaga } from "./generated-sagas.ts";
import { faultsOf, recordSagas } from "./saga-judge.ts";

const FOUND_SEEDS = {
  // A long sleep begins while another branch is still in a plain await before its finished step.
  // In the last, a deploy ends the run at such a moment.
  steady: [[60], [1_020], [1_410], [164_443_490]],
  // A step loses a race, and succeeds after the handler has thrown.
  retried: [[802], [838]],
  // A step is still running when another branch throws or snoozes.
  // In the last, a run that dies of a left-out step has left out a parallel step too.
  unsteady: [[92], [176], [178_637_657]],
  // A replayed failure ends the run while a branch that has slept is about to begin its step.
  branching: [[187], [217], [1_624_307_642]],
};

const historyOf = (programs, events) =>
  [JSON.stringify(programs), ...events.map((event) => Object.values(event).join(" "))].join("\n");

test.for([
  ["a deterministic handler keeps to one path", "steady"],
  ["a deterministic handler keeps to one path when its job is retried", "retried"],
  ["a handler that takes two exclusive branches is reported", "unsteady"],
])("with kills and deploys, a job ends, no finished step repeats, and %s", { timeout: 600_000 }, async ([, family]) => {
  const property = fc.property(fc.noShrink(fc.noBias(fc.nat())), async (seed) => {
    const random = new SeededRandom(seed);
    const program = generateSaga(random, family);
    const events = await recordSagas([program], random);
    expect(faultsOf(events, family === "unsteady"), historyOf(program, events)).toEqual([]);
  });
  await fc.assert(property, { numRuns: amount({ small: 60, large: 2_000 }), examples: FOUND_SEEDS[family] });
});

test.for([
  ["cancelled jobs and branches that are awaited later", "branching"],
  ["a limiter around retried steps", "limited"],
])(
  "QW12, QW13: with slow untracked work and %s, all jobs end, none exceeds the concurrency, and no rejection is unhandled",
  { timeout: 600_000 },
  async ([, family]) => {
    const property = fc.property(fc.noShrink(fc.noBias(fc.nat())), async (seed) => {
      const random = new SeededRandom(seed);
      const programs = Array.from({ length: 4 }, (_, number) => generateSaga(random, family, `job ${number} `));
      const cancelTimes = programs.map(() =>
        family === "branching" && random.below(3) === 0 ? random.below(10 * DURATION_MS_MAX) : undefined,
      );
      const events = await recordSagas(programs, random, { concurrency: 1 + random.below(3), cancelTimes });
      expect(faultsOf(events, family === "branching"), historyOf(programs, events)).toEqual([]);
    });
    await fc.assert(property, { numRuns: amount({ small: 30, large: 1_000 }), examples: FOUND_SEEDS[family] });
  },
);

test.for([
  ["no order is both refunded and shipped", (effects) => effects.includes("refund") && effects.includes("ship")],
  ["no order is charged twice", (effects) => effects.indexOf("charge") !== effects.lastIndexOf("charge")],
])("QW6, QW15: with rethrown failures, renamed steps and restarts, %s", { timeout: 600_000 }, async ([, isWrong]) => {
  const property = fc.property(fc.noShrink(fc.noBias(fc.nat())), async (seed) => {
    const random = new SeededRandom(seed);
    const order = generateOrder(random);
    const { history, effects, state } = await recordOrder(order, random);
    const story = [JSON.stringify(order), ...history, `effects: ${effects.join()}`].join("\n");
    expect(isWrong(effects), story).toBe(false);
    // A job that always died would satisfy the property too.
    const mustComplete = order.failures.ship === 0 && !history.some((event) => event.startsWith("rename"));
    if (mustComplete) expect([state, effects], story).toEqual(["completed", ["charge", "ship", "notify"]]);
  });
  await fc.assert(property, { numRuns: amount({ small: 150, large: 3_000 }) });
});
