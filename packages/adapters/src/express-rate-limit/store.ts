import { namespacePrefix } from "@aspenjs/api/views";
import type { ClientNamespace, Counter } from "@aspenjs/coordination";
import { isClient, lazyNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import { keyOf } from "../items.ts";
import type { Lazy } from "../lazy.ts";
import { dateIn, msUntil } from "../system/dates.ts";

const KNOWN_ENDS_MAX = 10_000;

/**
 * Counts the requests of all processes in fixed windows. Limiters with the same `windowMs` share their counts, unless each has its
 * own namespace. The default is `rate-limit`.
 * @example
 * app.use(rateLimit({ store: new AspenStore(aspen), limit: 100, windowMs: 60_000 }));
 */
export class AspenStore {
  /** By this, express-rate-limit notices a request that is counted twice. */
  prefix: string;
  readonly #root: Lazy<ClientNamespace>;
  readonly #rootPrefix: string;
  /** When windows end, so that a request needs only its write. It serves the headers, and never decides. */
  readonly #endsMs = new Map<string, number>();
  #keys: Lazy<ClientNamespace>;
  #windowMs = 60_000;

  constructor(client: ClientSource, options: AdapterOptions = {}) {
    this.#root = this.#keys = lazyNamespaceOf(client, options, "rate-limit");
    const name = options.namespace ?? "rate-limit";
    this.prefix = this.#rootPrefix = isClient(client) ? client.namespace(name).prefix : namespacePrefix(name);
  }

  init({ windowMs }: { readonly windowMs: number }): void {
    this.#windowMs = windowMs;
    this.#keys = this.#root.map((root) => root.namespace(String(windowMs)));
    this.prefix = `${this.#rootPrefix}${windowMs}/`;
  }

  async increment(key: string): Promise<{ totalHits: number; resetTime: Date }> {
    const counter = await this.#counter(key);
    const totalHits = await counter.add();
    // After a `decrement` the window is older than its first hit, so that estimate is not kept.
    if (totalHits === 1) this.#endsMs.delete(key);
    let leftMs = totalHits === 1 ? this.#windowMs : msUntil(this.#endsMs.get(key) ?? 0);
    if (leftMs <= 0) {
      leftMs = (await counter.ttl()) ?? 0;
      if (this.#endsMs.size === KNOWN_ENDS_MAX) this.#endsMs.clear();
      this.#endsMs.set(key, dateIn(leftMs).getTime());
    }
    return { totalHits, resetTime: dateIn(leftMs) };
  }

  async get(key: string): Promise<{ totalHits: number; resetTime: Date } | undefined> {
    const counter = await this.#counter(key);
    const [totalHits, leftMs] = await Promise.all([counter.get(), counter.ttl()]);
    return leftMs === undefined ? undefined : { totalHits, resetTime: dateIn(leftMs) };
  }

  async decrement(key: string): Promise<void> {
    await (await this.#counter(key)).add(-1, { min: 0 });
  }

  async resetKey(key: string): Promise<void> {
    await (await this.#counter(key)).reset();
  }

  async resetAll(): Promise<void> {
    await this.#keys.use((keys) => keys.deletePrefix("", { all: true }));
  }

  /** A `keyGenerator` often returns a numeric id, which other stores accept. */
  #counter(key: unknown): Promise<Counter> {
    return this.#keys.use((keys) => keys.counter(keyOf(String(key)), { ttlMs: this.#windowMs }));
  }
}
