import type {
  Compare,
  RangeCompare,
  Expected,
  KeyValueEntry,
  TransactionOperation,
  WriteCommand,
  WriteResult,
} from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import {
  checkLinearizability,
  createMapModel,
  violationText,
  type MapInput,
  type MapOutput,
  type MapStep,
  type Operation,
} from "@aspenjs/linearizability";
import { groupOf, type KeySpace } from "../../workload/key-space.ts";
import { fellBack, type Answer, type Call, type RecordedCall } from "../../observation/client-events.ts";
import { latin1 } from "../latin1.ts";
import { withLogPositions } from "./call-positions.ts";
import type { AppliedHistory } from "../state/applied-history.ts";

type MapOperation = Operation<MapInput, MapOutput>;

/** The step limit of the search, far more than a run's history needs. Reaching it is reported as a failure. */
const STEPS_MAX = 20_000_000;

/** A value that no client writes. */
const IMPOSSIBLE_VALUE = "impossible";

export interface LinearizabilityOptions {
  readonly keys: KeySpace;
  /** The applied history, used to look up which value a client meant when it compared with a revision. */
  readonly history: AppliedHistory;
}

/**
 * Checks linearizability: some sequential order of all calls must explain what the clients saw. Only values count, not
 * the revisions in the answers. Stale reads, and reads that fell back to stale data, are left out.
 */
export class Linearizability {
  readonly name = "linearizability";
  readonly #options: LinearizabilityOptions;
  operationCount = 0;
  /** The steps that the search took. More than one per operation means that log order did not explain the answers. */
  stepCount = 0;

  constructor(options: LinearizabilityOptions) {
    this.#options = options;
  }

  /** Checks the calls, and returns a description of the violation, or `undefined` if they are linearizable. */
  problemOf(calls: readonly RecordedCall[]): string | undefined {
    const ordered = calls.flatMap((call) => this.#operationOf(call).map((operation) => ({ call, operation })));
    const operations = withLogPositions(ordered, this.#options.history, (command) => this.#writeInput(command));
    this.operationCount = operations.length;
    const model = createMapModel({ groupOf });
    const verdict = checkLinearizability(model, operations, { stepsMax: STEPS_MAX });
    this.stepCount = verdict.steps;
    switch (verdict.kind) {
      case "linearizable":
        return undefined;
      case "violation":
        return violationText(model, verdict.violation);
      case "undecided":
        return `undecided: ${JSON.stringify(verdict.unfinished)}`;
    }
  }

  /** Turns a call into an operation of the model. Refused calls are left out, because they had no effect. */
  #operationOf({ lane, call, startedUs, endedUs, outcome }: RecordedCall): readonly MapOperation[] {
    if (outcome.kind === "refused" || (call.kind !== "write" && call.consistency === "stale")) return [];
    if (fellBack({ call, outcome })) return [];
    const base = { processId: lane, invokedAt: startedUs };
    if (outcome.kind === "unknown") {
      return call.kind === "write"
        ? [{ ...base, input: this.#writeInput(call.command), outcome: { kind: "unknown" } }]
        : [];
    }
    const { input, output } = this.#answered(call, outcome.answer);
    return [{ ...base, input, outcome: { kind: "returned", output, returnedAt: endedUs } }];
  }

  #answered(call: Call, answer: Answer): { readonly input: MapInput; readonly output: MapOutput } {
    if (call.kind === "get" && answer.kind === "get") {
      return { input: { kind: "get", key: call.key }, output: { kind: "value", value: valueOf(answer.result.entry) } };
    }
    if (call.kind === "scan" && answer.kind === "scan") {
      const prefix = call.range.kind === "prefix" ? call.range.prefix : "";
      const keys = this.#options.keys.keysWithPrefix(prefix);
      const entries = answer.result.entries.map((entry) => [entry.key, latin1(entry.value)] as const);
      return { input: { kind: "scan", keys }, output: { kind: "entries", entries } };
    }
    if (call.kind === "getMulti" && answer.kind === "getMulti") {
      const present = answer.result.entries.filter((entry) => entry !== undefined);
      const entries = present.map((entry) => [entry.key, latin1(entry.value)] as const);
      return { input: { kind: "scan", keys: call.keys }, output: { kind: "entries", entries } };
    }
    if (call.kind === "write" && answer.kind === "write") return this.#written(call.command, answer.result);
    throw new TypeError("the answer belongs to another kind of call");
  }

  #written(command: WriteCommand, result: WriteResult): { readonly input: MapInput; readonly output: MapOutput } {
    const input = this.#writeInput(command);
    if (result.kind === "compare") {
      if (result.outcome === "ok") return { input, output: { kind: "swapped" } };
      return { input, output: { kind: "notSwapped", actual: { value: valueOf(result.actual) } } };
    }
    if (result.kind === "transaction") {
      const values = result.results.flatMap((item) => (item.kind === "get" ? [valueOf(item.entry)] : []));
      return { input, output: { kind: "transacted", succeeded: result.succeeded, values } };
    }
    if (result.kind === "delete") {
      if (command.kind !== "delete" || command.returnPrevious !== true) {
        return { input, output: { kind: "count", count: result.deletedCount } };
      }
      return { input, output: { kind: "value", value: valueOf(result.previous?.[0]) } };
    }
    if (result.kind === "set" && command.kind === "set" && command.returnPrevious === true) {
      return { input, output: { kind: "value", value: valueOf(result.previous) } };
    }
    return { input, output: { kind: "done" } };
  }

  #writeInput(command: WriteCommand): MapInput {
    switch (command.kind) {
      case "set":
        return { kind: "set", key: command.key, value: latin1(command.value) };
      case "setMulti":
        return { kind: "setMany", entries: command.pairs.map(({ key, value }) => [key, latin1(value)]) };
      case "delete":
        return { kind: "delete", key: command.key };
      case "deleteMulti":
        return { kind: "deleteMany", keys: command.keys };
      case "compareAndSwap": {
        const { key, value, expected } = command;
        return { kind: "compareAndSwap", key, value: latin1(value), expected: this.#expected(key, expected) };
      }
      case "compareAndDelete": {
        const { key, expected } = command;
        return { kind: "compareAndDelete", key, expected: this.#expected(key, expected) };
      }
      case "deleteRange": {
        const prefix = command.range.kind === "prefix" ? command.range.prefix : "";
        return { kind: "deleteMany", keys: this.#options.keys.keysWithPrefix(prefix) };
      }
      case "transaction":
        return {
          kind: "transaction",
          conditions: command.compares.map((compare) => this.#condition(compare)),
          success: command.success.map(stepOf),
          failure: command.failure.map(stepOf),
        };
      default:
        // Lease commands never get here: they have a checker of their own, `LeaseSafety`.
        throw new TypeError(`the model has no ${command.kind}`);
    }
  }

  #condition(compare: Compare | RangeCompare): { readonly key: string; readonly expected: string | undefined } {
    assert("key" in compare, "clients compare no ranges");
    const { key, target, operator } = compare;
    assert(target !== "value" && operator === "=", "clients compare only revisions and versions, for equality");
    if (target === "version") return { key, expected: undefined };
    return { key, expected: this.#expected(key, { kind: "modRevision", modRevision: compare.number }) };
  }

  #expected(key: string, expected: Expected): string | undefined {
    switch (expected.kind) {
      case "absent":
        return undefined;
      case "value":
        return latin1(expected.value);
      case "modRevision": {
        const entry = this.#options.history.versionOf(key, expected.modRevision);
        return entry?.modRevision === expected.modRevision ? latin1(entry.value) : IMPOSSIBLE_VALUE;
      }
    }
  }
}

function stepOf(operation: TransactionOperation): MapStep {
  switch (operation.kind) {
    case "get":
    case "delete":
      return { kind: operation.kind, key: operation.key };
    case "set":
      return { kind: "set", key: operation.key, value: latin1(operation.value) };
    default:
      throw new TypeError("clients use no ranges in transactions");
  }
}

function valueOf(entry: KeyValueEntry | undefined): string | undefined {
  return entry === undefined ? undefined : latin1(entry.value);
}
