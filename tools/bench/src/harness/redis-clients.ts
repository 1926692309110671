/** ioredis, BullMQ and redlock, with the settings that all comparisons use. */
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import Redlock, { ExecutionError } from "redlock";
import { HOST } from "./servers.ts";

const LOCK_TTL_MS = 60_000;
/**
 * The average pause between attempts to lock. Redlock can only poll, and its default of 200 ms would leave the lock
 * free most of the time.
 */
const RETRY_DELAY_MS = 10;

export function connectRedis(port: number) {
  const connection = { host: HOST, port };
  const redis = new Redis(connection);
  const redlock = new Redlock([redis], { retryCount: 0 });
  return {
    redis,
    queue: (name: string) => new Queue(name, { connection, defaultJobOptions: { removeOnComplete: true } }),
    /** Starts a worker, and returns a function that stops it. */
    async work(name: string, concurrency: number, handler: () => void): Promise<() => Promise<void>> {
      const worker = new Worker(name, async () => handler(), { connection, concurrency });
      await worker.waitUntilReady();
      return () => worker.close();
    },
    /** Waits for the lock, and returns a function that releases it. */
    async lock(name: string): Promise<() => Promise<unknown>> {
      for (;;) {
        try {
          const lock = await redlock.acquire([name], LOCK_TTL_MS);
          return () => lock.release();
        } catch (error) {
          if (!(error instanceof ExecutionError)) throw error;
        }
        await sleep(RETRY_DELAY_MS / 2 + Math.random() * RETRY_DELAY_MS);
      }
    },
  };
}
