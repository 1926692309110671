/**
 * Lines up those transactions of one client that have conflicted on a key, a prefix or a job. If all of them tried again
 * at once, only one would succeed in each round, and the number of runs would grow with the square of theirs. The lines
 * only save work: each commit still checks what it has read.
 *
 * Invariants
 * QT8  A transaction waits in one line, and holds no other meanwhile. Once it runs, it holds up the next for at most
 *      `FRONT_TIMEOUT_MS`, so a function that is slow, or awaits another transaction, cannot stop a line.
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
  /** A line exists only while a transaction is at its front. */
  readonly #waitQueues = new Map<string, WaitQueue>();

  constructor(context: Context) {
    this.#clock = context.retryClock;
  }

  get isEmpty(): boolean {
    return this.#waitQueues.size === 0;
  }

  /** Returns a promise for each of these lines that exists, which resolves when the line next moves. */
  running(names: readonly string[]): Promise<void>[] {
    return this.#find(names).map(({ passed }) => passed);
  }

  /**
   * Calls `attempt` at the front of the longest of these lines, which is the most likely cause of the conflict.
   * @param signal ends the wait, so that `attempt` is called at once
   */
  async run<Value>(names: readonly string[], signal: AbortSignal, attempt: () => Promise<Value>): Promise<Value> {
    const [longest] = this.#find(names).sort((left, right) => right.waiting.size - left.waiting.size);
    if (longest !== undefined && !(await reachFront(longest, signal))) return attempt();
    const pass = this.#hold(names, longest);
    try {
      return await attempt();
    } catch (error) {
      // In an outage all run at once, because a long line would otherwise take minutes to fail.
      if (isOutage(error) && !signal.aborted) {
        for (const { waiting } of this.#find(names)) for (const resume of waiting) resume(false);
      }
      throw error;
    } finally {
      pass();
    }
  }

  /** Holds the line that was reached, and a new one for each name without a line. Returns a function that passes them on. */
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

/** Waits in the line. Resolves with `false` if the wait ends before the front is reached. */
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
