/**
 * Makes the test's clock wait for job handlers and steps, so that their real I/O takes no time on it (ETC3).
 *
 * A handler may also wait for the test or for the clock, and a promise does not tell what it waits for. So the wait is
 * long only while the process shows signs of I/O, and work that has outlasted it is left behind (ETC4). Time is counted
 * in ticks of a real timer, so that a breakpoint or a long computation uses up only one.
 */
import { outsideContext } from "@aspenjs/runtime/internal";
import { holdProcess } from "../system/event-loop.ts";
import { readProcessActivity, type ProcessActivity } from "../system/process-activity.ts";
import type { StartRealTimer } from "../system/real-timer.ts";
import { TICK_MS } from "./background-time.ts";

/**
 * After how many ticks in which no work begins or ends the clock moves on: `active` if the process shows signs of I/O,
 * and `quiet` if it does not. A timeout is halved whenever it is reached, so that a test with many blocked handlers
 * pays only for the first few.
 */
const TIMEOUT_TICKS = { active: 1_000 / TICK_MS, quiet: 100 / TICK_MS };
const ACTIVE_TICKS_MIN = 100 / TICK_MS;
/** The longest wait at one stop of the clock, because jobs that add further jobs may never run out. */
const TOTAL_TICKS_MAX = 3_000 / TICK_MS;
const ACTIVE_CPU_MS_PER_TICK = TICK_MS / 4;

export interface RunningWorkParts {
  readonly startRealTimer: StartRealTimer;
  /** Resolves when the calls to the store have ended, which may begin further work. */
  readonly settle: () => Promise<void>;
  readonly readActivity?: () => ProcessActivity;
}

export class RunningWork {
  readonly #parts: Required<RunningWorkParts>;
  readonly #running = new Set<object>();
  /** The running work that has not been left behind. */
  #awaited = new Set<object>();
  #timeoutTicks = { ...TIMEOUT_TICKS };
  /** The amount of I/O that was still pending after an earlier wait, such as a test runner's timer. It is ignored. */
  #lastingIoCount = 0;
  #isEndless = false;
  #tickCount = 0;
  #changedAtTick = 0;
  #isTicking = false;
  #wake: (() => void) | undefined;

  constructor(parts: RunningWorkParts) {
    this.#parts = { readActivity: readProcessActivity, ...parts };
  }

  /** @returns the function to call when the work has ended */
  begin(): () => void {
    // The amount of ignored I/O is lowered now if some has ended. Otherwise the new work's I/O would be ignored
    // instead.
    if (this.#lastingIoCount > 0) this.#hasNewIo(this.#parts.readActivity());
    const work = {};
    this.#running.add(work);
    this.#awaited.add(work);
    this.#changedAtTick = this.#tickCount;
    return () => {
      this.#running.delete(work);
      this.#awaited.delete(work);
      this.#changedAtTick = this.#tickCount;
      this.#wake?.();
    };
  }

  /** Resolves when all work has ended or has been left behind. The calls to the store must have settled before. */
  async untilDone(): Promise<void> {
    if (this.#awaited.size === 0) {
      this.#isEndless = false;
      // New I/O suggests that the test or a timer has let a blocked handler go on.
      if (this.#running.size === 0 || !this.#hasNewIo(this.#parts.readActivity())) return;
      this.#awaited = new Set(this.#running);
    }
    if (this.#isEndless) return;
    const release = holdProcess();
    const end = await this.#wait().finally(release);
    if (end === "done") this.#timeoutTicks = { ...TIMEOUT_TICKS };
    else if (end === "endless") this.#isEndless = true;
    else {
      this.#timeoutTicks[end] = Math.max(
        end === "active" ? ACTIVE_TICKS_MIN : 0,
        Math.floor(this.#timeoutTicks[end] / 2),
      );
      this.#lastingIoCount = this.#parts.readActivity().ioCount;
      this.#awaited.clear();
    }
  }

  /** @returns `done`, or the limit that has ended the wait */
  async #wait(): Promise<"done" | "endless" | "active" | "quiet"> {
    const startTick = (this.#changedAtTick = this.#tickCount);
    let quietFromTick = startTick;
    let cpuMs = Infinity;
    while (this.#awaited.size > 0) {
      const tick = this.#tickCount;
      const activity = this.#parts.readActivity();
      if (this.#hasNewIo(activity) || activity.cpuMs >= cpuMs + ACTIVE_CPU_MS_PER_TICK) quietFromTick = tick + 1;
      cpuMs = activity.cpuMs;
      if (tick >= Math.max(quietFromTick, this.#changedAtTick) + this.#timeoutTicks.quiet) return "quiet";
      if (tick >= this.#changedAtTick + this.#timeoutTicks.active) return "active";
      if (tick >= startTick + TOTAL_TICKS_MAX) return "endless";
      await this.#untilTickOrEnd();
      await this.#parts.settle();
    }
    return "done";
  }

  #hasNewIo({ ioCount }: ProcessActivity): boolean {
    this.#lastingIoCount = Math.min(this.#lastingIoCount, ioCount);
    return ioCount > this.#lastingIoCount;
  }

  #untilTickOrEnd(): Promise<void> {
    if (!this.#isTicking) outsideContext(() => this.#parts.startRealTimer(TICK_MS, () => this.#tick()));
    this.#isTicking = true;
    return new Promise((resolve) => (this.#wake = resolve));
  }

  #tick(): void {
    this.#isTicking = false;
    this.#tickCount += 1;
    this.#wake?.();
  }
}
