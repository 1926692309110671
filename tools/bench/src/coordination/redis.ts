import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import Redlock, { ExecutionError } from "redlock";
import { repeat } from "../harness/callers.ts";
import { startRedisServer } from "../harness/redis-server.ts";
import { HOST } from "../harness/servers.ts";
import { JOB, type JobQueue, type Locker, type System } from "./system.ts";

const LOCK_TTL_MS = 60_000;
/**
 * The average pause between attempts to lock. Redlock can only poll, and its default of 200 ms would leave the lock
 * free most of the time.
 */
const RETRY_DELAY_MS = 10;

interface Connection {
  readonly host: string;
  readonly port: number;
}

/** BullMQ and redlock on one Redis that syncs every write. */
export async function startRedis(): Promise<System> {
  const { port, stop } = await startRedisServer();
  const connection = { host: HOST, port };
  const redis = new Redis(connection);
  const locker = lockerOf(new Redlock([redis], { retryCount: 0 }));
  return {
    queue: (name) => queueOf(connection, name),
    locker: async () => locker,
    close: async () => {
      redis.disconnect();
      stop();
    },
  };
}

async function queueOf(connection: Connection, name: string): Promise<JobQueue> {
  const queue = new Queue(name, { connection, defaultJobOptions: { removeOnComplete: true } });
  await queue.waitUntilReady();
  return {
    add: () => queue.add("bench", JOB),
    addMany: (count, delay = 0) => queue.addBulk(repeat(count, () => ({ name: "bench", data: JOB, opts: { delay } }))),
    work: async (concurrency, handler) => {
      const worker = new Worker(name, async () => handler(), { connection, concurrency });
      await worker.waitUntilReady();
      return () => worker.close();
    },
    close: async () => {
      await queue.obliterate({ force: true, count: 5_000 });
      await queue.close();
    },
  };
}

export function lockerOf(redlock: Redlock): Locker {
  return async (name) => {
    for (;;) {
      try {
        const lock = await redlock.acquire([name], LOCK_TTL_MS);
        return () => lock.release();
      } catch (error) {
        if (!(error instanceof ExecutionError)) throw error;
      }
      await sleep(RETRY_DELAY_MS / 2 + Math.random() * RETRY_DELAY_MS);
    }
  };
}
