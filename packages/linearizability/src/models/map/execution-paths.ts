import { unknownOutput, type UnknownOutput } from "../../model.ts";
import { changesIfDone, changesOf } from "./effects.ts";
import { keysOf, type MapCondition, type MapInput, type MapOutput } from "./operations.ts";
import { changesOfSteps, executedSteps, valuesReadBefore, type MapValues } from "./transaction.ts";

/**
 * One of the ways in which an operation may run, such as the success branch of a transaction. Whether it runs this way,
 * and may give its output, depends only on the keys in `required` and `excluded`.
 */
export interface ExecutionPath {
  /** The values that these keys must have before the operation. */
  readonly required: MapValues;
  /** In each of these groups at least one condition is false before the operation. */
  readonly excluded: readonly (readonly MapCondition[])[];
  readonly changes: MapValues;
}

/**
 * Returns the ways in which an operation may have run: exactly one if its output is known, and otherwise all that
 * change something.
 */
export function executionPathsOf(input: MapInput, output: MapOutput | UnknownOutput): readonly ExecutionPath[] {
  if (output === unknownOutput) return pathsWithoutOutput(input).filter(({ changes }) => changes.size > 0);
  return [
    { required: requiredBy(input, output), excluded: excludedBy(input, output), changes: changesOf(input, output) },
  ];
}

function pathsWithoutOutput(input: MapInput): readonly ExecutionPath[] {
  const changes = changesIfDone(input);
  switch (input.kind) {
    case "compareAndSwap":
    case "compareAndDelete":
      return [{ required: valuesOf([input]), excluded: [], changes }];
    case "transaction": {
      const { conditions, failure } = input;
      return [
        { required: valuesOf(conditions), excluded: [], changes },
        { required: new Map(), excluded: [conditions], changes: changesOfSteps(failure) },
      ];
    }
    default:
      return [{ required: new Map(), excluded: [], changes }];
  }
}

function requiredBy(input: MapInput, output: MapOutput): MapValues {
  switch (output.kind) {
    case "done":
      return new Map();
    case "value":
      return new Map(keysOf(input).map((key) => [key, output.value]));
    case "entries": {
      const entries = new Map(output.entries);
      return new Map(keysOf(input).map((key) => [key, entries.get(key)]));
    }
    case "count":
      return new Map(output.count === 0 ? keysOf(input).map((key) => [key, undefined]) : []);
    case "swapped":
      return "expected" in input ? valuesOf([input]) : new Map();
    case "notSwapped":
      return new Map(output.actual === undefined ? [] : keysOf(input).map((key) => [key, output.actual?.value]));
    case "transacted": {
      if (input.kind !== "transaction") return new Map();
      const read = valuesReadBefore(executedSteps(input, output).steps, output.values);
      return output.succeeded ? new Map([...valuesOf(input.conditions), ...read]) : read;
    }
  }
}

function excludedBy(input: MapInput, output: MapOutput): readonly (readonly MapCondition[])[] {
  switch (output.kind) {
    case "count": {
      if (output.count === 0) return [];
      const absences = [...new Set(keysOf(input))].map((key): MapCondition => ({ key, expected: undefined }));
      return output.count === absences.length ? absences.map((absence) => [absence]) : [absences];
    }
    case "notSwapped":
      return "expected" in input ? [[input]] : [];
    case "transacted":
      return input.kind === "transaction" && !output.succeeded ? [input.conditions] : [];
    default:
      return [];
  }
}

function valuesOf(conditions: readonly MapCondition[]): MapValues {
  return new Map(conditions.map(({ key, expected }) => [key, expected]));
}
