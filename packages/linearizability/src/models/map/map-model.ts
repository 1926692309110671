import { refused, unknownInput, unknownOutput, type Model, type Refused, type UnknownOutput } from "../../model.ts";
import { isSameScalar, type Scalar } from "../scalar.ts";
import { hasNoEffect } from "./effects.ts";
import { mapEffectMayMatter } from "./may-matter.ts";
import {
  keysOf,
  mapInputText,
  mapOperationText,
  impossibleOutput,
  type MapEntry,
  type MapInput,
  type MapOutput,
} from "./operations.ts";
import { MapState } from "./map-state.ts";
import { stateAfterTransaction } from "./transaction.ts";
import { mapViewsOf } from "./single-key-views.ts";

/** The entries that a map starts with, and how its history is divided for checking. */
export interface MapModelOptions {
  readonly initialEntries?: Iterable<MapEntry>;
  /**
   * Keys of one group are checked together. Default: each key is its own group. An operation on keys of several groups
   * connects these groups.
   */
  readonly groupOf?: (key: string) => string;
}

/**
 * Keys and values, with atomic operations on several keys. Each key is checked separately, unless a scan, a transaction
 * or a change of many keys connects it to others.
 */
export function createMapModel(options: MapModelOptions = {}): Model<MapState, MapInput, MapOutput> {
  const { groupOf } = options;
  return {
    name: "map",
    initialState: MapState.of(options.initialEntries ?? []),
    step: mapStep,
    stateKey: (state) => state.text,
    stateText: (state) => `{${state.text}}`,
    operationText: mapOperationText,
    partsOf: (input) => (groupOf === undefined ? keysOf(input) : keysOf(input).map(groupOf)),
    viewsOf: mapViewsOf,
    isRead: hasNoEffect,
    inputKey: mapInputText,
    mayMatter: mapEffectMayMatter,
  };
}

function mapStep(state: MapState, input: MapInput, output: MapOutput | UnknownOutput): MapState | Refused {
  switch (input.kind) {
    case "get":
      return isAnswerTrue(input, output, { value: state.get(input.key) }) ? state : refused;
    case "scan":
      return isScanTrue(state, input, output) ? state : refused;
    case "set":
      if (!isAnswerTrue(input, output, { value: state.get(input.key) })) return refused;
      return state.with([[input.key, input.value]]);
    case "setMany":
      return isAnswerTrue(input, output, {}) ? state.with(input.entries) : refused;
    case "delete":
    case "deleteMany":
      return afterDeletion(state, input, output);
    case "compareAndSwap":
    case "compareAndDelete":
      return afterComparison(state, input, output);
    case "transaction":
      return stateAfterTransaction(state, input, output);
    default:
      throw unknownInput(input);
  }
}

function afterDeletion(
  state: MapState,
  input: Extract<MapInput, { kind: "delete" | "deleteMany" }>,
  output: MapOutput | UnknownOutput,
): MapState | Refused {
  const keys = new Set(keysOf(input));
  const count = [...keys].filter((key) => state.get(key) !== undefined).length;
  const actual = input.kind === "delete" ? { count, value: state.get(input.key) } : { count };
  if (!isAnswerTrue(input, output, actual)) return refused;
  return state.with([...keys].map((key) => [key, undefined] as const));
}

function afterComparison(
  state: MapState,
  input: Extract<MapInput, { kind: "compareAndSwap" | "compareAndDelete" }>,
  output: MapOutput | UnknownOutput,
): MapState | Refused {
  const actual = state.get(input.key);
  const isExpected = isSameScalar(actual, input.expected);
  if (output !== unknownOutput) {
    if (output.kind !== "swapped" && output.kind !== "notSwapped") throw impossibleOutput(input, output);
    if (isExpected !== (output.kind === "swapped")) return refused;
    if (output.kind === "notSwapped" && output.actual !== undefined && !isSameScalar(output.actual.value, actual)) {
      return refused;
    }
  }
  if (!isExpected) return state;
  return state.with([[input.key, input.kind === "compareAndSwap" ? input.value : undefined]]);
}

function isScanTrue(
  state: MapState,
  input: Extract<MapInput, { kind: "scan" }>,
  output: MapOutput | UnknownOutput,
): boolean {
  if (output === unknownOutput) return true;
  if (output.kind !== "entries") throw impossibleOutput(input, output);
  const presentCount = new Set(input.keys.filter((key) => state.get(key) !== undefined)).size;
  if (output.entries.length !== presentCount || new Map(output.entries).size !== presentCount) return false;
  return output.entries.every(([key, value]) => input.keys.includes(key) && isSameScalar(state.get(key), value));
}

interface ActualValues {
  readonly value?: Scalar | undefined;
  readonly count?: number;
}

/**
 * Whether an output of the kind `done`, `value` or `count` agrees with the actual values. An unknown output always
 * does.
 */
function isAnswerTrue(input: MapInput, output: MapOutput | UnknownOutput, actual: ActualValues): boolean {
  if (output === unknownOutput) return true;
  if (output.kind === "done" && input.kind !== "get") return true;
  if (output.kind === "value" && "value" in actual) return isSameScalar(output.value, actual.value);
  if (output.kind === "count" && actual.count !== undefined) return output.count === actual.count;
  throw impossibleOutput(input, output);
}
