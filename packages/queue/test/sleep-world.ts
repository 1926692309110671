import { setUp } from "./queue-world.ts";

export const MINUTE_MS = 60_000;
/** A wait of this length sends its job into the wait queue, so the handler is called again. */
export const LONG_MS = 3 * MINUTE_MS;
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
    /** Starts a worker in a process of its own. `kill` stops that process, and its lease ends after 10 s. */
    workApart: (handler, options = {}) => {
      const other = world.client();
      const onError = (error) => errors.push(error.message);
      other.co
        .queue("q", { ...KEEP, ...queueOptions })
        .work((job, context) => handler(context, job), { ttlMs: 10_000, onError, ...options });
      return { client: other, kill: () => (other.pause(), other.cutOff()) };
    },
    wake: (options) => world.settle(queue.wake("a", options)),
    result: () => world.settle(queue.result("a"), 10_000 * MINUTE_MS),
  };
}
