import type { ClientNamespace } from "@aspenjs/coordination";
import { queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { lifetimeOf, windowOf } from "../windows.ts";

/**
 * Counts the requests of all processes in fixed windows. The default namespace is `throttler`.
 * @example
 * ThrottlerModule.forRoot({ throttlers: [{ limit: 10, ttl: 60_000 }], storage: new AspenThrottlerStorage(aspen) });
 */
export class AspenThrottlerStorage {
  readonly #keys: Lazy<ClientNamespace>;

  constructor(client: ClientSource, options: AdapterOptions = {}) {
    this.#keys = queuedNamespaceOf(client, options, "throttler");
  }

  /** Counts one request. The throttler passes durations in milliseconds, but expects seconds in the result. */
  increment(
    key: string,
    windowMs: number,
    limit: number,
    blockMs: number,
    throttlerName: string,
  ): Promise<{ totalHits: number; timeToExpire: number; isBlocked: boolean; timeToBlockExpire: number }> {
    const name = `${encodeURIComponent(throttlerName)}:${key}`;
    return this.#keys.use(async (keys) => {
      const block = windowOf(keys, `blocked:${name}`, lifetimeOf(blockMs));
      const [hits, runningMs] = await Promise.all([
        windowOf(keys, `hits:${name}`, lifetimeOf(windowMs)).addWithTtl(),
        block.ttl(),
      ]);
      let blockedMs = runningMs;
      if (blockedMs === undefined && hits.value > limit) {
        // A counter keeps the lifetime of its first addition, so requests that arrive together start one block.
        blockedMs = blockMs > 0 ? (await block.addWithTtl()).ttlMs : hits.ttlMs;
      }
      return {
        totalHits: hits.value,
        timeToExpire: Math.ceil(hits.ttlMs / 1_000),
        isBlocked: blockedMs !== undefined,
        timeToBlockExpire: Math.ceil((blockedMs ?? 0) / 1_000),
      };
    });
  }
}
