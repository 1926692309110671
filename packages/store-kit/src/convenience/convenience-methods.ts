import type { CallOptions, ReadConsistency, ReadOptions, Revision } from "@aspenjs/kv";
import { valuesOnly } from "../pipeline/call.ts";
import { getOptionsFor, scanOptionsFor } from "../codecs/borrowed-values.ts";
import type { Mirror, MirrorOptions } from "../mirrors/mirror.ts";
import { openMirror } from "../mirrors/open-mirror.ts";
import { update, type ValueChange } from "../updates/update.ts";
import type { TypedEntry } from "../views/typed-requests.ts";
import type { ValueCoder } from "../views/value-coder.ts";
import { viewOfWatch } from "../views/watch-view.ts";
import { changesOf } from "./change-watch.ts";
import { compareAndSwap } from "./compare-and-swap.ts";
import { deletePrefix } from "./delete-prefix.ts";
import { getMany } from "./get-many.ts";
import { scanHead, touch, ttlOf } from "./lifetimes.ts";
import { scanPrefix } from "./scan-prefix.ts";
import type {
  Change,
  ChangeWatch,
  DeletePrefixOptions,
  GetOptions,
  IterablePromise,
  PutOptions,
  ScanOptions,
  ShortForms,
  TouchOptions,
  UpdateOptions,
  WatchOptions,
} from "./short-forms.ts";
import { callOptionsOf, lifetimeOf } from "./call-options.ts";

/**
 * Implements the convenience methods, which take a key instead of a request object, such as `get("a")`. A subclass
 * provides the store and the codec.
 */
export abstract class ConvenienceMethods<Value> implements ShortForms<Value> {
  protected abstract coder(): ValueCoder<Value>;

  /**
   * Returns the key's decoded value, if it has one. The method uses `then` instead of `await`, which would
   * allocate one more promise. That matters when an embedded node's cache answers in a few microseconds.
   */
  get(key: string, options?: GetOptions): Promise<Value | undefined> {
    const coder = this.coder();
    const consistency = options?.consistency ?? coder.consistency;
    const plain = consistency === undefined ? { key } : { key, consistency };
    const request = options?.fallback === undefined ? plain : { ...plain, fallback: options.fallback };
    const call = callOptionsOf(options);
    return Promise.resolve(coder.store.get(request, getOptionsFor(coder.codec, call))).then(({ entry }) => {
      if (entry?.blob === undefined) return entry && coder.decode(key, entry.value);
      return coder.entries([entry], call).then(([whole]) => whole?.value);
    });
  }

  async getMany(keys: readonly string[], options?: GetOptions): Promise<(Value | undefined)[]> {
    return getMany(this.coder(), [...keys], withDefault(options ?? {}, this.coder().consistency));
  }

  async has(key: string, options?: CallOptions): Promise<boolean> {
    return (await scanHead(this.coder().store, key, valuesOnly(options))).entries.length > 0;
  }

  async put(key: string, value: Value, options?: PutOptions): Promise<{ readonly revision: Revision }> {
    const coder = this.coder();
    const command = { kind: "set", key, value: coder.encode(key, value), ...lifetimeOf(coder.store, options) } as const;
    const { revision } = await coder.store.write(command, callOptionsOf(options));
    return { revision };
  }

  async ttl(key: string, options?: CallOptions): Promise<number | undefined> {
    return ttlOf(this.coder().keyspace, key, options);
  }

  async touch(key: string, options?: TouchOptions): Promise<boolean> {
    return touch(this.coder().keyspace, key, options);
  }

  async count(prefix?: string, options?: CallOptions): Promise<number> {
    const range = { kind: "prefix", prefix: prefix ?? "" } as const;
    return (await this.coder().store.scan({ range, limit: 0 }, valuesOnly(options))).count;
  }

  async delete(key: string, options?: CallOptions): Promise<boolean> {
    return (await this.coder().store.write({ kind: "delete", key }, options)).deletedCount > 0;
  }

  deletePrefix(prefix: string, options?: DeletePrefixOptions): Promise<number> {
    return deletePrefix(this.coder().keyspace, prefix, options);
  }

  async compareAndSwap(key: string, expected: Value | undefined, value: Value, options?: PutOptions): Promise<boolean> {
    return compareAndSwap(this.coder(), key, expected, value, options);
  }

  scan(prefix?: string, options?: ScanOptions): IterablePromise<TypedEntry<Value>[], TypedEntry<Value>> {
    const entries = this.#scan(prefix, options);
    return Object.assign(entries, {
      async *[Symbol.asyncIterator]() {
        yield* await entries;
      },
    });
  }

  watch(prefix?: string, options?: WatchOptions): IterablePromise<ChangeWatch<Value>, Change<Value>> {
    const started = this.#watch(prefix, options);
    return Object.assign(started, {
      [Symbol.asyncIterator]: (): AsyncIterator<Change<Value>, undefined> => ({
        next: async () => (await started)[Symbol.asyncIterator]().next(),
        return: async () => {
          // Only `next` reports a failed start. If `return` rejects too, `Array.fromAsync` of V8 calls it for ever.
          await started.then(
            (watch) => watch.close(),
            () => {},
          );
          return { done: true, value: undefined };
        },
      }),
    });
  }

  update(
    key: string,
    change: (current: Value | undefined) => Value | PromiseLike<Value>,
    options?: UpdateOptions,
  ): Promise<Value>;
  update(key: string, change: ValueChange<Value>, options?: UpdateOptions): Promise<Value | undefined>;
  async update(key: string, change: ValueChange<Value>, options?: UpdateOptions): Promise<Value | undefined> {
    return this.coder().keyspace.delayClose(update(this.coder(), key, change, options));
  }

  mirror(prefix?: string, options?: MirrorOptions): Promise<Mirror<Value>> {
    const { store, codec } = this.coder();
    return openMirror(store, codec, prefix, options);
  }

  async #scan(prefix: string | undefined, options: ScanOptions | undefined): Promise<TypedEntry<Value>[]> {
    const coder = this.coder();
    const call = callOptionsOf(options);
    const { limit = Infinity, reverse = false } = options ?? {};
    const entries = await scanPrefix(
      coder.keyspace,
      prefix ?? "",
      { limit, reverse },
      scanOptionsFor(coder.codec, call),
    );
    return coder.entries(entries, call);
  }

  async #watch(prefix: string | undefined, options: WatchOptions | undefined): Promise<ChangeWatch<Value>> {
    const coder = this.coder();
    const filter = { kind: "prefix", prefix: prefix ?? "" } as const;
    const start = options?.fromRevision === undefined ? {} : { fromRevision: options.fromRevision };
    const watch = await coder.store.watch({ filter, ...start }, callOptionsOf(options));
    return changesOf(
      viewOfWatch(watch, (batch) => coder.batch(batch)),
      options?.signal,
    );
  }
}

/** Gives a read the default consistency of its view, unless it names its own. */
export function withDefault<Read extends ReadOptions>(read: Read, consistency: ReadConsistency | undefined): Read {
  return consistency === undefined || read.consistency !== undefined ? read : { ...read, consistency };
}
