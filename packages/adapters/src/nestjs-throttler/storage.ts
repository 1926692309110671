import type { ClientNamespace } from "@aspenjs/coordination";
import { queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { withOwnCounts } from "../own-counts.ts";
import { lifetimeOf, windowOf } from "../windows.ts";

/**
 * Counts the requests of all processes in fixed windows. The default namespace is `throttler`. A second storage needs the
 * option `namespace` while the first is in use, because it would share its counts.
 * @example
 * ThrottlerModule.forRoot({ throttlers: [{ limit: 10, ttl: 60_000 }], storage: new AspenThrottlerStorage(aspen) });
 */
export class AspenThrottlerStorage {
  readonly #keys: Lazy<ClientNamespace>;
  readonly #owner = { isClosed: false };

  constructor(client: ClientSource, options: AdapterOptions = {}) {
    this.#keys = withOwnCounts(queuedNamespaceOf(client, options, "throttler"), {
      source: client,
      namespace: options.namespace ?? "throttler",
      scope: "",
      isNamed: options.namespace !== undefined,
      owner: this.#owner,
      example: 'new AspenThrottlerStorage(aspen, { namespace: "admin" })',
    });
  }

  /** NestJS calls this when the application closes. The next application, as in a test, may then use the same counts. */
  onApplicationShutdown(): void {
    this.#owner.isClosed = true;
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
