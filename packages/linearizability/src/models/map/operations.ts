import { HistoryError, unknownOutput, type UnknownOutput } from "../../model.ts";
import { scalarText, type Scalar } from "../scalar.ts";

/** A key of a map with its value. */
export type MapEntry = readonly [key: string, value: Scalar];

/** The value that a key must have for a conditional operation to succeed. */
export interface MapCondition {
  readonly key: string;
  /** The required value. `undefined` means that the key must be absent. */
  readonly expected: Scalar | undefined;
}

/** One step of a transaction on a map. */
export type MapStep =
  | { readonly kind: "get"; readonly key: string }
  | { readonly kind: "set"; readonly key: string; readonly value: Scalar }
  | { readonly kind: "delete"; readonly key: string };

/**
 * A call to a map. Keys are absent until they are set. An expected value of `undefined` means that the key must be
 * absent.
 */
export type MapInput =
  | { readonly kind: "get"; readonly key: string }
  | { readonly kind: "set"; readonly key: string; readonly value: Scalar }
  | { readonly kind: "delete"; readonly key: string }
  | {
      readonly kind: "compareAndSwap";
      readonly key: string;
      readonly expected: Scalar | undefined;
      readonly value: Scalar;
    }
  | { readonly kind: "compareAndDelete"; readonly key: string; readonly expected: Scalar | undefined }
  /** Sets several keys atomically. All operations on several keys are atomic. */
  | { readonly kind: "setMany"; readonly entries: readonly MapEntry[] }
  | { readonly kind: "deleteMany"; readonly keys: readonly string[] }
  | { readonly kind: "scan"; readonly keys: readonly string[] }
  /** A transaction. Each of its steps sees the changes of the steps before it. */
  | {
      readonly kind: "transaction";
      /** If all of them hold, `success` runs, otherwise `failure`. */
      readonly conditions: readonly MapCondition[];
      readonly success: readonly MapStep[];
      readonly failure: readonly MapStep[];
    };

export type MapTransaction = Extract<MapInput, { kind: "transaction" }>;

/**
 * An object may report more or less about the same operation:
 * - `done`: success only;
 * - `value`: the value of the key before the operation, `undefined` if it was absent;
 * - `count`: how many keys a deletion removed;
 * - `swapped`, `notSwapped`: whether a conditional change found the expected value, and optionally what it found;
 * - `entries`: the keys that a scan found, with their values;
 * - `transacted`: which steps of a transaction ran, and what each `get` among them read, in their order.
 */
export type MapOutput =
  | { readonly kind: "done" }
  | { readonly kind: "value"; readonly value: Scalar | undefined }
  | { readonly kind: "count"; readonly count: number }
  | { readonly kind: "swapped" }
  | { readonly kind: "notSwapped"; readonly actual?: { readonly value: Scalar | undefined } }
  | { readonly kind: "entries"; readonly entries: readonly MapEntry[] }
  | {
      readonly kind: "transacted";
      readonly succeeded: boolean;
      readonly values: readonly (Scalar | undefined)[];
    };

export type MapTransacted = Extract<MapOutput, { kind: "transacted" }>;

/** Returns the error for an output that the operation cannot give in any state. */
export function impossibleOutput(input: MapInput, output: MapOutput): HistoryError {
  return new HistoryError(`"${mapInputText(input)}" cannot answer "${output.kind}"`);
}

/** Returns all keys that an operation names. For a transaction, that includes the keys of both branches. */
export function keysOf(input: MapInput): readonly string[] {
  switch (input.kind) {
    case "transaction":
      return [...new Set([...input.conditions, ...input.success, ...input.failure].map(({ key }) => key))];
    case "setMany":
      return input.entries.map(([key]) => key);
    case "deleteMany":
    case "scan":
      return input.keys;
    default:
      return [input.key];
  }
}

/**
 * Describes an input in one line. Different inputs must give different texts, because `Model.inputKey` relies on that.
 */
export function mapInputText(input: MapInput): string {
  switch (input.kind) {
    case "get":
    case "delete":
      return `${input.kind} ${keyText(input.key)}`;
    case "set":
      return `set ${entryText([input.key, input.value])}`;
    case "compareAndSwap":
      return `swap ${keyText(input.key)} from ${scalarText(input.expected)} to ${scalarText(input.value)}`;
    case "compareAndDelete":
      return `delete ${keyText(input.key)} if ${scalarText(input.expected)}`;
    case "setMany":
      return `set ${input.entries.map(entryText).join(", ")} at once`;
    case "deleteMany":
      return `delete ${input.keys.map(keyText).join(", ")} at once`;
    case "scan":
      return `scan ${input.keys.map(keyText).join(", ")}`;
    case "transaction":
      return transactionText(input);
  }
}

function transactionText({ conditions, success, failure }: MapTransaction): string {
  const all = conditions.map(({ key, expected }) => `${keyText(key)} = ${scalarText(expected)}`).join(", ");
  const otherwise = failure.length === 0 ? "" : `; else: ${failure.map(stepText).join(", ")}`;
  return `${all === "" ? "always" : `if ${all}`}: ${success.map(stepText).join(", ") || "nothing"}${otherwise}`;
}

function stepText(step: MapStep): string {
  return step.kind === "set" ? `set ${entryText([step.key, step.value])}` : `${step.kind} ${keyText(step.key)}`;
}

export function mapOperationText(input: MapInput, output: MapOutput | UnknownOutput): string {
  const answer = mapOutputText(output);
  return `${mapInputText(input)} -> ${input.kind === "compareAndDelete" ? answer.replace("swapped", "deleted") : answer}`;
}

function mapOutputText(output: MapOutput | UnknownOutput): string {
  if (output === unknownOutput) return "?";
  switch (output.kind) {
    case "done":
      return "done";
    case "value":
      return scalarText(output.value);
    case "count":
      return `${output.count} deleted`;
    case "swapped":
      return "swapped";
    case "notSwapped":
      return output.actual === undefined ? "not swapped" : `not swapped, was ${scalarText(output.actual.value)}`;
    case "entries":
      return entriesText(output.entries);
    case "transacted": {
      const values = output.values.map(scalarText).join(", ");
      return `${output.succeeded ? "succeeded" : "failed"}${values === "" ? "" : `, saw ${values}`}`;
    }
  }
}

function entriesText(entries: Iterable<MapEntry>): string {
  return `{${[...entries].map(entryText).join(", ")}}`;
}

export function entryText([key, value]: MapEntry): string {
  return `${keyText(key)} = ${scalarText(value)}`;
}

/** Formats a key, in quotes unless it is a plain word or path. */
function keyText(key: string): string {
  return /^[\w./-]+$/.test(key) ? key : JSON.stringify(key);
}
