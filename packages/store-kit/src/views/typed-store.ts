/**
 * A store whose values have one type.
 *
 * AV1  A value that the codec rejects is not written.
 * AV2  Every returned value has the type. If the codec cannot read a value, the call fails and names the key; no entry
 *      is left out silently.
 * AV3  A write can succeed and its previous value be unreadable. The error's details then say that the write was
 *      applied.
 * AV4  A watch ends at a revision with an unreadable value. The error's details name the revision.
 * AV5  Large values are read whole, up to `largeValuesBytesMax` in a call or a revision.
 * AV6  A default consistency holds only for the reads that have that option. It never reaches `store`, on which
 *      `update`, transactions and primitives work.
 */
import type {
  CallOptions,
  DeleteCommand,
  GetMultiRequest,
  GetRequest,
  KeyValueStore,
  ReadConsistency,
  RefusedFields,
  Revision,
  SetMultiResult,
  WatchRequest,
} from "@aspenjs/kv";
import type { AsJson, JsonInput, JsonValue } from "../codecs/as-json.ts";
import type { Codec } from "../codecs/codec.ts";
import type { StandardSchema, StandardSchemaOutput } from "../codecs/standard-schema.ts";
import type {
  Change,
  ChangeWatch,
  GetOptions,
  IterablePromise,
  PutOptions,
  ScanOptions,
  ShortForms,
  WatchOptions,
} from "../convenience/short-forms.ts";
import type {
  TypedCompareAndDeleteRequest,
  TypedCompareAndSwapRequest,
  TypedCompareResult,
  TypedDeleteResult,
  TypedEntry,
  TypedGetMultiResult,
  TypedGetResult,
  TypedPair,
  TypedPutRequest,
  TypedPutResult,
  TypedScanAllRequest,
  TypedScanRequest,
  TypedScanResult,
  TypedWatch,
} from "./typed-requests.ts";

/**
 * Keys whose values have one type. Most calls exist as a convenience method, which takes a key and returns a value, and
 * as a form with a request object, whose result has revisions and versions too.
 *
 * A call fails with `unsupported` when the codec cannot read a value: the store is intact, but holds a value of another
 * format. It fails with `invalid_request` when the codec cannot encode a value.
 *
 * Reads return a `Value`. Writes also accept an `Input`, such as a `Date` that comes back as text.
 */
export interface TypedStore<Value, Input = never> extends ShortForms<Value, Input> {
  /** The untyped store, for transactions, leases and ranges. */
  readonly store: KeyValueStore;
  readonly codec: Codec<Value, Input>;
  /**
   * The same keys, with another default for the option `consistency` of `get`, `getMany`, `getMulti`, `scanAll` and a `scan`
   * with a request. All other calls, such as `update` and those of `store`, stay linearizable.
   * @example
   * const flags = aspen.namespace("flags").json<boolean>().withConsistency("stale");
   */
  withConsistency(consistency: ReadConsistency): TypedStore<Value, Input>;
  /** The keys that start with `name/`, with the same codec and consistency. */
  namespace(name: string): TypedStore<Value, Input>;
  /** The same keys with JSON values. They are read as {@link AsJson} of the type, which nothing checks. */
  json<Other = JsonValue>(): TypedStore<AsJson<Other>, JsonInput<Other>>;
  /** The same keys with JSON values, which a Standard Schema checks in every write and read. */
  json<Schema extends StandardSchema>(schema: Schema): TypedStore<StandardSchemaOutput<Schema>>;
  /** The same keys with text values. */
  text(): TypedStore<string>;
  /** The same keys with their values as they are stored. */
  bytes(): TypedStore<Uint8Array>;
  /** The same keys with values that another codec converts. */
  withCodec<Other, OtherInput = never>(codec: Codec<Other, OtherInput>): TypedStore<Other, OtherInput>;
  /** The value of the key, or `undefined` if the key does not exist. */
  get(key: string, options?: GetOptions): Promise<Value | undefined>;
  /** The entry of the key, with its revisions. */
  get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Value>>;
  getMulti(request: GetMultiRequest, options?: CallOptions): Promise<TypedGetMultiResult<Value>>;
  /** The entries whose keys start with the prefix, in key order and as of one revision. Default: all keys. */
  scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<Value>[], TypedEntry<Value>>;
  /** One page of a range. */
  scan(request: TypedScanRequest & RefusedFields["scan"], options?: CallOptions): Promise<TypedScanResult<Value>>;
  scanAll(request: TypedScanAllRequest, options?: CallOptions): AsyncGenerator<TypedEntry<Value>, void, void>;
  /** Sets the key, and replaces its lifetime by that of the options. */
  put(key: string, value: Value | Input, options?: PutOptions): Promise<{ readonly revision: Revision }>;
  put(
    request: TypedPutRequest<Value | Input> & Omit<RefusedFields["set"], "expiresAt">,
    options?: CallOptions,
  ): Promise<TypedPutResult<Value>>;
  putMulti(
    pairs: readonly (TypedPair<Value | Input> & RefusedFields["pair"])[],
    options?: CallOptions,
  ): Promise<SetMultiResult>;
  /** Deletes the key, and returns whether it existed. */
  delete(key: string, options?: CallOptions): Promise<boolean>;
  delete(
    request: Omit<DeleteCommand, "kind"> & RefusedFields["delete"],
    options?: CallOptions,
  ): Promise<TypedDeleteResult<Value>>;
  /**
   * Sets the key only if it has the expected value, and returns whether it did. `undefined` expects that the key does
   * not exist.
   */
  compareAndSwap(
    key: string,
    expected: Value | Input | undefined,
    value: Value | Input,
    options?: PutOptions,
  ): Promise<boolean>;
  /** Sets the key only if it has the expected value or revision, and returns the current entry after a conflict. */
  compareAndSwap(
    request: TypedCompareAndSwapRequest<Value | Input>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>>;
  compareAndDelete(
    request: TypedCompareAndDeleteRequest<Value | Input>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>>;
  /**
   * Reports the changes of all keys that start with the prefix. Default: all keys. The promise resolves when the watch
   * has started, and every later write is reported.
   */
  watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<Value>, Change<Value>>;
  /** Reports one batch for each revision, of a key, a prefix or a range. */
  watch(request: WatchRequest, options?: CallOptions): Promise<TypedWatch<Value>>;
}
