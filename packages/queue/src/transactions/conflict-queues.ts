/**
 * Makes those transactions of one client run one after another that have conflicted on a key, a prefix or a job. Each
 * contested name has a wait queue. If 100 conflicting transactions all retried at once, only one would succeed each
 * time, and their functions would run about 5,000 times in all. The wait queues only save work: each commit still
 * checks what its transaction has read.
 *
 * Invariants
 * QT8  A transaction waits in one wait queue, and blocks no other meanwhile. Once it runs, it delays the next
 *      transaction for at most `FRONT_TIMEOUT_MS`. So a function that is slow, or awaits another transaction, cannot
 *      block a wait queue for ever.
 */
import type { Clock } from "@aspenjs/runtime";
import { onAbort } from "@aspenjs/runtime/internal";
import { isOutage } from "@aspenjs/store-kit/internal";
import type { Context } from "@aspenjs/store-kit/internal/primitives";

/** This is also how long `update` waits for a callback. */
const FRONT_TIMEOUT_MS = 1_000;

interface WaitQueue {
  readonly name: string;
  /** Resolves when the transaction at the front lets the next one run. */
  passed: Promise<void>;
  /** Each function ends the wait of one transaction, and tells it whether it is now at the front. */
  readonly waiting: Set<(isAtFront: boolean) => void>;
}

export class ConflictQueues {
  readonly #clock: Clock;
  /** The wait queues by name. A wait queue exists only while a transaction is at its front. */
  readonly #waitQueues = new Map<string, WaitQueue>();

  constructor(context: Context) {
    this.#clock = context.retryClock;
  }

  get isEmpty(): boolean {
    return this.#waitQueues.size === 0;
  }

  /**
   * Returns a promise for each of these names that has a wait queue. It resolves when that wait queue next advances.
   */
  running(names: readonly string[]): Promise<void>[] {
    return this.#find(names).map(({ passed }) => passed);
  }

  /**
   * Waits in the longest wait queue of these names, whose name is the most likely cause of the conflict, and calls
   * `attempt` at its front.
   * @param signal ends the wait, so that `attempt` is called at once
   */
  async run<Value>(names: readonly string[], signal: AbortSignal, attempt: () => Promise<Value>): Promise<Value> {
    const [longest] = this.#find(names).sort((left, right) => right.waiting.size - left.waiting.size);
    if (longest !== undefined && !(await reachFront(longest, signal))) return attempt();
    const pass = this.#hold(names, longest);
    try {
      return await attempt();
    } catch (error) {
      // In an outage all waiting transactions run at once, because they would otherwise time out one by one, for
      // minutes.
      if (isOutage(error) && !signal.aborted) {
        for (const { waiting } of this.#find(names)) for (const resume of waiting) resume(false);
      }
      throw error;
    } finally {
      pass();
    }
  }

  /**
   * Takes the front of the wait queue that was reached, and creates a wait queue for each name that has none.
   * @returns a function that lets the next transaction in each of these wait queues run
   */
  #hold(names: readonly string[], reached: WaitQueue | undefined): () => void {
    const { promise: passed, resolve } = Promise.withResolvers<void>();
    const held: WaitQueue[] = reached === undefined ? [] : [Object.assign(reached, { passed })];
    for (const name of names) {
      if (this.#waitQueues.has(name)) continue;
      const waitQueue: WaitQueue = { name, passed, waiting: new Set() };
      this.#waitQueues.set(name, waitQueue);
      held.push(waitQueue);
    }
    const pass = (): void => {
      cancelTimer();
      resolve();
      for (const { name, waiting } of held.splice(0)) {
        const [next] = waiting;
        if (next === undefined) this.#waitQueues.delete(name);
        else next(true);
      }
    };
    const cancelTimer = this.#clock.setTimer(FRONT_TIMEOUT_MS, pass);
    return pass;
  }

  #find(names: readonly string[]): WaitQueue[] {
    return names.flatMap((name) => this.#waitQueues.get(name) ?? []);
  }
}

/** Joins the wait queue. Resolves with `true` at its front, or with `false` if the wait ends before that. */
function reachFront({ waiting }: WaitQueue, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    const resume = (isAtFront: boolean): void => {
      waiting.delete(resume);
      removeListener();
      resolve(isAtFront);
    };
    const removeListener = onAbort(signal, () => resume(false));
    waiting.add(resume);
  });
}
