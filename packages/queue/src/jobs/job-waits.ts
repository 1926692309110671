/**
 * Lets an application that shuts down end a client's waits for jobs, while all other calls of that client go on. The
 * client itself cannot close yet, because the requests that wait for jobs must end first, and may still write.
 */
import type { AspenError } from "@aspenjs/runtime";
import { plainEnvironment } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  type Context,
  HANDLER_SCOPE,
  type HandlerGrace,
  handlerGraceOf,
} from "@aspenjs/store-kit/internal/primitives";
import { follow, type Follower } from "../follow.ts";
import { QueueHandle } from "../queue-parts.ts";
import type { Queue } from "../queue.ts";

interface JobWaits {
  readonly pending: Set<(reason: AspenError) => void>;
  /** There can be several, because applications may share a client. */
  readonly refusals: Set<AspenError>;
}

/** The key is the environment, which a client shares with its namespaces and keeps if its cluster is replaced. */
const WAITS = new WeakMap<object, JobWaits>();

function waitsOf({ keyspace: { environment } }: Context): JobWaits {
  const waits = WAITS.get(environment) ?? { pending: new Set(), refusals: new Set() };
  WAITS.set(environment, waits);
  return waits;
}

/** Like `follow`, for a call that waits until jobs have ended. `rejectJobWaits` makes it reject. */
export async function followJobs(context: Context, signal: AbortSignal | undefined, follower: Follower): Promise<void> {
  const { pending, refusals } = waitsOf(context);
  const any = new AnySignal(signal);
  const link = HANDLER_SCOPE.getStore()?.link;
  const refuse = (reason: AspenError): void => {
    // Spare a handler that is still running, because it would mistake the rejection for a failure of the awaited job.
    if (link?.handler?.deref()?.signal.aborted !== false) any.abort(reason);
  };
  pending.add(refuse);
  for (const reason of refusals) refuse(reason);
  try {
    await follow(context, any.signal, follower);
  } finally {
    pending.delete(refuse);
    any.detach();
  }
}

/**
 * Rejects the pending and later calls of `result` and `untilEmpty`, on all queues of this queue's client. It spares those of
 * job handlers that have not been aborted.
 * @returns a function that allows new waits again
 */
export function rejectJobWaits(queue: Queue, reason: AspenError): () => void {
  const context = QueueHandle.partsOf(queue)?.context;
  // A test may have replaced the client with a mock, which has no waits.
  if (context === undefined) return () => undefined;
  const { pending, refusals } = waitsOf(context);
  refusals.add(reason);
  for (const refuse of pending) refuse(reason);
  return () => void refusals.delete(reason);
}

/** Returns the time that `close` of this queue's client gives to running handlers. */
export function handlerGraceOfQueue(queue: Queue): HandlerGrace {
  // A mock of the client has no environment.
  return handlerGraceOf(QueueHandle.partsOf(queue)?.context.keyspace.environment ?? plainEnvironment());
}

/** Stops all workers of this queue's client, as the first step of its `close` does. Their jobs lose no attempt. */
export async function stopWorkers(queue: Queue, graceMs: number): Promise<void> {
  await Promise.all(Array.from(QueueHandle.partsOf(queue)?.context.workers ?? [], (stop) => stop(graceMs)));
}
