import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValueEntry, Revision } from "../entries/key-value-entry.ts";
import type { LeaseBinding } from "../leases/lease.ts";
import type {
  AddResult,
  AddStep,
  AppendResult,
  AppendStep,
  MoveResult,
  MoveStep,
  TouchResult,
  TouchStep,
} from "./coordination-steps.ts";

/** All values of {@link CompareOperator}. */
export const COMPARE_OPERATORS = ["=", "!=", "<", ">"] as const;
/** How a condition compares what a key has (on the left) with the given value (on the right). */
export type CompareOperator = (typeof COMPARE_OPERATORS)[number];

interface CompareHead {
  readonly key: string;
  readonly operator: CompareOperator;
}

/** Compares bytes. For a key that does not exist no value comparison holds, not even "!=". */
export interface ValueCompare extends CompareHead {
  readonly target: "value";
  readonly value: Uint8Array;
}

/** All values of {@link NumberTarget}. */
export const NUMBER_TARGETS = ["version", "createRevision", "modRevision", "lease"] as const;
/** Which number in a key's entry a {@link NumberCompare} looks at. */
export type NumberTarget = (typeof NUMBER_TARGETS)[number];

/**
 * Compares a number in a key's entry. The number is 0 for a key that does not exist or has no lease. So `version = 0`
 * means that the key does not exist.
 */
export interface NumberCompare extends CompareHead {
  readonly target: NumberTarget;
  readonly number: number;
}

/** A condition of a transaction. Its conditions together decide which branch runs. */
export type Compare = ValueCompare | NumberCompare;

/**
 * A condition on all keys of a range: their number, or their highest `modRevision`, which is 0 without keys. The two
 * together detect every change in the range. The `newestModRevision` compares of a command read at most
 * 100,000 keys together. A `count` reads none.
 */
export interface RangeCompare {
  readonly range: KeyRange;
  readonly target: "count" | "newestModRevision";
  readonly operator: CompareOperator;
  readonly number: number;
}

/** One step in a branch of a transaction. It sees the changes of the steps before it, and may be a transaction. */
export type TransactionOperation =
  | {
      readonly kind: "get";
      readonly key: string;
      /** Asks for `ttlMs` in place of the entry. */
      readonly onlyTtl?: boolean;
    }
  | ({
      readonly kind: "set";
      readonly key: string;
      readonly value: Uint8Array;
      readonly returnPrevious?: boolean;
    } & LeaseBinding)
  | { readonly kind: "delete"; readonly key: string; readonly returnPrevious?: boolean }
  | {
      readonly kind: "deleteRange";
      readonly range: KeyRange;
      /** Allows the empty prefix, and a range from the empty text to beyond `z`. System keys are never deleted. */
      readonly all?: boolean;
      readonly returnPrevious?: boolean;
    }
  | {
      readonly kind: "scan";
      readonly range: KeyRange;
      /** The most entries to return. Default 1,000, at most 10,000. With 0, the scan only counts the keys. */
      readonly limit?: number;
      readonly reverse?: boolean;
      readonly keysOnly?: boolean;
    }
  | AppendStep
  | MoveStep
  | AddStep
  | TouchStep
  | TransactionCommand;

/**
 * Runs the operations of `success` when all `compares` hold, otherwise those of `failure`. An empty list of compares
 * holds. The operations run in order and at one revision, and each sees the effects of those before it. A branch must
 * not set or delete a key twice. There may be at most 1,000 compares and operations together, nested ones included. A
 * transaction whose results exceed 4 MiB or 10,000 entries fails with `batch_too_large` and changes nothing.
 */
export interface TransactionCommand {
  readonly kind: "transaction";
  readonly compares: readonly (Compare | RangeCompare)[];
  readonly success: readonly TransactionOperation[];
  readonly failure: readonly TransactionOperation[];
}

/** What one operation of a transaction has read or changed. */
export type OperationResult =
  | {
      readonly kind: "get";
      readonly entry: KeyValueEntry | undefined;
      /**
       * The response to `onlyTtl`: the whole milliseconds that the key has left, at least 1. It is `Infinity` for a key
       * without a lifetime, and missing if the key does not exist.
       */
      readonly ttlMs?: number;
    }
  | { readonly kind: "set"; readonly previous?: KeyValueEntry | undefined }
  | { readonly kind: "delete"; readonly deletedCount: number; readonly previous?: readonly KeyValueEntry[] | undefined }
  | {
      readonly kind: "scan";
      readonly entries: readonly KeyValueEntry[];
      readonly count: number;
      readonly isTruncated: boolean;
    }
  | AppendResult
  | MoveResult
  | AddResult
  | TouchResult
  | { readonly kind: "transaction"; readonly succeeded: boolean; readonly results: readonly OperationResult[] };

/** Which branch of a transaction ran, and what its operations returned. */
export interface TransactionResult {
  readonly kind: "transaction";
  readonly revision: Revision;
  /** Whether all compares held. */
  readonly succeeded: boolean;
  /** One result for each operation of the branch that ran. */
  readonly results: readonly OperationResult[];
}
