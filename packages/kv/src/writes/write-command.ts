import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValueEntry, KeyValuePair, Revision } from "../entries/key-value-entry.ts";
import type { LeaseBinding, LeaseId } from "../leases/lease.ts";
import type { TransactionCommand, TransactionResult } from "./transaction.ts";

/** The state of the key that a compare-and-swap requires. */
export type Expected =
  | { readonly kind: "absent" }
  | { readonly kind: "value"; readonly value: Uint8Array }
  | { readonly kind: "modRevision"; readonly modRevision: Revision };

/**
 * Sets a key. It replaces the key's lifetime too: without one of the {@link LeaseBinding} fields, the key does not
 * expire.
 */
export interface SetCommand extends KeyValuePair, LeaseBinding {
  readonly kind: "set";
  readonly returnPrevious?: boolean;
}

/** Sets several keys atomically, at one revision. A key must not appear twice. */
export interface SetMultiCommand {
  readonly kind: "setMulti";
  readonly pairs: readonly KeyValuePair[];
}

/**
 * Deletes one key. Deleting a key that does not exist succeeds and takes no revision. In every kind of deletion,
 * `returnPrevious` returns at most 4 MiB and 10,000 entries; one that would return more fails with `batch_too_large`
 * and deletes nothing.
 */
export interface DeleteCommand {
  readonly kind: "delete";
  readonly key: string;
  readonly returnPrevious?: boolean;
}

/** Deletes several keys at once, in one revision. */
export interface DeleteMultiCommand {
  readonly kind: "deleteMulti";
  readonly keys: readonly string[];
  readonly returnPrevious?: boolean;
}

/**
 * Deletes all keys in the range at one revision. A range of more than 10,000 keys fails with `batch_too_large` and
 * deletes nothing.
 */
export interface DeleteRangeCommand {
  readonly kind: "deleteRange";
  readonly range: KeyRange;
  /** Allows the empty prefix, and a range from the empty text to beyond `z`. System keys are never deleted. */
  readonly all?: boolean;
  readonly returnPrevious?: boolean;
}

/**
 * Sets a key only if it is as expected. Otherwise the result is a conflict, not an error. Like a `set`, it replaces the
 * key's lease too.
 */
export interface CompareAndSwapCommand extends KeyValuePair, LeaseBinding {
  readonly kind: "compareAndSwap";
  readonly expected: Expected;
}

/** Deletes a key only if it is as expected. Otherwise the result is a conflict, not an error. */
export interface CompareAndDeleteCommand {
  readonly kind: "compareAndDelete";
  readonly key: string;
  readonly expected: Expected;
}

/** Creates a lease. At most 100,000 leases can be granted, with at most 10,000 keys each. */
export interface LeaseGrantCommand {
  readonly kind: "leaseGrant";
  readonly ttlMs: number;
  /** The id for the new lease. Default: an id from the log. An id that is in use fails with `conflict`. */
  readonly leaseId?: LeaseId;
}

/** Ends the lease and deletes its keys at one revision. Idempotent: revoking a lease that does not exist succeeds. */
export interface LeaseRevokeCommand {
  readonly kind: "leaseRevoke";
  readonly leaseId: LeaseId;
}

/** Anything that changes the store. Each command takes effect completely or not at all. */
export type WriteCommand =
  | SetCommand
  | SetMultiCommand
  | DeleteCommand
  | DeleteMultiCommand
  | DeleteRangeCommand
  | CompareAndSwapCommand
  | CompareAndDeleteCommand
  | TransactionCommand
  | LeaseGrantCommand
  | LeaseRevokeCommand;

/** The result of a `set`. As in every result, `revision` is the store's revision after the command. */
export interface SetResult {
  readonly kind: "set";
  readonly revision: Revision;
  /** The entry that was replaced. It is present only with `returnPrevious`, and only if the key existed. */
  readonly previous?: KeyValueEntry | undefined;
}

/** The one revision at which all keys of a `setMulti` were set. */
export interface SetMultiResult {
  readonly kind: "setMulti";
  readonly revision: Revision;
}

/** How many keys a deletion has removed. Deleting a key that does not exist is not an error. */
export interface DeleteResult {
  readonly kind: "delete";
  readonly revision: Revision;
  readonly deletedCount: number;
  /** Only with `returnPrevious`: the deleted entries, in key order. */
  readonly previous?: readonly KeyValueEntry[] | undefined;
}

/** Whether a conditional write took effect. After a conflict it has the entry to try again with. */
export type CompareResult =
  | { readonly kind: "compare"; readonly outcome: "ok"; readonly revision: Revision }
  | {
      readonly kind: "compare";
      readonly outcome: "conflict";
      readonly revision: Revision;
      /** The key's current entry; `undefined` when the key does not exist. */
      readonly actual: KeyValueEntry | undefined;
    };

/** The id of a new lease, to which keys can now be bound. */
export interface LeaseGrantResult {
  readonly kind: "leaseGrant";
  readonly revision: Revision;
  readonly leaseId: LeaseId;
  readonly ttlMs: number;
}

/** How many keys were deleted together with a lease. */
export interface LeaseRevokeResult {
  readonly kind: "leaseRevoke";
  readonly revision: Revision;
  /** Whether the lease existed. */
  readonly wasGranted: boolean;
  readonly deletedCount: number;
}

/** The result of any write. {@link WriteResultOf} gives the result of a specific command. */
export type WriteResult =
  | SetResult
  | SetMultiResult
  | DeleteResult
  | CompareResult
  | TransactionResult
  | LeaseGrantResult
  | LeaseRevokeResult;

interface ResultByKind {
  readonly set: SetResult;
  readonly setMulti: SetMultiResult;
  readonly delete: DeleteResult;
  readonly deleteMulti: DeleteResult;
  readonly deleteRange: DeleteResult;
  readonly compareAndSwap: CompareResult;
  readonly compareAndDelete: CompareResult;
  readonly transaction: TransactionResult;
  readonly leaseGrant: LeaseGrantResult;
  readonly leaseRevoke: LeaseRevokeResult;
}

/** The type of result that a command of this kind returns. */
export type WriteResultOf<Command extends WriteCommand> = ResultByKind[Command["kind"]];
