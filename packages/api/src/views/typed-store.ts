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
import { AspenError, AssertionFailure, type ErrorCode, type ErrorDetails } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { blobReaderOf, withWholeValues } from "../blobs/whole-values.ts";
import type { CallOptions } from "../call-options.ts";
import type { KeyValueEntry, Revision } from "../entries/key-value-entry.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import type { LeaseBinding } from "../leases/lease.ts";
import type { GetMultiRequest, GetMultiResult, GetRequest, GetResult, ScanRequest, ScanResult } from "../reads/read.ts";
import type { KeyChange, WatchBatch, WatchRequest } from "../watches/watch.ts";
import type {
  CompareAndDeleteCommand,
  CompareResult,
  DeleteCommand,
  DeleteResult,
  Expected,
  SetMultiResult,
  SetResult,
} from "../writes/write-command.ts";
import type { Codec } from "./codecs/codec.ts";
import { scanAll, type ScanAllRequest } from "./scan-pages.ts";
import { viewOfWatch, type WatchView } from "./watch-view.ts";

type Typed<Holder, Name extends keyof Holder, Type> = Omit<Holder, Name> & Readonly<Record<Name, Type>>;

/** A {@link KeyValueEntry} whose value a codec has decoded. */
export type TypedEntry<Value> = Typed<KeyValueEntry, "value", Value>;

/** A key and a value that the store's codec will encode. */
export interface TypedPair<Value> {
  readonly key: string;
  readonly value: Value;
}

/** Sets a key to a value that the store's codec encodes, optionally bound to a lease. */
export interface TypedPutRequest<Value> extends TypedPair<Value>, LeaseBinding {
  readonly returnPrevious?: boolean;
}

/** Values are compared in their encoded form. */
export type TypedExpected<Value> =
  | Exclude<Expected, { readonly kind: "value" }>
  | { readonly kind: "value"; readonly value: Value };

/** Without `keysOnly`, because entries without values do not have the type. Scan the untyped store for keys alone. */
export type TypedScanRequest = Omit<ScanRequest, "keysOnly">;
/** A {@link ScanAllRequest} without `keysOnly`, because empty values could not be decoded. */
export type TypedScanAllRequest = Omit<ScanAllRequest, "keysOnly">;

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

/**
 * A call fails with `unsupported` when the codec cannot read a value: the store is intact, but holds a value of another
 * format. It fails with `invalid_request` when the codec cannot encode a value.
 */
export interface TypedStore<Value> {
  /** The untyped store, for transactions, leases and ranges. */
  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;
  get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Value>>;
  getMulti(request: GetMultiRequest, options?: CallOptions): Promise<TypedGetMultiResult<Value>>;
  scan(request: TypedScanRequest, options?: CallOptions): Promise<TypedScanResult<Value>>;
  scanAll(request: TypedScanAllRequest, options?: CallOptions): AsyncGenerator<TypedEntry<Value>, void, void>;
  put(request: TypedPutRequest<Value>, options?: CallOptions): Promise<TypedPutResult<Value>>;
  putMulti(pairs: readonly TypedPair<Value>[], options?: CallOptions): Promise<SetMultiResult>;
  delete(request: Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<TypedDeleteResult<Value>>;
  compareAndSwap(
    request: TypedPair<Value> & { readonly expected: TypedExpected<Value> },
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>>;
  compareAndDelete(
    request: Typed<Omit<CompareAndDeleteCommand, "kind">, "expected", TypedExpected<Value>>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>>;
  watch(request: WatchRequest, options?: CallOptions): Promise<TypedWatch<Value>>;
}

/**
 * A typed view of any store, including namespaces.
 * @example
 * const workers = withCodec(store, json<{ port: number }>());
 * await workers.put({ key: "workers/1", value: { port: 8080 } });
 */
export function withCodec<Value>(store: KeyValueStore, codec: Codec<Value>): TypedStore<Value> {
  return new CodecStore(store, codec);
}

class CodecStore<Value> implements TypedStore<Value> {
  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;

  constructor(store: KeyValueStore, codec: Codec<Value>) {
    this.store = store;
    this.codec = codec;
  }

  async get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Value>> {
    const result = await this.store.get(request, options);
    const [entry] = await this.#typedAll([result.entry], options);
    return { ...result, entry };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<TypedGetMultiResult<Value>> {
    const result = await this.store.getMulti(request, options);
    return { ...result, entries: await this.#typedAll(result.entries, options) };
  }

  async scan(request: TypedScanRequest, options?: CallOptions): Promise<TypedScanResult<Value>> {
    assertHasValues(request);
    const result = await this.store.scan(request, options);
    return { ...result, entries: await this.#typedAll(result.entries, options) };
  }

  async *scanAll(request: TypedScanAllRequest, options?: CallOptions): AsyncGenerator<TypedEntry<Value>, void, void> {
    assertHasValues(request);
    for await (const entry of scanAll(this.store, request, options)) yield* await this.#typedAll([entry], options);
  }

  async put(request: TypedPutRequest<Value>, options?: CallOptions): Promise<TypedPutResult<Value>> {
    const command = { ...request, kind: "set", value: this.#bytes(request) } as const;
    const { previous, ...result } = await this.store.write(command, options);
    if (previous === undefined) return result;
    const [typed] = await this.#typedAll([previous], options, applied(result));
    return { ...result, previous: typed };
  }

  async putMulti(pairs: readonly TypedPair<Value>[], options?: CallOptions): Promise<SetMultiResult> {
    const encoded = pairs.map((pair) => ({ key: pair.key, value: this.#bytes(pair) }));
    return this.store.write({ kind: "setMulti", pairs: encoded }, options);
  }

  async delete(request: Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<TypedDeleteResult<Value>> {
    const { previous, ...result } = await this.store.write({ ...request, kind: "delete" }, options);
    if (previous === undefined) return result;
    return { ...result, previous: await this.#typedAll(previous, options, applied(result)) };
  }

  async compareAndSwap(
    request: TypedPair<Value> & { readonly expected: TypedExpected<Value> },
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>> {
    const { key } = request;
    const expected = this.#expected(key, request.expected);
    const command = { kind: "compareAndSwap", key, value: this.#bytes(request), expected } as const;
    return this.#compared(await this.store.write(command, options), options);
  }

  async compareAndDelete(
    { key, expected }: Typed<Omit<CompareAndDeleteCommand, "kind">, "expected", TypedExpected<Value>>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>> {
    const command = { kind: "compareAndDelete", key, expected: this.#expected(key, expected) } as const;
    return this.#compared(await this.store.write(command, options), options);
  }

  async watch(request: WatchRequest, options?: CallOptions): Promise<TypedWatch<Value>> {
    const watch = await this.store.watch(request, options);
    return viewOfWatch(watch, ({ revision, changes }) => this.#typedBatch(revision, changes));
  }

  async #typedBatch(revision: Revision, changes: readonly KeyChange[]): Promise<TypedWatchBatch<Value>> {
    const entries = changes.flatMap((change) => [change.kind === "put" ? change.entry : undefined, change.previous]);
    const typed = await this.#typedAll(entries, undefined, { revision }).catch((error: unknown) => {
      if (!AspenError.isCode(error, "not_found")) throw error;
      const message = "a large value was overwritten long ago, and its content is gone; read the keys again";
      throw new AspenError("lagged", message, { details: { lastRevision: revision - 1 }, cause: error });
    });
    return {
      revision,
      changes: changes.map((change, position) => {
        const [entry, previous] = [typed[2 * position], typed[2 * position + 1]];
        const before = previous === undefined ? {} : { previous };
        if (change.kind === "delete") return { kind: "delete", key: change.key, ...before };
        assert(entry !== undefined, "every entry is returned with its type");
        return { kind: "put", entry, ...before };
      }),
    };
  }

  async #compared(result: CompareResult, options: CallOptions | undefined): Promise<TypedCompareResult<Value>> {
    if (result.outcome === "ok") return result;
    const [actual] = await this.#typedAll([result.actual], options, { outcome: "not_applied" });
    return { ...result, actual };
  }

  #expected(key: string, expected: TypedExpected<Value>): Expected {
    if (expected.kind !== "value") return expected;
    return { kind: "value", value: this.#bytes({ key, value: expected.value }) };
  }

  #bytes({ key, value }: TypedPair<Value>): Uint8Array {
    try {
      return this.codec.encode(value);
    } catch (error) {
      throw codecError(error, "invalid_request", "the value cannot be written", { key });
    }
  }

  #typedAll(
    entries: readonly KeyValueEntry[],
    options?: CallOptions,
    details?: ErrorDetails,
  ): Promise<TypedEntry<Value>[]>;
  #typedAll(
    entries: readonly (KeyValueEntry | undefined)[],
    options?: CallOptions,
    details?: ErrorDetails,
  ): Promise<(TypedEntry<Value> | undefined)[]>;
  async #typedAll(
    entries: readonly (KeyValueEntry | undefined)[],
    options?: CallOptions,
    details: ErrorDetails = {},
  ): Promise<(TypedEntry<Value> | undefined)[]> {
    const whole = await withWholeValues(entries, blobReaderOf(this.store), options).catch((error: unknown) => {
      throw codecError(error, "internal", "a large value cannot be read", details);
    });
    return whole.map((entry) => entry && this.#typed(entry, details));
  }

  #typed(entry: KeyValueEntry, details: ErrorDetails): TypedEntry<Value> {
    try {
      return { ...entry, value: this.codec.decode(entry.value) };
    } catch (error) {
      throw codecError(error, "unsupported", "the value cannot be read", { key: entry.key, ...details });
    }
  }
}

function applied({ revision }: { readonly revision: Revision }): ErrorDetails {
  return { outcome: "applied", revision };
}

/** For callers without type checks: the codec would take an omitted value for an empty one. */
function assertHasValues(request: ScanRequest | ScanAllRequest): void {
  if (request.keysOnly !== true) return;
  throw new AspenError("invalid_request", "a typed scan needs values; scan the untyped store for keys alone");
}

function codecError(error: unknown, code: ErrorCode, what: string, details: ErrorDetails): AspenError {
  if (error instanceof AssertionFailure) throw error;
  if (!(error instanceof AspenError)) return new AspenError(code, what, { details, cause: error });
  const { message, retryable } = error;
  return new AspenError(error.code, message, { details: { ...error.details, ...details }, retryable, cause: error });
}
