/**
 * Finds the job that kills its process, among the jobs of all workers of one client.
 *
 * A crash does not say which job has caused it, and most crashes have no such job. So a job that has come back from one crash simply
 * runs again. A job that was there in two is a suspect. Suspects start one after the other, and each such run is a trial. A trial
 * is stored as isolated while no other job from a crash runs beside it. Only a crash in an isolated trial can make a job dead.
 *
 * A suspect may run for ever, or wait for another one. So the next suspect waits only for a while, and then takes the isolation of
 * the first away before it starts. That patience grows with each crash. After a crash, the suspect that had started last goes
 * first. So the guilty job ends up with a trial that is first and long enough. Jobs that are no suspects never wait.
 */
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { TIMER_MS_MAX } from "@aspenjs/runtime/internal";

/** In leases. The jobs of one crash reach their workers at slightly different times, and the line needs all to choose the first. */
const GATHER_TTLS = 1 / 100;
const PATIENCE_TTLS_MIN = 1 / 10;
const PATIENCE_TTLS_MAX = 60;
const PATIENCE_GROWTH = 8;

/** A job that has come back from a crash. */
export interface CrashedJob {
  readonly crashCount: number;
  /** When its handler last started, by the wall clock. */
  readonly lastStartedAt: number;
  readonly ttlMs: number;
  /** It is this suspect's turn. */
  onTurn(): void;
  /** Resolves when the store no longer shows its trial as isolated, or when that cannot matter any more. */
  endIsolation(): Promise<void>;
}

export class Trials {
  readonly #clock: Clock;
  /** The suspects that wait for their trial. The last element starts next. */
  readonly #line: CrashedJob[] = [];
  /** The jobs from a crash whose handlers run or are about to start, with their start times. */
  readonly #running = new Map<CrashedJob, number>();
  #isolated: CrashedJob | undefined;
  #gatheredAtMs = 0;
  #cancelTimer: CancelTimer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  lineUp(suspect: CrashedJob): void {
    if (this.#line.length === 0) this.#gatheredAtMs = this.#clock.nowMs() + GATHER_TTLS * suspect.ttlMs;
    const before = this.#line.findLastIndex((other) => other.lastStartedAt < suspect.lastStartedAt);
    this.#line.splice(before + 1, 0, suspect);
    this.#plan();
  }

  /**
   * Call it before the handler of any job from a crash.
   * @returns whether its trial is isolated, and a promise that the job must wait for
   */
  begin(
    crashedJob: CrashedJob,
    isSuspect: boolean,
  ): { readonly isIsolated: boolean; readonly ready: Promise<void> | undefined } {
    this.#running.delete(crashedJob);
    this.#running.set(crashedJob, this.#clock.nowMs());
    const ready = this.#isolated?.endIsolation();
    const isIsolated = isSuspect && this.#running.size === 1;
    this.#isolated = isIsolated ? crashedJob : undefined;
    this.#plan();
    return { isIsolated, ready };
  }

  /** Its attempt is over, or has never started. */
  leave(crashedJob: CrashedJob): void {
    const place = this.#line.lastIndexOf(crashedJob);
    if (place >= 0) this.#line.splice(place, 1);
    if (this.#isolated === crashedJob) this.#isolated = undefined;
    this.#running.delete(crashedJob);
    this.#plan();
  }

  #plan(): void {
    this.#cancelTimer?.();
    const next = this.#line.at(-1);
    if (next === undefined) return;
    const ttls = Math.min(PATIENCE_TTLS_MAX, PATIENCE_TTLS_MIN * PATIENCE_GROWTH ** (next.crashCount - 2));
    const newestMs = [...this.#running.values()].at(-1) ?? -Infinity;
    const delayMs = Math.max(this.#gatheredAtMs, newestMs + ttls * next.ttlMs) - this.#clock.nowMs();
    this.#cancelTimer = this.#clock.setTimer(Math.min(TIMER_MS_MAX, Math.max(0, Math.ceil(delayMs))), () => {
      this.#line.pop();
      this.#running.set(next, this.#clock.nowMs());
      this.#plan();
      next.onTurn();
    });
  }
}
