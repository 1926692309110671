import type { OperationResult, TransactionCommand, TransactionOperation, TransactionResult } from "@aspenjs/kv";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import { printable, printableEntryValue, type Checked, type CheckedEntry } from "@aspenjs/operator/internal";
import { entryJson, entryLines } from "../../../output/entry-output.ts";
import type { JsonValue, Report } from "../../../output/report.ts";

/** The kinds of results that the operations of `aspen kv txn` (get, put and del) can produce. */
const SHOWN_KINDS = ["get", "set", "delete", "scan"] as const;
type ShownResult = Checked<Extract<OperationResult, { readonly kind: (typeof SHOWN_KINDS)[number] }>>;

/** The result of an operation, with the options that affect its output. */
interface OperationOutput {
  readonly result: ShownResult;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
}

/** Reports the result of a transaction. The `table` format is the same as the output of `etcdctl txn`. */
export function transactionReport(command: TransactionCommand, result: Checked<TransactionResult>): Report {
  const { succeeded, revision } = result;
  const outputs = operationOutputs(command, result);
  return {
    json: { succeeded, revision, results: outputs.map(resultJson) },
    table: ({ style }) => {
      const outcome = succeeded ? style.good("SUCCESS") : style.warning("FAILURE");
      return [outcome, ...outputs.flatMap((output) => ["", ...resultLines(output)]), ""].join("\n");
    },
    raw: () => Buffer.concat(outputs.map((output) => Buffer.from(resultBytes(output)))),
  };
}

/** Returns the positions, counted from 1, of the scan results that were cut off by their limit. */
export function truncatedResults({ results }: Checked<TransactionResult>): readonly number[] {
  return results.flatMap((result, position) => (result.kind === "scan" && result.isTruncated ? [position + 1] : []));
}

function operationOutputs(
  command: TransactionCommand,
  { succeeded, results }: Checked<TransactionResult>,
): readonly OperationOutput[] {
  const operations = succeeded ? command.success : command.failure;
  assert(results.length === operations.length, "every operation of the executed branch has a result");
  assert(results.every(isShown), "the results are those of the operations that were sent");
  return results.map((result, position) => ({ result, ...scanOptions(operations[position]) }));
}

function isShown(result: Checked<OperationResult>): result is ShownResult {
  return SHOWN_KINDS.some((kind) => kind === result.kind);
}

function scanOptions(operation: TransactionOperation | undefined): Omit<OperationOutput, "result"> {
  if (operation?.kind !== "scan") return { keysOnly: false, countOnly: false };
  return { keysOnly: operation.keysOnly === true, countOnly: operation.limit === 0 };
}

function resultJson({ result, keysOnly }: OperationOutput): JsonValue {
  switch (result.kind) {
    case "get":
      return { kind: "get", entry: result.entry === undefined ? null : entryJson(result.entry) };
    case "scan": {
      const { kind, entries, count, isTruncated } = result;
      return { kind, entries: entries.map((entry) => entryJson(entry, { keysOnly })), count, isTruncated };
    }
    case "set":
      return { kind: "put", previous: result.previous === undefined ? null : entryJson(result.previous) };
    case "delete": {
      const { deletedCount, previous = [] } = result;
      return { kind: "del", deletedCount, previous: previous.map((entry) => entryJson(entry)) };
    }
    default:
      return unreachable(result);
  }
}

function resultLines({ result, keysOnly, countOnly }: OperationOutput): readonly string[] {
  const lines = (entries: readonly CheckedEntry[]): readonly string[] =>
    entries.flatMap((entry) =>
      keysOnly ? [printable(entry.key)] : [printable(entry.key), printableEntryValue(entry)],
    );
  switch (result.kind) {
    case "get":
      return lines(entriesOf(result.entry));
    case "scan":
      return countOnly ? [String(result.count)] : lines(result.entries);
    case "set":
      return ["OK", ...lines(entriesOf(result.previous))];
    case "delete":
      return [String(result.deletedCount), ...lines(result.previous ?? [])];
    default:
      return unreachable(result);
  }
}

/** Formats one result for `-o raw`: each entry as a line of key, tab and value, or a count on a line of its own. */
function resultBytes({ result, keysOnly, countOnly }: OperationOutput): string | Uint8Array {
  switch (result.kind) {
    case "get":
      return entryLines(entriesOf(result.entry));
    case "scan":
      return countOnly ? `${result.count}\n` : entryLines(result.entries, { keysOnly });
    case "set":
      return entryLines(entriesOf(result.previous));
    case "delete":
      return result.previous === undefined ? `${result.deletedCount}\n` : entryLines(result.previous);
    default:
      return unreachable(result);
  }
}

function entriesOf(entry: CheckedEntry | undefined): readonly CheckedEntry[] {
  return entry === undefined ? [] : [entry];
}
