/**
 * Deletes the overdue keys that no call touches, while this node leads.
 *
 * Invariants
 * KSW1  The deletion runs in small log entries, within the share of background work (KSH1).
 * KSW2  Each key that gets a time to live while others are overdue pays for the deletion of two. That part is outside the
 *       share, so the deletion keeps up with any writer.
 */
import { AspenError } from "@aspenjs/runtime";
import { DeadlineTimer } from "@aspenjs/runtime/internal";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { RetryLog } from "../../tasks/retry-log.ts";
import { deadlinesOf } from "./due-leases.ts";
import { SLICE_KEYS } from "./overdue-search.ts";

type KeySweeperDeps = Needs<"state" | "logClock" | "background" | "clock" | "logger">;

const DELETIONS_PER_KEY = 2;
/** The longest timer. A deadline can be years away, which is more than a timer takes. */
const WAIT_MS_MAX = 3_600_000;

export class KeySweeper {
  readonly #deps: KeySweeperDeps;
  readonly #floorMs: () => number;
  readonly #retries: RetryLog;
  /** It is set while this node leads and no deletion is under way. */
  #timer: DeadlineTimer | undefined;
  #notBeforeMs = -Infinity;
  /** How many deletions the writes since the last round have paid for (KSW2). */
  #paidCount = 0;

  constructor(deps: KeySweeperDeps) {
    this.#deps = deps;
    this.#floorMs = deadlinesOf(deps.state.machine).keyFloorMs;
    this.#retries = new RetryLog(deps.logger, "expired keys cannot be deleted yet");
  }

  /** Starts deleting overdue keys, for one term of this node as the leader. */
  beginTerm(term: LeaderTerm): void {
    const timer = new DeadlineTimer(this.#deps.clock, () => void this.#sweep(term, timer));
    term.signal.addEventListener("abort", () => timer.stop());
    this.#timer = timer;
    this.#paidCount = 0;
    this.plan();
  }

  noteTtlWrite(keyCount: number): void {
    this.#paidCount += DELETIONS_PER_KEY * keyCount;
  }

  /** Sets the timer for the earliest deadline. Call it after entries were applied, which may have added an earlier one. */
  plan(): void {
    if (this.#timer === undefined) return;
    const { logClock, clock } = this.#deps;
    const floorMs = this.#floorMs();
    if (floorMs === Infinity) return;
    const delayMs = Math.min(WAIT_MS_MAX, floorMs + limits.leaseGraceMs - logClock.nowMs());
    this.#timer.ensure(Math.max(this.#notBeforeMs, clock.nowMs() + delayMs));
  }

  async #sweep(term: LeaderTerm, timer: DeadlineTimer): Promise<void> {
    const { state, background, clock } = this.#deps;
    // A state machine of another backend does not tell its earliest deadline, so it is polled.
    let pauseMs: number = state.machine.deadlines === undefined ? limits.leasePollMs : limits.expirySpacingMs;
    this.#timer = undefined;
    try {
      for (let hasMore = true; hasMore && !term.isOver;) {
        const round = (): Promise<boolean> => this.#deleteSome(term);
        hasMore = await (this.#paidCount > SLICE_KEYS ? round() : background.run(round, term.signal));
      }
      this.#retries.noteSuccess();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (!term.isOver) this.#retries.noteFailure(error);
      pauseMs = limits.leasePollMs;
    }
    if (term.isOver) return;
    this.#notBeforeMs = clock.nowMs() + pauseMs;
    this.#timer = timer;
    this.plan();
  }

  /** Deletes a slice of the overdue keys, or as many as writes have paid for. @returns whether more may be overdue */
  async #deleteSome(term: LeaderTerm): Promise<boolean> {
    const { state, logClock, logger } = this.#deps;
    if (term.isOver) return false;
    const count = Math.max(SLICE_KEYS, this.#paidCount);
    this.#paidCount = 0;
    // The grace lets keys that fall due close together share an entry.
    const due = state.machine.keyLeasesDueBy?.(logClock.nowMs() - limits.leaseGraceMs, count) ?? [];
    const proposals = [];
    for (let start = 0; start < due.length; start += limits.expiryBatchMax) {
      proposals.push(
        state.propose({ kind: "expireLeases", leaseIds: due.slice(start, start + limits.expiryBatchMax) }),
      );
    }
    await Promise.all(proposals);
    if (due.length > 0) logger.log("debug", "keys expired", { count: due.length });
    return due.length === count;
  }
}
