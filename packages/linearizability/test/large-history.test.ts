import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { checkLinearizability } from "../src/check-linearizability.ts";
import { createMapModel } from "../src/models/map/map-model.ts";
import { createTransactionHistories } from "./histories/transaction-histories.ts";

/** The same on every machine, unlike time. */
const STEPS_MAX = 100_000;

describe("of 2,000 operations, a third of them transactions", () => {
  const { good, withStaleRead, withTornRead } = createTransactionHistories(new SeededRandom(1), 2_000);
  const model = createMapModel();

  test("a good history is found good", () => {
    const verdict = checkLinearizability(model, good, { stepsMax: STEPS_MAX });
    expect(verdict.kind).toBe("linearizable");
  });

  test("one transaction that read half of an old state is found, with few answers in conflict", () => {
    const verdict = checkLinearizability(model, withStaleRead, { stepsMax: STEPS_MAX });
    expect(verdict.kind === "violation" && verdict.violation.conflict.length).toBeLessThan(6);
  });

  test("a read that saw half of a concurrent transaction is found", () => {
    const verdict = checkLinearizability(model, withTornRead, { stepsMax: STEPS_MAX, shrinkStepsMax: 0 });
    expect(verdict.kind).toBe("violation");
  });
});
