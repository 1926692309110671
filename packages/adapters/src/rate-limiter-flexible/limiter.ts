import type { ClientNamespace, CounterState } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import { LocalOrder } from "@aspenjs/store-kit/internal";
import {
  RateLimiterRedis,
  RateLimiterRes,
  type IRateLimiterStoreOptions,
  type RateLimiterStoreAbstract,
} from "rate-limiter-flexible";
import { queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { withOwnCounts } from "../own-counts.ts";
import { lifetimeOf, readWindow, sparingWindowOf, windowKeyOf } from "../windows.ts";

/** The base class of the library's stores. It is taken from a subclass, because the library does not export it. */
const StoreLimiter = Object.getPrototypeOf(RateLimiterRedis) as typeof RateLimiterStoreAbstract;

/** Options that work only with Redis. They are rejected, because ignoring them would silently change the behaviour. */
const REDIS_OPTIONS = ["rejectIfRedisNotReady", "customIncrTtlLuaScript"];

/** The options of the library's limiters. The default namespace is `rate-limiter`. */
export interface RateLimiterAspenOptions extends IRateLimiterStoreOptions, AdapterOptions {
  readonly storeClient: ClientSource;
}

/**
 * Counts the points of all processes in fixed windows. It takes the place of `RateLimiterRedis`. A second limiter needs a
 * `keyPrefix` or a `namespace`, because it would share the counts of the first.
 * @example
 * const limiter = new RateLimiterAspen({ storeClient: aspen, points: 5, duration: 60 });
 */
export class RateLimiterAspen extends StoreLimiter {
  readonly #keys: Lazy<ClientNamespace>;
  readonly #order = new LocalOrder();

  constructor(options: RateLimiterAspenOptions) {
    super(options);
    const { storeClient, namespace = "rate-limiter" } = options;
    const keys = queuedNamespaceOf(storeClient, {}, namespace);
    const forRedis = REDIS_OPTIONS.find((name) => Reflect.get(options, name));
    if (forRedis !== undefined) {
      throw new AspenError("invalid_request", `${forRedis} works only with Redis; remove the option`);
    }
    this.#keys = withOwnCounts(keys, {
      source: storeClient,
      namespace,
      scope: this.keyPrefix,
      isNamed: (options.keyPrefix ?? options.namespace) !== undefined,
      owner: {},
      example: 'new RateLimiterAspen({ storeClient, keyPrefix: "logins", points: 5, duration: 60 })',
    });
  }

  /**
   * Adds points to the key's window, as the base class requires. A `durationMs` of 0 means a window that never ends.
   * @param isReplaced whether the points and the duration replace those of an open window
   */
  protected async _upsert(
    key: unknown,
    given: number | string,
    durationMs: number,
    isReplaced = false,
  ): Promise<CounterState> {
    const name = String(key);
    const points = Number(given);
    if (!Number.isSafeInteger(points)) throw new AspenError("invalid_request", "points must be an integer");
    const ttlMs = durationMs > 0 ? lifetimeOf(durationMs) : Infinity;
    if (!isReplaced) return this.#call(name, "add", (keys) => this.#add(keys, name, points, ttlMs));
    await this.#call(name, "write", (keys) => keys.put(windowKeyOf(name), String(points), { ttlMs }));
    return { value: points, ttlMs };
  }

  protected async _get(key: unknown): Promise<CounterState | null> {
    const name = String(key);
    return (await this.#call(name, "read", (keys) => readWindow(keys, name))) ?? null;
  }

  protected _delete(key: unknown): Promise<boolean> {
    const name = String(key);
    return this.#call(name, "write", (keys) => keys.delete(windowKeyOf(name)));
  }

  protected _getRateLimiterRes(_key: unknown, changedPoints: number, { value, ttlMs }: CounterState): RateLimiterRes {
    const msBeforeNext = ttlMs === Infinity ? -1 : ttlMs;
    return new RateLimiterRes(Math.max(0, this.points - value), msBeforeNext, value, value === changedPoints);
  }

  /**
   * Adds the points. A window without an end gets one, as in Redis, because it stems from a limiter with `duration: 0`.
   * A window that was already over the limit keeps having none, because that is how `block(key, 0)` is stored.
   */
  async #add(keys: ClientNamespace, name: string, points: number, ttlMs: number): Promise<CounterState> {
    const state = await sparingWindowOf(keys, name, ttlMs).addWithTtl(points);
    if (state.ttlMs !== Infinity || ttlMs === Infinity || state.value - points > this.points) return state;
    await keys.touch(windowKeyOf(name), { ttlMs });
    return { ...state, ttlMs };
  }

  /**
   * The client keeps the order of the calls from their start on. Only an addition may make a further request later, so a
   * write that replaces the window waits for its end.
   */
  async #call<Result>(
    name: string,
    kind: "add" | "write" | "read",
    call: (keys: ClientNamespace) => Promise<Result>,
  ): Promise<Result> {
    const place = this.#order.enter({ keys: [name] }, "write");
    const [result] = await this.#order.run(place, { mayOverlap: kind !== "write" }, async () => {
      const started = this.#keys.use(call);
      place.noteSent();
      return [kind === "add" ? await started : started] as const;
    });
    return result;
  }
}
