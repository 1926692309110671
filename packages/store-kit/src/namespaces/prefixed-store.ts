import {
  limits,
  type CallOptions,
  type GetLeaseRequest,
  type GetLeaseResult,
  type GetMultiRequest,
  type GetMultiResult,
  type GetRequest,
  type GetResult,
  type KeyValueStore,
  type LeaseId,
  type LeaseStatus,
  type ListLeasesRequest,
  type ListLeasesResult,
  type ScanRequest,
  type ScanResult,
  type Watch,
  type WatchRequest,
  type WriteCommand,
  type WriteResultOf,
} from "@aspenjs/kv";
import {
  assertScanLimit,
  assertWatchFilter,
  blobReaderOf,
  mapCommand,
  mapResult,
  type ReadBlob,
} from "@aspenjs/kv/internal";
import { viewOfWatch } from "../views/watch-view.ts";
import type { NamespaceKeys } from "./namespace-keys.ts";

/** Adds the prefix of a namespace to the keys of requests, and removes it from those of results. */
export class PrefixedStore implements KeyValueStore {
  readonly readBlob: ReadBlob | undefined;
  readonly clusterTime: KeyValueStore["clusterTime"];
  readonly #store: KeyValueStore;
  readonly #keys: NamespaceKeys;

  constructor(store: KeyValueStore, keys: NamespaceKeys) {
    this.#store = store;
    this.#keys = keys;
    this.readBlob = blobReaderOf(store);
    this.clusterTime = store.clusterTime?.bind(store);
  }

  async write<Command extends WriteCommand>(command: Command, options?: CallOptions): Promise<WriteResultOf<Command>> {
    const result = await this.#store.write(mapCommand(command, this.#keys.commandToStore), options);
    return mapResult(result, this.#keys.resultFromStore) as WriteResultOf<Command>;
  }

  async get(request: GetRequest, options?: CallOptions): Promise<GetResult> {
    const result = await this.#store.get({ ...request, key: this.#keys.toStore(request.key) }, options);
    return { ...result, entry: result.entry && this.#keys.entryFromStore(result.entry) };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<GetMultiResult> {
    const keys = request.keys.map((key) => this.#keys.toStore(key));
    const result = await this.#store.getMulti({ ...request, keys }, options);
    return { ...result, entries: result.entries.map((entry) => entry && this.#keys.entryFromStore(entry)) };
  }

  async scan(request: ScanRequest, options?: CallOptions): Promise<ScanResult> {
    const range = this.#keys.rangeToStore(request.range);
    const result = await this.#store.scan({ ...request, range }, options);
    return { ...result, entries: result.entries.map((entry) => this.#keys.entryFromStore(entry)) };
  }

  async keepLeaseAlive(leaseId: LeaseId, options?: CallOptions): Promise<LeaseStatus> {
    return this.#store.keepLeaseAlive(leaseId, options);
  }

  async getLease(request: GetLeaseRequest, options?: CallOptions): Promise<GetLeaseResult> {
    const { keysLimit = 0 } = request;
    assertScanLimit(keysLimit);
    // This asks for as many keys as possible, because those of other namespaces are filtered out before the limit
    // applies.
    const askedLimit = keysLimit === 0 ? 0 : limits.scanLimitMax;
    const result = await this.#store.getLease({ ...request, keysLimit: askedLimit }, options);
    return { ...result, keys: this.#keys.ownKeys(result.keys).slice(0, keysLimit) };
  }

  async listLeases(request?: ListLeasesRequest, options?: CallOptions): Promise<ListLeasesResult> {
    return this.#store.listLeases(request, options);
  }

  async watch(request: WatchRequest, options?: CallOptions): Promise<Watch> {
    assertWatchFilter(request.filter);
    const watch = await this.#store.watch({ ...request, filter: this.#keys.filterToStore(request.filter) }, options);
    return viewOfWatch(watch, (batch) => ({
      ...batch,
      changes: batch.changes.map((change) => this.#keys.changeFromStore(change)),
    }));
  }
}
