/**
 * Says which calls of one client on a queue must follow which. Most calls read before they write, so the order of their
 * single requests is not enough.
 *
 * QO2  Jobs arrive in the order of the calls that add them. A change or a read sees the earlier calls that concern it, and
 *      no later ones. A read that waits, such as `untilEmpty`, holds no later call back.
 */
import { type Access, LocalOrder, type KeySet, type QueuePlace } from "@aspenjs/store-kit/internal";
import type { AnyQueue, NewJob } from "../queue-parts.ts";

/**
 * The parts of a queue that a call reads or changes, as names below the queue's prefix. Calls that share a name keep
 * their order. A name that ends with `*` is a prefix. Every call that adds jobs has the name `WAIT_QUEUE`. A call that
 * changes an existing job has `changed/ID` too, so that a listing of ended jobs need not delay calls that only add
 * jobs.
 */
export interface Concern {
  readonly access: Access;
  readonly names: readonly string[];
}

export const WAIT_QUEUE = "waitQueue";

/**
 * Returns the name of a job or schedule in the order of calls. The final slash keeps an id such as `a*` from being read
 * as a prefix. An id that is not a string is rejected later, by the call itself.
 */
const named = (kind: string, id: unknown): string => `${kind}/${typeof id === "string" ? id : ""}/`;

export const CONCERNS = {
  changeJob: (id: string) => ({ access: "write", names: [named("job", id), named("changed", id)] }),
  changeSchedule: (id: string) => ({ access: "write", names: [named("schedule", id)] }),
  changeAll: () => ({ access: "write", names: ["*"] }),
  readJob: (id: string) => ({ access: "readEntries", names: [named("job", id)] }),
  readState: (state: unknown) => ({ access: "readEntries", names: [isInWaitQueue(state) ? "*" : "changed/*"] }),
  readSchedules: () => ({ access: "readEntries", names: ["schedule/*"] }),
  readPause: () => ({ access: "readEntries", names: ["pause"] }),
  readWorkers: () => ({ access: "readEntries", names: [] }),
  count: () => ({ access: "readValues", names: ["*"] }),
  awaitJob: (id: string) => ({ access: "wait", names: [named("job", id)] }),
  awaitAll: () => ({ access: "wait", names: ["*"] }),
} as const satisfies Record<string, (id: string) => Concern>;

export function isInWaitQueue(state: unknown): state is "waiting" | "delayed" {
  return state === "waiting" || state === "delayed";
}

export function namesOfAdding(jobs: readonly NewJob[]): string[] {
  const names = [WAIT_QUEUE];
  for (const { id, replace } of jobs) {
    if (id !== undefined) names.push(named("job", id));
    if (replace !== undefined) names.push(named("changed", id));
  }
  return names;
}

/** All namespaces of a client share one order, and so do the results of `coordinate` on them. */
export function orderOf({ context }: AnyQueue): LocalOrder {
  return context.keyspace.root.state.get(LocalOrder);
}

export function keyOf({ context, keys }: AnyQueue, name: string): string {
  return context.keyspace.prefix + keys.prefix + name;
}

function keySetOf(queue: AnyQueue, names: readonly string[]): KeySet {
  const all = names.map((name) => keyOf(queue, name));
  return {
    keys: all.filter((key) => !key.endsWith("*")),
    ranges: all.filter((key) => key.endsWith("*")).map((key) => ({ kind: "prefix", prefix: key.slice(0, -1) })),
  };
}

export function isFree(queue: AnyQueue, { access, names }: Concern): boolean {
  return orderOf(queue).isFree(keySetOf(queue, names), access);
}

export function enter(queue: AnyQueue, { access, names }: Concern): QueuePlace {
  return orderOf(queue).enter(keySetOf(queue, names), access);
}

/** Runs the work after the earlier calls that concern it. `close` finishes it, unless it is a read that waits. */
export function inOrder<Value>(
  queue: AnyQueue,
  concern: Concern,
  signal: AbortSignal | undefined,
  work: () => Promise<Value>,
): Promise<Value> {
  const order = orderOf(queue);
  if (concern.access === "wait") return order.run(enter(queue, concern), { signal }, async () => {}).then(work);
  return queue.context.keyspace.delayClose(order.run(enter(queue, concern), { signal }, work));
}

/** Returns a promise if a transaction must wait for earlier calls before it adds these jobs. */
export function untilAddable(jobs: readonly NewJob[], signal: () => AbortSignal): Promise<unknown> | undefined {
  const waits = jobs.flatMap((job) => {
    const concern = { access: "wait", names: namesOfAdding([job]) } as const;
    return isFree(job.queue, concern) ? [] : inOrder(job.queue, concern, signal(), async () => {});
  });
  return waits.length === 0 ? undefined : Promise.all(waits);
}
