/** Makes views. They differ only in their data, which is a prefix, a codec and a consistency, so all have the same methods. */
import type {
  CallOptions,
  GetLeaseRequest,
  GetLeaseResult,
  KeyValueStore,
  LeaseId,
  LeaseStatus,
  ListLeasesRequest,
  ListLeasesResult,
  ReadConsistency,
  WatchBatch,
  WriteCommand,
  WriteResultOf,
} from "@aspenjs/kv";
import {
  assertNoSurplus,
  blobReaderOf,
  is,
  READ_CONSISTENCIES,
  signature,
  STORE_METHODS,
  wrongCall,
  type ReadBlob,
} from "@aspenjs/kv/internal";
import type { AsJson, JsonInput, JsonValue } from "../codecs/as-json.ts";
import { bytes, type Codec } from "../codecs/codec.ts";
import { json } from "../codecs/json-codec.ts";
import type { StandardSchema, StandardSchemaOutput } from "../codecs/standard-schema.ts";
import { text } from "../codecs/text-codec.ts";
import { publicClass, sync } from "../methods/method-table.ts";
import { assertRoomBehind, namespacePrefix } from "../namespaces/namespace-name.ts";
import type { Namespace } from "../namespaces/namespace.ts";
import { keyspaceOf } from "../pipeline/keyspace.ts";
import { RequestCalls } from "./request-calls.ts";
import type { TypedWatchBatch } from "./typed-requests.ts";
import type { TypedStore } from "./typed-store.ts";
import { StoredValues, ValueCoder } from "./value-coder.ts";
import { VIEW_SIGNATURES } from "./view-signatures.ts";

/**
 * A typed view of any store, including namespaces.
 * @example
 * const workers = withCodec(store, json<{ port: number }>());
 * await workers.put("workers/1", { port: 8080 });
 */
export function withCodec<Value, Input = never>(
  store: KeyValueStore,
  codec: Codec<Value, Input>,
): TypedStore<Value, Input> {
  assertNoSurplus<typeof withCodec>("withCodec", 2, arguments);
  VIEW_SIGNATURES.withCodec.check(store, codec);
  return new CodecStore(store, codec);
}

/**
 * Returns a view of the keys that start with `name/`. Creates nothing in the store. A `/` in the name separates nested
 * namespaces: `vault/a` is the namespace `a` in the namespace `vault`.
 * @throws AspenError `invalid_request`
 */
export function createNamespace(store: KeyValueStore, name: string): Namespace {
  assertNoSurplus<typeof createNamespace>("createNamespace", 2, arguments);
  VIEW_SIGNATURES.store.check(store);
  if (store instanceof KeyNamespace) return store.namespace(name);
  return new KeyNamespace(store, namespacePrefix(name));
}

abstract class View<Value, Item, Batch = TypedWatchBatch<Item>> extends RequestCalls<Value, Item, Batch> {
  static {
    const own = this.prototype as Omit<View<unknown, unknown>, keyof RequestCalls<unknown, unknown>>;
    const consistency = signature('withConsistency("stale")', { consistency: is.oneOf(READ_CONSISTENCIES) });
    publicClass({ json: sync(1), withCodec: sync(1), withConsistency: { ...consistency, isSync: true } }, own);
  }

  /** The store that the program knows, as opposed to the one that takes the view's requests. */
  protected abstract keyValueStore(): KeyValueStore;

  json<Other = JsonValue>(): TypedStore<AsJson<Other>, JsonInput<Other>>;
  json<Schema extends StandardSchema>(schema: Schema): TypedStore<StandardSchemaOutput<Schema>>;
  json(schema?: StandardSchema): TypedStore<unknown> {
    return this.withCodec<unknown>(schema === undefined ? json<unknown>() : json(schema));
  }

  text(...none: readonly never[]): TypedStore<string> {
    assertNone("text", none);
    return this.withCodec(text());
  }

  bytes(...none: readonly never[]): TypedStore<Uint8Array> {
    assertNone("bytes", none);
    return this.withCodec(bytes());
  }

  withCodec<Other, Input = never>(codec: Codec<Other, Input>): TypedStore<Other, Input> {
    VIEW_SIGNATURES.withCodec.check(this.keyValueStore(), codec);
    return new CodecStore(this.keyValueStore(), codec, this.coder().consistency);
  }

  withConsistency(consistency: ReadConsistency): TypedStore<Value> {
    return new CodecStore(this.keyValueStore(), this.coder().codec, consistency);
  }
}

class CodecStore<Value> extends View<Value, Value> implements TypedStore<Value> {
  static {
    publicClass({ namespace: sync(1) }, this.prototype as Pick<CodecStore<unknown>, "namespace">);
  }

  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;
  readonly #coder: ValueCoder<Value>;

  constructor(store: KeyValueStore, codec: Codec<Value>, consistency?: ReadConsistency) {
    super();
    this.store = store;
    this.codec = codec;
    this.#coder = new ValueCoder(keyspaceOf(store), codec, consistency);
    this.traceCalls(this.#coder.keyspace);
  }

  namespace(name: string): TypedStore<Value> {
    return new CodecStore(createNamespace(this.store, name), this.codec, this.#coder.consistency);
  }

  protected keyValueStore(): KeyValueStore {
    return this.store;
  }

  protected coder(): ValueCoder<Value> {
    return this.#coder;
  }

  protected requestCoder(): ValueCoder<Value> {
    return this.#coder;
  }
}

/** The base class of clients and namespaces. */
export abstract class TextCalls extends View<string, Uint8Array, WatchBatch> {
  #coder: ValueCoder<string> | undefined;
  #requestCoder: StoredValues | undefined;

  protected coder(): ValueCoder<string> {
    return (this.#coder ??= new ValueCoder(keyspaceOf(this.keyValueStore()), text()));
  }

  protected requestCoder(): StoredValues {
    return (this.#requestCoder ??= new StoredValues(keyspaceOf(this.keyValueStore())));
  }
}

class KeyNamespace extends TextCalls implements Namespace {
  static {
    const own = this.prototype as Omit<KeyNamespace, keyof TextCalls>;
    const { write, keepLeaseAlive, getLease, listLeases } = STORE_METHODS;
    const table = { write, keepLeaseAlive, getLease, listLeases, namespace: sync(1) };
    publicClass(table, own, (namespace: KeyNamespace) => namespace.methodScope);
  }

  readonly name: string;
  readonly prefix: string;
  readonly readBlob: ReadBlob | undefined;
  readonly clusterTime: KeyValueStore["clusterTime"];
  readonly #outer: KeyValueStore;
  readonly #store: KeyValueStore;

  constructor(outer: KeyValueStore, prefix: string) {
    super();
    const keyspace = keyspaceOf(outer).under(prefix);
    this.name = prefix.slice(0, -1);
    this.prefix = prefix;
    this.readBlob = blobReaderOf(outer);
    this.clusterTime = outer.clusterTime?.bind(outer);
    this.#outer = outer;
    this.#store = keyspace.store;
    keyspace.attachTo(this);
    this.traceCalls(keyspace);
  }

  protected keyValueStore(): KeyValueStore {
    return this;
  }

  namespace(name: string): Namespace {
    const prefix = this.prefix + namespacePrefix(name);
    assertRoomBehind(prefix);
    return new KeyNamespace(this.#outer, prefix);
  }

  async write<Command extends WriteCommand>(command: Command, options?: CallOptions): Promise<WriteResultOf<Command>> {
    return this.requestCoder().write(command, options);
  }

  async keepLeaseAlive(leaseId: LeaseId, options?: CallOptions): Promise<LeaseStatus> {
    return this.#store.keepLeaseAlive(leaseId, options);
  }

  async getLease(request: GetLeaseRequest, options?: CallOptions): Promise<GetLeaseResult> {
    return this.#store.getLease(request, options);
  }

  async listLeases(request?: ListLeasesRequest, options?: CallOptions): Promise<ListLeasesResult> {
    return this.#store.listLeases(request, options);
  }
}

function assertNone(method: string, given: readonly unknown[]): void {
  if (given[0] !== undefined) throw wrongCall(`${method}() takes no arguments`, `${method}().get("key")`);
}
