import { STORE_SIGNATURES } from "../../arguments/store-signatures.ts";
import { assertNoSurplus, limitArguments, STORE_ARGUMENTS } from "../../arguments/surplus.ts";
import { blobReaderOf, type ReadBlob } from "../../blobs/whole-values.ts";
import type { CallOptions } from "../../call-options.ts";
import type { KeyValueStore } from "../../key-value-store.ts";
import type { LeaseId, LeaseStatus } from "../../leases/lease.ts";
import { limits } from "../../limits.ts";
import type { GetLeaseRequest, GetLeaseResult, ListLeasesRequest, ListLeasesResult } from "../../reads/lease-read.ts";
import { assertScanLimit } from "../../reads/read-validation.ts";
import type {
  GetMultiRequest,
  GetMultiResult,
  GetRequest,
  GetResult,
  ScanRequest,
  ScanResult,
} from "../../reads/read.ts";
import { assertWatchFilter } from "../../watches/watch-validation.ts";
import type { Watch, WatchRequest } from "../../watches/watch.ts";
import { mapCommand, mapResult } from "../../writes/any-command.ts";
import type { WriteCommand, WriteResultOf } from "../../writes/write-command.ts";
import { orderOf, setOrder } from "../call-order.ts";
import { environmentOf, setEnvironment } from "../environment/environment.ts";
import { isRequest } from "../short-forms/short-calls.ts";
import type {
  Change,
  ChangeWatch,
  GetOptions,
  IterablePromise,
  ScanOptions,
  WatchOptions,
} from "../short-forms/short-forms.ts";
import { TextCalls, type TextStore } from "../text-store.ts";
import type { TypedEntry } from "../typed-requests.ts";
import { VIEW_SIGNATURES } from "../view-signatures.ts";
import { viewOfWatch } from "../watch-view.ts";
import { NamespaceKeys } from "./namespace-keys.ts";
import { assertRoomBehind, namespacePrefix } from "./namespace-name.ts";
import { namespaceOrder } from "./namespace-order.ts";
import { setOrigin } from "./namespace-origin.ts";

/**
 * The keys of a store that start with a prefix, as a store of their own with the prefix removed.
 *
 * Revisions, applied indexes and leases belong to the whole store. A lease may have keys in several namespaces:
 * `keepLeaseAlive`, `leaseRevoke`, `keyCount` and `deletedCount` concern all of them. `getLease` returns the `keys` of
 * this namespace only, from the first 4 MiB of the lease's keys.
 *
 * The short forms, such as `get("key")`, have text values. The calls with request objects have bytes, as in every store.
 */
export interface Namespace extends KeyValueStore, TextStore {
  /** The whole path, starting at the underlying store. */
  readonly name: string;
  /** The prefix of its keys in the underlying store. A client ticket for this key prefix allows this namespace only. */
  readonly prefix: string;
  /** A namespace inside this one. */
  namespace(name: string): Namespace;
  /** The text of the key, or `undefined` if the key does not exist. */
  get(key: string, options?: GetOptions): Promise<string | undefined>;
  /** The entry of the key, with its bytes and revisions. */
  get(request: GetRequest, options?: CallOptions): Promise<GetResult>;
  /** The entries whose keys start with the prefix, in key order and as of one revision. Default: all keys. */
  scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<string>[], TypedEntry<string>>;
  /** One page of a range, with bytes. */
  scan(request: ScanRequest, options?: CallOptions): Promise<ScanResult>;
  /** Reports the changes of all keys that start with the prefix. Default: all keys. */
  watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<string>, Change<string>>;
  /** Reports one batch for each revision, with bytes. */
  watch(request: WatchRequest, options?: CallOptions): Promise<Watch>;
}

/**
 * Returns a view of the keys that start with `name/`. Creates nothing in the store. A `/` in the name separates nested
 * namespaces: `vault/a` is the namespace `a` in the namespace `vault`.
 * @throws AspenError `invalid_request`
 */
export function createNamespace(store: KeyValueStore, name: string): Namespace {
  assertNoSurplus<typeof createNamespace>("createNamespace", 2, arguments);
  VIEW_SIGNATURES.store(store);
  if (store instanceof KeyNamespace) return store.namespace(name);
  return new KeyNamespace(store, namespacePrefix(name));
}

class KeyNamespace extends TextCalls implements Namespace {
  static {
    limitArguments(
      this.prototype as Omit<KeyNamespace, Exclude<keyof TextCalls, keyof KeyValueStore>>,
      STORE_ARGUMENTS,
      { namespace: 1 },
    );
  }

  readonly name: string;
  readonly prefix: string;
  readonly readBlob: ReadBlob | undefined;
  readonly clusterTime: KeyValueStore["clusterTime"];
  readonly #store: KeyValueStore;
  readonly #keys: NamespaceKeys;

  constructor(store: KeyValueStore, prefix: string) {
    super();
    this.name = prefix.slice(0, -1);
    this.prefix = prefix;
    this.#store = store;
    this.readBlob = blobReaderOf(store);
    this.clusterTime = store.clusterTime?.bind(store);
    this.#keys = new NamespaceKeys(prefix);
    setEnvironment(this, environmentOf(store));
    setOrigin(this, { store, prefix });
    setOrder(this, () => namespaceOrder(orderOf(store), this.#keys));
  }

  protected keyValueStore(): KeyValueStore {
    return this;
  }

  override get(key: string, options?: GetOptions): Promise<string | undefined>;
  override get(request: GetRequest, options?: CallOptions): Promise<GetResult>;
  override get(first: string | GetRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#get(first, options) : super.get(first, options);
  }

  override scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<string>[], TypedEntry<string>>;
  override scan(request: ScanRequest, options?: CallOptions): Promise<ScanResult>;
  override scan(first?: string | ScanRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#scan(first, options) : super.scan(first, options);
  }

  override watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<string>, Change<string>>;
  override watch(request: WatchRequest, options?: CallOptions): Promise<Watch>;
  override watch(first?: string | WatchRequest, options?: CallOptions): Promise<unknown> {
    return isRequest(first) ? this.#watch(first, options) : super.watch(first, options);
  }

  namespace(name: string): Namespace {
    const prefix = this.prefix + namespacePrefix(name);
    assertRoomBehind(prefix);
    return new KeyNamespace(this.#store, prefix);
  }

  async write<Command extends WriteCommand>(command: Command, options?: CallOptions): Promise<WriteResultOf<Command>> {
    STORE_SIGNATURES.write(command, options);
    const result = await this.#store.write(mapCommand(command, this.#keys.commandToStore), options);
    return mapResult(result, this.#keys.resultFromStore) as WriteResultOf<Command>;
  }

  async #get(request: GetRequest, options?: CallOptions): Promise<GetResult> {
    STORE_SIGNATURES.get(request, options);
    const result = await this.#store.get({ ...request, key: this.#keys.toStore(request.key) }, options);
    return { ...result, entry: result.entry && this.#keys.entryFromStore(result.entry) };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<GetMultiResult> {
    STORE_SIGNATURES.getMulti(request, options);
    const keys = request.keys.map((key) => this.#keys.toStore(key));
    const result = await this.#store.getMulti({ ...request, keys }, options);
    return { ...result, entries: result.entries.map((entry) => entry && this.#keys.entryFromStore(entry)) };
  }

  async #scan(request: ScanRequest, options?: CallOptions): Promise<ScanResult> {
    STORE_SIGNATURES.scan(request, options);
    const range = this.#keys.rangeToStore(request.range);
    const result = await this.#store.scan({ ...request, range }, options);
    return { ...result, entries: result.entries.map((entry) => this.#keys.entryFromStore(entry)) };
  }

  async keepLeaseAlive(leaseId: LeaseId, options?: CallOptions): Promise<LeaseStatus> {
    STORE_SIGNATURES.keepLeaseAlive(leaseId, options);
    return this.#store.keepLeaseAlive(leaseId, options);
  }

  async getLease(request: GetLeaseRequest, options?: CallOptions): Promise<GetLeaseResult> {
    STORE_SIGNATURES.getLease(request, options);
    const { keysLimit = 0 } = request;
    assertScanLimit(keysLimit);
    // This asks for as many keys as possible, because those of other namespaces are filtered out before the limit
    // applies.
    const askedLimit = keysLimit === 0 ? 0 : limits.scanLimitMax;
    const result = await this.#store.getLease({ ...request, keysLimit: askedLimit }, options);
    return { ...result, keys: this.#keys.ownKeys(result.keys).slice(0, keysLimit) };
  }

  async listLeases(request?: ListLeasesRequest, options?: CallOptions): Promise<ListLeasesResult> {
    STORE_SIGNATURES.listLeases(request, options);
    return this.#store.listLeases(request, options);
  }

  async #watch(request: WatchRequest, options?: CallOptions): Promise<Watch> {
    STORE_SIGNATURES.watch(request, options);
    assertWatchFilter(request.filter);
    const watch = await this.#store.watch({ ...request, filter: this.#keys.filterToStore(request.filter) }, options);
    return viewOfWatch(watch, (batch) => ({
      ...batch,
      changes: batch.changes.map((change) => this.#keys.changeFromStore(change)),
    }));
  }
}
