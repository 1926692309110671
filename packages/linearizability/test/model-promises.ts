import * as fc from "fast-check";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { checkLinearizability } from "../src/check-linearizability.ts";
import { viewsOf } from "../src/history/history-views.ts";
import { withoutAnswer } from "../src/history/operation.ts";
import { refused, unknownOutput, type Model, type UnknownOutput } from "../src/model.ts";
import { recordRun, type RunShape } from "./histories/recorded-run.ts";
import type { ModelCase } from "./objects/model-cases.ts";

export interface PromiseOptions {
  readonly seed: number;
  /** Examples drawn for each promise about single steps. Promises about whole histories get fewer. */
  readonly count: number;
}

type PromiseCheck = <State, Input, Output>(
  modelCase: ModelCase<State, Input, Output>,
  options: PromiseOptions,
) => Promise<void>;

/** The search relies on what a model promises about itself. A broken promise leads to wrong verdicts. */
export const promiseChecks: readonly (readonly [promise: string, check: PromiseCheck])[] = [
  ["mayMatter: an operation that does not matter can be left out or moved behind the next one", checkMayMatter],
  ["isRead: a read makes no other operation possible", checkIsRead],
  ["isLost: a lost answer stays impossible", checkIsLost],
  ["inputKey: inputs with equal keys do the same in every state", checkInputKey],
  ["viewsOf: a good history is good in every view, also where answers are disregarded", checkViewsOf],
  ["step: histories of a correct object are linearizable, with few or many overlapping calls", checkRealHistories],
];

type Call<Input, Output> = readonly [input: Input, output: Output | UnknownOutput];

async function checkMayMatter<State, Input, Output>(
  modelCase: ModelCase<State, Input, Output>,
  { seed, count }: PromiseOptions,
): Promise<void> {
  const { model } = modelCase;
  let promiseCount = 0;
  const property = fc.property(drawnCalls(modelCase), ({ start, effect, next, isUnknown }) => {
    const last: Call<Input, Output> = [next[0], isUnknown ? unknownOutput : next[1]];
    const first: Call<Input, Output> = [effect[0], unknownOutput];
    if (model.mayMatter?.(effect[0], ...last) !== false) return;
    if (isUnknown && model.isRead?.(next[0], unknownOutput) === true) return;
    const both = keyAfter(model, start, [first, last]);
    if (both === undefined) return;
    // The promise is needed only where the second operation changes the state.
    if (isUnknown && both === keyAfter(model, start, [first])) return;
    promiseCount += 1;
    expect([keyAfter(model, start, [last]), keyAfter(model, start, [last, first])]).toContain(both);
  });
  await fc.assert(property, { numRuns: count, seed });
  expect(promiseCount > 0).toBe(model.mayMatter !== undefined);
}

async function checkIsRead<State, Input, Output>(
  modelCase: ModelCase<State, Input, Output>,
  { seed, count }: PromiseOptions,
): Promise<void> {
  const { model } = modelCase;
  const property = fc.property(drawnCalls(modelCase), ({ start, effect, next, isUnknown }) => {
    const read: Call<Input, Output> = [effect[0], isUnknown ? unknownOutput : effect[1]];
    if (model.isRead?.(...read) !== true || keyAfter(model, start, [read, next]) === undefined) return;
    expect(keyAfter(model, start, [next])).toBeDefined();
  });
  await fc.assert(property, { numRuns: count, seed });
}

async function checkIsLost<State, Input, Output>(
  modelCase: ModelCase<State, Input, Output>,
  { seed, count }: PromiseOptions,
): Promise<void> {
  const { model, call } = modelCase;
  const property = fc.property(
    reachedState(modelCase),
    call,
    fc.array(call, { maxLength: 4 }),
    (start, lost, calls) => {
      if (model.isLost?.(start, ...lost) !== true) return;
      const between = calls.map(([input]): Call<Input, Output> => [input, unknownOutput]);
      expect(keyAfter(model, start, [...between, lost])).toBeUndefined();
    },
  );
  await fc.assert(property, { numRuns: count, seed });
}

async function checkInputKey<State, Input, Output>(
  modelCase: ModelCase<State, Input, Output>,
  { seed, count }: PromiseOptions,
): Promise<void> {
  const { model } = modelCase;
  const property = fc.property(drawnCalls(modelCase), ({ start, effect, next }) => {
    if (model.inputKey === undefined || model.inputKey(effect[0]) !== model.inputKey(next[0])) return;
    expect(keyAfter(model, start, [[effect[0], unknownOutput]])).toBe(
      keyAfter(model, start, [[next[0], unknownOutput]]),
    );
  });
  await fc.assert(property, { numRuns: count, seed });
}

async function checkViewsOf<State, Input, Output>(
  { model, call, createObject }: ModelCase<State, Input, Output>,
  { seed, count }: PromiseOptions,
): Promise<void> {
  const calls = fc.array(call, { minLength: 2, maxLength: 12 });
  const property = fc.property(calls, fc.nat(), (drafts, runSeed) => {
    const random = new SeededRandom(runSeed);
    const shape = { processCount: 4, unknownPercent: 10, spread: 4 };
    const history = recordCalls(createObject(random), drafts, random, shape);
    const relaxed = history.map((operation) => (random.below(3) > 0 ? operation : withoutAnswer(operation)));
    for (const view of viewsOf(model, relaxed)) {
      const disregarded = view.operations.flatMap((operation) => {
        return random.below(3) > 0 ? [operation] : view.withoutAnswer(operation);
      });
      expect(checkLinearizability(model, view.operations).kind).toBe("linearizable");
      expect(checkLinearizability(model, disregarded).kind).toBe("linearizable");
    }
  });
  await fc.assert(property, { numRuns: Math.ceil(count / 5), seed });
}

async function checkRealHistories<State, Input, Output>(
  { model, call, createObject }: ModelCase<State, Input, Output>,
  { seed, count }: PromiseOptions,
): Promise<void> {
  const inputs = fc.array(call, { minLength: 60, maxLength: 120 });
  const property = fc.property(inputs, fc.nat(), fc.integer({ min: 1, max: 16 }), (calls, runSeed, spread) => {
    const random = new SeededRandom(runSeed);
    const history = recordCalls(createObject(random), calls, random, { processCount: 20, unknownPercent: 5, spread });
    expect(checkLinearizability(model, history, { areProcessesSequential: true }).kind).toBe("linearizable");
  });
  await fc.assert(property, { numRuns: Math.ceil(count / 50), seed });
}

function recordCalls<Input, Output>(
  object: Parameters<typeof recordRun<Input, Output>>[0],
  calls: readonly (readonly [Input, Output])[],
  random: SeededRandom,
  shape: Omit<RunShape, "operationCount">,
) {
  const inputs = calls.map(([input]) => input);
  return recordRun(object, () => inputs.shift() as Input, random, { operationCount: calls.length, ...shape });
}

function drawnCalls<State, Input, Output>(modelCase: ModelCase<State, Input, Output>) {
  const { call } = modelCase;
  return fc.record({ start: reachedState(modelCase), effect: call, next: call, isUnknown: fc.boolean() });
}

/** A state that up to four calls lead to. */
function reachedState<State, Input, Output>({ model, call }: ModelCase<State, Input, Output>): fc.Arbitrary<State> {
  return fc.array(call, { maxLength: 4 }).map((calls) => {
    let state = model.initialState;
    for (const [input] of calls) {
      const next = model.step(state, input, unknownOutput);
      if (next !== refused) state = next;
    }
    return state;
  });
}

/** The key of the state after the calls; `undefined` if the model refuses one of them. */
function keyAfter<State, Input, Output>(
  model: Model<State, Input, Output>,
  start: State,
  calls: readonly Call<Input, Output>[],
): string | undefined {
  let state = start;
  for (const [input, output] of calls) {
    const next = model.step(state, input, output);
    if (next === refused) return undefined;
    state = next;
  }
  return `state ${JSON.stringify(model.stateKey(state))}`;
}
