/**
 * Limits the calls of adapters that are in flight on one client, and queues the further calls.
 *
 * A client rejects calls beyond its limits, and counts the wait for a slot towards their deadlines. But libraries that
 * were written for Redis start any number of calls at once, and expect them to queue. Each namespace gets its own wait
 * queue and an equal share of the running calls. For example, a burst of 20,000 writes to a cache delays no session.
 */
import { AspenError } from "@aspenjs/runtime";
import { bindToContext } from "@aspenjs/runtime/internal";
import type { Namespace } from "@aspenjs/store-kit";
import { isUnreachable, keyspaceOf, notApplied, type Keyspace } from "@aspenjs/store-kit/internal";

/** The number of calls that run at once. It equals the client's, so that the client's own queue stays free. */
const RUNNING_MAX = 1_000;
/**
 * Calls that are blocked in the client, behind an earlier call on their key or for lack of a leader, raise the limit by
 * up to this number. A call may make two requests at once, and all requests must stay within the client's bound.
 */
const HELD_MAX = 4_000;
const WAITING_MAX = 1_000_000;

interface Waiter {
  readonly start: () => void;
  readonly reject: (error: AspenError) => void;
}

interface WaitQueue {
  readonly keyspace: Keyspace;
  runningCount: number;
  /** The waiters form a queue of two stacks, because `shift` takes linear time in a long array. */
  readonly arrived: Waiter[];
  next: Waiter[];
}

/**
 * Runs the call at once if there is room, and otherwise after the earlier calls on the namespace have started. The call
 * must not wait for another call in this queue, because that could deadlock.
 */
export function enqueueCall<Result>(keys: Namespace, call: () => Result | Promise<Result>): Promise<Result> {
  const keyspace = keyspaceOf(keys);
  return keyspace.delayClose(keyspace.root.state.get(CallQueue).add(keyspace, call));
}

class CallQueue {
  /** The wait queues of the namespaces that have pending calls, by the prefix of the namespace. */
  readonly #queues = new Map<string, WaitQueue>();
  #runningCount = 0;
  #waitingCount = 0;

  add<Result>(keyspace: Keyspace, call: () => Result | Promise<Result>): Promise<Result> {
    const queue = this.#queues.getOrInsertComputed(keyspace.prefix, () => ({
      keyspace,
      runningCount: 0,
      arrived: [],
      next: [],
    }));
    this.#startWaiters(queue);
    if (this.#hasRoom(queue)) return this.#run(queue, call);
    return new Promise((resolve, reject) => {
      if (this.#waitingCount === WAITING_MAX) {
        throw new AspenError("resource_exhausted", "too many calls of adapters wait; wait for some to end", {
          details: { max: WAITING_MAX },
        });
      }
      this.#waitingCount += 1;
      queue.arrived.push({ start: bindToContext(() => resolve(this.#run(queue, call))), reject });
    });
  }

  #hasRoom({ runningCount, keyspace }: WaitQueue): boolean {
    const allMax = RUNNING_MAX + Math.min(HELD_MAX, keyspace.pipeline.heldCount);
    return this.#runningCount < allMax || runningCount < RUNNING_MAX / this.#queues.size;
  }

  #startWaiters(queue: WaitQueue): void {
    while (queue.next.length + queue.arrived.length > 0 && this.#hasRoom(queue)) {
      if (queue.next.length === 0) queue.next = queue.arrived.splice(0).toReversed();
      this.#waitingCount -= 1;
      queue.next.pop()?.start();
    }
  }

  async #run<Result>(queue: WaitQueue, call: () => Result | Promise<Result>): Promise<Result> {
    this.#runningCount += 1;
    queue.runningCount += 1;
    try {
      // The inner function turns a throw into a rejection, so that the next call never starts on this one's stack.
      return await (async () => call())();
    } catch (error) {
      if (isUnreachable(error)) this.#rejectWaiters(queue, error);
      throw error;
    } finally {
      this.#runningCount -= 1;
      queue.runningCount -= 1;
      this.#startWaiters(queue);
      if (queue.runningCount === 0) this.#queues.delete(queue.keyspace.prefix);
    }
  }

  /**
   * Fails all waiting calls when the cluster is unreachable. Otherwise each thousand calls would wait for a deadline of
   * their own, and a library's fallback would come minutes late.
   */
  #rejectWaiters({ next, arrived }: WaitQueue, cause: AspenError): void {
    const error = notApplied(cause);
    this.#waitingCount -= next.length + arrived.length;
    for (const { reject } of [...next.splice(0), ...arrived.splice(0)]) reject(error);
  }
}
