/**
 * Runs the tasks that only the leader has (its duties), such as ending leases and replacing the cluster secret.
 *
 * Invariant
 * KT1  A new leader begins its duties when it has applied everything that was committed before its election. Before
 *      that it may not know of leases, or of a secret that is being replaced.
 */
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import { RetryLog } from "../../tasks/retry-log.ts";
import type { ConsensusGateway } from "./consensus-gateway.ts";

/** One uninterrupted period in which this node is the leader. Its timers are cancelled when it ends. */
export class LeaderTerm {
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #pollScheduler: Pick<Clock, "setTimer">;
  readonly #timers = new Set<CancelTimer>();
  readonly #ending = new AbortController();

  constructor(clock: Pick<Clock, "setTimer">, pollScheduler = clock) {
    this.#pollScheduler = pollScheduler;
    this.#clock = clock;
  }

  get isOver(): boolean {
    return this.signal.aborted;
  }

  /** Aborts when the term is over. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** Calls back after the delay, unless the term is over by then. */
  setTimer(delayMs: number, callback: () => void): void {
    this.#set(this.#clock, delayMs, callback);
  }

  /** Like `setTimer`, but the callback may come later while the node is steady (see `PollScheduler`). */
  setPoll(delayMs: number, callback: () => void): void {
    this.#set(this.#pollScheduler, delayMs, callback);
  }

  #set(timers: Pick<Clock, "setTimer">, delayMs: number, callback: () => void): void {
    if (this.isOver) return;
    const cancel = timers.setTimer(delayMs, () => {
      this.#timers.delete(cancel);
      callback();
    });
    this.#timers.add(cancel);
  }

  end(): void {
    this.#ending.abort(new AspenError("not_leader", "this node no longer leads"));
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
  }
}

/**
 * Starts one task of the leader. If it fails with an `AspenError`, it is called again until it succeeds or the term
 * ends.
 */
export type LeaderDuty = (term: LeaderTerm) => Promise<void> | void;

export interface LeaderTermsDeps {
  readonly state: Pick<ConsensusGateway, "freshen">;
  readonly clock: Clock;
  readonly pollScheduler?: Pick<Clock, "setTimer">;
  readonly logger: Logger;
  readonly duties: readonly LeaderDuty[];
}

export class LeaderTerms {
  readonly #deps: LeaderTermsDeps;
  #term: LeaderTerm | undefined;

  constructor(deps: LeaderTermsDeps) {
    this.#deps = deps;
  }

  setLeading(isLeading: boolean): void {
    if (isLeading === (this.#term !== undefined)) return;
    this.#term?.end();
    this.#term = isLeading ? new LeaderTerm(this.#deps.clock, this.#deps.pollScheduler) : undefined;
    this.beginDuties();
  }

  /** Begins the duties if this node leads. Call it again within a term only if all of them can be repeated. */
  beginDuties(): void {
    if (this.#term === undefined) return;
    for (const duty of this.#deps.duties) {
      const retries = new RetryLog(this.#deps.logger, "a leader task cannot start yet, and will be retried");
      void this.#begin(duty, this.#term, retries);
    }
  }

  /**
   * Starts a task of the leader after a linearizable read, so that the leader has applied everything that was committed
   * before its election (KT1).
   */
  async #begin(duty: LeaderDuty, term: LeaderTerm, retries: RetryLog): Promise<void> {
    const { state } = this.#deps;
    try {
      await state.freshen("linearizable");
      if (!term.isOver) await duty(term);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (term.isOver) return;
      retries.noteFailure(error);
      term.setTimer(limits.leaderRetryMs, () => void this.#begin(duty, term, retries));
    }
  }
}
