import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { endOf, type Operation } from "../../src/history/operation.ts";
import { keysOf, type MapInput, type MapOutput } from "../../src/models/map/operations.ts";
import type { Scalar } from "../../src/models/scalar.ts";
import { transactionHistory } from "./map-workload.ts";
import { completed } from "./operations.ts";

type MapOperation = Operation<MapInput, MapOutput>;

/** A linearizable history with transactions, and two histories that differ from it in one wrong answer. */
export interface TransactionHistories {
  readonly good: readonly MapOperation[];
  /** One failed transaction reads half of its keys as they were long before. */
  readonly withStaleRead: readonly MapOperation[];
  /** One read sees half of the changes of a concurrent transaction. */
  readonly withTornRead: readonly MapOperation[];
}

export function createTransactionHistories(random: SeededRandom, operationCount: number): TransactionHistories {
  const good = transactionHistory(random, operationCount);
  return { good, withStaleRead: withStaleRead(good), withTornRead: withTornRead(good) };
}

/** The values that a failed transaction read: those of its whole group of keys. */
function readOnFailure({ outcome }: MapOperation): Extract<MapOutput, { kind: "transacted" }> | undefined {
  if (outcome.kind !== "returned" || outcome.output.kind !== "transacted") return undefined;
  return outcome.output.succeeded ? undefined : outcome.output;
}

function withStaleRead(history: readonly MapOperation[]): MapOperation[] {
  for (const [index, operation] of history.entries()) {
    const read = readOnFailure(operation);
    if (index < history.length / 2 || read === undefined || operation.outcome.kind !== "returned") continue;
    const group = keysOf(operation.input).toSorted().join();
    const earlier = history.slice(0, index - history.length / 10).findLast((other) => {
      return readOnFailure(other) !== undefined && keysOf(other.input).toSorted().join() === group;
    });
    const values = earlier === undefined ? undefined : readOnFailure(earlier)?.values;
    if (values === undefined) continue;
    const output: MapOutput = { ...read, values: [...read.values.slice(0, 2), ...values.slice(2)] };
    return history.with(index, { ...operation, outcome: { ...operation.outcome, output } });
  }
  throw new Error("no failed transaction in the second half reads a group that an earlier one has read");
}

function withTornRead(history: readonly MapOperation[]): MapOperation[] {
  for (const { input, invokedAt, outcome } of history.slice(history.length / 2)) {
    if (input.kind !== "transaction" || outcome.kind === "unknown") continue;
    const sets = input.success.filter((step) => step.kind === "set");
    const [first, second] = sets;
    if (outcome.output.kind !== "transacted" || !outcome.output.succeeded) continue;
    if (first === undefined || second === undefined || first.key === second.key) continue;
    const before = history.findLast((other) => endOf(other) < invokedAt && scanned(other)?.has(second.key) === true);
    if (before === undefined) continue;
    const values = [first.value, scanned(before)?.get(second.key)];
    const output: MapOutput = { kind: "transacted", succeeded: true, values };
    const success = sets.map(({ key }) => ({ kind: "get", key }) as const);
    const read: MapInput = { kind: "transaction", conditions: [], success, failure: [] };
    return [...history, completed("reader", [invokedAt, outcome.returnedAt], read, output)];
  }
  throw new Error("no transaction in the second half writes two keys");
}

function scanned({ outcome }: MapOperation): ReadonlyMap<string, Scalar> | undefined {
  if (outcome.kind !== "returned" || outcome.output.kind !== "entries") return undefined;
  return new Map(outcome.output.entries);
}
