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
 * AV6  A default consistency holds only for the reads that have that option. It never reaches `store`, on which `update`,
 *      transactions and primitives work.
 */
import { AspenError, type ErrorDetails } from "@aspenjs/runtime";
import { STORE_SIGNATURES } from "../arguments/store-signatures.ts";
import { assertNoSurplus, limitArguments } from "../arguments/surplus.ts";
import type { CallOptions } from "../call-options.ts";
import type { Revision } from "../entries/key-value-entry.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import type { GetMultiRequest, GetRequest, ReadConsistency, ScanRequest } from "../reads/read.ts";
import type { WatchRequest } from "../watches/watch.ts";
import type { RefusedFields } from "../writes/refused-fields.ts";
import type { CompareResult, DeleteCommand, Expected, SetMultiResult } from "../writes/write-command.ts";
import { scanOptionsFor } from "./codecs/borrowed-values.ts";
import type { Codec } from "./codecs/codec.ts";
import { scanAll, type ScanAllRequest } from "./scan-pages.ts";
import { isRequest, ShortCalls, withDefault } from "./short-forms/short-calls.ts";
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
import type {
  TypedCompareAndDeleteRequest,
  TypedCompareAndSwapRequest,
  TypedCompareResult,
  TypedDeleteResult,
  TypedEntry,
  TypedExpected,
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
import { viewOfWatch } from "./watch-view.ts";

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
  /**
   * The same keys, with another default for the option `consistency` of `get`, `getMany`, `getMulti`, `scanAll` and a `scan`
   * with a request. All other calls, such as `update` and those of `store`, stay linearizable.
   * @example
   * const flags = aspen.namespace("flags").json<boolean>().withConsistency("stale");
   */
  withConsistency(consistency: ReadConsistency): TypedStore<Value>;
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
  /** Sets the key only if it has the expected value or revision, and returns the current entry after a conflict. */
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
  assertNoSurplus<typeof withCodec>("withCodec", 2, arguments);
  VIEW_SIGNATURES.withCodec(store, codec);
  return new CodecStore(store, codec);
}

type RequestForm<Request> = [request: Request, options?: CallOptions | undefined];
type EitherForm<Short extends (...given: never[]) => unknown, Request> = Parameters<Short> | RequestForm<Request>;

/** The methods of `ShortCalls` that `CodecStore` does not override. */
type Inherited = "count" | "deletePrefix" | "getMany" | "has" | "mirror" | "touch" | "ttl" | "update";

class CodecStore<Value> extends ShortCalls<Value> implements TypedStore<Value> {
  static {
    limitArguments(
      this.prototype as Omit<CodecStore<unknown>, Inherited>,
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
      { scanAll: 2, withConsistency: 1 },
    );
  }

  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;
  readonly #coder: ValueCoder<Value>;

  constructor(store: KeyValueStore, codec: Codec<Value>, consistency?: ReadConsistency) {
    super();
    this.store = store;
    this.codec = codec;
    this.#coder = new ValueCoder(store, codec, consistency);
  }

  protected coder(): ValueCoder<Value> {
    return this.#coder;
  }

  withConsistency(consistency: ReadConsistency): TypedStore<Value> {
    VIEW_SIGNATURES.withConsistency(consistency);
    return new CodecStore(this.store, this.codec, consistency);
  }

  override get(key: string, options?: GetOptions): Promise<Value | undefined>;
  override get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Value>>;
  override get(first: string | GetRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#get(first, options) : super.get(first, options);
  }

  override scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<Value>[], TypedEntry<Value>>;
  override scan(request: TypedScanRequest, options?: CallOptions): Promise<TypedScanResult<Value>>;
  override scan(first?: string | TypedScanRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#scan(first, options) : super.scan(first, options);
  }

  override watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<Value>, Change<Value>>;
  override watch(request: WatchRequest, options?: CallOptions): Promise<TypedWatch<Value>>;
  override watch(first?: string | WatchRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#watch(first, options) : super.watch(first, options);
  }

  override delete(key: string, options?: CallOptions): Promise<boolean>;
  override delete(request: Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<TypedDeleteResult<Value>>;
  override delete(first: string | Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#delete(first, options) : super.delete(first, options);
  }

  override put(key: string, value: Value, options?: PutOptions): Promise<{ readonly revision: Revision }>;
  override put(request: TypedPutRequest<Value>, options?: CallOptions): Promise<TypedPutResult<Value>>;
  override put(...given: EitherForm<ShortForms<Value>["put"], TypedPutRequest<Value>>): Promise<unknown> {
    return startsWithRequest(given) ? this.#put(...given) : super.put(...given);
  }

  override compareAndSwap(...given: Parameters<ShortForms<Value>["compareAndSwap"]>): Promise<boolean>;
  override compareAndSwap(...given: RequestForm<TypedCompareAndSwapRequest<Value>>): Promise<TypedCompareResult<Value>>;
  override compareAndSwap(
    ...given: EitherForm<ShortForms<Value>["compareAndSwap"], TypedCompareAndSwapRequest<Value>>
  ): Promise<unknown> {
    return startsWithRequest(given) ? this.#compareAndSwap(...given) : super.compareAndSwap(...given);
  }

  async #get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Value>> {
    STORE_SIGNATURES.get(request, options);
    const result = await this.store.get(withDefault(request, this.#coder.consistency), options);
    const [entry] = await this.#coder.entries([result.entry], options);
    return { ...result, entry };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<TypedGetMultiResult<Value>> {
    STORE_SIGNATURES.getMulti(request, options);
    const result = await this.store.getMulti(withDefault(request, this.#coder.consistency), options);
    return { ...result, entries: await this.#coder.entries(result.entries, options) };
  }

  async #scan(request: TypedScanRequest, options?: CallOptions): Promise<TypedScanResult<Value>> {
    STORE_SIGNATURES.scan(request, options);
    assertHasValues(request);
    const result = await this.store.scan(
      withDefault(request, this.#coder.consistency),
      scanOptionsFor(this.codec, options),
    );
    return { ...result, entries: await this.#coder.entries(result.entries, options) };
  }

  async *scanAll(request: TypedScanAllRequest, options?: CallOptions): AsyncGenerator<TypedEntry<Value>, void, void> {
    VIEW_SIGNATURES.scanAll(request, options);
    assertHasValues(request);
    for await (const entry of scanAll(
      this.store,
      withDefault(request, this.#coder.consistency),
      scanOptionsFor(this.codec, options),
    )) {
      yield* await this.#coder.entries([entry], options);
    }
  }

  async #put(
    request: TypedPutRequest<Value>,
    options?: CallOptions,
    surplus?: unknown,
  ): Promise<TypedPutResult<Value>> {
    VIEW_SIGNATURES.put(request, options, surplus);
    const command = { ...request, kind: "set", value: this.#coder.encode(request.key, request.value) } as const;
    const { previous, ...result } = await this.store.write(command, options);
    if (previous === undefined) return result;
    const [typed] = await this.#coder.entries([previous], options, applied(result));
    return { ...result, previous: typed };
  }

  async putMulti(pairs: readonly TypedPair<Value>[], options?: CallOptions): Promise<SetMultiResult> {
    VIEW_SIGNATURES.putMulti(pairs, options);
    const encoded = pairs.map(({ key, value }) => ({ key, value: this.#coder.encode(key, value) }));
    return this.store.write({ kind: "setMulti", pairs: encoded }, options);
  }

  async #delete(request: Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<TypedDeleteResult<Value>> {
    VIEW_SIGNATURES.delete(request, options);
    const { previous, ...result } = await this.store.write({ ...request, kind: "delete" }, options);
    if (previous === undefined) return result;
    return { ...result, previous: await this.#coder.entries(previous, options, applied(result)) };
  }

  async #compareAndSwap(
    request: TypedCompareAndSwapRequest<Value>,
    options?: CallOptions,
    surplus?: unknown,
  ): Promise<TypedCompareResult<Value>> {
    VIEW_SIGNATURES.compareAndSwap(request, options, surplus);
    const { key } = request;
    const expected = this.#expected(key, request.expected);
    const value = this.#coder.encode(key, request.value);
    const command = { ...request, kind: "compareAndSwap", key, value, expected } as const;
    return this.#compared(await this.store.write(command, options), options);
  }

  async compareAndDelete(
    request: TypedCompareAndDeleteRequest<Value>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>> {
    VIEW_SIGNATURES.compareAndDelete(request, options);
    const { key, expected } = request;
    const command = { kind: "compareAndDelete", key, expected: this.#expected(key, expected) } as const;
    return this.#compared(await this.store.write(command, options), options);
  }

  async #watch(request: WatchRequest, options?: CallOptions): Promise<TypedWatch<Value>> {
    STORE_SIGNATURES.watch(request, options);
    return viewOfWatch(await this.store.watch(request, options), (batch) => this.#coder.batch(batch));
  }

  async #compared(result: CompareResult, options: CallOptions | undefined): Promise<TypedCompareResult<Value>> {
    if (result.outcome === "ok") return result;
    const [actual] = await this.#coder.entries([result.actual], options, { outcome: "not_applied" });
    return { ...result, actual };
  }

  #expected(key: string, expected: TypedExpected<Value>): Expected {
    return expected.kind === "value" ? { kind: "value", value: this.#coder.encode(key, expected.value) } : expected;
  }
}

function applied({ revision }: { readonly revision: Revision }): ErrorDetails {
  return { outcome: "applied", revision };
}

/**
 * Refuses `keysOnly` from callers without type checks, because the codec would decode the omitted values as empty ones.
 */
function assertHasValues(request: ScanRequest | ScanAllRequest): void {
  if (request.keysOnly !== true) return;
  throw new AspenError("invalid_request", "a typed scan needs values; scan the untyped store for keys alone");
}

function startsWithRequest(given: unknown[]): given is RequestForm<object> {
  return isRequest(given[0]);
}
