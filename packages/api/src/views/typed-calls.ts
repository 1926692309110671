/** The calls of a typed store that take request objects. */
import { AspenError, type ErrorDetails } from "@aspenjs/runtime";
import { STORE_SIGNATURES } from "../arguments/store-signatures.ts";
import type { CallOptions } from "../call-options.ts";
import type { Revision } from "../entries/key-value-entry.ts";
import type { GetMultiRequest, GetRequest, ScanRequest } from "../reads/read.ts";
import type { WatchRequest } from "../watches/watch.ts";
import type { CompareResult, DeleteCommand, Expected, SetMultiResult } from "../writes/write-command.ts";
import { scanOptionsFor } from "./codecs/borrowed-values.ts";
import { scanAll, type ScanAllRequest } from "./scan-pages.ts";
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
import type { ValueCoder } from "./value-coder.ts";
import { VIEW_SIGNATURES } from "./view-signatures.ts";
import { viewOfWatch } from "./watch-view.ts";

export class TypedCalls<Value> {
  readonly #coder: ValueCoder<Value>;

  constructor(coder: ValueCoder<Value>) {
    this.#coder = coder;
  }

  async get(request: GetRequest, options?: CallOptions): Promise<TypedGetResult<Value>> {
    STORE_SIGNATURES.get(request, options);
    const result = await this.#coder.store.get(request, options);
    const [entry] = await this.#coder.entries([result.entry], options);
    return { ...result, entry };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<TypedGetMultiResult<Value>> {
    STORE_SIGNATURES.getMulti(request, options);
    const result = await this.#coder.store.getMulti(request, options);
    return { ...result, entries: await this.#coder.entries(result.entries, options) };
  }

  async scan(request: TypedScanRequest, options?: CallOptions): Promise<TypedScanResult<Value>> {
    STORE_SIGNATURES.scan(request, options);
    assertHasValues(request);
    const result = await this.#coder.store.scan(request, scanOptionsFor(this.#coder.codec, options));
    return { ...result, entries: await this.#coder.entries(result.entries, options) };
  }

  async *scanAll(request: TypedScanAllRequest, options?: CallOptions): AsyncGenerator<TypedEntry<Value>, void, void> {
    VIEW_SIGNATURES.scanAll(request, options);
    assertHasValues(request);
    for await (const entry of scanAll(this.#coder.store, request, scanOptionsFor(this.#coder.codec, options))) {
      yield* await this.#coder.entries([entry], options);
    }
  }

  async put(request: TypedPutRequest<Value>, options?: CallOptions, surplus?: unknown): Promise<TypedPutResult<Value>> {
    VIEW_SIGNATURES.put(request, options, surplus);
    const command = { ...request, kind: "set", value: this.#coder.encode(request.key, request.value) } as const;
    const { previous, ...result } = await this.#coder.store.write(command, options);
    if (previous === undefined) return result;
    const [typed] = await this.#coder.entries([previous], options, applied(result));
    return { ...result, previous: typed };
  }

  async putMulti(pairs: readonly TypedPair<Value>[], options?: CallOptions): Promise<SetMultiResult> {
    VIEW_SIGNATURES.putMulti(pairs, options);
    const encoded = pairs.map(({ key, value }) => ({ key, value: this.#coder.encode(key, value) }));
    return this.#coder.store.write({ kind: "setMulti", pairs: encoded }, options);
  }

  async delete(request: Omit<DeleteCommand, "kind">, options?: CallOptions): Promise<TypedDeleteResult<Value>> {
    VIEW_SIGNATURES.delete(request, options);
    const { previous, ...result } = await this.#coder.store.write({ ...request, kind: "delete" }, options);
    if (previous === undefined) return result;
    return { ...result, previous: await this.#coder.entries(previous, options, applied(result)) };
  }

  async compareAndSwap(
    request: TypedCompareAndSwapRequest<Value>,
    options?: CallOptions,
    surplus?: unknown,
  ): Promise<TypedCompareResult<Value>> {
    VIEW_SIGNATURES.compareAndSwap(request, options, surplus);
    const { key } = request;
    const expected = this.#expected(key, request.expected);
    const value = this.#coder.encode(key, request.value);
    const command = { ...request, kind: "compareAndSwap", key, value, expected } as const;
    return this.#compared(await this.#coder.store.write(command, options), options);
  }

  async compareAndDelete(
    request: TypedCompareAndDeleteRequest<Value>,
    options?: CallOptions,
  ): Promise<TypedCompareResult<Value>> {
    VIEW_SIGNATURES.compareAndDelete(request, options);
    const { key, expected } = request;
    const command = { kind: "compareAndDelete", key, expected: this.#expected(key, expected) } as const;
    return this.#compared(await this.#coder.store.write(command, options), options);
  }

  async watch(request: WatchRequest, options?: CallOptions): Promise<TypedWatch<Value>> {
    STORE_SIGNATURES.watch(request, options);
    return viewOfWatch(await this.#coder.store.watch(request, options), (batch) => this.#coder.batch(batch));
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

/** For callers without type checks: the codec would take an omitted value for an empty one. */
function assertHasValues(request: ScanRequest | ScanAllRequest): void {
  if (request.keysOnly !== true) return;
  throw new AspenError("invalid_request", "a typed scan needs values; scan the untyped store for keys alone");
}
