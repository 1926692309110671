/**
 * Shows a batch to a subscriber of `/aspen/log/1`, which accepts only one record for an index. The record is a
 * transaction without compares whose steps are the writes of the batch, in their order. `batch-weight.ts` keeps it
 * within the limits of a transaction, and keeps writes out of batches that no step can express.
 */
import type {
  CommandRecord,
  Compare,
  CompareAndDeleteCommand,
  CompareAndSwapCommand,
  LogAction,
  LogRecord,
  TransactionCommand,
  TransactionOperation,
} from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";

/**
 * Merges the records of each batch into one transaction record.
 * @param records in log order; those of one batch have the same index
 */
export function foldBatches(records: readonly LogRecord[]): readonly LogRecord[] {
  return [...Map.groupBy(records, ({ index }) => index).values()].flatMap((entry) =>
    entry.length === 1 ? entry : fold(entry.filter((record) => record.kind === "command")),
  );
}

function fold(writes: readonly CommandRecord[]): CommandRecord {
  const [first] = writes;
  assert(first !== undefined, "only a batch of writes has several records");
  const { index, term, logTimeMs } = first;
  const action = transactionOf([], withoutRepeatedKeys(writes.flatMap((write) => stepsOf(write.action))));
  return { index, term, kind: "command", logTimeMs, action, isPartial: writes.some(({ isPartial }) => isPartial) };
}

function stepsOf(write: LogAction): readonly TransactionOperation[] {
  switch (write.kind) {
    case "set":
    case "delete":
    case "transaction":
      return [write];
    case "setMulti":
      return write.pairs.map((pair) => ({ kind: "set", ...pair }));
    case "deleteMulti":
      return write.keys.map((key) => ({ kind: "delete", key }));
    case "compareAndSwap": {
      const { kind: _kind, expected: _expected, ...set } = write;
      return [transactionOf([compareOf(write)], [{ kind: "set", ...set }])];
    }
    case "compareAndDelete":
      return [transactionOf([compareOf(write)], [{ kind: "delete", key: write.key }])];
    default:
      assert(false, `a batch holds no ${write.kind}`);
  }
}

function compareOf({ key, expected }: CompareAndSwapCommand | CompareAndDeleteCommand): Compare {
  if (expected.kind === "absent") return { key, target: "version", operator: "=", number: 0 };
  if (expected.kind === "value") return { key, target: "value", operator: "=", value: expected.value };
  return { key, target: "modRevision", operator: "=", number: expected.modRevision };
}

/**
 * A branch may change a key only once, apart from its nested transactions. So each change but the last one gets a
 * transaction of its own. Clients of releases 0.1.0 and 0.2.0 do not get nested transactions, and still see the last
 * change.
 */
function withoutRepeatedKeys(steps: readonly TransactionOperation[]): readonly TransactionOperation[] {
  const lastSteps = new Map(steps.flatMap((step) => ("key" in step ? [[step.key, step]] : [])));
  return steps.map((step) => ("key" in step && lastSteps.get(step.key) !== step ? transactionOf([], [step]) : step));
}

function transactionOf(compares: readonly Compare[], success: readonly TransactionOperation[]): TransactionCommand {
  return { kind: "transaction", compares, success, failure: [] };
}
