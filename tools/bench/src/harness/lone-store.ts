/** The same puts and gets on a lone embedded node and on Redis, for a program that `bundleInto` has built. */
import type { AspenClient } from "@aspenjs/client";

export interface LoneStore {
  readonly put: (key: string) => Promise<unknown>;
  /** Puts the key with a time to live. */
  readonly ttl: (key: string) => Promise<unknown>;
  readonly get: (key: string) => Promise<unknown>;
  readonly close: () => Promise<unknown>;
}

const TTL_MS = 600_000;

export async function openLoneNode(options: object, value: string): Promise<LoneStore & { aspen: AspenClient }> {
  const installed = "aspen";
  const { open } = (await import(installed)) as { open: (options: object) => Promise<AspenClient> };
  const aspen = await open({ callDeadlineMs: 60_000, ...options });
  return {
    aspen,
    put: (key) => aspen.put(key, value),
    ttl: (key) => aspen.put(key, value, { ttlMs: TTL_MS }),
    get: (key) => aspen.get(key),
    close: () => aspen.close(),
  };
}

export async function openLoneRedis(port: number, value: string): Promise<LoneStore> {
  const redis = new (await import("ioredis")).Redis(port, "127.0.0.1");
  return {
    put: (key) => redis.set(key, value),
    ttl: (key) => redis.set(key, value, "PX", TTL_MS),
    get: (key) => redis.get(key),
    close: () => redis.quit(),
  };
}
