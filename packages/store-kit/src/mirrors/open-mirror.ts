/**
 * A mirror is a local `Map` of the keys with a prefix. It reads them at one revision and then applies the changes from
 * a watch. A step is the set of updates from one revision to a later one. If the history no longer has the changes that
 * the watch needs, the mirror reads all keys again and applies the difference as one step. It does the same
 * when its client changes to another cluster.
 *
 * AVM1  The map changes only by whole steps, each within one turn of the event loop. So an application sees the content
 *       of one revision, also after the mirror has read all keys again.
 * AVM2  A mirror that has stopped changes no more.
 * AVM3  A mirror that has failed returns its content only from `getSnapshot`, together with the error.
 */
import type { CallOptions, KeyValueStore, Revision } from "@aspenjs/kv";
import { assertKnownOptions, assertNoSurplus, refusalOfOptions, wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import {
  abandonedError,
  bindToContext,
  isError,
  onAbort,
  sleep,
  throwIfAborted,
  waitFor,
} from "@aspenjs/runtime/internal";
import type { Codec } from "../codecs/codec.ts";
import type { StoreEnvironment } from "../environment/environment.ts";
import { warn } from "../environment/platform.ts";
import { isOutage, pauseMs } from "../environment/retries.ts";
import { publicClass, sync, passThrough } from "../methods/method-table.ts";
import { isHistoryGone } from "../one-revision/change-feed.ts";
import { environmentOf, pin } from "../pipeline/keyspace.ts";
import { frozenMap } from "../subscriptions/frozen-map.ts";
import { Notifier } from "../subscriptions/notifier.ts";
import type { MapSnapshot, Subscribable } from "../subscriptions/subscribable.ts";
import { ChangeReader } from "./change-reader.ts";
import { CheckedMap } from "./checked-map.ts";
import { MirrorSource, type KeyUpdate, type Step } from "./mirror-source.ts";
import type { Mirror, MirrorChange, MirrorOptions } from "./mirror.ts";

const EXAMPLE = 'mirror("config/", { onError })';
const WAIT_DEADLINE_MS = 10_000;

/**
 * Reads the keys that start with the prefix into a map, and keeps it current. Closing the store's client closes it.
 * @example
 * await using flags = await openMirror(store, json<boolean>(), "flags/");
 * if (flags.get("flags/dark-mode")) enableDarkMode();
 */
export async function openMirror<Value>(
  store: KeyValueStore,
  codec: Codec<Value>,
  prefix = "",
  options: MirrorOptions = {},
): Promise<Mirror<Value>> {
  assertNoSurplus<typeof openMirror>("openMirror", 4, arguments);
  return openMirrorAcrossEpochs(() => store, codec, prefix, options);
}

/** @param currentStore returns the store for the client's current cluster. It is called again when that cluster changes. */
export async function openMirrorAcrossEpochs<Value>(
  currentStore: () => KeyValueStore,
  codec: Codec<Value>,
  prefix: string,
  options: MirrorOptions = {},
): Promise<Mirror<Value>> {
  if (typeof prefix !== "string" || typeof (codec as Partial<Codec<Value>> | undefined)?.decode !== "function") {
    const problem =
      typeof prefix === "string" ? "a mirror needs a codec" : 'the prefix must be a string, or "" for all keys';
    throw wrongCall(problem, EXAMPLE);
  }
  assertKnownOptions(options, ["onError", "deadlineMs", "signal"], EXAMPLE);
  throwIfAborted(options.signal);
  return LiveMap.open({ currentStore, codec, prefix, options });
}

interface Setup<Value> {
  readonly currentStore: () => KeyValueStore;
  readonly codec: Codec<Value>;
  readonly prefix: string;
  readonly options: MirrorOptions;
}

/** A mirror's tie to one cluster. */
interface Link<Value> {
  readonly source: MirrorSource<Value>;
  /** Removes the listeners for the end of the client and of the epoch. */
  readonly release: () => void;
  /** The revision of the map in this cluster, or `undefined` before the first read. */
  revision: Revision | undefined;
  /** Whether the source must read all keys before it can watch them. */
  needsRead: boolean;
}

interface Waiter {
  readonly revision: Revision;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

class LiveMap<Value> extends CheckedMap<Value> implements Mirror<Value> {
  static {
    const own = this.prototype as Omit<LiveMap<unknown>, keyof CheckedMap<unknown>>;
    publicClass({ waitFor: passThrough(2), sync: passThrough(1), changes: sync(1) }, own);
  }

  readonly #setup: Setup<Value>;
  readonly #environment: StoreEnvironment;
  readonly #onError: (error: AspenError) => unknown;
  readonly #running = new AbortController();
  /**
   * Aborts the signal. Its listeners run in the async context that opened the mirror, no matter which code closes it.
   */
  readonly #abort = bindToContext((reason: AspenError) => this.#running.abort(reason));
  readonly #readers = new Set<ChangeReader<Value>>();
  readonly #waiters = new Set<Waiter>();
  readonly #ignoreSignal: () => void;
  readonly #notifier: Notifier;
  readonly #subscribable: Subscribable<MapSnapshot<Value>>;
  /** The cached result of `getSnapshot`. It is created on demand, and dropped at the next change. */
  #snapshot: MapSnapshot<Value> | undefined;
  #stopReason: AspenError | undefined;
  #link: Link<Value>;
  #failure: AspenError | undefined;
  #following: Promise<void> | undefined;

  static async open<Value>(setup: Setup<Value>): Promise<Mirror<Value>> {
    const { options } = setup;
    const mirror = new LiveMap(setup);
    try {
      await mirror.#readAll(mirror.#link);
      mirror.signal.throwIfAborted();
    } catch (error) {
      await mirror.close();
      throw options.signal?.aborted === true ? abandonedError(options.signal) : error;
    }
    mirror.#following = mirror.#keepFollowing();
    return mirror;
  }

  private constructor(setup: Setup<Value>) {
    super();
    const { onError = warn, signal } = setup.options;
    const store = setup.currentStore();
    this.#setup = setup;
    this.#environment = environmentOf(store);
    this.#onError = bindToContext(onError);
    this.#notifier = new Notifier(this.#environment.retryClock);
    this.#subscribable = this.#notifier.subscribable(
      () => (this.#snapshot ??= frozenMap(this.heldEntries(), { error: this.#stopReason })),
    );
    this.#link = this.#linkTo(store);
    this.#ignoreSignal = onAbort(signal, () => this.#stop(closed("it")));
  }

  protected override assertReadable(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Prints a mirror that has failed as its error, because reading its entries would throw. */
  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return this.#failure === undefined ? this : { error: this.#failure };
  }

  get revision(): Revision {
    return this.#link.revision ?? 0;
  }

  get signal(): AbortSignal {
    return this.#running.signal;
  }

  get subscribe(): Mirror<Value>["subscribe"] {
    return this.#subscribable.subscribe;
  }

  get getSnapshot(): Mirror<Value>["getSnapshot"] {
    return this.#subscribable.getSnapshot;
  }

  changes(options: { readonly signal?: AbortSignal } = {}): ChangeReader<Value> {
    assertKnownOptions(options, ["signal"], "for await (const change of mirror.changes()) …");
    const { signal } = options;
    const close = (): void => reader.close();
    const reader = new ChangeReader<Value>(() => {
      this.#readers.delete(reader);
      signal?.removeEventListener("abort", close);
    });
    this.#readers.add(reader);
    signal?.addEventListener("abort", close);
    if (signal?.aborted === true) reader.close();
    if (this.signal.aborted) reader.end(this.#failure ?? "closed");
    return reader;
  }

  async waitFor(revision: Revision, options: CallOptions = {}): Promise<void> {
    const example = "mirror.waitFor((await store.put(key, value)).revision)";
    if (!Number.isSafeInteger(revision) || revision < 0) {
      throw wrongCall("a revision is an integer of at least 0", example);
    }
    assertKnownOptions(options, ["deadlineMs", "signal"], example);
    this.assertReadable();
    if (revision <= (this.#link.revision ?? -1)) return;
    this.signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { revision, resolve, reject };
    this.#waiters.add(waiter);
    try {
      const waiting = { ...options, deadlineMs: options.deadlineMs ?? WAIT_DEADLINE_MS };
      await waitFor(promise, this.#environment.retryClock, waiting, `the mirror did not reach revision ${revision}`);
    } finally {
      this.#waiters.delete(waiter);
    }
  }

  async sync(options: CallOptions = {}): Promise<void> {
    assertKnownOptions(options, ["deadlineMs", "signal"], "mirror.sync()");
    this.signal.throwIfAborted();
    const { retryClock: clock } = this.#environment;
    const dueMs = clock.nowMs() + (options.deadlineMs ?? WAIT_DEADLINE_MS);
    const revision = await this.#link.source.currentRevision(options);
    await this.waitFor(revision, { ...options, deadlineMs: Math.max(1, Math.round(dueMs - clock.nowMs())) });
  }

  async close(): Promise<void> {
    const refusal = refusalOfOptions("close", arguments);
    if (refusal !== undefined) return refusal;
    this.#stop(closed("it"));
    await this.#following;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #linkTo(store: KeyValueStore): Link<Value> {
    const { codec, prefix, options } = this.#setup;
    const { deadlineMs } = options;
    const calls = { signal: this.signal, ...(deadlineMs === undefined ? {} : { deadlineMs }) };
    const source = new MirrorSource(pin(store), codec, { kind: "prefix", prefix }, calls, this.keys());
    const environment = environmentOf(store);
    const unregister = environment.onClose(() => this.#stop(closed("its client")));
    const { epoch } = environment;
    // If the client has already left the cluster, the first read fails instead.
    const ignoreEpoch = epoch?.aborted === false ? onAbort(epoch, () => this.#changeCluster(epoch.reason)) : undefined;
    const release = (): void => {
      unregister();
      ignoreEpoch?.();
    };
    return { source, release, revision: undefined, needsRead: true };
  }

  /**
   * Follows the client into its new cluster. The mirror fails instead if it is still being opened, like any unfinished
   * call, or if its store belongs to the old cluster, as that of a member of partitions does.
   */
  #changeCluster(reason: unknown): void {
    try {
      const store = this.#setup.currentStore();
      if (this.#following === undefined || environmentOf(store).epoch?.aborted === true) return this.#fail(reason);
      this.#link.release();
      this.#link = this.#linkTo(store);
      // The waiters have revisions of the old cluster.
      for (const waiter of this.#waiters) waiter.reject(reason);
    } catch (error) {
      this.#fail(error);
    }
  }

  async #keepFollowing(): Promise<void> {
    const { retryClock: clock, random } = this.#environment;
    let failures = 0;
    while (!this.signal.aborted) {
      const link = this.#link;
      try {
        if (link.needsRead) await this.#readAll(link);
        await link.source.follow((step) => {
          failures = 0;
          this.#apply(link, step);
        });
      } catch (error) {
        if (link !== this.#link) failures = 0;
        else if (isHistoryGone(error)) link.needsRead = true;
        else if (!isOutage(error)) this.#fail(error);
      }
      if (failures > 0) await sleep(clock, pauseMs(random, failures), this.signal);
      failures += 1;
    }
  }

  async #readAll(link: Link<Value>): Promise<void> {
    this.#apply(link, await link.source.readAll());
    link.needsRead = false;
  }

  /**
   * Applies all updates of a step before any user code runs, so that an application sees only whole revisions (AVM1). The
   * step is ignored if the mirror has stopped (AVM2) or has left the step's cluster.
   */
  #apply(link: Link<Value>, { revision, updates }: Step<Value>): void {
    if (this.signal.aborted || link !== this.#link) return;
    for (const update of updates) this.#update(update, revision);
    link.revision = revision;
    for (const waiter of this.#waiters) if (waiter.revision <= revision) waiter.resolve();
    for (const update of updates) if (update.kind === "unreadable") void this.#report(update.error);
  }

  #update(update: KeyUpdate<Value>, revision: Revision): void {
    const { kind, key } = update;
    const isNew = !this.has(key);
    const previous = this.get(key);
    if (kind === "put") this.setEntry(key, update.value);
    if (kind === "delete" && !this.deleteEntry(key)) {
      for (const reader of this.#readers) reader.dropReport(key);
      return;
    }
    if (kind !== "unreadable") this.#noteChange();
    for (const reader of this.#readers) {
      reader.push({ change: changeOf(update, previous, revision), isNew, bytes: kind === "put" ? update.bytes : 0 });
    }
  }

  #noteChange(): void {
    this.#snapshot = undefined;
    this.#notifier.changed();
  }

  #fail(cause: unknown): void {
    if (this.signal.aborted) return;
    const { code, details } = cause instanceof AspenError ? cause : { code: "internal" as const, details: {} };
    const message = `the mirror has stopped at revision ${this.revision}: ${isError(cause) ? cause.message : "a bug"}`;
    this.#failure = new AspenError(code, message, { details, retryable: false, cause });
    this.#stop(this.#failure);
    void this.#report(this.#failure);
  }

  #stop(reason: AspenError): void {
    if (this.signal.aborted) return;
    this.#link.release();
    this.#ignoreSignal();
    this.#stopReason = reason;
    this.#noteChange();
    for (const waiter of this.#waiters) waiter.reject(reason);
    for (const reader of this.#readers) reader.end(this.#failure ?? "closed");
    this.#abort(reason);
  }

  async #report(error: AspenError): Promise<void> {
    try {
      await this.#onError(error);
    } catch (failure) {
      warn(new AspenError("internal", `onError of a mirror failed with ${String(failure)}, for: ${error.message}`));
    }
  }
}

function changeOf<Value>(
  update: KeyUpdate<Value>,
  previous: Value | undefined,
  revision: Revision,
): MirrorChange<Value> {
  const { kind, key } = update;
  if (kind === "put") return { kind, key, value: update.value, previous, revision };
  if (kind === "delete") return { kind, key, previous: previous as Value, revision };
  return { kind, key, value: previous, previous, revision, error: update.error };
}

function closed(what: "it" | "its client"): AspenError {
  return new AspenError("shutting_down", `the mirror has stopped, because ${what} was closed`, { retryable: false });
}
