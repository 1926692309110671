import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import * as fc from "fast-check";
import type { Model } from "../../src/model.ts";
import { createCounterModel, type CounterInput, type CounterOutput } from "../../src/models/counter-model.ts";
import { createKeyedModel } from "../../src/models/keyed-model.ts";
import { createLockModel, type LockInput, type LockOutput } from "../../src/models/lock-model.ts";
import { createMapModel } from "../../src/models/map/map-model.ts";
import type { MapInput, MapOutput, MapStep } from "../../src/models/map/operations.ts";
import { createRegisterModel, type RegisterInput, type RegisterOutput } from "../../src/models/register-model.ts";
import {
  createSwapRegisterModel,
  type SwapRegisterInput,
  type SwapRegisterOutput,
} from "../../src/models/swap-register-model.ts";
import type { Scalar } from "../../src/models/scalar.ts";
import type { RealObject } from "../histories/recorded-run.ts";
import { RealCounter, RealLock, RealMap, RealRegister, RealSwapRegister } from "./real-objects.ts";

/** A model with drawn calls and answers. There are few different ones, so that an answer is often true by chance. */
export interface ModelCase<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly call: fc.Arbitrary<readonly [input: Input, output: Output]>;
  readonly createObject: (random: SeededRandom) => RealObject<Input, Output>;
}

type Call<Input, Output> = fc.Arbitrary<readonly [Input, Output]>;

const number = fc.integer({ min: 0, max: 2 });
const key = fc.constantFrom("a", "b");
const scalar = fc.constantFrom<Scalar>(1, 2);
const seen = fc.constantFrom<Scalar | undefined>(1, 2, undefined);
const done: MapOutput = { kind: "done" };

function call<Input, Output>(input: fc.Arbitrary<Input>, output: fc.Arbitrary<Output>): Call<Input, Output> {
  return fc.tuple(input, output);
}

const registerCall: Call<RegisterInput<number>, RegisterOutput<number>> = fc.oneof(
  call(fc.constant({ kind: "read" } as const), number),
  call(fc.record({ kind: fc.constant("write" as const), value: number }), fc.constant(undefined)),
);

const swapRegisterCall: Call<SwapRegisterInput<number>, SwapRegisterOutput<number>> = fc.oneof(
  call(fc.constant({ kind: "read" } as const), number),
  call(fc.record({ kind: fc.constant("write" as const), value: number }), fc.constant(undefined)),
  call(fc.record({ kind: fc.constant("compareAndSwap" as const), expected: number, value: number }), fc.boolean()),
);

const counterCall: Call<CounterInput, CounterOutput> = fc.oneof(
  call(fc.constant({ kind: "read" } as const), fc.integer({ min: 0, max: 4 })),
  call(fc.record({ kind: fc.constant("increment" as const), by: number }), fc.integer({ min: 0, max: 5 })),
);

const token = fc.integer({ min: 1, max: 4 });
const acquired: fc.Arbitrary<LockOutput> = fc.record({ kind: fc.constant("acquired" as const), token });
const lockCall: Call<LockInput, LockOutput> = fc.oneof(
  call(fc.constant({ kind: "acquire" } as const), fc.oneof(acquired, fc.constant({ kind: "held" } as const))),
  call(fc.record({ kind: fc.constantFrom("release" as const, "check" as const), token }), fc.boolean()),
  call(fc.constant({ kind: "expire" } as const), fc.boolean()),
);

const value: fc.Arbitrary<MapOutput> = fc.record({ kind: fc.constant("value" as const), value: seen });
const count: fc.Arbitrary<MapOutput> = fc.record({ kind: fc.constant("count" as const), count: number });
const pairs = fc.tuple(seen, seen).map((values): MapOutput => {
  const entries = ["a", "b"].flatMap((name, index) => {
    const present = values[index];
    return present === undefined ? [] : [[name, present] as const];
  });
  return { kind: "entries", entries };
});
const swapAnswer: fc.Arbitrary<MapOutput> = fc.oneof(
  fc.constant({ kind: "swapped" } as const),
  fc.constant({ kind: "notSwapped" } as const),
  seen.map((actual) => ({ kind: "notSwapped", actual: { value: actual } }) as const),
);
const bothKeys = ["a", "b"];
/** On the keys "a" and "b". */
const mapCall: Call<MapInput, MapOutput> = fc.oneof(
  call(fc.record({ kind: fc.constant("get" as const), key }), value),
  call(fc.record({ kind: fc.constant("set" as const), key, value: scalar }), fc.oneof(fc.constant(done), value)),
  call(fc.record({ kind: fc.constant("delete" as const), key }), fc.oneof(fc.constant(done), value, count)),
  call(fc.record({ kind: fc.constant("compareAndSwap" as const), key, expected: seen, value: scalar }), swapAnswer),
  call(fc.record({ kind: fc.constant("compareAndDelete" as const), key, expected: seen }), swapAnswer),
  call(
    fc.tuple(scalar, scalar).map(([a, b]): MapInput => ({
      kind: "setMany",
      entries: [
        ["a", a],
        ["b", b],
      ],
    })),
    fc.constant(done),
  ),
  call(fc.constant<MapInput>({ kind: "deleteMany", keys: bothKeys }), fc.oneof(fc.constant(done), count)),
  call(fc.constant<MapInput>({ kind: "scan", keys: bothKeys }), pairs),
);

const registerCase: ModelCase<number, RegisterInput<number>, RegisterOutput<number>> = {
  model: createRegisterModel(0),
  call: registerCall,
  createObject: () => new RealRegister(),
};

const swapRegisterCase: ModelCase<number, SwapRegisterInput<number>, SwapRegisterOutput<number>> = {
  model: createSwapRegisterModel(0),
  call: swapRegisterCall,
  createObject: () => new RealSwapRegister(),
};

const counterCase: ModelCase<number, CounterInput, CounterOutput> = {
  model: createCounterModel(),
  call: counterCall,
  createObject: () => new RealCounter(),
};

const lockModel = createLockModel();
const lockCase: ModelCase<typeof lockModel.initialState, LockInput, LockOutput> = {
  model: lockModel,
  call: lockCall,
  createObject: () => new RealLock(),
};

const mapModel = createMapModel();
const mapCase: ModelCase<typeof mapModel.initialState, MapInput, MapOutput> = {
  model: mapModel,
  call: mapCall,
  createObject: (random) => new RealMap(random),
};

const transactionKey = fc.constantFrom("a", "b", "c");

const step: fc.Arbitrary<MapStep> = fc.oneof(
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constantFrom("get" as const, "delete" as const), key: transactionKey }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant("set" as const), key: transactionKey, value: scalar }),
  },
);

/** Short, with few reads, so that a drawn answer is sometimes true. */
const transaction = fc.record({
  kind: fc.constant("transaction" as const),
  conditions: fc.array(fc.record({ key: transactionKey, expected: seen }), { maxLength: 2 }),
  success: fc.array(step, { maxLength: 3 }),
  failure: fc.array(step, { maxLength: 2 }),
});

const transactionCall = transaction.chain((input) => {
  return fc.boolean().chain((succeeded) => {
    const getCount = (succeeded ? input.success : input.failure).filter(({ kind }) => kind === "get").length;
    const values = fc.array(seen, { minLength: getCount, maxLength: getCount });
    return values.map((drawn): readonly [MapInput, MapOutput] => {
      return [input, { kind: "transacted", succeeded, values: drawn }];
    });
  });
});

/** Transactions on three keys among all other operations of a map. */
export const transactionCase: ModelCase<typeof mapModel.initialState, MapInput, MapOutput> = {
  model: mapModel,
  call: fc.oneof({ weight: 1, arbitrary: transactionCall }, { weight: 1, arbitrary: mapCall }),
  createObject: (random) => new RealMap(random),
};

const keyedModel = createKeyedModel(createCounterModel());
const keyedCounterCase: ModelCase<
  typeof keyedModel.initialState,
  { readonly key: string; readonly input: CounterInput },
  CounterOutput
> = {
  model: keyedModel,
  call: fc.tuple(key, counterCall).map(([name, [input, output]]) => [{ key: name, input }, output] as const),
  createObject: () => {
    const counters = new Map([
      ["a", new RealCounter()],
      ["b", new RealCounter()],
    ]);
    return { call: ({ key: name, input }) => counters.get(name)?.call(input) ?? 0 };
  },
};

export function forEachModel(
  visit: <State, Input, Output>(name: string, modelCase: ModelCase<State, Input, Output>) => void,
): void {
  visit("register", registerCase);
  visit("compare-and-swap register", swapRegisterCase);
  visit("counter", counterCase);
  visit("lock", lockCase);
  visit("map", mapCase);
  visit("map with transactions", transactionCase);
  visit("counters by key", keyedCounterCase);
}
