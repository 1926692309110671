import { HistoryError, refused, unknownOutput, type Refused, type UnknownOutput } from "../../model.ts";
import { isSameScalar, type Scalar } from "../scalar.ts";
import type { MapState } from "./map-state.ts";
import {
  impossibleOutput,
  mapInputText,
  type MapOutput,
  type MapStep,
  type MapTransacted,
  type MapTransaction,
} from "./operations.ts";

/** Values by key, where `undefined` means that the key is absent. */
export type MapValues = ReadonlyMap<string, Scalar | undefined>;

/** `Model.step` of a transaction. */
export function stateAfterTransaction(
  state: MapState,
  input: MapTransaction,
  output: MapOutput | UnknownOutput,
): MapState | Refused {
  const succeeds = input.conditions.every(({ key, expected }) => isSameScalar(state.get(key), expected));
  const steps = succeeds ? input.success : input.failure;
  if (output !== unknownOutput) {
    const { succeeded, values } = executedSteps(input, output);
    if (succeeded !== succeeds || !wouldRead(state, steps, values)) return refused;
  }
  return state.with(changesOfSteps(steps));
}

/** Whether the steps, run one after another from this state, read these values. */
function wouldRead(state: MapState, steps: readonly MapStep[], values: readonly (Scalar | undefined)[]): boolean {
  const changes = new Map<string, Scalar | undefined>();
  let getCount = 0;
  for (const step of steps) {
    if (step.kind !== "get") {
      changes.set(step.key, step.kind === "set" ? step.value : undefined);
      continue;
    }
    const actual = changes.has(step.key) ? changes.get(step.key) : state.get(step.key);
    if (!isSameScalar(actual, values[getCount])) return false;
    getCount += 1;
  }
  return true;
}

/**
 * The output together with the steps that ran according to it.
 * @throws {HistoryError} if the transaction cannot give this output in any state
 */
export function executedSteps(
  input: MapTransaction,
  output: MapOutput,
): MapTransacted & { readonly steps: readonly MapStep[] } {
  if (output.kind !== "transacted") throw impossibleOutput(input, output);
  const steps = output.succeeded ? input.success : input.failure;
  const getCount = steps.reduce((count, { kind }) => count + (kind === "get" ? 1 : 0), 0);
  if (output.values.length === getCount) return { ...output, steps };
  throw new HistoryError(`"${mapInputText(input)}" gets ${getCount} and cannot answer ${output.values.length}`);
}

export function changesOfSteps(steps: readonly MapStep[]): MapValues {
  const changes = new Map<string, Scalar | undefined>();
  for (const step of steps) {
    if (step.kind !== "get") changes.set(step.key, step.kind === "set" ? step.value : undefined);
  }
  return changes;
}

/** What the steps read from the state before the transaction, rather than from an earlier step. */
export function valuesReadBefore(steps: readonly MapStep[], values: readonly (Scalar | undefined)[]): MapValues {
  const changed = new Set<string>();
  const read = new Map<string, Scalar | undefined>();
  let getCount = 0;
  for (const step of steps) {
    if (step.kind !== "get") {
      changed.add(step.key);
      continue;
    }
    if (!changed.has(step.key)) read.set(step.key, values[getCount]);
    getCount += 1;
  }
  return read;
}
