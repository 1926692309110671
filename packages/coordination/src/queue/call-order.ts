/**
 * Makes the calls of one client to one queue take effect in their order, also if the program does not wait for each. Most calls
 * read before they write, so a later one could overtake them.
 *
 * QO2  Jobs arrive in the order of the calls that add them. A change of an id, or of the whole queue, sees all earlier ones.
 *      Calls that only read wait for nothing.
 */
import { unlessAborted } from "@aspenjs/runtime/internal";
import type { AnyQueue, NewJob } from "./queue-parts.ts";

/**
 * `add` must hand its jobs to the batcher at once, which keeps their order from then on. `change` concerns the job or schedule with one id,
 * and runs beside the changes of other jobs. `alone` runs between all earlier and all later calls.
 */
export type CallKind = "add" | "change" | "alone";

/** None of these promises rejects. */
interface Order {
  /** All earlier calls besides changes have ended, apart from those of `run`. */
  adds?: Promise<unknown> | undefined;
  /** The latest calls of `add`, which have waited for nothing. They share one promise, because most calls are such. */
  run?: (PromiseWithResolvers<void> & { count: number }) | undefined;
  /** The next job may be handed over. */
  gate?: Promise<unknown> | undefined;
  /** The last change of each id has ended. */
  readonly changes: Map<string | undefined, Promise<unknown>>;
  /** Calls that have not ended. */
  count: number;
  /**
   * The latest call, if it is an `add` with `replace` that has not begun. Further such calls append their jobs to it, and
   * so share its writes. Any other call ends this, because later jobs must not overtake that call.
   */
  joinable?: { readonly jobs: NewJob[]; readonly call: Promise<readonly unknown[]> } | undefined;
}

/** By the prefix of the queue, while it has calls under way. */
class Orders {
  readonly byQueue = new Map<string, Order>();
}

export function orderOf({ context, keys }: AnyQueue): Order | undefined {
  return context.state.get(Orders).byQueue.get(keys.prefix);
}

/** Resolves when all calls so far besides changes have ended. */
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
  // This callback follows the one that starts the work.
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
  return call;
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
