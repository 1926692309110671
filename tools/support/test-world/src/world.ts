import { deepStrictEqual } from "node:assert/strict";
import { coordinate, type Coordination, type CoordinationOptions } from "@aspenjs/coordination";
import type { CallOptions, KeyValueStore, Watch, WatchBatch, WatchRequest, WriteCommand } from "@aspenjs/kv";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { abandonedError } from "@aspenjs/runtime/internal";
import { plainEnvironment, setEnvironment } from "@aspenjs/store-kit/internal";

export interface Call {
  readonly method: keyof KeyValueStore;
  /** Only of a write. */
  readonly command?: WriteCommand;
  /** Only of a scan. */
  readonly isStale?: boolean;
}

/** Runs around every call of a client. `apply` lets the call take effect. */
export type Interceptor = (call: Call, apply: () => Promise<unknown>) => Promise<unknown>;

const DEADLINE_MS_DEFAULT = 10_000;

/** One store in memory on a virtual clock, and any number of clients of it. Time passes by `advance` and `settle`. */
export class World {
  readonly clock = createVirtualClock();
  /** How long the machine was suspended. That time counts for the store and for all wall clocks, but for no timer. */
  suspendedMs = 0;
  /** Reaches the keys without faults. */
  readonly store = createMemoryKeyValueStore({
    clock: {
      ...this.clock,
      nowMs: () => this.clock.nowMs() + this.suspendedMs,
      wallMs: () => this.clock.wallMs() + this.suspendedMs,
    },
  });
  readonly clients: TestClient[] = [];
  /** Watches from an earlier revision fail with `compacted`. */
  firstRevision = 1;

  client(options: CoordinationOptions = {}): TestClient {
    const client = new TestClient(this, options);
    this.clients.push(client);
    return client;
  }

  /** Without a time, it lets everything happen that needs none. */
  advance(ms = 0): Promise<void> {
    return this.clock.advance(ms);
  }

  settle<Value>(promise: Promise<Value>, withinMs?: number): Promise<Value> {
    return this.clock.settle(promise, withinMs);
  }

  async keys(prefix = ""): Promise<string[]> {
    const { entries } = await this.store.scan({ range: { kind: "prefix", prefix }, limit: 10_000, keysOnly: true });
    return entries.map(({ key }) => key);
  }

  /** Drops the history up to now. */
  async compact(): Promise<void> {
    this.firstRevision = (await this.store.get({ key: "any" })).revision + 1;
  }

  /** Ends all leases, as if they had expired, without telling their holders. */
  async revokeLeases(): Promise<void> {
    const { leases } = await this.store.listLeases();
    for (const { leaseId } of leases) await this.store.write({ kind: "leaseRevoke", leaseId });
  }

  /**
   * Expects no watch, and no key of a primitive but those that match `kept`. Then it closes the clients, and expects no
   * lease and no timer.
   */
  async expectClean(kept?: RegExp): Promise<void> {
    await this.advance();
    const keys = (await this.keys("coordination/")).filter((key) => kept?.test(key) !== true);
    const watches = this.clients.reduce((sum, client) => sum + client.watches.size, 0);
    deepStrictEqual({ keys, watches }, { keys: [], watches: 0 });
    await this.settle(Promise.all(this.clients.map(({ co }) => co.close())));
    await this.advance();
    const { leases } = await this.store.listLeases();
    deepStrictEqual({ leases, timers: this.clock.pendingTimers }, { leases: [], timers: 0 });
  }
}

/** A process with its own `Coordination`. Like those of a real client, its calls end at their deadline or signal. */
export class TestClient {
  readonly store: KeyValueStore;
  readonly clock: Clock;
  readonly co: Coordination;
  readonly calls: Call[] = [];
  readonly watches = new Set<TestWatch>();
  /** Batches with changes that its watches have delivered. */
  wakeUps = 0;
  /** Added to its wall clock. */
  wallOffsetMs = 0;
  intercept: Interceptor | undefined;
  readonly #world: World;
  readonly #process = new Gate();
  readonly #network = new Gate();

  constructor(world: World, options: CoordinationOptions) {
    const { clock, store } = world;
    this.#world = world;
    this.clock = {
      nowMs: () => clock.nowMs(),
      wallMs: () => clock.wallMs() + world.suspendedMs + this.wallOffsetMs,
      defer: (callback) => clock.defer(() => this.#process.run(callback)),
      setTimer: (delayMs, callback) => {
        let isCanceled = false;
        const cancel = clock.setTimer(delayMs, () => this.#process.run(() => isCanceled || callback()));
        return () => {
          isCanceled = true;
          cancel();
        };
      },
    };
    const view: KeyValueStore = {
      write: (command, how) => this.#call({ method: "write", command }, how, () => store.write(command)),
      get: (request, how) => this.#call({ method: "get" }, how, () => store.get(request)),
      getMulti: (request, how) => this.#call({ method: "getMulti" }, how, () => store.getMulti(request)),
      scan: (request, how) =>
        this.#call({ method: "scan", isStale: request.consistency === "stale" }, how, () => store.scan(request)),
      keepLeaseAlive: (id, how) => this.#call({ method: "keepLeaseAlive" }, how, () => store.keepLeaseAlive(id)),
      getLease: (request, how) => this.#call({ method: "getLease" }, how, () => store.getLease(request)),
      listLeases: (request, how) => this.#call({ method: "listLeases" }, how, () => store.listLeases(request)),
      watch: (request, how) => this.#watch(request, how),
    };
    this.store = setEnvironment(view, plainEnvironment(this.clock, new SeededRandom(world.clients.length + 1)));
    this.co = coordinate(this.store, options);
  }

  /** As SIGSTOP: no timer fires, and no answer or change arrives. The test can still call the client. */
  pause(): void {
    this.#process.shut();
  }

  resume(): void {
    this.#process.open();
  }

  /** Calls wait for `reconnect`, or fail at their deadline without an effect. Watches are silent. Timers go on. */
  cutOff(): void {
    this.#network.shut();
  }

  reconnect(): void {
    this.#network.open();
  }

  /** The next matching call fails with an unknown outcome, before or after it has taken effect. */
  failNext(when: "before" | "after", matches: (call: Call) => boolean = ({ method }) => method === "write"): void {
    this.intercept = async (call, apply) => {
      if (!matches(call)) return apply();
      this.intercept = undefined;
      if (when === "after") await apply();
      throw timeout();
    };
  }

  /** Ends its watches with `lagged`, and drops what they have not delivered. */
  lag(): void {
    for (const watch of this.watches) watch.fail(new AspenError("lagged", "the reader fell behind"));
  }

  #call<Value>(call: Call, options: CallOptions | undefined, run: () => Promise<Value>): Promise<Value> {
    const { signal, deadlineMs = DEADLINE_MS_DEFAULT } = options ?? {};
    if (signal?.aborted === true) return Promise.reject(abandonedError(signal));
    this.calls.push(call);
    return new Promise((resolve, reject) => {
      let isOver = false;
      const end = (settle: () => void): void => {
        isOver = true;
        cancel();
        signal?.removeEventListener("abort", onAbort);
        settle();
      };
      const onAbort = (): void => end(() => reject(abandonedError(signal as AbortSignal, { outcome: "unknown" })));
      const cancel = this.clock.setTimer(deadlineMs, () => end(() => reject(timeout())));
      signal?.addEventListener("abort", onAbort);
      const answer = (settle: () => void): void => this.#process.run(() => end(settle));
      this.#network.run(() => {
        if (isOver) return;
        (this.intercept?.(call, run) ?? run()).then(
          (value) => answer(() => resolve(value as Value)),
          (error: unknown) => answer(() => reject(error)),
        );
      });
    });
  }

  async #watch(request: WatchRequest, options: CallOptions | undefined): Promise<Watch> {
    const { store } = this.#world;
    const fromRevision = await this.#call({ method: "watch" }, options, async () => {
      const { firstRevision } = this.#world;
      const from = request.fromRevision ?? (await store.get({ key: "any" })).revision + 1;
      if (from >= firstRevision) return from;
      throw new AspenError("compacted", "the revision is no longer kept", { details: { firstRevision } });
    });
    const inner = await store.watch({ ...request, fromRevision });
    const watch: TestWatch = new TestWatch(inner, options?.signal, {
      onEnded: () => this.watches.delete(watch),
      deliver: (handOver) => this.#network.run(() => this.#process.run(handOver)),
      onDelivered: () => (this.wakeUps += 1),
    });
    if (options?.signal?.aborted === true) watch.fail(abandonedError(options.signal));
    else this.watches.add(watch);
    return watch;
  }
}

interface WatchHooks {
  onEnded(): void;
  deliver(handOver: () => void): void;
  onDelivered(): void;
}

class TestWatch implements Watch {
  readonly fromRevision: number;
  readonly #inner: Watch;
  readonly #signal: AbortSignal | undefined;
  readonly #hooks: WatchHooks;
  readonly #onAbort = (): void => this.#signal && this.fail(abandonedError(this.#signal));
  #end: AspenError | "closed" | undefined;
  #wake: (() => void) | undefined;

  constructor(inner: Watch, signal: AbortSignal | undefined, hooks: WatchHooks) {
    this.fromRevision = inner.fromRevision;
    this.#inner = inner;
    this.#signal = signal;
    this.#hooks = hooks;
    signal?.addEventListener("abort", this.#onAbort);
  }

  fail(end: AspenError | "closed"): void {
    this.#end ??= end;
    this.#signal?.removeEventListener("abort", this.#onAbort);
    this.#hooks.onEnded();
    this.#wake?.();
    void this.#inner.close();
  }

  async close(): Promise<void> {
    this.fail("closed");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async *[Symbol.asyncIterator](): AsyncIterator<WatchBatch, undefined> {
    try {
      for await (const batch of this.#inner) {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
          this.#hooks.deliver(resolve);
        });
        if (this.#end !== undefined) break;
        if (batch.changes.length > 0) this.#hooks.onDelivered();
        yield batch;
      }
      if (this.#end instanceof AspenError) throw this.#end;
    } finally {
      this.fail("closed");
    }
  }
}

class Gate {
  #held: (() => void)[] | undefined;

  run(action: () => void): void {
    if (this.#held === undefined) action();
    else this.#held.push(action);
  }

  shut(): void {
    this.#held ??= [];
  }

  open(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const action of held) action();
  }
}

function timeout(): AspenError {
  return new AspenError("timeout", "the cluster did not answer in time", { details: { outcome: "unknown" } });
}

export interface Tracked<Value> {
  state: "pending" | "resolved" | "rejected";
  value?: Value;
  error?: unknown;
}

/** Shows how a promise has settled so far, and handles its rejection. */
export function track<Value>(promise: Promise<Value>): Tracked<Value> {
  const tracked: Tracked<Value> = { state: "pending" };
  promise.then(
    (value) => Object.assign(tracked, { state: "resolved", value }),
    (error: unknown) => Object.assign(tracked, { state: "rejected", error }),
  );
  return tracked;
}
