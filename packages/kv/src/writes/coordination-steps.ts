/** The steps of transactions from which queues, locks and counters are built. */
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { LeaseId } from "../leases/lease.ts";

/**
 * Creates a key that consists of the prefix and a stamp. A stamp has 22 characters of base 36: the log time plus
 * `delayMs` (9), the revision (11), and the number of `append` steps before it in the transaction (2). So stamps are
 * unique, and keys sort by the time at which they are due, and then in the order of their creation.
 */
export interface AppendStep {
  readonly kind: "append";
  /** The start of the new key. It must not be empty. */
  readonly prefix: string;
  readonly value: Uint8Array;
  /** How long after the current log time the key is due. Default 0, at most ten years. */
  readonly delayMs?: number;
  /** When the key is due, as a date by the cluster's clocks, in place of `delayMs`. A date in the past means now. */
  readonly dueAt?: Date | number;
  readonly leaseId?: LeaseId;
}

/**
 * Takes the first keys that start with `from`, and replaces that prefix with `to`. A key keeps its value and its
 * lifetime, its version rises by one, its `createRevision` is that of the move, and it replaces a key that has its new
 * name. Without `to`, the keys are deleted. The step takes fewer keys if the result of the transaction has no room for
 * more. If it has no room for the first, the transaction fails with `batch_too_large`.
 */
export interface MoveStep {
  readonly kind: "move";
  /** The prefix of the keys to take. It must not be empty, and neither `from` nor `to` may start with the other. */
  readonly from: string;
  readonly to?: string;
  /** The most keys to take, up to 10,000. With 0, the step takes none and only reports the times in its result. */
  readonly limit: number;
  /**
   * Takes only keys that are due. At a key whose stamp (see {@link AppendStep}) lies in the future, the step skips that
   * key and the rest of its prefix, up to the prefix followed by `{`, and continues after that. So keep no other keys
   * under a prefix to which you append, because the step may skip them too.
   */
  readonly isDueOnly?: boolean;
  /** Returns entries with empty values. */
  readonly keysOnly?: boolean;
}

/**
 * Adds to an integer that is stored as decimal text, unless the sum would be outside of `min` and `max`. A missing key
 * counts as 0. If the value, or a sum within the bounds, is not a safe integer, the transaction fails with `conflict`.
 * The key keeps its lifetime.
 */
export interface AddStep {
  readonly kind: "add";
  readonly key: string;
  /** The safe integer to add, which may be negative. */
  readonly amount: number;
  readonly min?: number;
  readonly max?: number;
  /**
   * The number falls by one in each microsecond of log time, and the key ends when it has reached 0. This is a leaky
   * bucket. The stored value is the log time at which it will be empty, in microseconds.
   */
  readonly isDraining?: boolean;
}

/**
 * Starts a key's own time to live again, if that is `ttlMs`. The key keeps its `modRevision`, and no watch hears of it. The
 * command takes a revision, so that backups have the new deadline.
 */
export interface TouchStep {
  readonly kind: "touch";
  readonly key: string;
  readonly ttlMs: number;
}

/** Whether a {@link TouchStep} has found the key with that time to live. */
export interface TouchResult {
  readonly kind: "touch";
  readonly isRestarted: boolean;
}

/** The key that an {@link AppendStep} has created. */
export interface AppendResult {
  readonly kind: "append";
  readonly key: string;
}

/** What a {@link MoveStep} has taken. */
export interface MoveResult {
  readonly kind: "move";
  /** The entries under their new keys, or as they were deleted. */
  readonly entries: readonly KeyValueEntry[];
  /** Whether more keys qualified than the step has taken. */
  readonly isTruncated: boolean;
  readonly logTimeMs: number;
  /** With `isDueOnly`: the earliest log time at which one of the keys that the step has passed over is due. */
  readonly nextDueMs?: number | undefined;
}

/** Whether an {@link AddStep} stayed within its bounds, and the number afterwards. */
export interface AddResult {
  readonly kind: "add";
  readonly isAdded: boolean;
  readonly number: number;
}
