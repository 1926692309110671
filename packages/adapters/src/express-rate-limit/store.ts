import type { ClientNamespace, Counter } from "@aspenjs/coordination";
import { namespacePrefix } from "@aspenjs/store-kit";
import { isClient, queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { dateIn } from "../system/dates.ts";
import { readWindow, windowOf } from "../windows.ts";

const NAMESPACE_DEFAULT = "rate-limit";

/**
 * Counts the requests of all processes in fixed windows. Limiters with the same `windowMs` share their counts, unless each has its
 * own namespace. The default namespace is `rate-limit`.
 * @example
 * app.use(rateLimit({ store: new AspenStore(aspen), limit: 100, windowMs: 60_000 }));
 */
export class AspenStore {
  /** express-rate-limit compares the prefixes of stores to notice a request that is counted twice. */
  prefix: string;
  readonly #root: Lazy<ClientNamespace>;
  readonly #rootPrefix: string;
  #keys: Lazy<ClientNamespace>;
  #windowMs = 60_000;

  constructor(client: ClientSource, options: AdapterOptions = {}) {
    this.#root = this.#keys = queuedNamespaceOf(client, options, NAMESPACE_DEFAULT);
    const name = options.namespace ?? NAMESPACE_DEFAULT;
    this.prefix = this.#rootPrefix = isClient(client) ? client.namespace(name).prefix : namespacePrefix(name);
  }

  init({ windowMs }: { readonly windowMs: number }): void {
    this.#windowMs = windowMs;
    this.#keys = this.#root.map((root) => root.namespace(String(windowMs)));
    this.prefix = `${this.#rootPrefix}${windowMs}/`;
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
    return this.#keys.use((keys) => call(windowOf(keys, String(key), this.#windowMs)));
  }
}
