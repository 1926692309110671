/**
 * Orders calls that are made of whole calls of a client, such as those on a queue. Their keys are names of their own, such
 * as the id of a job. A call that has made all its writes may note that it is sent, because the client keeps the order from
 * then on.
 */
import type { AspenError } from "@aspenjs/runtime";
import { abandonedError, onAbort } from "@aspenjs/runtime/internal";
import { isUnreachable, notApplied } from "../environment/retries.ts";
import { CallOrder } from "../order/call-order.ts";
import type { Access } from "../order/range-locks.ts";
import type { KeySet } from "../order/key-set.ts";
import type { QueuePlace } from "../order/queue-place.ts";

/** A call with more predecessors waits for their ends, which bounds the cost of each search. */
const PREDECESSORS_MAX = 64;

export interface LocalCall {
  readonly signal?: AbortSignal | undefined;
  /** Whether the call may begin once the earlier ones are sent. By default it waits for their ends. */
  readonly mayOverlap?: boolean;
}

export class LocalOrder {
  readonly #order = new CallOrder();
  /** The latest call that has found no cluster, with the position of the last call that was made before it began. */
  #outage: { readonly cause: AspenError; readonly position: number } | undefined;

  isFree(keySet: KeySet, access: Access): boolean {
    return this.#order.isFree(keySet, access);
  }

  enter(keySet: KeySet, access: Access): QueuePlace {
    return this.#order.enter(keySet, access, undefined);
  }

  /** Runs the work in its turn, which is at once if it follows no call, and then releases the turn. */
  async run<Result>(place: QueuePlace, call: LocalCall, work: () => Promise<Result>): Promise<Result> {
    try {
      for (let wait = nextWait(place, call); wait !== undefined; wait = nextWait(place, call)) {
        await wait.finally(onAbort(call.signal, () => place.release()));
        if (call.signal?.aborted === true) throw abandonedError(call.signal, { outcome: "not_applied" });
        // A call that has waited through the whole failure of another fails too. Otherwise each call of a long line
        // would wait for a deadline of its own.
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
