import type { ScheduleHeader } from "./stored-schedule.ts";

type Times = Pick<ScheduleHeader, "next" | "last">;

/**
 * The times of a queue's schedules, by key. A scheduler consults it after every change of a schedule, so it keeps
 * bounds on the times, and walks the schedules only when a bound says that there may be something to find.
 */
export class Timetable {
  readonly #times = new Map<string, Times>();
  #earliestNextMs = Infinity;
  #latestLastMs = 0;

  get size(): number {
    return this.#times.size;
  }

  /** No schedule is due before this time. */
  get nextMs(): number {
    return this.size === 0 ? Infinity : this.#earliestNextMs;
  }

  set(key: string, times: Times): void {
    this.#times.set(key, times);
    this.#earliestNextMs = Math.min(this.#earliestNextMs, times.next ?? Infinity);
    this.#latestLastMs = Math.max(this.#latestLastMs, times.last);
  }

  delete(key: string): void {
    this.#times.delete(key);
  }

  clear(): void {
    this.#times.clear();
  }

  /** Removes and yields each schedule that is due. The table may change meanwhile. The caller must take them all. */
  *takeDue(nowMs: number): Generator<string> {
    if (this.#earliestNextMs > nowMs) return;
    this.#earliestNextMs = Infinity;
    for (const [key, { next }] of this.#times) {
      if (next !== null && next <= nowMs) {
        this.#times.delete(key);
        yield key;
      } else this.#earliestNextMs = Math.min(this.#earliestNextMs, next ?? Infinity);
    }
  }

  /** Returns the schedules whose last occurrence is after `limitMs`, or none if an earlier call has returned them all. */
  newlyAhead(limitMs: number): string[] {
    if (this.#latestLastMs <= limitMs) return [];
    this.#latestLastMs = limitMs;
    return [...this.#times].flatMap(([key, { last }]) => (last > limitMs ? key : []));
  }
}
