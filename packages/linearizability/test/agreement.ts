import * as fc from "fast-check";
import { expect } from "vitest";
import { checkLinearizability } from "../src/check-linearizability.ts";
import { viewsOf } from "../src/history/history-views.ts";
import { endOf, outputOf, withoutAnswer, type Operation } from "../src/history/operation.ts";
import { refused, type Model } from "../src/model.ts";
import { createMapModel } from "../src/models/map/map-model.ts";
import { isLinearizableByBruteForce } from "./brute-force.ts";
import { arbitraryHistory, recordedHistory, withPositions, type History } from "./histories/random-history.ts";
import { forEachModel, transactionCase } from "./objects/model-cases.ts";
import { isLinearizableByNaiveMap } from "./objects/naive-map.ts";

export interface DrawnHistories {
  readonly seed: number;
  readonly count: number;
}

/** Checks many small histories. @returns how many of them were good and bad, so that a one-sided check is noticed */
export type AgreementCheck = (histories: DrawnHistories) => Promise<{
  readonly linearizable: number;
  readonly violation: number;
}>;

/** Verdicts, orders and violations must agree with the definition of linearizability, tried by brute force. */
export const definitionChecks = checksOfAllModels();

/** Verdicts of the map model must agree with a second implementation of the map. */
export const naiveMapChecks: readonly (readonly [name: string, check: AgreementCheck])[] = [
  ["keys in separate parts", naiveMapCheck(createMapModel())],
  ["all keys in one group", naiveMapCheck(createMapModel({ groupOf: () => "all" }))],
  ["without views", naiveMapCheck({ ...createMapModel(), viewsOf: () => [] })],
];

function checksOfAllModels(): readonly (readonly [name: string, check: AgreementCheck])[] {
  const checks: [name: string, check: AgreementCheck][] = [];
  forEachModel((name, modelCase) => {
    checks.push([`${name}, arbitrary histories`, definitionCheck(modelCase.model, arbitraryHistory(modelCase))]);
    const recorded = recordedHistory(modelCase);
    checks.push([`${name}, recorded histories`, definitionCheck(modelCase.model, recorded)]);
    checks.push([
      `${name}, recorded histories with positions`,
      definitionCheck(modelCase.model, withPositions(recorded)),
    ]);
  });
  return checks;
}

function definitionCheck<State, Input, Output>(
  model: Model<State, Input, Output>,
  histories: fc.Arbitrary<History<Input, Output>>,
): AgreementCheck {
  return async ({ seed, count }) => {
    const counts = { linearizable: 0, violation: 0, undecided: 0 };
    const property = fc.property(histories, (operations) => {
      const verdict = checkLinearizability(model, operations);
      counts[verdict.kind] += 1;
      expect(verdict.kind).toBe(isLinearizableByBruteForce(model, operations) ? "linearizable" : "violation");
      if (verdict.kind === "linearizable") expectLegalOrders(model, operations, verdict.orders);
      if (verdict.kind === "violation") {
        expectMinimalConflict(model, operations, verdict.violation.conflict, verdict.violation.partNames);
      }
    });
    await fc.assert(property, { numRuns: count, seed });
    return counts;
  };
}

/** The model accepts the orders, they respect time, and every answer is in one of them. */
function expectLegalOrders<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  orders: readonly (readonly Operation<Input, Output>[])[],
): void {
  for (const order of orders) {
    let state = model.initialState;
    for (const [index, operation] of order.entries()) {
      const next = model.step(state, operation.input, outputOf(operation));
      expect(next).not.toBe(refused);
      state = next as State;
      for (const later of order.slice(index + 1)) expect(endOf(later)).toBeGreaterThanOrEqual(operation.invokedAt);
    }
  }
  const ordered = new Set(orders.flat());
  const missing = operations.filter((operation) => operation.outcome.kind === "returned" && !ordered.has(operation));
  expect(missing).toEqual([]);
}

/** The answers of the conflict contradict each other by themselves, and no longer do if one of them is disregarded. */
function expectMinimalConflict<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  conflict: readonly Operation<Input, Output>[],
  partNames: readonly string[],
): void {
  const isBadWith = (counted: readonly Operation<Input, Output>[]): boolean => {
    const relaxed = operations.map((operation) => (counted.includes(operation) ? operation : withoutAnswer(operation)));
    // The violation claims something about its parts alone, not about the other keys of a scan.
    const view = viewsOf(model, relaxed).find(({ name }) => partNames.length === 1 && partNames[0] === name);
    return !isLinearizableByBruteForce(model, view?.operations ?? relaxed);
  };
  expect(isBadWith(conflict)).toBe(true);
  for (const answer of conflict) expect(isBadWith(conflict.filter((other) => other !== answer))).toBe(false);
}

function naiveMapCheck(model: ReturnType<typeof createMapModel>): AgreementCheck {
  return async ({ seed, count }) => {
    const counts = { linearizable: 0, violation: 0, undecided: 0 };
    const histories = fc.oneof(arbitraryHistory(transactionCase), recordedHistory(transactionCase));
    const property = fc.property(histories, (history) => {
      const { kind } = checkLinearizability(model, history, { shrinkStepsMax: 0 });
      counts[kind] += 1;
      expect(kind).toBe(isLinearizableByNaiveMap(history) ? "linearizable" : "violation");
    });
    await fc.assert(property, { numRuns: count, seed });
    return counts;
  };
}
