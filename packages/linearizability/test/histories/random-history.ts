import * as fc from "fast-check";
import type { Operation } from "../../src/history/operation.ts";
import type { ModelCase } from "../objects/model-cases.ts";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { recordRun } from "./recorded-run.ts";

export type History<Input, Output> = readonly Operation<Input, Output>[];

const OPERATIONS_MAX = 6;

/** Small histories with random times and answers. Most of them are bad. */
export function arbitraryHistory<State, Input, Output>({
  call,
}: ModelCase<State, Input, Output>): fc.Arbitrary<History<Input, Output>> {
  const time = fc.integer({ min: 0, max: 11 });
  const operation = fc.record({
    call,
    time,
    duration: fc.integer({ min: 0, max: 7 }),
    answerNumber: fc.integer({ min: 0, max: 9 }),
  });
  return fc.array(operation, { maxLength: OPERATIONS_MAX }).map((drafts): Operation<Input, Output>[] => {
    return drafts.map(({ call: [input, output], time: invokedAt, duration, answerNumber }, processId) => ({
      processId,
      input,
      invokedAt,
      outcome: answerNumber < 3 ? { kind: "unknown" } : { kind: "returned", output, returnedAt: invokedAt + duration },
    }));
  });
}

/** Small histories of a correct object. In two of three one answer is replaced. */
export function recordedHistory<State, Input, Output>({
  call,
  createObject,
}: ModelCase<State, Input, Output>): fc.Arbitrary<History<Input, Output>> {
  const calls = fc.array(call, { minLength: 2, maxLength: OPERATIONS_MAX });
  return fc.record({ calls, seed: fc.nat(), replaced: fc.nat(), replaceNumber: fc.nat({ max: 2 }) }).map((draft) => {
    const random = new SeededRandom(draft.seed);
    const inputs = draft.calls.map(([input]) => input);
    const shape = { operationCount: inputs.length, processCount: 3, unknownPercent: 25, spread: 3 };
    const operations = recordRun(createObject(random), () => inputs.shift() as Input, random, shape);
    const index = draft.replaced % operations.length;
    const operation = operations[index];
    if (draft.replaceNumber === 0 || operation?.outcome.kind !== "returned") return operations;
    const output = draft.calls[index]?.[1] as Output;
    return operations.with(index, { ...operation, outcome: { ...operation.outcome, output } });
  });
}

/** Adds a position to every operation. Few of them are right, and none may change a verdict. */
export function withPositions<Input, Output>(
  histories: fc.Arbitrary<History<Input, Output>>,
): fc.Arbitrary<History<Input, Output>> {
  const positions = fc.array(fc.nat({ max: OPERATIONS_MAX }), { minLength: OPERATIONS_MAX, maxLength: OPERATIONS_MAX });
  return fc.tuple(histories, positions).map(([operations, drawn]) => {
    return operations.map((operation, index) => ({ ...operation, position: drawn[index] ?? 0 }));
  });
}
