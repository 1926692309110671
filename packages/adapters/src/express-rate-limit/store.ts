import type { ClientNamespace, Counter } from "@aspenjs/coordination";
import { namespacePrefix } from "@aspenjs/store-kit";
import { isClient, queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import { Lazy } from "../lazy.ts";
import { sharedCountsError, withOwnCounts, type Counts } from "../own-counts.ts";
import { dateIn } from "../system/dates.ts";
import { readWindow, windowOf } from "../windows.ts";

const NAMESPACE_DEFAULT = "rate-limit";
const EXAMPLE = 'new AspenStore(aspen, { namespace: "logins" }), with one store for each limiter';

/**
 * Counts the requests of all processes in fixed windows. The default namespace is `rate-limit`. A second limiter with the same
 * `windowMs` needs the option `namespace`, because it would share the counts of the first.
 * @example
 * app.use(rateLimit({ store: new AspenStore(aspen), limit: 100, windowMs: 60_000 }));
 */
export class AspenStore {
  /** express-rate-limit compares the prefixes of stores to notice a request that is counted twice. */
  prefix: string;
  readonly #root: Lazy<ClientNamespace>;
  readonly #rootPrefix: string;
  #keys: Lazy<ClientNamespace>;
  readonly #counts: Pick<Counts, "source" | "namespace" | "isNamed">;
  #windowMs: number | undefined;

  constructor(client: ClientSource, options: AdapterOptions = {}) {
    this.#root = this.#keys = queuedNamespaceOf(client, options, NAMESPACE_DEFAULT);
    const name = options.namespace ?? NAMESPACE_DEFAULT;
    this.prefix = this.#rootPrefix = isClient(client) ? client.namespace(name).prefix : namespacePrefix(name);
    this.#counts = { source: client, namespace: name, isNamed: options.namespace !== undefined };
  }

  init({ windowMs }: { readonly windowMs: number }): void {
    const scope = String(windowMs);
    try {
      // A store has one window, so a second limiter with another window would change that of the first.
      if ((this.#windowMs ?? windowMs) !== windowMs) throw sharedCountsError(EXAMPLE);
      const own = withOwnCounts(this.#root, { ...this.#counts, scope, owner: {}, example: EXAMPLE });
      this.#keys = own.map((root) => root.namespace(scope));
    } catch (error) {
      this.#refuse(error);
      throw error;
    }
    this.#windowMs = windowMs;
    this.prefix = `${this.#rootPrefix}${scope}/`;
  }

  async increment(key: string): Promise<{ totalHits: number; resetTime: Date }> {
    const { value, ttlMs } = await this.#count(key, (counter) => counter.addWithTtl());
    return { totalHits: value, resetTime: dateIn(ttlMs) };
  }

  async get(key: unknown): Promise<{ totalHits: number; resetTime: Date } | undefined> {
    const window = await this.#keys.use((keys) => readWindow(keys, String(key)));
    return window && { totalHits: window.value, resetTime: dateIn(window.ttlMs) };
  }

  async decrement(key: string): Promise<void> {
    await this.#count(key, (counter) => counter.add(-1, { min: 0 }));
  }

  async resetKey(key: string): Promise<void> {
    await this.#count(key, (counter) => counter.reset());
  }

  async resetAll(): Promise<void> {
    await this.#keys.use((keys) => keys.deletePrefix("", { all: true }));
  }

  /** Runs `call` on the key's counter. The key may be any value, because a `keyGenerator` often returns a number. */
  #count<Result>(key: unknown, call: (counter: Counter) => Promise<Result>): Promise<Result> {
    return this.#keys.use((keys) => call(windowOf(keys, String(key), this.#windowMs ?? 60_000)));
  }

  /**
   * Makes the store unusable. express-rate-limit only logs an error of `init`, but it then reads `resetKey`. So that
   * property throws too, and the application fails at its start instead of at each request.
   */
  #refuse(error: unknown): void {
    this.#keys = Lazy.from(() => Promise.reject(error));
    const get = (): never => {
      throw error;
    };
    Object.defineProperty(this, "resetKey", { get, configurable: true });
  }
}
