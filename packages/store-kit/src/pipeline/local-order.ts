/**
 * Orders high-level calls that each consist of several calls of a client, such as the calls on a job queue. The keys
 * here are arbitrary names, such as the id of a job. Once a call has started all its writes, it may use `noteSent` to
 * let later calls begin, because the client keeps the order from then on.
 */
import type { AspenError } from "@aspenjs/runtime";
import { abandonedError, onAbort } from "@aspenjs/runtime/internal";
import { isUnreachable, notApplied } from "../environment/retries.ts";
import { CallOrder } from "../order/call-order.ts";
import type { Access } from "../order/range-locks.ts";
import type { KeySet } from "../order/key-set.ts";
import type { QueuePlace } from "../order/queue-place.ts";

/** A call with more predecessors than this waits for them to end, which bounds the cost of each search. */
const PREDECESSORS_MAX = 64;

export interface LocalCall {
  readonly signal?: AbortSignal | undefined;
  /** Whether the call may begin once the earlier calls are sent. By default it waits for them to end. */
  readonly mayOverlap?: boolean;
}

export class LocalOrder {
  readonly #order = new CallOrder();
  /**
   * The error of the latest call that could not reach the cluster. `position` is the newest call that was already
   * queued when the failed call began.
   */
  #outage: { readonly cause: AspenError; readonly position: number } | undefined;

  isFree(keySet: KeySet, access: Access): boolean {
    return this.#order.isFree(keySet, access);
  }

  enter(keySet: KeySet, access: Access): QueuePlace {
    return this.#order.enter(keySet, access, undefined);
  }

  /** Runs the work after the earlier conflicting calls, or at once if there are none, and then releases the place. */
  async run<Result>(place: QueuePlace, call: LocalCall, work: () => Promise<Result>): Promise<Result> {
    try {
      for (let wait = nextWait(place, call); wait !== undefined; wait = nextWait(place, call)) {
        await wait.finally(onAbort(call.signal, () => place.release()));
        if (call.signal?.aborted === true) throw abandonedError(call.signal, { outcome: "not_applied" });
        // A call also fails if it was queued for the whole time in which an earlier call failed to reach the cluster.
        // Otherwise 100 queued calls would take 100 deadlines to fail.
        if (this.#outage !== undefined && place.position <= this.#outage.position) throw notApplied(this.#outage.cause);
      }
      let position = this.#order.lastPosition;
      // The position is read again after a microtask, so that calls made together with this one also fail with it.
      queueMicrotask(() => (position = this.#order.lastPosition));
      try {
        return await work();
      } catch (cause) {
        if (isUnreachable(cause) && call.signal?.aborted !== true) this.#outage = { cause, position };
        throw cause;
      }
    } finally {
      place.release();
    }
  }
}

function nextWait(place: QueuePlace, { mayOverlap }: LocalCall): Promise<void> | undefined {
  const earlier = mayOverlap === true ? place.predecessors(PREDECESSORS_MAX) : undefined;
  if (earlier === undefined || earlier.length > PREDECESSORS_MAX) {
    const blocker = place.blocker() ?? earlier?.[0];
    return blocker && place.waitFor(blocker, "ended");
  }
  const unsent = earlier.find(({ isSent }) => !isSent);
  return unsent && place.waitFor(unsent, "sent");
}
