/**
 * Parses a transaction in the format of etcdctl: comparisons, an empty line, operations for success, an empty line,
 * operations for failure. The end of the input or another empty line ends the transaction.
 *
 * IT1  The command that it returns is valid for the store.
 * IT2  An error names the line, and the column if there is one.
 * IT3  After the end, only empty lines are allowed: a surplus empty line must not discard operations.
 * IT4  Memory is bounded for any input.
 */
import { limits as apiLimits, type Compare, type TransactionCommand, type TransactionOperation } from "@aspenjs/kv";
import { changesKeyTwice } from "@aspenjs/kv/internal";
import { UsageError } from "@aspenjs/operator/internal";
import { firstWhere } from "@aspenjs/runtime/internal";
import { limits } from "../../../limits.ts";
import { parseCompare } from "./compare-line.ts";
import { isBlankLine, LineScanner } from "./line-scanner.ts";
import { parseOperation } from "./operation-line.ts";

const TRANSACTION_SECTIONS = ["compares", "success", "failure"] as const;
export type TransactionSection = (typeof TRANSACTION_SECTIONS)[number];

interface NumberedOperation {
  readonly line: number;
  readonly operation: TransactionOperation;
}

export class TransactionReader {
  readonly #compares: Compare[] = [];
  readonly #branches = { success: [] as NumberedOperation[], failure: [] as NumberedOperation[] };
  #sectionsRead = 0;
  #lines = 0;
  #bytes = 0;

  /** The section that the next line belongs to, or `undefined` after the end of the transaction. */
  get section(): TransactionSection | undefined {
    return TRANSACTION_SECTIONS[this.#sectionsRead];
  }

  /**
   * Parses the next line of the transaction, given without its line feed.
   * @throws UsageError if it is invalid
   */
  line(line: Uint8Array): void {
    this.#lines += 1;
    this.#bytes += line.byteLength + 1;
    if (this.#bytes > limits.transactionTextBytesMax) throw overlongTransaction();
    if (this.#lines > limits.transactionLinesMax) {
      throw new UsageError(`the transaction exceeds the limit of ${limits.transactionLinesMax} lines`);
    }
    const { section } = this;
    if (isBlankLine(line)) {
      this.#sectionsRead += 1;
      return;
    }
    if (section === undefined) {
      throw new UsageError(
        `line ${this.#lines}: unexpected text after the transaction, which ended at the third empty line`,
      );
    }
    this.#assertRoom();
    const scanner = new LineScanner(line, this.#lines);
    if (section === "compares") this.#compares.push(parseCompare(scanner));
    else this.#branches[section].push({ line: this.#lines, operation: parseOperation(scanner) });
  }

  /**
   * Returns the whole transaction as a command, once all lines have been read.
   * @throws UsageError if it is empty or changes a key twice
   */
  finish(): TransactionCommand {
    const { success, failure } = this.#branches;
    for (const branch of [success, failure]) assertChangesOnce(branch);
    if (this.#items === 0) throw new UsageError("the transaction has no comparisons and no operations");
    return {
      kind: "transaction",
      compares: this.#compares,
      success: operationsOf(success),
      failure: operationsOf(failure),
    };
  }

  get #items(): number {
    return this.#compares.length + this.#branches.success.length + this.#branches.failure.length;
  }

  #assertRoom(): void {
    const max = apiLimits.transactionItemsMax;
    if (this.#items < max) return;
    throw new UsageError(`line ${this.#lines}: the transaction exceeds the limit of ${max} comparisons and operations`);
  }
}

export function overlongTransaction(): UsageError {
  return new UsageError(`the transaction exceeds the limit of ${limits.transactionTextBytesMax} bytes`);
}

/**
 * Refuses a branch that changes a key twice. The offending line is found by binary search, because comparing all pairs
 * of operations would be slow for many long keys.
 */
function assertChangesOnce(branch: readonly NumberedOperation[]): void {
  const operations = operationsOf(branch);
  if (!changesKeyTwice(operations)) return;
  const position = firstWhere(operations, (_, last) => changesKeyTwice(operations.slice(0, last + 1)));
  const line = branch[position]?.line;
  throw new UsageError(
    `line ${line}: this key is already changed by an earlier operation; a branch can change each key once`,
  );
}

function operationsOf(branch: readonly NumberedOperation[]): readonly TransactionOperation[] {
  return branch.map(({ operation }) => operation);
}
