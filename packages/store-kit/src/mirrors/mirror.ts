import type { CallOptions, Revision } from "@aspenjs/kv";
import type { AspenError } from "@aspenjs/runtime";
import type { MapSnapshot, Subscribable } from "../subscriptions/subscribable.ts";

/** Options of a mirror. The deadline applies to each page that it reads; the signal closes it at any time. */
export interface MirrorOptions extends CallOptions {
  /**
   * Called once for each value that cannot be read, with its key in `details.key`, and with the error that stops the
   * mirror for good. Default: prints a warning.
   */
  readonly onError?: (error: AspenError) => void;
}

/**
 * A change that a mirror has applied. `previous` is the value that the same reader saw last for the key.
 *
 * `unreadable` means that the key was set to a value that cannot be read, such as JSON with a typo. The map has not
 * changed: `value` and `previous` are both the last good value, or `undefined` if the mirror has seen none.
 */
export type MirrorChange<Value> = { readonly key: string; readonly revision: Revision } & (
  | { readonly kind: "put"; readonly value: Value; readonly previous: Value | undefined }
  | { readonly kind: "delete"; readonly value?: undefined; readonly previous: Value }
  | {
      readonly kind: "unreadable";
      readonly value: Value | undefined;
      readonly previous: Value | undefined;
      readonly error: AspenError;
    }
);

/**
 * The keys with a prefix, in a `Map` that stays current. It always holds the store's content at one revision, and that
 * revision never decreases within a cluster. During an outage it keeps its content, and catches up afterwards. If its
 * client changes to a restored cluster, it reads all keys from that cluster.
 *
 * A key whose value cannot be read keeps its last good value, and is reported to `onError` and `changes`. After a lasting
 * failure, such as a revoked ticket, every read except `getSnapshot` throws that failure.
 *
 * Keys include the prefix. They are iterated in the order in which they arrived. Values are shared, so do not modify them.
 */
export interface Mirror<Value> extends ReadonlyMap<string, Value>, Subscribable<MapSnapshot<Value>>, AsyncDisposable {
  /** The revision of the content. It is 0 from a change of the cluster until the mirror has read the new cluster. */
  readonly revision: Revision;
  /**
   * Aborts when the mirror has stopped. The reason is an `AspenError`:
   * `shutting_down` if it or its client was closed, or the failure, such as `unauthorized` for a revoked ticket.
   */
  readonly signal: AbortSignal;
  /**
   * The changes from this call on. The map may be ahead of the change that is being read. A reader that is 10,000
   * changes or 16 MiB behind gets only the latest change of each key, and so does every reader after the mirror had to
   * read all keys again. Ends when the mirror is closed or the signal aborts, and rejects if the mirror fails.
   */
  changes(options?: { readonly signal?: AbortSignal }): AsyncIterableIterator<MirrorChange<Value>, undefined>;
  /** Resolves when the mirror has reached the revision, such as that of a write. Default deadline: 10,000 ms. */
  waitFor(revision: Revision, options?: CallOptions): Promise<void>;
  /** Resolves when the mirror has every write that was acknowledged before this call. */
  sync(options?: CallOptions): Promise<void>;
  /** Stops following the store. May be repeated. */
  close(): Promise<void>;
}
