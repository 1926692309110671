/** The calls of `step`, `sleep` and `queue.result` that a handler has made and that have not ended. */
import type { Note } from "../records.ts";

/**
 * What a call is doing. A `busy` one reads or writes the journal, or is about to end. The function of a `running` step
 * has been called. A `waiting` call is a sleep or a step in its backoff, and an `outside` call waits for another job.
 */
type CallState = "busy" | "running" | "waiting" | "outside";

/** A function that a combinator, such as `Promise.race`, has passed to `then` of these calls. */
export interface Callback {
  readonly calls: Set<Call>;
  isCalled: boolean;
}

/** One way in which the handler waits for a call. `waiters.ts` says what follows from each. */
export type Waiter = {
  /** How many calls had ended when the handler began to wait. */
  readonly endedBefore: number;
  /** Whether a function of the handler runs first, as in `await sleep(…).then(remind)`. */
  readonly isChained: boolean;
} & (
  | { readonly kind: "await" | "callback" }
  | { readonly kind: "member"; readonly onDone: Callback; readonly onFailed: Callback }
);

export interface Call {
  readonly kind: "step" | "sleep" | "result";
  readonly name: string;
  /** How many calls with this name the run has made before. */
  readonly repeat: number;
  /** The step in whose function the call was made. */
  readonly parent: Call | undefined;
  readonly children: Call[];
  /** How many calls, and how many sleeps that may have won a race, had ended when this one began. */
  readonly endedBefore: { readonly calls: number; readonly sleeps: number };
  readonly waiters: Set<Waiter>;
  state: CallState;
  /** Whether the step's latest backoff is so short that the job keeps its slot (QW13). */
  keepsSlot?: boolean;
  isParallel: true | undefined;
  /** As in `JournalEntry`. A sleep or an awaited result that has lost a race does not count as running beside the call. */
  isSequential: boolean;
  /** Marks a call that may lie inside any step that was running, because a library has lost its asynchronous context. */
  isUnplaced?: true;
  /** The position of this call among those that have ended, from 1. */
  endedAs?: number;
  /** The record of a failure or of an awaited result. */
  note?: Note;
  /** What the handler has received. `isFinal` means that the step has used up its own attempts. */
  failure?: { readonly error: unknown; readonly isFinal: boolean; readonly isReplayed: boolean };
}

export class OpenCalls {
  /** Whether two calls were ever open at the same time. */
  hasOverlapped = false;
  readonly #calls = new Set<Call>();
  /** The open calls that are still sequential. Each is nested in the one before it. */
  readonly #sequence = new Set<Call>();
  readonly #repeats = new Map<string, number>();
  #ended = { calls: 0, sleeps: 0 };

  get size(): number {
    return this.#calls.size;
  }

  get endedCount(): number {
    return this.#ended.calls;
  }

  get all(): Call[] {
    return [...this.#calls];
  }

  /** @param step the step in whose function the call is made. It becomes the parent unless it has already ended. */
  begin(kind: Call["kind"], name: string, step?: Call): Call {
    const repeat = this.#repeats.get(name) ?? 0;
    const parent = step && this.has(step) ? step : undefined;
    const call: Call = {
      kind,
      name,
      repeat,
      parent,
      children: [],
      endedBefore: this.#ended,
      waiters: new Set(),
      state: "busy",
      isParallel: undefined,
      isSequential: !this.some((open) => !isWithin(parent, open) && !(open.kind !== "step" && hasLostRace(open))),
    };
    for (const open of this.#sequence) {
      open.isSequential = isWithin(parent, open);
      if (!open.isSequential) this.#sequence.delete(open);
    }
    if (call.isSequential) this.#sequence.add(call);
    // Only the first open call can lack `isParallel`: if several calls are open, they all have it already.
    const [other] = this.#calls;
    if (other !== undefined) this.hasOverlapped = other.isParallel = call.isParallel = true;
    parent?.children.push(call);
    this.#repeats.set(name, repeat + 1);
    this.#calls.add(call);
    return call;
  }

  end(call: Call, isRacingSleep: boolean): void {
    const { calls, sleeps } = this.#ended;
    this.#calls.delete(call);
    this.#sequence.delete(call);
    this.#ended = { calls: calls + 1, sleeps: sleeps + Number(isRacingSleep) };
    call.endedAs = calls + 1;
  }

  /** Takes back a call inside a step that has failed, so that the next attempt makes it as if for the first time. */
  withdraw(call: Call): void {
    if (call.kind === "sleep" || call.state === "waiting") this.#calls.delete(call);
    this.#repeats.delete(call.name);
  }

  has(call: Call): boolean {
    return this.#calls.has(call);
  }

  hasBegun(name: string): boolean {
    return this.#repeats.has(name);
  }

  some(test: (call: Call) => boolean): boolean {
    for (const call of this.#calls) if (test(call)) return true;
    return false;
  }

  /** Whether the call may have lost a race, because another call or a sleep has ended while the handler awaited it. */
  isOvertaken({ waiters, endedBefore }: Call, by: "calls" | "sleeps"): boolean {
    return waiters.size > 0 && this.#ended[by] > endedBefore[by];
  }
}

/** Whether the call is this step, or is nested in it at any depth. */
function isWithin(call: Call | undefined, step: Call): boolean {
  return call !== undefined && (call === step || isWithin(call.parent, step));
}

/** Whether the waiter is a combinator that has settled, and so waits for no other member. */
export function isSettled(waiter: Waiter): boolean {
  return waiter.kind === "member" && (waiter.onDone.isCalled || waiter.onFailed.isCalled);
}

/** Whether some code still waits for the call. That excludes the loser of a race. */
export function isAwaited({ waiters }: Call): boolean {
  return ![...waiters].every(isSettled);
}

/** Whether the call was awaited, but only by combinators that have settled without it. */
function hasLostRace(call: Call): boolean {
  return call.waiters.size > 0 && !isAwaited(call);
}
