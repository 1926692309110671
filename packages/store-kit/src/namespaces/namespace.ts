import type {
  CallOptions,
  GetRequest,
  GetResult,
  KeyValueStore,
  ScanRequest,
  ScanResult,
  Watch,
  WatchRequest,
} from "@aspenjs/kv";
import type {
  Change,
  ChangeWatch,
  GetOptions,
  IterablePromise,
  ScanOptions,
  WatchOptions,
} from "../convenience/short-forms.ts";
import type { TextView } from "../views/text-store.ts";
import type { TypedEntry } from "../views/typed-requests.ts";

/**
 * The keys of a store that start with a prefix, as a store of their own with the prefix removed.
 *
 * Revisions, applied indexes and leases belong to the whole store. A lease may have keys in several namespaces:
 * `keepLeaseAlive`, `leaseRevoke`, `keyCount` and `deletedCount` concern all of them. `getLease` returns the `keys` of
 * this namespace only, from the first 4 MiB of the lease's keys.
 *
 * The convenience methods, such as `get("key")`, have text values. The calls with request objects have bytes, as in
 * every store.
 */
export interface Namespace extends KeyValueStore, TextView {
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
