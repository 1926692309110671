import type { ClientNamespace } from "@aspenjs/coordination";
import { passToCallback, type Callback } from "../callback.ts";
import { queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { sharedCountsError, withOwnCounts } from "../own-counts.ts";
import { lifetimeOf, readWindow, windowKeyOf, windowOf } from "../windows.ts";

/** A `FastifyRateLimitStore`. `ttl` is the time until the window ends, in milliseconds. */
export interface RateLimitStore {
  incr(
    key: string,
    callback: (error: Error | null, result?: { current: number; ttl: number }) => void,
    windowMs: number,
    max: number,
  ): void;
  read(key: string, callback: (error: Error | null, result?: { current: number; ttl: number }) => void): void;
  decr(key: string, callback: (error: Error | null, result?: { current: number; ttl: number }) => void): void;
  child(routeOptions: object): RateLimitStore;
}

/** The part of the plugin's options, or of a route's, that concerns the store. */
interface Settings {
  readonly global?: boolean;
  readonly groupId?: string;
  readonly keyGenerator?: unknown;
  readonly continueExceeding?: boolean;
  readonly exponentialBackoff?: boolean;
  readonly routeInfo?: { readonly method?: string | readonly string[]; readonly url?: string };
}

interface Count {
  readonly current: number;
  readonly ttl: number;
}

type CountCallback = Parameters<RateLimitStore["read"]>[1];

/**
 * Returns the class of a store that counts the requests of all processes. The default namespace is `fastify-rate-limit`.
 * A second registration needs the option `namespace`, and a second `app.rateLimit(options)` or `app.createRateLimit(options)` a
 * `groupId` or its own `keyGenerator`, because they would share the counts of the first.
 * @example
 * await app.register(rateLimit, { store: aspenStore(aspen), max: 100, timeWindow: 60_000 });
 */
export function aspenStore(
  client: ClientSource,
  options: AdapterOptions = {},
): new (options: object) => RateLimitStore {
  const keys = queuedNamespaceOf(client, options, "fastify-rate-limit");
  const counts = {
    source: client,
    namespace: options.namespace ?? "fastify-rate-limit",
    isNamed: options.namespace !== undefined,
    example: 'aspenStore(aspen, { namespace: "admin" })',
  };
  return class extends WindowStore {
    constructor(settings: Settings) {
      const owner = {};
      const claim = (scope: string) => withOwnCounts(keys, { ...counts, scope, owner });
      // Without `global`, the plugin counts only in the children of this store, which claim their own counts.
      super(settings.global === false ? keys : claim(""), { claim, keyGenerators: new Set() }, settings, "");
    }
  };
}

/** What the stores of one registration of the plugin share. */
interface Registration {
  /** Claims the counts of a route, and returns their namespace. */
  readonly claim: (route: string) => Lazy<ClientNamespace>;
  /** The `keyGenerator` of each limiter that has neither a route nor a `groupId`. */
  readonly keyGenerators: Set<unknown>;
}

class WindowStore implements RateLimitStore {
  readonly #registration: Registration;
  readonly #keys: Lazy<ClientNamespace>;
  readonly #settings: Settings;
  readonly #route: string;

  constructor(keys: Lazy<ClientNamespace>, registration: Registration, settings: Settings, route: string) {
    this.#registration = registration;
    this.#keys = keys;
    this.#settings = settings;
    this.#route = route;
  }

  child(settings: Settings): RateLimitStore {
    const { claim, keyGenerators } = this.#registration;
    // The limiters of `app.rateLimit(options)` and `app.createRateLimit(options)` have no route.
    const { method = "", url = settings.groupId } = settings.routeInfo ?? {};
    if (url === undefined) {
      if (keyGenerators.has(settings.keyGenerator)) {
        throw sharedCountsError('app.rateLimit({ max: 5, groupId: "logins" }), or a keyGenerator with a prefix');
      }
      keyGenerators.add(settings.keyGenerator);
    }
    const route = `${this.#route}${String(method)} ${url ?? ""}`;
    return new WindowStore(claim(route), this.#registration, settings, route);
  }

  incr(key: string, callback: CountCallback, windowMs: number, max: number): void {
    this.#runWithCallback(key, callback, async (keys, name) => {
      const { value: current, ttlMs } = await windowOf(keys, name, lifetimeOf(windowMs)).addWithTtl();
      const { continueExceeding, exponentialBackoff } = this.#settings;
      if (current <= max || !(continueExceeding || exponentialBackoff)) return { current, ttl: ttlMs };
      const ttl = lifetimeOf(lifetimeOf(windowMs) * (continueExceeding ? 1 : 2 ** (current - max - 1)));
      await prolong(keys, windowKeyOf(name), String(current), ttl);
      return { current, ttl };
    });
  }

  read(key: string, callback: CountCallback): void {
    this.#runWithCallback(key, callback, countOf);
  }

  decr(key: string, callback: CountCallback): void {
    this.#runWithCallback(key, callback, async (keys, name) => {
      await windowOf(keys, name).add(-1, { min: 0 });
      return countOf(keys, name);
    });
  }

  #runWithCallback(
    key: string,
    callback: CountCallback,
    call: (keys: ClientNamespace, name: string) => Promise<Count>,
  ): void {
    // The name begins with the length of the route, so that no request key can collide with a key of another route.
    const name = `${this.#route.length}:${this.#route}:${key}`;
    void passToCallback(
      this.#keys.use((keys) => call(keys, name)),
      callback as Callback<Count>,
    );
  }
}

async function countOf(keys: ClientNamespace, name: string): Promise<Count> {
  const window = await readWindow(keys, name);
  return { current: window?.value ?? 0, ttl: window?.ttlMs ?? 0 };
}

/**
 * Extends a rate-limit window to `ttlMs`. A key's lifetime can only be changed by writing its value, which must not
 * undo the counts of later requests. So only the latest request, whose `count` is still stored, sets the lifetime. The
 * other requests restart the current lifetime, because otherwise the window could end during a flood in which no
 * request stays the latest.
 */
async function prolong(keys: ClientNamespace, key: string, count: string, ttlMs: number): Promise<void> {
  if (!(await keys.compareAndSwap(key, count, count, { ttlMs }))) await keys.touch(key);
}
