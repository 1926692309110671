import { setUp } from "./queue-world.ts";

export const MINUTE_MS = 60_000;
export const KEEP = { keep: { completed: { count: 100 } } };

/** A queue with the job `a`. `note` records an event with its minute, and `errors` has what the workers have reported. */
export async function withJob(queueOptions = {}) {
  const { world, client, queue } = setUp({ ...KEEP, ...queueOptions });
  await world.settle(queue.add("job", { id: "a" }));
  const [events, errors] = [[], []];
  return {
    world,
    client,
    queue,
    events,
    errors,
    note: (name) => void events.push(`${name} at ${Math.floor(world.clock.nowMs() / MINUTE_MS)}`),
    pass: (minutes) => world.advance(minutes * MINUTE_MS),
    work: (handler, options = {}) =>
      queue.work((job, context) => handler(context, job), {
        ttlMs: 10 * MINUTE_MS,
        onError: (error) => errors.push(error.message),
        ...options,
      }),
    wake: (options) => world.settle(queue.wake("a", options)),
    result: () => world.settle(queue.result("a"), 10_000 * MINUTE_MS),
  };
}
