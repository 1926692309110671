/** The tables of a queue's public methods. `create-queue.ts` has their implementations. */
import { sync, timed, passThrough, type Method, type MethodTable } from "@aspenjs/store-kit/internal";
import type { Queue } from "./queue.ts";

/** Makes the span of a producer, whose context is stored with the jobs. */
function producerSpan(batchCountOf: (jobs: unknown) => number | undefined): NonNullable<Method["span"]> {
  return (tracer, { queue = "" }, call, [jobs]) => tracer.send(queue, batchCountOf(jobs), call);
}

export const QUEUE_METHODS: MethodTable<Queue<unknown>> = {
  add: { ...timed(2), span: producerSpan(() => undefined) },
  addMany: { ...timed(2), span: producerSpan((jobs) => (Array.isArray(jobs) ? jobs.length : undefined)) },
  work: sync(2),
  get: timed(2),
  // The deadline and the span begin with the wait, which a job handler may put off: see `waitForResult`.
  result: { ...passThrough(2), span: false },
  list: timed(2),
  count: timed(2),
  counts: timed(1),
  workers: timed(1),
  isPaused: timed(1),
  untilEmpty: timed(1),
  remove: timed(2),
  cancel: timed(2),
  wake: timed(2),
  clear: timed(1),
  pause: timed(1),
  resume: timed(1),
  schedule: timed(3, { optionsIndex: 1 }),
  unschedule: timed(2),
  schedules: timed(1),
};

export const DEAD_METHODS: MethodTable<Queue<unknown>["dead"]> = {
  list: timed(1),
  retry: timed(2),
  retryAll: timed(1),
  remove: timed(2),
};
