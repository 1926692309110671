import type { CallOptions, KeyValueStore } from "@aspenjs/kv";
import { assertLeaseTtl, assertUserKey, blobReaderOf, withDurations } from "@aspenjs/kv/internal";
import { onAbort, SYSTEM_RANDOMS, thisProcess, throwIfAborted } from "@aspenjs/runtime/internal";
import { AspenError, SILENT_LOGGER, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { ClientEnvironment } from "../environment/client-environment.ts";
import { askingWrite } from "../environment/environment.ts";
import { PLATFORM_RANDOM } from "../environment/platform.ts";
import type { MethodScope } from "../methods/method-table.ts";
import { withDetails } from "../pipeline/call.ts";
import { referenceResults } from "../pipeline/reference-results.ts";
import { keyspaceOf, setEnvironment, type Keyspace } from "../pipeline/keyspace.ts";
import { LazyState } from "../pipeline/lazy-state.ts";
import { assertOptions } from "./arguments.ts";
import { escapeName, PREFIX_DEFAULT } from "./names.ts";
import { SharedLease } from "./shared-lease.ts";

const TTL_MS_DEFAULT = 10_000;
const LABEL_LENGTH_MAX = 200;

/** Settings that all primitives of one `Coordination` share. */
export interface CoordinationOptions {
  /** The time to live of the lease, which is how long other processes wait for one that has died. Default: 10,000. */
  readonly ttlMs?: number;
  /** The prefix of all keys that the primitives write. Default: `coordination/`. */
  readonly prefix?: string;
  /** A name that listings show for this holder or waiter, such as the name of a service. Default: a random id. */
  readonly label?: string;
  /**
   * The clock for timers. If it is given, dates and schedules follow it too. Default: the clock of the store's client,
   * or else of the system.
   */
  readonly clock?: Clock;
  /** The source of random numbers. Default: that of the store's client, or else of the system. */
  readonly random?: Random;
}

/** What a context shares with its successors. */
interface Lineage {
  readonly store: KeyValueStore;
  readonly options: CoordinationOptions;
  /** Later contexts keep the first one alive, because a client finds the context of a namespace by a weak reference. */
  readonly first: Context;
  latest: Context;
  finalCloser?: AbortController;
}

/**
 * What all primitives of one client, namespace or `coordinate` call share: the store, the clocks, the lease and
 * closing.
 *
 * A context belongs to one epoch, which is the client's time with one cluster. If that cluster is replaced, the context
 * closes, and its store refuses all calls. So nothing that it has reserved reaches the new cluster. What outlasts an
 * epoch goes on with `current`.
 */
export class Context {
  /** Leases and mirrors that are opened on this store use the context's clock, and end when the context closes. */
  readonly store: KeyValueStore;
  /** The keyspace of the store that the user passed in. All contexts on it share their watches. */
  readonly keyspace: Keyspace;
  readonly clock: Clock;
  /** The clock for back-offs and deadlines. It runs even while a test has stopped `clock`. */
  readonly retryClock: Clock;
  readonly random: Random;
  readonly prefix: string;
  readonly sharedLease: SharedLease;
  /**
   * One function for each queue worker, which stops it and waits for its running handlers, by default for the client's
   * `handlerGrace`. `close` awaits these first, so that the handlers can still use the client.
   */
  readonly workers: Set<(graceMs?: number) => Promise<void>>;
  /** The context of the client if this one belongs to a namespace of that client, and otherwise this context. */
  readonly root: Context;
  /** What the primitives keep for this context, such as its batches of writes and its waiters for locks. */
  readonly state: LazyState<Context> = new LazyState<Context>(this);
  /** Aborts when the client leaves its cluster for one that has replaced it. See `StoreEnvironment.epoch`. */
  readonly epoch: AbortSignal | undefined;
  readonly #lineage: Lineage;
  readonly #label: string | undefined;
  readonly #environment: ClientEnvironment;
  readonly #closer = new AbortController();
  #unregister: readonly (() => void)[] | undefined;
  #id: string | undefined;
  #idCount = 0;
  #isClosedForGood = false;
  #closed: Promise<void> | undefined;

  /**
   * @param parent the client's context, if `store` is a namespace of that client. The two contexts then share a lease
   * and an id, and only the parent is closed.
   * @param earlier the context of an earlier epoch that this one succeeds
   */
  constructor(store: KeyValueStore, options: CoordinationOptions = {}, parent?: Context, earlier?: Context) {
    assertArguments(store, options);
    this.keyspace = keyspaceOf(store).pinned();
    const outer = this.keyspace.environment;
    this.epoch = outer.epoch;
    this.#lineage = earlier ? earlier.#lineage : { store, options, first: this, latest: this };
    this.root = parent ?? this;
    this.clock = options.clock ?? outer.clock;
    this.retryClock = options.clock ?? outer.retryClock;
    this.random = options.random ?? outer.random;
    this.prefix = options.prefix ?? PREFIX_DEFAULT;
    this.#label = options.label;
    this.workers = (parent ?? earlier)?.workers ?? new Set();
    this.#environment = parent ? parent.#environment : new ContextEnvironment(this, () => this.#closeWithClient());
    this.store = setEnvironment(viewOf(this.keyspace, this.clock, options.clock === undefined), this.#environment);
    this.sharedLease =
      parent?.sharedLease ?? new SharedLease(this.store, options.ttlMs ?? TTL_MS_DEFAULT, () => this.closing);
  }

  /**
   * The logger that the user gave to the client, or a silent one. It is looked up at each use, because a user's wrapper
   * of a store learns of its client only with the first lease.
   */
  get logger(): Logger {
    return this.keyspace.environment.logger ?? SILENT_LOGGER;
  }

  /** Whether the client has changed to another cluster while the context was open. */
  get isReplaced(): boolean {
    return this.epoch?.aborted === true && !this.root.#isClosedForGood;
  }

  /** This context, or its successor in the client's current cluster. */
  get current(): Context {
    const lineage = this.#lineage;
    if (!lineage.latest.isReplaced) return lineage.latest;
    const parent = this.root === this ? undefined : this.root.current;
    return (lineage.latest = new Context(lineage.store, lineage.options, parent, this));
  }

  /** Like `closing`, but it outlasts the epoch, and then aborts when the successor is closed. */
  get finalClosing(): AbortSignal {
    const { closing } = this.current;
    if (this.epoch === undefined || closing.aborted) return closing;
    return (this.root.#lineage.finalCloser ??= new AbortController()).signal;
  }

  /** Aborts with `shutting_down` when `close` has stopped the workers, or with the reason why the epoch has ended. */
  get closing(): AbortSignal {
    if (this.root !== this) return this.root.closing;
    this.#closeWithClient();
    return this.#closer.signal;
  }

  /**
   * Describes this process in the records of holders, waiters and workers. With seeded random numbers, as in a
   * simulation, the host and the process id are left out, so that the run is repeatable.
   */
  get owner(): { readonly label: string; readonly host?: string; readonly pid?: number } {
    if (this.root !== this) return this.root.owner;
    const isReal = this.random === PLATFORM_RANDOM || SYSTEM_RANDOMS.has(this.random);
    return { label: this.#label ?? this.#ownId(), ...(isReal && thisProcess()) };
  }

  /**
   * Returns the clock and the tracer for the public methods of a primitive.
   * @param group the kind of the primitive, such as `counter`
   * @param queue the name of a queue. Spans name no other primitive, because those names often contain ids.
   */
  methodScope(group?: string, queue?: string): MethodScope {
    const { environment, prefix } = this.keyspace;
    return { clock: this.retryClock, tracer: environment.tracer, prefix, group, queue };
  }

  /** Returns an id that no other call returns, in any process. It contains no "/", so it can be part of a key. */
  uniqueId(): string {
    if (this.root !== this) return this.root.uniqueId();
    this.#idCount += 1;
    return `${this.#ownId()}-${this.#idCount.toString(36)}`;
  }

  /**
   * Returns the key prefix of one primitive, which is `PREFIX/KIND/NAME/`.
   * @throws AspenError `invalid_request`, `key_too_large`
   */
  prefixOf(kind: string, name: string): string {
    return `${this.prefix}${kind}/${escapeName(`the ${kind} name`, name)}/`;
  }

  /**
   * Runs the clean-up when the context closes, before the lease is revoked. Its signal aborts at the deadline.
   * @returns a function that removes the clean-up
   * @throws AspenError `shutting_down` if the context has begun to close
   */
  onClose(cleanUp: (deadline: AbortSignal) => Promise<void> | void): () => void {
    throwIfAborted(this.epoch);
    return this.#environment.onClose(cleanUp);
  }

  /**
   * Runs the work. `close` waits for it, up to its deadline, before it revokes the lease.
   * @param dropped aborts if the work will never end
   */
  async keepLeaseDuring<Value>(work: () => Promise<Value>, dropped?: AbortSignal): Promise<Value> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const unregister = this.onClose(() => promise);
    const end = (): void => {
      unregister();
      resolve();
    };
    const removeListener = onAbort(dropped, end);
    try {
      return await work();
    } finally {
      removeListener();
      end();
    }
  }

  close(): Promise<void> {
    return this.#close("waitsForHandlers");
  }

  /** @param how a client that closes has waited for the handlers already, so its contexts abort those that are left */
  #close(how: "waitsForHandlers" | "abortsHandlers"): Promise<void> {
    if (this.isReplaced) return this.current.#close(how);
    this.#isClosedForGood = true;
    // `#closed` is set before the `closing` signal aborts, because its listeners may call `close` again.
    if (this.#closed !== undefined) return this.#closed;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#closed = promise.finally(() => this.#unregister?.forEach((unregister) => unregister()));
    const end = (): void => {
      this.#closer.abort(
        new AspenError("shutting_down", "the client or its coordination was closed", { retryable: false }),
      );
      this.#lineage.finalCloser?.abort(this.#closer.signal.reason);
      resolve(this.#environment.close());
    };
    const stops = Array.from(this.workers, (stop) => stop(how === "abortsHandlers" ? 0 : undefined));
    if (stops.length === 0 || how === "abortsHandlers") end();
    else void Promise.all(stops).then(end);
    return this.#closed;
  }

  #endEpoch(): void {
    if (this.#closed !== undefined) return;
    // The clean-ups are deferred, so that leases and mirrors first end with the reason of the epoch.
    this.#closed = Promise.resolve().then(() => this.#environment.close());
    this.#unregister?.forEach((unregister) => unregister());
    this.current.#closeWithClient();
    this.#closer.abort(this.epoch?.reason);
  }

  /**
   * Makes this context close when its client does. It is called at the first use of the context, so that the client
   * keeps no reference to contexts that have nothing to clean up.
   */
  #closeWithClient(): void {
    if (this.#unregister !== undefined || this.#closed !== undefined) return;
    if (this.isReplaced) return this.#endEpoch();
    const outer = this.keyspace.environment;
    try {
      // A context also closes in two phases, first work and then leases, so the client waits for it in both of its
      // phases.
      this.#unregister = [
        outer.onClose(() => this.#close("abortsHandlers"), "work"),
        outer.onClose(() => this.#close("abortsHandlers"), "leases"),
        onAbort(this.epoch, () => this.#endEpoch()),
      ];
    } catch (error) {
      if (!AspenError.isCode(error, "shutting_down")) throw error;
      void this.#close("abortsHandlers");
    }
  }

  #ownId(): string {
    this.#id ??= Array.from(this.random.bytes(8), (byte) => byte.toString(16).padStart(2, "0")).join("");
    return this.#id;
  }
}

class ContextEnvironment extends ClientEnvironment {
  readonly #onUse: () => void;

  constructor(context: Context, onUse: () => void) {
    const { clock, retryClock, random, logger, epoch, keyspace } = context;
    // A user's wrapper of a store learns of its client's epoch only with the first lease.
    super({ clock, retryClock, random, logger, currentEpoch: () => epoch ?? keyspace.environment.epoch });
    this.#onUse = onUse;
  }

  override onClose(...registration: Parameters<ClientEnvironment["onClose"]>): () => void {
    this.#onUse();
    return super.onClose(...registration);
  }
}

/**
 * Returns a new object that forwards to the store, so that the context can attach its own environment (clocks and
 * clean-ups) without changing the user's object.
 */
function viewOf(keyspace: Keyspace, clock: Clock, usesClusterTime: boolean): KeyValueStore {
  const { store, environment } = keyspace;
  const references = referenceResults(keyspace);
  const clusterTime = usesClusterTime ? store.clusterTime?.bind(store) : undefined;
  const write = askingWrite(references, environment);
  const view: KeyValueStore = {
    clusterTime,
    write: clusterTime ? write : async (command, options) => write(withDurations(command, clock.wallMs()), options),
    get: (request, options) => store.get(request, unordered(options)),
    getMulti: (request, options) => store.getMulti(request, unordered(options)),
    scan: (request, options) => references.scan(request, unordered(options)),
    keepLeaseAlive: (leaseId, options) => store.keepLeaseAlive(leaseId, options),
    getLease: (request, options) => store.getLease(request, unordered(options)),
    listLeases: (request, options) => store.listLeases(request, options),
    watch: (request, options) => references.watch(request, options),
  };
  return Object.assign(view, { readBlob: blobReaderOf(store) });
}

/**
 * Takes a read out of the order of the client's calls. Waiters and workers check what they have read when they write, and
 * their scans would otherwise hold up each other's writes.
 */
function unordered(options: CallOptions | undefined): CallOptions {
  return withDetails(options, { access: "none" });
}

function assertArguments(store: KeyValueStore, options: CoordinationOptions): void {
  if (typeof store?.write !== "function" || typeof store.keepLeaseAlive !== "function") {
    throw new AspenError("invalid_request", "coordinate needs a store, such as client.store or client.namespace(name)");
  }
  assertOptions(options, ["ttlMs", "prefix", "label", "clock", "random"]);
  const { ttlMs, prefix = "", label = "" } = options;
  if (ttlMs !== undefined) assertLeaseTtl(ttlMs);
  if (typeof prefix !== "string") throw new AspenError("invalid_request", "the prefix must be a string");
  if (prefix !== "") assertUserKey(prefix);
  if (/^\/|\/\/|\u0000/.test(prefix)) {
    throw new AspenError("invalid_request", 'the prefix must not start with "/", and must not have "//" or U+0000');
  }
  if (typeof label !== "string" || label.length > LABEL_LENGTH_MAX) {
    throw new AspenError("invalid_request", `the label must be a string of at most ${LABEL_LENGTH_MAX} characters`);
  }
}
