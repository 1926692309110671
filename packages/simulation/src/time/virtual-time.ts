/**
 * The clock of the simulation. It jumps from one scheduled event to the next. Everything in a simulation happens in an
 * event. Events run one after another, and all promises settle in between.
 *
 * Invariants:
 *   ST1  Time never goes back, and no event runs before it is due.
 *   ST2  The seed decides the order of events at the same time, unless the caller gives them ranks.
 *   ST3  No event runs while the simulation waits for real work (`hold`).
 */
import type { CancelTimer } from "@aspenjs/runtime";
import { assert, PriorityQueue } from "@aspenjs/runtime/internal";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { runInTurns } from "../event-loop/turns.ts";

const RANK_BOUND = 2 ** 20;

export type RunOutcome =
  | "reached"
  /** Virtual time reached `untilUs` before the condition held. */
  | "timeUp"
  /** No events are left. */
  | "idle";

interface ScheduledEvent {
  readonly dueUs: number;
  /** Events at the same time run by rank, and with equal ranks in the order in which they were scheduled. */
  readonly rank: number;
  readonly sequence: number;
  readonly run: () => void;
}

function isBefore(left: ScheduledEvent, right: ScheduledEvent): boolean {
  if (left.dueUs !== right.dueUs) return left.dueUs < right.dueUs;
  return left.rank === right.rank ? left.sequence < right.sequence : left.rank < right.rank;
}

export class VirtualTime {
  readonly #events = new PriorityQueue(isBefore);
  readonly #random: SeededRandom;
  #nowUs = 0;
  #sequence = 0;
  #eventCount = 0;
  #holds = 0;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** Whole microseconds since the start of the run. */
  get nowUs(): number {
    return this.#nowUs;
  }

  get eventCount(): number {
    return this.#eventCount;
  }

  after(delayUs: number, run: () => void): CancelTimer {
    return this.at(this.#nowUs + Math.ceil(delayUs), run, this.#random.below(RANK_BOUND));
  }

  at(dueUs: number, run: () => void, rank: number): CancelTimer {
    assert(dueUs >= this.#nowUs, "an event is in the future (ST1)");
    this.#sequence += 1;
    const event: ScheduledEvent = { dueUs, rank, sequence: this.#sequence, run };
    this.#events.add(event);
    return () => this.#events.remove(event);
  }

  /** Stops virtual time during work that takes real time, such as writing to a real disk (ST3). */
  async hold<Value>(realWork: Promise<Value>): Promise<Value> {
    this.#holds += 1;
    try {
      return await realWork;
    } finally {
      this.#holds -= 1;
    }
  }

  /** Runs events until `isReached` returns true after one of them, or until `untilUs`. */
  async runUntil(isReached: () => boolean, untilUs: number): Promise<RunOutcome> {
    let outcome: RunOutcome | undefined;
    await runInTurns(() => {
      if (this.#holds > 0) return "more";
      outcome = isReached() ? "reached" : this.#runNext(untilUs);
      return outcome === undefined ? "more" : "last";
    });
    assert(outcome !== undefined, "a run ends with an outcome");
    return outcome;
  }

  async pass(durationUs: number): Promise<void> {
    await this.runUntil(() => false, this.#nowUs + durationUs);
  }

  #runNext(untilUs: number): RunOutcome | undefined {
    const next = this.#events.first;
    if (next === undefined || next.dueUs > untilUs) {
      this.#nowUs = Math.max(this.#nowUs, untilUs);
      return next === undefined ? "idle" : "timeUp";
    }
    this.#events.take();
    this.#nowUs = next.dueUs;
    this.#eventCount += 1;
    next.run();
    return undefined;
  }
}
