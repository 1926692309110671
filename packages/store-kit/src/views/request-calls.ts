import type {
  CallOptions,
  CompareResult,
  DeleteCommand,
  Expected,
  GetMultiRequest,
  GetRequest,
  Revision,
  ScanRequest,
  SetMultiResult,
  WatchRequest,
} from "@aspenjs/kv";
import type { ErrorDetails } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { scanOptionsFor } from "../codecs/borrowed-values.ts";
import { publicClass, type MethodScope } from "../methods/method-table.ts";
import type { Keyspace } from "../pipeline/keyspace.ts";
import { ConvenienceMethods, withDefault } from "../convenience/convenience-methods.ts";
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
import { scanPages } from "./scan-pages.ts";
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
  TypedScanRequest,
  TypedScanResult,
  TypedWatch,
  TypedWatchBatch,
  ScanAllRequest,
} from "./typed-requests.ts";
import type { ValueCoder } from "./value-coder.ts";
import { isRequest, VIEW_METHODS } from "./view-methods.ts";
import { VIEW_SIGNATURES } from "./view-signatures.ts";
import { viewOfWatch, type WatchView } from "./watch-view.ts";

type RequestForm<Request> = [request: Request, options?: CallOptions | undefined];
type EitherForm<Convenience extends (...given: never[]) => unknown, Request> =
  | Parameters<Convenience>
  | RequestForm<Request>;

/** Adds the methods that take request objects to the convenience methods. `Item` is the type of their values. */
export abstract class RequestCalls<Value, Item, Batch = TypedWatchBatch<Item>> extends ConvenienceMethods<Value> {
  static {
    publicClass(VIEW_METHODS, this.prototype, (view) => view.#scope);
  }

  #scope: MethodScope | undefined;

  protected abstract requestCoder(): ValueCoder<Item>;

  /** The scope of this view's methods, for the tables of subclasses. */
  protected get methodScope(): MethodScope | undefined {
    return this.#scope;
  }

  /** Gives the calls of this view spans if its client makes any. */
  protected traceCalls({ environment: { tracer }, prefix }: Keyspace): void {
    this.#scope = tracer && { tracer, prefix };
  }

  get #coder(): ValueCoder<Item> {
    return this.requestCoder();
  }

  override get(key: string, options?: GetOptions): Promise<Value | undefined>;
  override get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Item>>;
  override get(first: string | GetRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#get(first, options) : super.get(first, options);
  }

  override scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<Value>[], TypedEntry<Value>>;
  override scan(request: TypedScanRequest, options?: CallOptions): Promise<TypedScanResult<Item>>;
  override scan(first?: string | TypedScanRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#scan(first, options) : super.scan(first, options);
  }

  override watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<Value>, Change<Value>>;
  override watch(request: WatchRequest, options?: CallOptions): Promise<WatchView<Batch>>;
  override watch(first?: string | WatchRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#watch(first, options) : super.watch(first, options);
  }

  override delete(key: string, options?: CallOptions): Promise<boolean>;
  override delete(request: Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<TypedDeleteResult<Item>>;
  override delete(first: string | Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#delete(first, options) : super.delete(first, options);
  }

  override put(key: string, value: Value, options?: PutOptions): Promise<{ readonly revision: Revision }>;
  override put(request: TypedPutRequest<Item>, options?: CallOptions): Promise<TypedPutResult<Item>>;
  override put(...given: EitherForm<ShortForms<Value>["put"], TypedPutRequest<Item>>): Promise<unknown> {
    return startsWithRequest(given) ? this.#put(...given) : super.put(...given);
  }

  override compareAndSwap(...given: Parameters<ShortForms<Value>["compareAndSwap"]>): Promise<boolean>;
  override compareAndSwap(...given: RequestForm<TypedCompareAndSwapRequest<Item>>): Promise<TypedCompareResult<Item>>;
  override compareAndSwap(
    ...given: EitherForm<ShortForms<Value>["compareAndSwap"], TypedCompareAndSwapRequest<Item>>
  ): Promise<unknown> {
    return startsWithRequest(given) ? this.#compareAndSwap(...given) : super.compareAndSwap(...given);
  }

  async #get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Item>> {
    const coder = this.#coder.forRead(request);
    const result = await coder.store.get(withDefault(request, coder.consistency), options);
    const [entry] = await coder.entries([result.entry], options);
    return { ...result, entry };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<TypedGetMultiResult<Item>> {
    const coder = this.#coder.forRead(request);
    const result = await coder.store.getMulti(withDefault(request, coder.consistency), options);
    return { ...result, entries: await coder.entries(result.entries, options) };
  }

  async #scan(request: ScanRequest, options?: CallOptions): Promise<TypedScanResult<Item>> {
    const coder = this.#coder.forRead(request);
    coder.assertScan(request);
    const result = await coder.store.scan(
      withDefault(request, coder.consistency),
      scanOptionsFor(coder.codec, options),
    );
    return { ...result, entries: await coder.entries(result.entries, options) };
  }

  async *scanAll(request: ScanAllRequest, options?: CallOptions): AsyncGenerator<TypedEntry<Item>, void, void> {
    VIEW_SIGNATURES.scanAll.check(request, options);
    const coder = this.#coder.forRead(request);
    coder.assertScan(request);
    const read = withDefault(request, coder.consistency);
    for await (const { entries } of scanPages(coder.store, read, scanOptionsFor(coder.codec, options))) {
      for (const entry of entries) {
        throwIfAborted(options?.signal);
        if (entry.blob !== undefined) yield* await coder.entries([entry], options);
        else yield { ...entry, value: coder.decode(entry.key, entry.value) };
      }
    }
  }

  async #put(request: TypedPutRequest<Item>, options?: CallOptions): Promise<TypedPutResult<Item>> {
    const command = { ...request, kind: "set", value: this.#coder.encode(request.key, request.value) } as const;
    const { previous, ...result } = await this.#coder.store.write(command, options);
    if (previous === undefined) return result;
    const [typed] = await this.#coder.entries([previous], options, applied(result));
    return { ...result, previous: typed };
  }

  async putMulti(pairs: readonly TypedPair<Item>[], options?: CallOptions): Promise<SetMultiResult> {
    const encoded = pairs.map(({ key, value }) => ({ key, value: this.#coder.encode(key, value) }));
    return this.#coder.store.write({ kind: "setMulti", pairs: encoded }, options);
  }

  async #delete(request: Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<TypedDeleteResult<Item>> {
    const { previous, ...result } = await this.#coder.store.write({ ...request, kind: "delete" }, options);
    if (previous === undefined) return result;
    return { ...result, previous: await this.#coder.entries(previous, options, applied(result)) };
  }

  async #compareAndSwap(
    request: TypedCompareAndSwapRequest<Item>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Item>> {
    const { key } = request;
    const expected = this.#expected(key, request.expected);
    const value = this.#coder.encode(key, request.value);
    const command = { ...request, kind: "compareAndSwap", key, value, expected } as const;
    return this.#compared(await this.#coder.store.write(command, options), options);
  }

  async compareAndDelete(
    request: TypedCompareAndDeleteRequest<Item>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Item>> {
    const { key, expected } = request;
    const command = { kind: "compareAndDelete", key, expected: this.#expected(key, expected) } as const;
    return this.#compared(await this.#coder.store.write(command, options), options);
  }

  async #watch(request: WatchRequest, options?: CallOptions): Promise<TypedWatch<Item>> {
    const coder = this.#coder.forRead(request);
    return viewOfWatch(await coder.store.watch(request, options), (batch) => coder.batch(batch));
  }

  async #compared(result: CompareResult, options: CallOptions | undefined): Promise<TypedCompareResult<Item>> {
    if (result.outcome === "ok") return result;
    const [actual] = await this.#coder.entries([result.actual], options, { outcome: "not_applied" });
    return { ...result, actual };
  }

  #expected(key: string, expected: TypedExpected<Item>): Expected {
    return expected.kind === "value" ? { kind: "value", value: this.#coder.encode(key, expected.value) } : expected;
  }
}

function applied({ revision }: { readonly revision: Revision }): ErrorDetails {
  return { outcome: "applied", revision };
}

function startsWithRequest(given: unknown[]): given is RequestForm<object> {
  return isRequest(given[0]);
}
