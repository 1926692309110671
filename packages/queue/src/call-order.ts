/**
 * Makes the calls of one client to one queue take effect in their order, even if the program does not await each. Most
 * calls read before they write, so a later one could otherwise overtake them.
 *
 * QO2  Jobs arrive in the order of the calls that add them. A change of an id, or of the whole queue, sees all earlier
 *      ones. Calls that only read wait for nothing.
 */
import { beforeClose } from "@aspenjs/api/internal";
import { unlessAborted } from "@aspenjs/runtime/internal";
import type { AnyQueue, NewJob } from "./queue-parts.ts";

/**
 * How a call on a queue is ordered among the others. An `add` must hand its jobs to the write batcher as soon as it
 * starts, and the batcher keeps their order from then on. A `change` concerns the job or schedule with one id, and runs
 * concurrently with changes of other ids. An `alone` call runs after all earlier calls and before all later ones.
 */
export type CallKind = "add" | "change" | "alone";

/** The calls on one queue that are under way, as promises that later calls wait for. These promises never reject. */
interface Order {
  /**
   * Resolves when all earlier calls of the kinds `add` and `alone` have ended, except those that `run` still counts.
   */
  adds?: Promise<unknown> | undefined;
  /**
   * The latest calls of `add` that could start at once. Most calls are of this kind, so they share one promise, which
   * resolves when `count` of them have all ended.
   */
  run?: (PromiseWithResolvers<void> & { count: number }) | undefined;
  /** Resolves when the next `add` may hand its jobs to the write batcher. */
  gate?: Promise<unknown> | undefined;
  /** For each id, a promise that resolves when the latest call that changes this id has ended. */
  readonly changes: Map<string | undefined, Promise<unknown>>;
  /** The number of calls that have not ended. */
  count: number;
  /**
   * The latest call, if it is an `add` with `replace` or `runAt` that has not begun. Further calls of `add` give their
   * jobs to it, and so share its writes. Any other call ends this, because later jobs must not overtake that call.
   */
  joinable?: SharedAdd | undefined;
}

export interface SharedAdd {
  /** The jobs in the order of their calls. The set is emptied when the work on them begins. */
  readonly unsent: Set<NewJob>;
  readonly results: Promise<ReadonlyMap<NewJob, unknown>>;
}

/**
 * The order of the calls of one context, by the key prefix of their queue. A queue is listed only while calls are under
 * way.
 */
class Orders {
  readonly byQueue = new Map<string, Order>();
}

export function orderOf({ context, keys }: AnyQueue): Order | undefined {
  return context.state.get(Orders).byQueue.get(keys.prefix);
}

/** Returns a promise that resolves when all calls so far of the kinds `add` and `alone` have ended. */
export function addsOf(order: Order | undefined): Promise<unknown> | undefined {
  if (order?.run !== undefined) {
    const { promise } = order.run;
    order.adds = order.adds?.then(() => promise) ?? promise;
    order.run = undefined;
  }
  return order?.adds;
}

export function inOrder<Value>(
  { context, keys }: AnyQueue,
  kind: CallKind,
  ids: readonly (string | undefined)[],
  signal: AbortSignal | undefined,
  work: () => Promise<Value>,
): Promise<Value> {
  const orders = context.state.get(Orders).byQueue;
  const order: Order = orders.get(keys.prefix) ?? { changes: new Map<string, Promise<unknown>>(), count: 0 };
  orders.set(keys.prefix, order);
  const { changes } = order;
  const leave = (): void => void ((order.count -= 1) === 0 && orders.delete(keys.prefix));
  order.count += 1;
  order.joinable = undefined;
  if (kind === "add" && order.gate === undefined && changes.size === 0) return inRun(order, work(), leave);
  const adds = addsOf(order);
  const earlier = [
    kind === "add" ? order.gate : adds,
    ...(kind === "alone" ? changes.values() : ids.map((id) => changes.get(id))),
  ].filter((call) => call !== undefined);
  const ready = earlier.length > 0 ? Promise.all(earlier) : undefined;
  const start = ready && unlessAborted(ready, signal);
  const call = start?.then(work) ?? work();
  const ended = Promise.allSettled([ready, call]);
  // The next `add` may start as soon as this one has handed its jobs over. That has happened when the callbacks below
  // run, because they are registered on `start` after `work`.
  const gate =
    kind === "add"
      ? start?.then(
          () => ready,
          () => ready,
        )
      : ended;
  if (kind === "change") changes.set(ids[0], ended);
  else {
    order.adds = adds?.then(() => ended) ?? ended;
    order.gate = gate;
  }
  void ended.then(() => {
    if (changes.get(ids[0]) === ended) changes.delete(ids[0]);
    if (order.gate === gate) order.gate = undefined;
    leave();
  });
  return beforeClose(context.origin, call);
}

function inRun<Value>(order: Order, call: Promise<Value>, leave: () => void): Promise<Value> {
  const run = (order.run ??= { ...Promise.withResolvers<void>(), count: 0 });
  const end = (): void => {
    leave();
    if ((run.count -= 1) > 0) return;
    run.resolve();
    if (order.run === run) order.run = undefined;
  };
  run.count += 1;
  call.then(end, end);
  return call;
}
