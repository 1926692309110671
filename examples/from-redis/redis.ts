import { once } from "node:events";
import { Redis } from "ioredis";
import type { Report } from "./report.ts";

/** One transaction of Aspen has room for this many keys or jobs, and their receipts. */
export const PAGE_SIZE = 100;
const CONNECT_MS_MAX = 10_000;

export async function connectRedis(url = ""): Promise<Redis> {
  const { protocol, hostname, pathname } = URL.parse(url) ?? {};
  if (!/^rediss?:$/.test(protocol ?? "") || !hostname || !/^\/?\d*$/.test(pathname ?? "")) {
    throw new Error("set REDIS_URL to redis://USER:PASSWORD@HOST:PORT/DATABASE, or to rediss://… for TLS");
  }
  // The client does not reconnect, because the cursor of a scan means nothing to a server that has restarted.
  const options = {
    retryStrategy: () => null,
    commandTimeout: 60_000,
    disconnectTimeout: 0,
    enableAutoPipelining: true,
  };
  const redis = new Redis(url, options);
  const signal = AbortSignal.timeout(CONNECT_MS_MAX);
  // Each error also rejects the wait below or a command. Without a listener, ioredis would print its stack.
  redis.on("error", () => {});
  try {
    await Promise.all([once(redis, "ready", { signal }), redis.ping()]);
    // A scan would see the keys of only one shard.
    if ((await redis.info()).includes("cluster_enabled:1")) throw new Error("Redis Cluster is not supported");
    return redis;
  } catch (cause) {
    redis.disconnect();
    throw new Error(`cannot use REDIS_URL: ${signal.aborted ? "no answer" : String(cause)}`, { cause });
  }
}

export async function listOtherDatabases(redis: Redis, report: Report): Promise<void> {
  for (const [, number, count] of (await redis.info("keyspace")).matchAll(/^db(\d+):keys=(\d+)/gm)) {
    if (Number(number) === redis.options.db) continue;
    report.notCopied(`${count} keys of database ${number}`, `run again with /${number} at the end of REDIS_URL`);
  }
}

/** Reads a sorted set in pages, from the lowest score. */
export async function* pagesOfSet(redis: Redis, key: string): AsyncGenerator<{ id: string; score: number }[]> {
  for (let start = 0; ; start += PAGE_SIZE) {
    const ids = await redis.zrange(key, String(start), String(start + PAGE_SIZE - 1));
    if (ids.length === 0) return;
    yield Promise.all(ids.map(async (id) => ({ id, score: Number(await redis.zscore(key, id)) })));
  }
}

/** Reads a list in pages, from the end at which BullMQ's workers take their jobs. */
export async function* pagesOfList(redis: Redis, key: string): AsyncGenerator<string[]> {
  for (let end = -1; ; end -= PAGE_SIZE) {
    const ids = await redis.lrange(key, end - PAGE_SIZE + 1, end);
    if (ids.length === 0) return;
    yield ids.reverse();
  }
}
