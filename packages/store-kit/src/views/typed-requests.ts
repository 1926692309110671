/** The requests and results of a typed store: those of a `KeyValueStore`, with values in the place of bytes. */
import type {
  CompareAndDeleteCommand,
  CompareAndSwapCommand,
  CompareResult,
  DeleteResult,
  Expected,
  GetMultiResult,
  GetResult,
  KeyValueEntry,
  ScanRequest,
  ScanResult,
  SetCommand,
  SetResult,
  WatchBatch,
} from "@aspenjs/kv";
import type { WatchView } from "./watch-view.ts";

type Typed<Holder, Name extends keyof Holder, Type> = Omit<Holder, Name> & Readonly<Record<Name, Type>>;

/** A {@link KeyValueEntry} whose value a codec has decoded. */
export type TypedEntry<Value> = Typed<KeyValueEntry, "value", Value>;

/** A key and a value that the store's codec will encode. */
export interface TypedPair<Value> {
  readonly key: string;
  readonly value: Value;
}

/** Sets a key to a value that the store's codec encodes, optionally bound to a lease. */
export interface TypedPutRequest<Value> extends Omit<SetCommand, "kind" | "value"> {
  readonly value: Value;
}

/** The state of the key that a typed compare-and-swap requires. Values are compared in their encoded form. */
export type TypedExpected<Value> =
  | Exclude<Expected, { readonly kind: "value" }>
  | { readonly kind: "value"; readonly value: Value };

/** Sets a key only if it is as expected. */
export interface TypedCompareAndSwapRequest<Value> extends Omit<CompareAndSwapCommand, "kind" | "value" | "expected"> {
  readonly value: Value;
  readonly expected: TypedExpected<Value>;
}

/** Deletes a key only if it is as expected. */
export interface TypedCompareAndDeleteRequest<Value> extends Omit<CompareAndDeleteCommand, "kind" | "expected"> {
  readonly expected: TypedExpected<Value>;
}

/**
 * A {@link ScanRequest} without `keysOnly` and `omitLargeValues`, because empty values could not be decoded. Scan the
 * untyped store for keys alone.
 */
export type TypedScanRequest = Omit<ScanRequest, "keysOnly" | "omitLargeValues">;
/** A scan that reads page after page until the end of its range. */
export interface ScanAllRequest extends Omit<ScanRequest, "limit"> {
  /** Entries per page, 1 to 10,000. Default 1,000. */
  readonly pageEntries?: number;
  /**
   * Returns every page as of the revision of the first, whatever is written meanwhile. While the store changes, the scan
   * watches its range and reads up to 32 MiB ahead, and pages may have more or fewer entries than `pageEntries`. It fails
   * with `lagged` if one write replaces more than 1 MiB of entries that it has not reached, or all writes together 256 MiB.
   */
  readonly atOneRevision?: boolean;
  /** With `atOneRevision`, keys that expire during the scan may be left out, so that they cannot make it fail. @internal */
  readonly mayOmitExpired?: boolean;
}

/** A {@link ScanAllRequest} without `keysOnly` and `omitLargeValues`, because empty values could not be decoded. */
export type TypedScanAllRequest = Omit<ScanAllRequest, "keysOnly" | "omitLargeValues">;

/** A {@link GetResult} with a decoded value. */
export type TypedGetResult<Value> = Typed<GetResult, "entry", TypedEntry<Value> | undefined>;
/** A {@link GetMultiResult} with decoded values. */
export type TypedGetMultiResult<Value> = Typed<GetMultiResult, "entries", readonly (TypedEntry<Value> | undefined)[]>;
/** A {@link ScanResult} with decoded values. */
export type TypedScanResult<Value> = Typed<ScanResult, "entries", readonly TypedEntry<Value>[]>;

/** A {@link SetResult} whose previous entry has a decoded value. */
export interface TypedPutResult<Value> extends Omit<SetResult, "previous"> {
  readonly previous?: TypedEntry<Value> | undefined;
}

/** A {@link DeleteResult} whose deleted entries have decoded values. */
export interface TypedDeleteResult<Value> extends Omit<DeleteResult, "previous"> {
  readonly previous?: readonly TypedEntry<Value>[] | undefined;
}

/** A {@link CompareResult} whose conflicting entry has a decoded value. */
export type TypedCompareResult<Value> =
  | Extract<CompareResult, { readonly outcome: "ok" }>
  | Typed<Extract<CompareResult, { readonly outcome: "conflict" }>, "actual", TypedEntry<Value> | undefined>;

/** A change that a watch reports, with decoded values. */
export type TypedKeyChange<Value> = (
  | { readonly kind: "put"; readonly entry: TypedEntry<Value> }
  | { readonly kind: "delete"; readonly key: string }
) & { readonly previous?: TypedEntry<Value> | undefined };

/** A {@link WatchBatch} with decoded values. */
export type TypedWatchBatch<Value> = Typed<WatchBatch, "changes", readonly TypedKeyChange<Value>[]>;
/** A watch whose changes have decoded values. */
export type TypedWatch<Value> = WatchView<TypedWatchBatch<Value>>;
