/**
 * Waits for changes of keys. A client may have at most 1,000 watches, so not every wait can have its own. The first
 * waits on a store each get a narrow watch, which covers only their keys. All further waits of one kind of primitive,
 * such as all locks, share one wide watch of that kind's whole prefix.
 */
import {
  compareKeys,
  type KeyChange,
  type KeyValueStore,
  type Revision,
  type WatchBatch,
  type WatchFilter,
} from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { outsideContext, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import type { Context } from "./context.ts";
import { AnySignal } from "./signals.ts";

/**
 * How many waits on one store get a watch of their own. Queues get more watches, because a watch of all queues receives
 * every change of every job.
 */
const NARROW_WATCHES_MAX = { queues: 384, others: 32 };
/**
 * How many recent batches of changes a shared watch keeps. A caller reads first and joins the watch a moment later, so
 * it must be told of the changes in between.
 */
const RECENT_BATCHES_MAX = 1_000;

export interface ChangeRequest {
  /** The first and the last key of the range to watch. They are equal, or differ only after the last "/" of `first`. */
  readonly first: string;
  readonly last: string;
  /** The revision of the caller's last read. Only later changes are reported. */
  readonly afterRevision: Revision;
  readonly signal: AbortSignal;
  /**
   * Is called with the changes of each revision, and ends the wait by returning `true`. Default: the first change ends
   * it.
   */
  readonly isDone?: (changes: readonly KeyChange[], revision: Revision) => boolean;
}

/**
 * @returns the revision that ended the wait, or `undefined` if changes were missed and the caller has to read again
 * @throws AspenError if the signal aborts or the watch fails
 */
export async function untilChanged(context: Context, request: ChangeRequest): Promise<Revision | undefined> {
  throwIfAborted(request.signal);
  const feed = feedFor(context, request);
  const reader = { request, ...Promise.withResolvers<Revision | undefined>() };
  try {
    feed.add(reader);
    return await unlessAborted(reader.promise, request.signal);
  } finally {
    feed.remove(reader);
  }
}

interface Reader extends PromiseWithResolvers<Revision | undefined> {
  readonly request: ChangeRequest;
}

/** The watches of one store. */
class Feeds {
  readonly narrowCounts = { queues: 0, others: 0 };
  readonly wide = new Map<string, Feed>();
}

function feedFor({ keyspace: { store, state }, prefix }: Context, { first, last, afterRevision }: ChangeRequest): Feed {
  const feeds = state.get(Feeds);
  const ofKind = first.slice(0, first.indexOf("/", prefix.length) + 1);
  const user = ofKind === `${prefix}queue/` ? "queues" : "others";
  if (feeds.narrowCounts[user] < NARROW_WATCHES_MAX[user]) {
    feeds.narrowCounts[user] += 1;
    const filter = { kind: "range", start: first, end: `${last}\u0000` } as const;
    return new Feed(store, filter, afterRevision, () => (feeds.narrowCounts[user] -= 1));
  }
  const feed =
    feeds.wide.get(ofKind) ??
    outsideContext(
      () => new Feed(store, { kind: "prefix", prefix: ofKind }, afterRevision, () => feeds.wide.delete(ofKind)),
    );
  feeds.wide.set(ofKind, feed);
  return feed;
}

/**
 * One watch of the store, which passes changes on to the waiting calls, its readers. It ends when the last reader
 * leaves.
 */
class Feed {
  /** The readers, indexed by the key that they wait for, or by the folder of their range of keys. */
  readonly #readers = new Map<string, Set<Reader>>();
  readonly #recent: WatchBatch[] = [];
  readonly #ending = new AnySignal();
  readonly #onEnded: () => void;
  /** `#recent` has all changes after this revision. */
  #knownAfter: Revision;

  constructor(store: KeyValueStore, filter: WatchFilter, afterRevision: Revision, onEnded: () => void) {
    this.#knownAfter = afterRevision;
    this.#onEnded = onEnded;
    this.#read(store, filter).catch((error: unknown) => this.#fail(error));
  }

  add(reader: Reader): void {
    const { afterRevision } = reader.request;
    const index = indexOf(reader);
    this.#readers.set(index, (this.#readers.get(index) ?? new Set<Reader>()).add(reader));
    if (afterRevision < this.#knownAfter) return reader.resolve(undefined);
    const start = this.#recent.findLastIndex(({ revision }) => revision <= afterRevision) + 1;
    for (const { revision, changes } of this.#recent.slice(start)) {
      const own = changes.filter((change) => isWanted(reader, changedKey(change)));
      if (own.length > 0 && this.#deliver(reader, revision, own)) return;
    }
  }

  remove(reader: Reader): void {
    this.#forget(reader);
    if (this.#readers.size === 0) this.#end();
  }

  async #read(store: KeyValueStore, filter: WatchFilter): Promise<void> {
    const { signal } = this.#ending;
    for await (const batch of await store.watch({ filter, fromRevision: this.#knownAfter + 1 }, { signal })) {
      // Only a shared watch of a prefix keeps recent changes, because no further reader joins a narrow watch.
      if (filter.kind === "prefix") this.#recent.push(batch);
      if (this.#recent.length > RECENT_BATCHES_MAX) this.#knownAfter = this.#recent.shift()?.revision ?? Infinity;
      this.#dispatch(batch);
    }
    throw new AspenError("unavailable", "a watch has ended");
  }

  #dispatch({ revision, changes }: WatchBatch): void {
    const wanted = new Map<Reader, KeyChange[]>();
    for (const change of changes) {
      const key = changedKey(change);
      for (const index of indexesOf(key)) {
        for (const reader of this.#readers.get(index) ?? []) {
          if (revision <= reader.request.afterRevision || !isWanted(reader, key)) continue;
          if (wanted.get(reader)?.push(change) === undefined) wanted.set(reader, [change]);
        }
      }
    }
    for (const [reader, own] of wanted) this.#deliver(reader, revision, own);
  }

  #deliver(reader: Reader, revision: Revision, changes: readonly KeyChange[]): boolean {
    if (reader.request.isDone?.(changes, revision) === false) return false;
    this.#forget(reader);
    reader.resolve(revision);
    return true;
  }

  #forget(reader: Reader): void {
    const index = indexOf(reader);
    const readers = this.#readers.get(index);
    if (readers?.delete(reader) === true && readers.size === 0) this.#readers.delete(index);
  }

  #fail(error: unknown): void {
    this.#end();
    const hasMissed = AspenError.isCode(error, "compacted") || AspenError.isCode(error, "lagged");
    for (const reader of [...this.#readers.values()].flatMap((readers) => [...readers])) {
      if (hasMissed) reader.resolve(undefined);
      else reader.reject(error);
    }
  }

  #end(): void {
    if (this.#ending.signal.aborted) return;
    this.#onEnded();
    this.#ending.abort();
  }
}

function isWanted({ request }: Reader, key: string): boolean {
  return compareKeys(key, request.first) >= 0 && compareKeys(key, request.last) <= 0;
}

function indexOf({ request: { first, last } }: Reader): string {
  return first === last ? first : folderOf(first);
}

/**
 * Returns the key and each of its prefixes that ends with "/": all indexes under which a reader of that key may be
 * filed.
 */
function indexesOf(key: string): string[] {
  const indexes = key.endsWith("/") ? [] : [key];
  for (let end = key.indexOf("/"); end >= 0; end = key.indexOf("/", end + 1)) indexes.push(key.slice(0, end + 1));
  return indexes;
}

export function folderOf(key: string): string {
  return key.slice(0, key.lastIndexOf("/") + 1);
}
