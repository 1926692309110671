import { World } from "@aspenjs/test-world";

/** For workers whose failures a test expects. */
export const QUIET = { onError: () => undefined };

export function sleep(world: World, delayMs: number): Promise<void> {
  return new Promise((resolve) => world.clock.setTimer(delayMs, resolve));
}

/** One client with the queue `q`. `drain` works until the queue is empty, and returns the results of the handler. */
export function setUp(queueOptions = {}, clientOptions = {}) {
  const world = new World();
  const client = world.client(clientOptions);
  const queue = client.co.queue("q", queueOptions);
  const drain = async (handler = (job) => job, options = {}) => {
    const results = [];
    const worker = queue.work(async (job, context) => results.push(await handler(job, context)), {
      ...QUIET,
      ...options,
    });
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    return results;
  };
  return { world, client, queue, drain };
}
