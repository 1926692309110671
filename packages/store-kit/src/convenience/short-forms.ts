import type { CallOptions, LeaseBinding, LeaseId, ReadOptions, Revision } from "@aspenjs/kv";
import type { Mirror, MirrorOptions } from "../mirrors/mirror.ts";
import type { TypedEntry } from "../views/typed-requests.ts";
import type { WatchView } from "../views/watch-view.ts";

/** How current a read must be, and how long it may take. */
export interface GetOptions extends CallOptions, ReadOptions {}

/**
 * Options of `update`, which may give the key a new lifetime. Give at most one of `ttlMs`, `expiresAt`, `lease` and
 * `leaseId`.
 */
export interface UpdateOptions extends CallOptions, Pick<LeaseBinding, "ttlMs" | "expiresAt" | "leaseId"> {
  /** The key is deleted when this lease ends. */
  readonly lease?: { readonly id: LeaseId } | LeaseId;
}

/**
 * Options of `put`. Give at most one of `ttlMs`, `expiresAt`, `lease`, `leaseId` and `keepLifetime`. Without any, the
 * key does not expire.
 */
export interface PutOptions extends UpdateOptions {
  /** The key keeps its lease, or the time that it has left. */
  readonly keepLifetime?: boolean;
}

/** Options of `touch`. */
export interface TouchOptions extends CallOptions {
  /**
   * The new time to live, or `Infinity` for none. If this differs from the key's current one, the key gets a new
   * revision.
   */
  readonly ttlMs?: number;
}

/** Options of `deletePrefix`. The deadline applies to each step of the deletion. */
export interface DeletePrefixOptions extends CallOptions {
  /** Allows the empty prefix, which deletes every key. */
  readonly all?: boolean;
}

/** Options of `scan`. The deadline applies to each page. */
export interface ScanOptions extends CallOptions {
  /** The most entries to return. Default: all. */
  readonly limit?: number;
  /** Starts with the last key. */
  readonly reverse?: boolean;
}

/** Options of `watch`. The deadline applies to its start; the signal ends it at any time. */
export interface WatchOptions extends CallOptions {
  /** The first revision to report. Default: the next one after the watch has started. */
  readonly fromRevision?: Revision;
}

/** The change of one key. The changes of a transaction have the same revision. */
export type Change<Value> =
  | { readonly kind: "put"; readonly key: string; readonly value: Value; readonly revision: Revision }
  | { readonly kind: "delete"; readonly key: string; readonly value?: undefined; readonly revision: Revision };

/**
 * Changes in the order of their revisions, each once. Leaving a `for await` loop closes the watch. The loop ends
 * without an error when the signal aborts or the client is closed.
 */
export type ChangeWatch<Value> = WatchView<Change<Value>>;

/** A promise whose items can also be read with `for await`, without awaiting it first. */
export type IterablePromise<Result, Item> = Promise<Result> & AsyncIterable<Item>;

/** The everyday calls, which take a key and a value instead of a request object. */
export interface ShortForms<Value, Input = never> {
  /** The value of the key, or `undefined` if the key does not exist. */
  get(key: string, options?: GetOptions): Promise<Value | undefined>;
  /**
   * The values of any number of keys, in their order. Up to 1,000 keys and 4 MiB are read at one revision. More are read
   * in steps, each with the deadline to itself.
   */
  getMany(keys: readonly string[], options?: GetOptions): Promise<(Value | undefined)[]>;
  /** Whether the key exists. Its value is not transferred. */
  has(key: string, options?: CallOptions): Promise<boolean>;
  /** Starts the time to live of the key, or of its lease, again without transferring the value. Returns whether the key exists. */
  touch(key: string, options?: TouchOptions): Promise<boolean>;
  /** Sets the key, and replaces its lifetime by that of the options. */
  put(key: string, value: Value | Input, options?: PutOptions): Promise<{ readonly revision: Revision }>;
  /** The milliseconds until the key or its lease ends: `Infinity` if it does not expire, `undefined` if it does not exist. */
  ttl(key: string, options?: CallOptions): Promise<number | undefined>;
  /** The number of keys that start with the prefix. Default: all keys. */
  count(prefix?: string, options?: CallOptions): Promise<number>;
  /** Deletes the key, and returns whether it existed. */
  delete(key: string, options?: CallOptions): Promise<boolean>;
  /**
   * Deletes all keys that start with the prefix, and returns their number. Up to 10,000 keys are deleted atomically.
   * More are deleted in steps, in key order: other clients can see a part of them, and keys that they write meanwhile
   * may stay. After a failure, `details.deletedCount` has the number so far, and the call can be repeated.
   */
  deletePrefix(prefix: string, options?: DeletePrefixOptions): Promise<number>;
  /**
   * Sets the key only if it has the expected value, and returns whether it did. `undefined` expects that the key does
   * not exist. Like `put`, it replaces the key's lifetime by that of the options.
   */
  compareAndSwap(
    key: string,
    expected: Value | Input | undefined,
    value: Value | Input,
    options?: PutOptions,
  ): Promise<boolean>;
  /** The entries whose keys start with the prefix, in key order and as of one revision. Default: all keys. */
  scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<Value>[], TypedEntry<Value>>;
  /**
   * Reports the changes of all keys that start with the prefix. Default: all keys. The promise resolves when the watch
   * has started, and every later write is reported.
   */
  watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<Value>, Change<Value>>;
  /**
   * Reads the keys that start with the prefix into a `Map` that stays current. Default: all keys.
   * @example
   * await using live = await flags.mirror();
   * if (live.get("dark-mode")) enableDarkMode();
   */
  mirror(prefix?: string, options?: MirrorOptions): Promise<Mirror<Value>>;
  /**
   * Replaces the value by what `change` returns for it, atomically, and returns the new value as `get` would.
   * The key keeps its lifetime unless the options name another. `change` gets `undefined` if the key does not exist. It
   * runs again when another writer was faster, so it should have no side effects. If it throws, the call rejects with
   * that error and writes nothing.
   * @example
   * const visits = await counters.update("visits", (count = 0) => count + 1);
   */
  update(
    key: string,
    change: (current: Value | undefined) => Value | Input | PromiseLike<Value | Input>,
    options?: UpdateOptions,
  ): Promise<Value>;
  /**
   * `change` may return `undefined` for a key that does not exist, which then stays absent. For a key that exists this
   * is rejected, so that a forgotten `return` neither deletes the key nor loses the change.
   * @example
   * await users.update("ada", (user) => user && { ...user, seen: true });
   */
  update(
    key: string,
    change: (current: Value | undefined) => Value | Input | undefined | PromiseLike<Value | Input | undefined>,
    options?: UpdateOptions,
  ): Promise<Value | undefined>;
}
