/**
 * Finds the job that crashes its process, among the jobs of all workers of one client.
 *
 * A crash does not show which job caused it, and most crashes are no job's fault. If every job became dead whose last
 * attempt was in a crash, innocent jobs would be lost. So a job that comes back from one crash simply runs again. A job
 * that was in two crashes is a possible poison job. Possible poison jobs start one after the other. While no other job
 * from a crash runs beside such a job, its header marks the run as isolated. Only a crash during an isolated run can
 * make a job dead.
 *
 * A possible poison job may run for ever, or wait for another such job. So the next job waits only until a timeout. It
 * then removes the mark of the running job, and starts beside that job. The timeout grows with each crash: with a
 * `ttlMs` of 10 s, it is 1 s after two crashes and 8 s after three. After a crash, the job that had started last goes
 * first. So the real poison job eventually gets an isolated run that is long enough. Other jobs never wait.
 */
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { TIMER_MS_MAX } from "@aspenjs/runtime/internal";

/**
 * How long the first job from repeated crashes waits for others, as a share of the lease's time to live. The jobs of
 * one crash reach their workers at slightly different times, and all are needed to choose which runs first.
 */
const GATHER_TTLS = 1 / 100;
const ISOLATION_TTLS_MIN = 1 / 10;
const ISOLATION_TTLS_MAX = 60;
const ISOLATION_GROWTH = 8;

/** A job that has come back from a crash. */
export interface CrashedJob {
  readonly crashCount: number;
  /** When the job's handler last started, by the wall clock. */
  readonly lastStartedAt: number;
  readonly ttlMs: number;
  /** Is called when the job, which has waited because it was in repeated crashes, may start. */
  onReady(): void;
  /**
   * Removes the stored mark that this job runs with no other job from a crash beside it. Resolves when the mark is
   * gone, or no longer matters.
   */
  endIsolation(): Promise<void>;
}

export class IsolatedRuns {
  readonly #clock: Clock;
  /** The possible poison jobs that wait for their isolated runs. The last element starts next. */
  readonly #waiting: CrashedJob[] = [];
  /** The jobs from a crash whose handlers run or are about to start, with their start times. */
  readonly #running = new Map<CrashedJob, number>();
  #isolated: CrashedJob | undefined;
  #gatheredAtMs = 0;
  #cancelTimer: CancelTimer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  enqueue(crashedJob: CrashedJob): void {
    if (this.#waiting.length === 0) this.#gatheredAtMs = this.#clock.nowMs() + GATHER_TTLS * crashedJob.ttlMs;
    const before = this.#waiting.findLastIndex((other) => other.lastStartedAt < crashedJob.lastStartedAt);
    this.#waiting.splice(before + 1, 0, crashedJob);
    this.#plan();
  }

  /**
   * Registers a job from a crash before its handler starts.
   * @returns `isIsolated` if the job is a possible poison job and no other job from a crash runs; and `ready`, which
   * the job must await, because the run of an earlier job must first lose its mark as isolated
   */
  begin(
    crashedJob: CrashedJob,
    isPossiblePoison: boolean,
  ): { readonly isIsolated: boolean; readonly ready: Promise<void> | undefined } {
    this.#running.delete(crashedJob);
    this.#running.set(crashedJob, this.#clock.nowMs());
    const ready = this.#isolated?.endIsolation();
    const isIsolated = isPossiblePoison && this.#running.size === 1;
    this.#isolated = isIsolated ? crashedJob : undefined;
    this.#plan();
    return { isIsolated, ready };
  }

  /** Forgets a job whose attempt is over or will never start, so that the next waiting job can run. */
  leave(crashedJob: CrashedJob): void {
    const place = this.#waiting.lastIndexOf(crashedJob);
    if (place >= 0) this.#waiting.splice(place, 1);
    if (this.#isolated === crashedJob) this.#isolated = undefined;
    this.#running.delete(crashedJob);
    this.#plan();
  }

  #plan(): void {
    this.#cancelTimer?.();
    const next = this.#waiting.at(-1);
    if (next === undefined) return;
    const ttls = Math.min(ISOLATION_TTLS_MAX, ISOLATION_TTLS_MIN * ISOLATION_GROWTH ** (next.crashCount - 2));
    const newestMs = [...this.#running.values()].at(-1) ?? -Infinity;
    const delayMs = Math.max(this.#gatheredAtMs, newestMs + ttls * next.ttlMs) - this.#clock.nowMs();
    this.#cancelTimer = this.#clock.setTimer(Math.min(TIMER_MS_MAX, Math.max(0, Math.ceil(delayMs))), () => {
      this.#waiting.pop();
      this.#running.set(next, this.#clock.nowMs());
      this.#plan();
      next.onReady();
    });
  }
}
