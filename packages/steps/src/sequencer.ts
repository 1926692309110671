/**
 * Decides in which order the promises of a handler's calls settle, so that a race has the same winner in every run
 * (QW3).
 *
 * A journal entry holds the value or the error of one call, and a sequence number. The sequencer delivers one entry to
 * the handler in each turn of the event loop, the lowest number first. By the next turn the handler has reacted in
 * full, however long its chains of promises are, and has made the calls that follow from that entry. So the pending
 * call with the lowest number is also the call that settled next in the earlier run, and the sequencer never waits for
 * a step that a deploy has removed.
 *
 * An alarm is a journal entry that lies in the future, such as the end of a sleep. Alarms get their numbers in the
 * order of their deadlines, and only after the stored entries have been delivered.
 */
import type { CancelTimer } from "@aspenjs/runtime";
import type { Context } from "@aspenjs/store-kit/internal/primitives";
import { type Deadline, endMsOf } from "./records.ts";

export const TIMER_MS_MAX = 86_400_000;

export interface SequencerHost {
  /** An estimate of the cluster's time. */
  nowMs(): number;
  nextOrder(): number;
  /** Is called when the handler has reacted to every delivered entry. It may pause the sequencer. */
  onQuiet(): void;
}

interface Delivery {
  readonly order: number;
  readonly isReplayed: boolean;
  /**
   * The work to wait for before the entry is delivered, such as storing it. The function is called when this entry is
   * the next one. Until its promise settles, the field holds `awaited`.
   */
  condition: (() => Promise<unknown>) | "awaited" | undefined;
  readonly resolve: () => void;
}

interface Alarm {
  readonly deadline: () => Deadline;
  readonly resolve: (order: number) => void;
}

export class Sequencer {
  /**
   * Whether the handler has received no entry for a whole turn of the event loop. If it makes a call now, other
   * asynchronous work must have led to that call.
   */
  isQuiet = false;
  readonly #context: Context;
  readonly #host: SequencerHost;
  readonly #deliveries: Delivery[] = [];
  #alarms: Alarm[] = [];
  /** When the alarms must be checked next. No alarm is due earlier. */
  #nextAlarmMs = Infinity;
  #pauseCount = 0;
  #isPlanned = false;
  #isClosed = false;
  #cancelTimer: CancelTimer | undefined;

  constructor(context: Context, host: SequencerHost) {
    this.#context = context;
    this.#host = host;
  }

  /** Resolves when the entry with this sequence number is the next one, and the promise of `condition` has settled. */
  inOrder(order: number, isReplayed: boolean, condition?: () => Promise<unknown>): Promise<void> {
    return new Promise((resolve) => {
      const position = this.#deliveries.findLastIndex((other) => other.order < order) + 1;
      this.#deliveries.splice(position, 0, { order, isReplayed, condition, resolve });
      this.check();
    });
  }

  /** Resolves at the deadline, with the sequence number that the caller passes to `inOrder`. */
  alarm(deadline: () => Deadline): Promise<number> {
    return new Promise((resolve) => {
      this.#alarms.push({ deadline, resolve });
      this.noteDeadlinesChanged();
    });
  }

  noteDeadlinesChanged(): void {
    this.#nextAlarmMs = -Infinity;
    this.check();
  }

  /** Delivers no entry until `resume`. A paused sequencer has no timer, so nothing keeps it in memory. */
  pause(): void {
    this.#pauseCount += 1;
    this.#cancelTimer?.();
  }

  resume(): void {
    this.#pauseCount -= 1;
    this.isQuiet = false;
    this.check();
  }

  /** Delivers no entry during a short read, so that the order does not depend on how long the read takes. */
  pausedDuring<Value>(read: Promise<Value>): Promise<Value> {
    this.pause();
    return read.finally(() => this.resume());
  }

  /** Cancels the timer for the next deadline, and starts no other. Call it when the job handler has ended. */
  close(): void {
    this.#isClosed = true;
    this.#cancelTimer?.();
  }

  /** Schedules a check for deliverable entries and due alarms in the next turn of the event loop. */
  check(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#context.retryClock.defer(() => this.#turn());
  }

  #turn(): void {
    this.#isPlanned = false;
    if (this.#pauseCount > 0) return;
    const [next] = this.#deliveries;
    this.isQuiet = next === undefined || next.condition !== undefined;
    if (next === undefined) this.#host.onQuiet();
    else this.#advance(next);
    if (this.#pauseCount === 0 && next?.isReplayed !== true) this.#ringAlarms();
  }

  #advance(next: Delivery): void {
    const { condition } = next;
    if (condition === undefined) {
      this.#deliveries.shift()?.resolve();
      this.check();
    } else if (condition !== "awaited") {
      next.condition = "awaited";
      void Promise.allSettled([condition()]).then(() => {
        next.condition = undefined;
        this.check();
      });
    }
  }

  #ringAlarms(): void {
    const nowMs = this.#host.nowMs();
    if (this.#nextAlarmMs <= nowMs) {
      const sorted = this.#alarms
        .map((alarm) => ({ alarm, dueMs: alarm.deadline().dueMs, endMs: endMsOf(alarm.deadline(), nowMs) }))
        .sort((left, right) => left.endMs - right.endMs || left.dueMs - right.dueMs);
      const due = sorted.splice(0, sorted.findLastIndex(({ endMs }) => endMs <= nowMs) + 1);
      this.#alarms = sorted.map(({ alarm }) => alarm);
      this.#nextAlarmMs = sorted[0]?.endMs ?? Infinity;
      for (const { alarm } of due) alarm.resolve(this.#host.nextOrder());
    }
    this.#cancelTimer?.();
    if (this.#isClosed || this.#nextAlarmMs === Infinity) return;
    const delayMs = Math.min(TIMER_MS_MAX, Math.ceil(this.#nextAlarmMs - nowMs));
    this.#cancelTimer = this.#context.clock.setTimer(delayMs, () => this.check());
  }
}
