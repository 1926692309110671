/**
 * A process on a simulated machine. All of its actions go through this class, so that it can be paused or killed at any
 * point.
 *
 * Invariants:
 *   SP1  A dead process does nothing that others could notice: its events are dropped and it does no I/O.
 *   SP2  A paused process does nothing until it resumes. Then everything that became due meanwhile runs, in order.
 *   SP3  Deferred callbacks run in the order in which they were deferred.
 */
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { Overrides } from "../overrides.ts";
import type { VirtualTime } from "../time/virtual-time.ts";
import type { MachineClock } from "./machine-clock.ts";

type ProcessState =
  | { readonly kind: "running" }
  | { readonly kind: "paused"; readonly backlog: (() => void)[] }
  | { readonly kind: "dead" };

interface ScheduledCrash {
  operationsLeft: number;
  readonly onDeath: () => void;
}

export interface SimulatedProcessInit {
  readonly name: string;
  readonly time: VirtualTime;
  readonly machineClock: MachineClock;
  readonly random: SeededRandom;
  /** Receives uncaught errors, which would end a real process. */
  readonly onBug: (error: unknown) => void;
}

/** The longest delay of a deferred callback: one turn of the event loop. */
export const TURN_US_MAX = 40;
const TIMER_LATE_US_MAX = 400;
const DEFER_RANK = 0;
const RUNNING: ProcessState = { kind: "running" };

export class SimulatedProcess {
  readonly name: string;
  readonly clock: Clock;
  /** The random generator for the code that runs in this process. */
  readonly random: SeededRandom;
  readonly #init: SimulatedProcessInit;
  readonly #scheduling: SeededRandom;
  #state: ProcessState = RUNNING;
  #lastDeferUs = 0;
  readonly #pauses = new Overrides(false);
  readonly #scheduledCrashes = new Set<ScheduledCrash>();

  constructor(init: SimulatedProcessInit) {
    this.name = init.name;
    this.random = init.random.child("program");
    this.#scheduling = init.random.child("scheduling");
    this.#init = init;
    this.clock = this.#createClock();
  }

  get isAlive(): boolean {
    return this.#state.kind !== "dead";
  }

  get isPaused(): boolean {
    return this.#state.kind === "paused";
  }

  /** Runs the callback now; after `resume` if the process is paused; never if it is dead. */
  run(callback: () => void): void {
    const state = this.#state;
    if (state.kind === "dead") return;
    if (state.kind === "paused") {
      state.backlog.push(callback);
      return;
    }
    try {
      callback();
    } catch (error) {
      this.#init.onBug(error);
    }
  }

  /** Pauses the process. Returns a function that ends this pause; the process resumes when no other pause is left. */
  pause(): () => void {
    if (this.#state.kind === "running") this.#state = { kind: "paused", backlog: [] };
    const end = this.#pauses.add(true);
    return () => {
      end();
      if (this.#pauses.isEmpty) this.resume();
    };
  }

  /** Ends all pauses. */
  resume(): void {
    this.#pauses.clear();
    const state = this.#state;
    if (state.kind !== "paused") return;
    this.#state = RUNNING;
    const nowUs = this.#init.time.nowUs;
    for (const callback of state.backlog) this.#init.time.at(nowUs, () => this.run(callback), DEFER_RANK);
  }

  kill(): void {
    this.#state = { kind: "dead" };
  }

  /** Kills the process at its n-th operation from now on. @returns a function that cancels this */
  killAfter(operationCount: number, onDeath: () => void): () => void {
    assert(operationCount >= 1, "a process dies at a later operation");
    const crash: ScheduledCrash = { operationsLeft: operationCount, onDeath };
    this.#scheduledCrashes.add(crash);
    return () => this.#scheduledCrashes.delete(crash);
  }

  /**
   * Counts one operation towards a scheduled crash. The simulated network, disks and timers must call this before any
   * action that others could notice.
   * @returns `false` if the process is dead, in which case the action must be left out
   */
  operate(): boolean {
    for (const crash of this.#scheduledCrashes) {
      if (!this.isAlive) break;
      crash.operationsLeft -= 1;
      if (crash.operationsLeft > 0) continue;
      this.kill();
      this.#init.time.after(0, crash.onDeath);
    }
    return this.isAlive;
  }

  #createClock(): Clock {
    const { time, machineClock } = this.#init;
    return {
      nowMs: () => machineClock.localUs(time.nowUs) / 1_000,
      wallMs: () => machineClock.wallMs(time.nowUs),
      setTimer: (delayMs, callback) => this.#setTimer(delayMs, callback),
      defer: (callback) => this.#defer(callback),
      soon: (callback) => queueMicrotask(() => this.run(callback)),
    };
  }

  #setTimer(delayMs: number, callback: () => void): CancelTimer {
    assert(delayMs >= 0, "a timer fires later");
    if (!this.operate()) return () => {};
    const { time, machineClock } = this.#init;
    const lateUs = this.#scheduling.below(TIMER_LATE_US_MAX);
    const state = { isCancelled: false };
    const cancel = time.after(machineClock.virtualDelayUs(delayMs * 1_000) + lateUs, () => {
      // The timer may be cancelled while it waits in the backlog of a paused process.
      this.run(() => {
        if (!state.isCancelled) callback();
      });
    });
    return () => {
      state.isCancelled = true;
      cancel();
    };
  }

  #defer(callback: () => void): void {
    if (!this.isAlive) return;
    const { time } = this.#init;
    const dueUs = Math.max(this.#lastDeferUs, time.nowUs + this.#scheduling.below(TURN_US_MAX));
    this.#lastDeferUs = dueUs;
    time.at(dueUs, () => this.run(callback), DEFER_RANK);
  }
}
