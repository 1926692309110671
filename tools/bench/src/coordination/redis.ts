import { repeat } from "../harness/callers.ts";
import { connectRedis } from "../harness/redis-clients.ts";
import { startRedisServer } from "../harness/redis-server.ts";
import { JOB, type JobQueue, type System } from "./system.ts";

/** BullMQ and redlock on one Redis that syncs every write. */
export async function startRedis(): Promise<System> {
  const { port, stop } = await startRedisServer();
  const clients = connectRedis(port);
  return {
    queue: (name) => queueOf(clients, name),
    locker: async () => clients.lock,
    close: async () => {
      clients.redis.disconnect();
      stop();
    },
  };
}

async function queueOf(clients: ReturnType<typeof connectRedis>, name: string): Promise<JobQueue> {
  const queue = clients.queue(name);
  await queue.waitUntilReady();
  return {
    add: () => queue.add("bench", JOB),
    addMany: (count, delay = 0) => queue.addBulk(repeat(count, () => ({ name: "bench", data: JOB, opts: { delay } }))),
    work: (concurrency, handler) => clients.work(name, concurrency, handler),
    close: async () => {
      await queue.obliterate({ force: true, count: 5_000 });
      await queue.close();
    },
  };
}
