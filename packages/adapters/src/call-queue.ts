/**
 * A queue in which the calls of all adapters on one client wait for their turn.
 *
 * A client refuses calls beyond its limits, and counts the wait for a slot towards their deadlines. But libraries that
 * were written for Redis start any number of calls at once, and expect them to queue.
 */
import { beforeClose, environmentOf, isOutage } from "@aspenjs/api/internal";
import type { Namespace } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { bindToContext } from "@aspenjs/runtime/internal";

/** The number of calls that run at once. It equals the client's, so that the client's own queue stays free. */
const RUNNING_MAX = 1_000;
const WAITING_MAX = 1_000_000;

interface Waiter {
  readonly start: () => void;
  readonly reject: (error: AspenError) => void;
}

/** The queue of each client. The key is the client's environment, which all namespaces of that client share. */
const QUEUES = new WeakMap<object, CallQueue>();

/**
 * Runs the call at once if there is room, and otherwise after the earlier calls have started. The call must not wait
 * for another call in this queue, because that could deadlock.
 */
export function enqueueCall<Result>(keys: Namespace, call: () => Result | Promise<Result>): Promise<Result> {
  const environment = environmentOf(keys);
  let queue = QUEUES.get(environment);
  if (queue === undefined) {
    queue = new CallQueue();
    QUEUES.set(environment, queue);
  }
  return beforeClose(keys, queue.add(call));
}

class CallQueue {
  #runningCount = 0;
  /** The waiters form a queue of two stacks, because `shift` takes linear time in a long array. */
  #arrived: Waiter[] = [];
  #next: Waiter[] = [];

  add<Result>(call: () => Result | Promise<Result>): Promise<Result> {
    if (this.#runningCount < RUNNING_MAX) return this.#run(call);
    return new Promise((resolve, reject) => {
      if (this.#arrived.length + this.#next.length === WAITING_MAX) {
        throw new AspenError("resource_exhausted", "too many calls of adapters wait; wait for some to end", {
          details: { max: WAITING_MAX },
        });
      }
      this.#arrived.push({ start: bindToContext(() => resolve(this.#run(call))), reject });
    });
  }

  async #run<Result>(call: () => Result | Promise<Result>): Promise<Result> {
    this.#runningCount += 1;
    try {
      // The inner function turns a throw into a rejection, so that the next call never starts on this one's stack.
      return await (async () => call())();
    } catch (error) {
      if (error instanceof AspenError && isUnreachable(error)) this.#rejectWaiters(error);
      throw error;
    } finally {
      this.#runningCount -= 1;
      if (this.#next.length === 0 && this.#arrived.length > 0) this.#next = this.#arrived.splice(0).toReversed();
      this.#next.pop()?.start();
    }
  }

  /**
   * Fails all waiting calls when the cluster is unreachable. Otherwise each thousand calls would wait for a deadline of
   * their own, and a library's fallback would come minutes late.
   */
  #rejectWaiters(cause: AspenError): void {
    const error = new AspenError(cause.code, cause.message, { details: { outcome: "not_applied" }, cause });
    for (const { reject } of [...this.#next.splice(0), ...this.#arrived.splice(0)]) reject(error);
  }
}

/**
 * Whether the error means that the waiting calls would fail too. Contention on one key (`conflict`) or a full queue in
 * the client (`resource_exhausted`) does not mean that.
 */
function isUnreachable(error: AspenError): boolean {
  return isOutage(error) && error.code !== "conflict" && error.code !== "resource_exhausted";
}
