/**
 * The sequence numbers of the writes in one session.
 *
 * CN1  Each number is used for one write only.
 * CN2  `acknowledgedThrough` is the largest n such that all writes up to n are settled: answered, or given up by their
 *      callers. The state machine forgets the results up to there and rejects duplicates that arrive later. Thus a
 *      write that was given up neither blocks the window nor takes effect afterwards.
 * CN3  Numbers are at most `windowMax` higher than `acknowledgedThrough`.
 */
import type { CommandResult } from "@aspenjs/kv";
import { assert, NumberMap } from "@aspenjs/runtime/internal";

export class SessionWindow {
  readonly #windowMax: number;
  #next: number;
  #acknowledgedThrough: number;
  /** The numbers of writes that have ended while a write with a lower number has not. */
  readonly #settledAhead = new NumberMap<true>();

  /** @param skippedCount how many numbers are left out before the first. They count as acknowledged. */
  constructor(windowMax: number, skippedCount = 0) {
    this.#next = skippedCount + 1;
    this.#acknowledgedThrough = skippedCount;
    this.#windowMax = windowMax;
  }

  get acknowledgedThrough(): number {
    return this.#acknowledgedThrough;
  }

  /** Whether all writes that have taken a number have ended. */
  get isEmpty(): boolean {
    return this.#next === this.#acknowledgedThrough + 1;
  }

  /** Returns the next sequence number, or `undefined` while too many earlier writes are unfinished. */
  take(): number | undefined {
    if (this.#next - this.#acknowledgedThrough > this.#windowMax) return undefined;
    const number = this.#next;
    this.#next += 1;
    return number;
  }

  /**
   * Marks the write with this number as ended, and advances `acknowledgedThrough` if possible. Repeating it has no
   * effect.
   */
  settle(number: number): void {
    assert(number >= 1, "numbers start at 1");
    assert(number < this.#next, "a number is taken before it is settled");
    if (number <= this.#acknowledgedThrough) return;
    this.#settledAhead.set(number, true);
    while (this.#settledAhead.delete(this.#acknowledgedThrough + 1)) this.#acknowledgedThrough += 1;
  }
}

export interface OpenSession {
  readonly sessionId: number;
  readonly window: SessionWindow;
  /** Callbacks that run once when the session's `acknowledgedThrough` next advances. */
  waiting: (() => void)[];
  /** Whether the cluster has answered a write since the keeper last read the clock. */
  isUsed: boolean;
}

export interface WriteNumber {
  readonly session: OpenSession;
  readonly sequence: number;
}

/**
 * Whether the response shows that another client uses the same session id (CS6). That is so if the cluster reports a
 * sequence number as acknowledged although this client has not acknowledged it. As after an expiry, this client's
 * results are gone and its writes are rejected.
 */
export function isTakenOver({ session, sequence }: WriteNumber, response: CommandResult): boolean {
  return (
    response.kind === "sequenceRefused" &&
    response.reason === "acknowledged" &&
    sequence > session.window.acknowledgedThrough
  );
}

export function settle(session: OpenSession, sequence: number): void {
  const before = session.window.acknowledgedThrough;
  session.window.settle(sequence);
  if (session.window.acknowledgedThrough === before || session.waiting.length === 0) return;
  const { waiting } = session;
  session.waiting = [];
  for (const resume of waiting) resume();
}
