/**
 * Deletes expired keys while this node leads. No call waits for that: it frees their space, and tells watches.
 *
 * Invariants
 * KSW1  The deletion runs in small log entries. Beyond its first slice, it stays within the share of background work (KSH1).
 * KSW2  Each key that gets a time to live during a deletion pays for the deletion of two. That part is outside the
 *       share, so the deletion keeps up with any writer.
 */
import type { TransactionOperation, WriteCommand } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { DeadlineTimer } from "@aspenjs/runtime/internal";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { RetryLog } from "../../tasks/retry-log.ts";
import { deleteKeys } from "./delete-keys.ts";

interface KeySweeperDeps extends Needs<"state" | "logClock" | "background" | "clock" | "logger"> {
  readonly space: Pick<SpaceGuard, "deletionsMax" | "chargeDeletions" | "refreshSoon">;
}

export const SLICE_KEYS = 256;
/** A slice is smaller while requests arrive, because every node applies it before their writes and reads. */
export const SHARED_SLICE_KEYS = 48;
/** A deletion begins this long after the first deadline, so that keys that expire close together share an entry. */
export const DELAY_MS = 15;
const DELETIONS_PER_KEY = 2;
/** The longest timer. A deadline can be years away, which is more than a timer takes. */
const WAIT_MS_MAX = 3_600_000;

export class KeySweeper {
  readonly #deps: KeySweeperDeps;
  readonly #retries: RetryLog;
  /** It is set while this node leads and no deletion is under way. */
  #timer: DeadlineTimer | undefined;
  #notBeforeMs = -Infinity;
  /** How many deletions the writes since the last round have paid for (KSW2). */
  #paidCount = 0;
  /** It shrinks to the number of keys that an entry has really deleted, which is low for large values. */
  #keysPerEntry: number = limits.expiryBatchMax;

  constructor(deps: KeySweeperDeps) {
    this.#deps = deps;
    this.#retries = new RetryLog(deps.logger, "expired keys cannot be deleted yet");
  }

  /** Starts deleting expired keys, for one term of this node as the leader. */
  beginTerm(term: LeaderTerm): void {
    const timer = new DeadlineTimer(this.#deps.clock, () => void this.#sweep(term, timer));
    term.signal.addEventListener("abort", () => {
      timer.stop();
      this.#timer = undefined;
    });
    this.#timer = timer;
    // A node that has just started has no reports yet of the other members' disks.
    this.#deps.space.refreshSoon();
    this.#notBeforeMs = this.#deps.clock.nowMs() + DELAY_MS;
    this.plan();
  }

  noteWrite(command: WriteCommand): void {
    if (this.#timer === undefined) this.#paidCount += DELETIONS_PER_KEY * ttlCountOf(command);
  }

  /** Sets the timer for the earliest deadline. Call it after entries were applied, which may have added an earlier one. */
  plan(): void {
    if (this.#timer === undefined) return;
    const { state, logClock, clock } = this.#deps;
    let delayMs: number = limits.leasePollMs;
    try {
      const [first] = state.machine.firstDeadlines(1, Infinity);
      if (first === undefined) return;
      delayMs = Math.min(WAIT_MS_MAX, first.deadlineMs + DELAY_MS - logClock.nowMs());
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#retries.noteFailure(error);
    }
    this.#timer.ensure(Math.max(this.#notBeforeMs, clock.nowMs() + delayMs));
  }

  async #sweep(term: LeaderTerm, timer: DeadlineTimer): Promise<void> {
    const { background, clock } = this.#deps;
    const round = (isShared = false) => this.#deleteSome(term, isShared ? SHARED_SLICE_KEYS : SLICE_KEYS);
    this.#timer = undefined;
    this.#paidCount = 0;
    try {
      let hasMore = await round();
      while (hasMore) hasMore = await (this.#paidCount > SLICE_KEYS ? round() : background.run(round, term.signal));
      this.#retries.noteSuccess();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (!term.isOver) this.#retries.noteFailure(error);
      this.#notBeforeMs = clock.nowMs() + limits.leasePollMs;
    }
    if (term.isOver) return;
    this.#timer = timer;
    this.plan();
  }

  /**
   * Deletes a slice of the expired keys, or as many as writes have paid for.
   * @returns whether more may have expired
   * @throws AspenError as `deleteKeys` and `SpaceGuard.deletionsMax`
   */
  async #deleteSome(term: LeaderTerm, sliceKeys: number): Promise<boolean> {
    const { state, space, logClock, logger } = this.#deps;
    if (term.isOver) return false;
    const keysPerEntry = this.#keysPerEntry;
    const wanted = Math.max(Math.min(sliceKeys, keysPerEntry), this.#paidCount);
    const count = Math.min(wanted, space.deletionsMax(keysPerEntry));
    this.#paidCount = 0;
    const due = state.machine.firstDeadlines(count, logClock.nowMs());
    if (due.length === 0) return false;
    const goneCount = await deleteKeys(state, due, keysPerEntry);
    space.chargeDeletions(due.length, Math.ceil(due.length / keysPerEntry));
    logger.log("debug", "keys expired", { count: due.length });
    const isCut = goneCount < due.length;
    const grown = Math.min(limits.expiryBatchMax, keysPerEntry + Math.ceil(keysPerEntry / 4));
    this.#keysPerEntry = isCut ? Math.max(1, goneCount % keysPerEntry) : grown;
    return isCut || due.length === count;
  }
}

/** How many keys a write can give a time to live. */
function ttlCountOf(write: WriteCommand | TransactionOperation): number {
  if (write.kind === "set" || write.kind === "compareAndSwap") return write.ttlMs === undefined ? 0 : 1;
  if (write.kind === "add") return write.isDraining === true ? 1 : 0;
  if (write.kind !== "transaction") return 0;
  return [...write.success, ...write.failure].reduce((count, step) => count + ttlCountOf(step), 0);
}
