import type {
  CallOptions,
  CompareResult,
  DeleteCommand,
  DeleteResult,
  GetMultiRequest,
  GetMultiResult,
  GetRequest,
  GetResult,
  KeyValueEntry,
  ReadConsistency,
  RefusedFields,
  Revision,
  ScanRequest,
  ScanResult,
  SetMultiResult,
  SetResult,
  Watch,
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
  TypedEntry,
  TypedPair,
  TypedPutRequest,
  ScanAllRequest,
} from "./typed-requests.ts";
import type { TypedStore } from "./typed-store.ts";

/** Keys with text values, and views of the same keys with other value types. Clients and namespaces implement it. */
export interface TextStore extends ShortForms<string> {
  /** The same keys with JSON values. They are read as {@link AsJson} of the type, which nothing checks. */
  json<Value = JsonValue>(): TypedStore<AsJson<Value>, JsonInput<Value>>;
  /** The same keys with JSON values, which a Standard Schema (Zod, Valibot, ArkType) checks in every write and read. */
  json<Schema extends StandardSchema>(schema: Schema): TypedStore<StandardSchemaOutput<Schema>>;
  /** The same keys with text values, and with the calls that take request objects. */
  text(): TypedStore<string>;
  /** The same keys with their values as they are stored. */
  bytes(): TypedStore<Uint8Array>;
  /** The same keys with values that the codec converts. */
  withCodec<Value, Input = never>(codec: Codec<Value, Input>): TypedStore<Value, Input>;
}

/**
 * The calls of a client and its namespaces. Convenience methods have text values. Calls with request objects return
 * bytes, as every store does, and write text or bytes.
 */
export interface TextView extends TextStore {
  /** The same keys with text values, and another default for the option `consistency`, as in {@link TypedStore}. */
  withConsistency(consistency: ReadConsistency): TypedStore<string>;
  /** The entry of the key, with its bytes and revisions. */
  get(request: GetRequest, options?: CallOptions): Promise<GetResult>;
  /** The text of the key, or `undefined` if the key does not exist. */
  get(key: string, options?: GetOptions): Promise<string | undefined>;
  getMulti(request: GetMultiRequest, options?: CallOptions): Promise<GetMultiResult>;
  /** One page of a range, with bytes. */
  scan(request: ScanRequest, options?: CallOptions): Promise<ScanResult>;
  /** The entries whose keys start with the prefix, in key order and as of one revision. Default: all keys. */
  scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<string>[], TypedEntry<string>>;
  /** Yields all entries of a scan. Each page is read when the application needs it, and has the deadline to itself. */
  scanAll(request: ScanAllRequest, options?: CallOptions): AsyncGenerator<KeyValueEntry, void, void>;
  put(
    request: TypedPutRequest<string | Uint8Array> & Omit<RefusedFields["set"], "expiresAt">,
    options?: CallOptions,
  ): Promise<SetResult>;
  /** Sets the key, and replaces its lifetime by that of the options. */
  put(key: string, value: string, options?: PutOptions): Promise<{ readonly revision: Revision }>;
  putMulti(
    pairs: readonly (TypedPair<string | Uint8Array> & RefusedFields["pair"])[],
    options?: CallOptions,
  ): Promise<SetMultiResult>;
  delete(request: Omit<DeleteCommand, "kind"> & RefusedFields["delete"], options?: CallOptions): Promise<DeleteResult>;
  /** Deletes the key, and returns whether it existed. */
  delete(key: string, options?: CallOptions): Promise<boolean>;
  /** Sets the key only if it has the expected value or revision, and returns the current entry after a conflict. */
  compareAndSwap(
    request: TypedCompareAndSwapRequest<string | Uint8Array>,
    options?: CallOptions,
  ): Promise<CompareResult>;
  /** Sets the key only if it has the expected value, and returns whether it did. `undefined` expects an absent key. */
  compareAndSwap(key: string, expected: string | undefined, value: string, options?: PutOptions): Promise<boolean>;
  compareAndDelete(
    request: TypedCompareAndDeleteRequest<string | Uint8Array>,
    options?: CallOptions,
  ): Promise<CompareResult>;
  /** Reports one batch for each revision, with bytes. */
  watch(request: WatchRequest, options?: CallOptions): Promise<Watch>;
  /** Reports the changes of all keys that start with the prefix. Default: all keys. */
  watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<string>, Change<string>>;
}
