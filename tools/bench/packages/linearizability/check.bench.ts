/**
 * Measures checks of histories of 10,000 operations:
 *   node --conditions=@aspenjs/source tools/bench/packages/linearizability/check.bench.ts
 * SEED chooses the histories. A bad history is a good one in which a read returns what was true at least 1,000
 * operations earlier. Each time is that of one check, without creating the history.
 */
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { checkLinearizability } from "../../../../packages/linearizability/src/check-linearizability.ts";
import type { Model } from "../../../../packages/linearizability/src/model.ts";
import {
  createCounterModel,
  type CounterInput,
} from "../../../../packages/linearizability/src/models/counter-model.ts";
import { createMapModel } from "../../../../packages/linearizability/src/models/map/map-model.ts";
import {
  createSwapRegisterModel,
  type SwapRegisterInput,
} from "../../../../packages/linearizability/src/models/swap-register-model.ts";
import type { Operation } from "../../../../packages/linearizability/src/history/operation.ts";
import {
  largeShape,
  scanHistory,
  transactionHistory,
} from "../../../../packages/linearizability/test/histories/map-workload.ts";
import { RealCounter, RealSwapRegister } from "../../../../packages/linearizability/test/objects/real-objects.ts";
import { recordRun } from "../../../../packages/linearizability/test/histories/recorded-run.ts";

const SEED = Number(process.env["SEED"] ?? 1);
const OPERATIONS = 10_000;

function registerHistory(random: SeededRandom): Operation<SwapRegisterInput<number>, number | boolean | undefined>[] {
  let written = 0;
  const next = (): SwapRegisterInput<number> => {
    const percent = 10 * random.below(10);
    written += 1;
    if (percent < 50) return { kind: "read" };
    if (percent < 80) return { kind: "write", value: written };
    return { kind: "compareAndSwap", expected: written - 1 - random.below(3), value: written };
  };
  return recordRun(new RealSwapRegister(), next, random, largeShape(OPERATIONS));
}

function counterHistory(random: SeededRandom): Operation<CounterInput, number>[] {
  const next = (): CounterInput => (random.below(2) === 0 ? { kind: "read" } : { kind: "increment", by: 1 });
  return recordRun(new RealCounter(), next, random, largeShape(OPERATIONS));
}

/** Gives one read in the second half the answer of a much earlier read of the same thing. */
function withStaleRead<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  isRead: (input: Input) => boolean,
): Operation<Input, Output>[] {
  const middle = operations.length / 2;
  for (const [index, operation] of operations.entries()) {
    if (index < middle || operation.outcome.kind !== "returned" || !isRead(operation.input)) continue;
    const { outcome, input } = operation;
    const question = JSON.stringify(input);
    const earlier = operations.slice(0, index - 1_000).findLast((other) => {
      return other.outcome.kind === "returned" && JSON.stringify(other.input) === question;
    });
    if (earlier?.outcome.kind !== "returned") continue;
    if (JSON.stringify(earlier.outcome.output) === JSON.stringify(outcome.output)) continue;
    return operations.with(index, { ...operation, outcome: { ...outcome, output: earlier.outcome.output } });
  }
  throw new Error("no read in the second half repeats a much earlier one");
}

function measure<State, Input, Output>(
  name: string,
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options = {},
): void {
  const startMs = performance.now();
  const verdict = checkLinearizability(model, operations, options);
  const tookMs = performance.now() - startMs;
  const unknownCount = operations.filter(({ outcome }) => outcome.kind === "unknown").length;
  const conflict = verdict.kind === "violation" ? `, ${verdict.violation.conflict.length} answers in conflict` : "";
  console.log(
    `${name.padEnd(44)} ${String(unknownCount).padStart(4)} unknown ${tookMs.toFixed(0).padStart(7)} ms ` +
      `${verdict.steps.toString().padStart(9)} steps  ${verdict.kind}${conflict}`,
  );
}

function measureBoth<State, Input extends { readonly kind: string }, Output>(
  name: string,
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): void {
  const bad = withStaleRead(operations, ({ kind }) => kind === "get" || kind === "read" || kind === "scan");
  measure(`${name}, good`, model, operations);
  measure(`${name}, bad, without shrinking`, model, bad, { shrinkStepsMax: 0 });
  measure(`${name}, bad`, model, bad);
}

console.log(`seed ${SEED}, node ${process.version}`);
measureBoth("map, 20 keys", createMapModel(), scanHistory(new SeededRandom(SEED), 0, OPERATIONS));
measureBoth(
  "map, 5 groups of 4 keys with scans",
  createMapModel(),
  scanHistory(new SeededRandom(SEED), 20, OPERATIONS),
);
measureBoth(
  "map, 5 groups of 4 keys with transactions",
  createMapModel(),
  transactionHistory(new SeededRandom(SEED), OPERATIONS),
);
const whole = { groupOf: (): string => "all" };
measureBoth(
  "map, 20 keys in one group with scans",
  createMapModel(whole),
  scanHistory(new SeededRandom(SEED), 20, OPERATIONS),
);
measureBoth("one register", createSwapRegisterModel(0), registerHistory(new SeededRandom(SEED)));
measureBoth("one counter", createCounterModel(), counterHistory(new SeededRandom(SEED)));
