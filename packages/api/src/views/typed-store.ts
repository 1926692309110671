/**
 * A store whose values have one type.
 *
 * AV1  A value that the codec refuses is not written.
 * AV2  Every returned value has the type. If the codec cannot read a value, the call fails and names the key; no entry
 *      is left out silently.
 * AV3  A write can succeed and its previous value be unreadable. The error's details then say that the write was
 *      applied.
 * AV4  A watch ends at a revision with an unreadable value. The error's details name the revision.
 * AV5  Large values are read whole, up to `largeValuesBytesMax` in a call or a revision.
 */
import { isFields } from "../arguments/shapes.ts";
import { assertNoSurplus, limitArguments } from "../arguments/surplus.ts";
import type { CallOptions } from "../call-options.ts";
import type { Revision } from "../entries/key-value-entry.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import type { GetMultiRequest, GetRequest } from "../reads/read.ts";
import type { WatchRequest } from "../watches/watch.ts";
import type { RefusedFields } from "../writes/refused-fields.ts";
import type { DeleteCommand, SetMultiResult } from "../writes/write-command.ts";
import type { Codec } from "./codecs/codec.ts";
import { ShortCalls } from "./short-forms/short-calls.ts";
import type {
  Change,
  ChangeWatch,
  GetOptions,
  IterablePromise,
  PutOptions,
  ScanOptions,
  ShortForms,
  WatchOptions,
} from "./short-forms/short-forms.ts";
import { TypedCalls } from "./typed-calls.ts";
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
import { ValueCoder } from "./value-coder.ts";
import { VIEW_SIGNATURES } from "./view-signatures.ts";

/**
 * Keys whose values have one type. Most calls have a short form, which takes a key and returns a value, and a form with a
 * request object, whose result has revisions and versions too.
 *
 * A call fails with `unsupported` when the codec cannot read a value: the store is intact, but holds a value of another
 * format. It fails with `invalid_request` when the codec cannot encode a value.
 */
export interface TypedStore<Value> extends ShortForms<Value> {
  /** The untyped store, for transactions, leases and ranges. */
  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;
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
  put(key: string, value: Value, options?: PutOptions): Promise<{ readonly revision: Revision }>;
  put(
    request: TypedPutRequest<Value> & Omit<RefusedFields["set"], "expiresAt">,
    options?: CallOptions,
  ): Promise<TypedPutResult<Value>>;
  putMulti(
    pairs: readonly (TypedPair<Value> & RefusedFields["pair"])[],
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
  compareAndSwap(key: string, expected: Value | undefined, value: Value, options?: PutOptions): Promise<boolean>;
  /** Can also expect a revision, and returns the current entry after a conflict. */
  compareAndSwap(request: TypedCompareAndSwapRequest<Value>, options?: CallOptions): Promise<TypedCompareResult<Value>>;
  compareAndDelete(
    request: TypedCompareAndDeleteRequest<Value>,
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

/**
 * A typed view of any store, including namespaces.
 * @example
 * const workers = withCodec(store, json<{ port: number }>());
 * await workers.put("workers/1", { port: 8080 });
 */
export function withCodec<Value>(store: KeyValueStore, codec: Codec<Value>): TypedStore<Value> {
  assertNoSurplus("withCodec", 2, arguments);
  VIEW_SIGNATURES.withCodec(store, codec);
  return new CodecStore(store, codec);
}

/** A call whose first argument is an object takes a request. Both forms check their arguments, hence the `never`s. */
class CodecStore<Value> extends ShortCalls<Value> implements TypedStore<Value> {
  static {
    limitArguments(
      this.prototype,
      {
        get: 2,
        put: 3,
        delete: 2,
        compareAndSwap: 4,
        scan: 2,
        watch: 2,
        getMulti: 2,
        putMulti: 2,
        compareAndDelete: 2,
      },
      { scanAll: 2 },
    );
  }

  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;
  readonly #coder: ValueCoder<Value>;
  readonly #requests: TypedCalls<Value>;

  constructor(store: KeyValueStore, codec: Codec<Value>) {
    super();
    this.store = store;
    this.codec = codec;
    this.#coder = new ValueCoder(store, codec);
    this.#requests = new TypedCalls(this.#coder);
  }

  protected coder(): ValueCoder<Value> {
    return this.#coder;
  }

  override get(first: unknown, options?: object): Promise<never> {
    return (
      isFields(first) ? this.#requests.get(first as never, options) : super.get(first as never, options)
    ) as never;
  }

  override put(first: unknown, second?: unknown, options?: object): Promise<never> {
    if (isFields(first)) return this.#requests.put(first as never, second as never, options) as never;
    return super.put(first as never, second as never, options) as never;
  }

  override delete(first: unknown, options?: object): Promise<never> {
    if (isFields(first)) return this.#requests.delete(first as never, options) as never;
    return super.delete(first as never, options) as never;
  }

  override compareAndSwap(first: unknown, second?: unknown, value?: Value, options?: object): Promise<never> {
    if (isFields(first)) return this.#requests.compareAndSwap(first as never, second as never, value) as never;
    return super.compareAndSwap(first as never, second as never, value as never, options) as never;
  }

  override scan(first?: unknown, options?: object): IterablePromise<never, never> {
    if (isFields(first)) return this.#requests.scan(first as never, options) as never;
    return super.scan(first as never, options) as never;
  }

  override watch(first?: unknown, options?: object): IterablePromise<never, never> {
    if (isFields(first)) return this.#requests.watch(first as never, options) as never;
    return super.watch(first as never, options) as never;
  }

  getMulti(request: GetMultiRequest, options?: CallOptions): Promise<TypedGetMultiResult<Value>> {
    return this.#requests.getMulti(request, options);
  }

  scanAll(request: TypedScanAllRequest, options?: CallOptions): AsyncGenerator<TypedEntry<Value>, void, void> {
    return this.#requests.scanAll(request, options);
  }

  putMulti(pairs: readonly TypedPair<Value>[], options?: CallOptions): Promise<SetMultiResult> {
    return this.#requests.putMulti(pairs, options);
  }

  compareAndDelete(
    request: TypedCompareAndDeleteRequest<Value>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>> {
    return this.#requests.compareAndDelete(request, options);
  }
}
