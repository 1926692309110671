/**
 * Receives the messages for all subscribers of one client. Each topic has one inbox, which one watch fills. A client
 * has at most 1,000 watches, and queues and locks need some. So only the first topics get a watch of their own. Later
 * topics share a watch of all topics in their namespace. When there are too many namespaces as well, they share a watch
 * of all keys that the client may read.
 */
import type { KeyValueEntry, KeyValueStore, Revision, Watch } from "@aspenjs/kv";
import { blobReaderOf, withWholeValues } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { outsideContext } from "@aspenjs/runtime/internal";
import { environmentOf, keyspaceOf } from "@aspenjs/store-kit/internal";
import { AnySignal } from "@aspenjs/store-kit/internal/primitives";
import { Backlog, type Budget, laggedError } from "./backlog.ts";
import { decodeMessageBatch } from "./message-batch.ts";

const WATCHES_MAX = { ofTopics: 256, withNamespaces: 512 };
const MESSAGES_PER_TICK = 4_096;

/**
 * Returns the inboxes of a client.
 * @param store the client's own store and not a namespace of it, so that all namespaces share the result
 */
export function inboxesOf(store: KeyValueStore): Inboxes {
  return keyspaceOf(store).state.get(Inboxes);
}

class Inboxes {
  readonly store: KeyValueStore;
  readonly byKey = new Map<string, Inbox>();
  /** The open watches, by the key prefix that each covers. */
  readonly watches = new Map<string, SharedWatch>();
  readonly budget: Budget = { bytes: 0, backlogs: new Set() };
  #messageCount = 0;
  #nextTick: Promise<void> | undefined;

  constructor(store: KeyValueStore) {
    this.store = store;
  }

  /** Adds a subscriber to the inbox of a topic's key. The caller must call `leave` on the result exactly once. */
  join(key: string): Inbox {
    const inbox = this.byKey.get(key) ?? new Inbox(this, key);
    this.byKey.set(key, inbox);
    inbox.subscriberCount += 1;
    return inbox;
  }

  /**
   * Limits the messages that are delivered in one tick of the event loop. A burst for thousands of subscribers would
   * otherwise run promise callbacks for seconds, during which no lease is renewed.
   * @returns a promise if the next message has to wait for another tick
   */
  pace(): Promise<void> | undefined {
    this.#messageCount += 1;
    if (this.#messageCount <= MESSAGES_PER_TICK) return undefined;
    return (this.#nextTick ??= new Promise((resolve) => {
      environmentOf(this.store).retryClock.defer(() => {
        this.#messageCount = 0;
        this.#nextTick = undefined;
        resolve();
      });
    }));
  }
}

class Inbox {
  readonly backlog: Backlog;
  subscriberCount = 0;
  readonly #all: Inboxes;
  readonly #key: string;
  /** The narrower prefixes to try next if the client is not allowed to watch the current one. */
  readonly #narrower: string[];
  #watch: SharedWatch;

  constructor(all: Inboxes, key: string) {
    this.#all = all;
    this.#key = key;
    this.backlog = new Backlog(all.budget, (entry) => load(all.store, entry));
    this.#narrower = prefixesFor(key, all.watches);
    this.#watch = this.#attach();
  }

  /**
   * Resolves when the inbox is sure to get every later message. The result is the revision after which a new subscriber
   * reads.
   */
  async start(): Promise<Revision> {
    for (;;) {
      const watch = this.#watch;
      try {
        return await watch.freshRevision();
      } catch (error) {
        if (watch.prefix === this.#key || !(await watch.isForbidden) || this.subscriberCount === 0) throw error;
        if (this.#watch === watch) this.#watch = this.#attach();
      }
    }
  }

  leave(): void {
    this.subscriberCount -= 1;
    if (this.subscriberCount > 0) return;
    this.#forget();
    this.#watch.remove(this.#key);
  }

  fail(error: unknown): void {
    this.#forget();
    this.backlog.fail(AspenError.isCode(error, "lagged") ? laggedError(error) : error);
  }

  #forget(): void {
    if (this.#all.byKey.get(this.#key) === this) this.#all.byKey.delete(this.#key);
  }

  #attach(): SharedWatch {
    const { store, watches } = this.#all;
    const prefix = this.#narrower.shift() ?? this.#key;
    const watch = watches.get(prefix) ?? new SharedWatch(store, prefix, () => watches.delete(prefix));
    watches.set(prefix, watch);
    watch.inboxes.set(this.#key, this);
    return watch;
  }
}

/**
 * One watch of a key prefix, which fills the inboxes of the topics under it. It ends when the last inbox is removed.
 */
class SharedWatch {
  readonly prefix: string;
  readonly inboxes = new Map<string, Inbox>();
  readonly isForbidden: Promise<boolean>;
  readonly #store: KeyValueStore;
  readonly #opened: Promise<Watch>;
  readonly #ending = new AnySignal();
  readonly #onEnded: () => void;
  /** The starting revision for new subscribers. All that ask before the request for it is sent share this promise. */
  #nextRevision: Promise<Revision> | undefined;

  constructor(store: KeyValueStore, prefix: string, onEnded: () => void) {
    this.#store = store;
    this.prefix = prefix;
    this.#onEnded = onEnded;
    const { signal } = this.#ending;
    this.#opened = this.#soon(() => store.watch({ filter: { kind: "prefix", prefix } }, { signal }));
    this.#nextRevision = this.#opened.then(({ fromRevision }) => fromRevision - 1);
    this.isForbidden = outsideContext(() =>
      this.#opened.then(
        (watch) => {
          void this.#read(watch);
          return false;
        },
        (error: unknown) => {
          this.#end();
          return AspenError.isCode(error, "forbidden");
        },
      ),
    );
  }

  /**
   * Returns the store's current revision, after which a new subscriber starts. It is needed because a watch that is
   * already open may still deliver messages from before this call.
   */
  freshRevision(): Promise<Revision> {
    return (this.#nextRevision ??= this.#soon(async () => {
      // Only the revision of this read is needed. The key does not exist, and a client that may watch the prefix may
      // read it.
      const [, { revision }] = await Promise.all([this.#opened, this.#store.get({ key: `${this.prefix}?` })]);
      return revision;
    }));
  }

  remove(key: string): void {
    this.inboxes.delete(key);
    if (this.inboxes.size === 0) this.#end();
  }

  #soon<Result>(request: () => Promise<Result>): Promise<Result> {
    return outsideContext(async () => {
      await Promise.resolve();
      this.#nextRevision = undefined;
      return request();
    });
  }

  async #read(watch: Watch): Promise<void> {
    try {
      for await (const { revision, changes } of watch) {
        for (const change of changes) {
          if (change.kind === "put") this.inboxes.get(change.entry.key)?.backlog.push(revision, change.entry);
        }
      }
      throw new AspenError("shutting_down", "the watch has ended");
    } catch (error) {
      this.#end();
      for (const inbox of this.inboxes.values()) inbox.fail(error);
    }
  }

  #end(): void {
    if (this.#ending.signal.aborted) return;
    this.#onEnded();
    this.#ending.abort();
  }
}

/**
 * Returns the prefixes that a new topic tries to watch before its own key, the widest first. There are none while
 * watches are plentiful.
 */
function prefixesFor(key: string, watches: ReadonlyMap<string, SharedWatch>): string[] {
  if (watches.size < WATCHES_MAX.ofTopics) return [];
  // The last two parts of the key are the topic's name and "messages".
  const parts = key.split(/(?<=\/)/).slice(0, -1);
  const folders = parts.map((_, count) => parts.slice(0, count).join(""));
  const watched = folders.findLastIndex((folder) => watches.has(folder));
  return folders.slice(watched >= 0 ? watched : watches.size < WATCHES_MAX.withNamespaces ? -1 : 0);
}

async function load(store: KeyValueStore, entry: KeyValueEntry) {
  const [{ value } = entry] = await withWholeValues([entry], blobReaderOf(store)).catch((error: unknown) => {
    throw AspenError.isCode(error, "not_found") ? laggedError(error) : error;
  });
  return { messages: decodeMessageBatch(value), bytes: value.length - entry.value.length };
}
