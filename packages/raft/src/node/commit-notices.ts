/**
 * Saves commit notices (see `NOTICE_SEQUENCE`) while writes follow each other closely. The next append then carries the
 * commit index a moment later, and a notice would only wake each follower once more. So after several such writes in a
 * row, a notice waits briefly, and an append replaces it. A notice that has waited in vain ends the waiting (RS8).
 */
import type { CancelTimer, Clock, NodeId } from "@aspenjs/api";
import type { Effect } from "../core/effect.ts";
import { isCommitNotice } from "../core/message.ts";

type Send = Extract<Effect, { readonly kind: "send" }>;

/** An append counts as close if it leaves this soon after a notice was due. A notice waits no longer than that. */
export const CLOSE_MS = 2;
/** Notices wait after this many close appends in a row. */
export const CLOSE_APPENDS_MIN = 4;
/**
 * After a wait in vain, this many more close appends are needed. The next write may depend on the notice, as when a lock
 * passes between instances, and then only few notices must be late.
 */
export const PENALTY_APPENDS = 32;

export class CommitNotices {
  readonly #clock: Clock;
  readonly #transmit: (send: Send) => void;
  readonly #waiting = new Map<NodeId, Send>();
  #cancelTimer: CancelTimer | undefined;
  /** When the latest notice was due, if no append has followed it yet. */
  #noticeMs: number | undefined;
  /** How many more close appends it takes until notices wait. */
  #appendsNeeded = CLOSE_APPENDS_MIN;

  constructor(clock: Clock, transmit: (send: Send) => void) {
    this.#clock = clock;
    this.#transmit = transmit;
  }

  /** Transmits any message of the core, unless it is a notice that should wait. */
  send(send: Send): void {
    if (isCommitNotice(send.message)) {
      this.#noticeMs = this.#clock.nowMs();
      if (this.#appendsNeeded === 0) return this.#hold(send);
    } else if (send.message.kind === "appendRequest") {
      this.#noteAppend(send.to);
    }
    this.#transmit(send);
  }

  /** Drops the waiting notices. */
  clear(): void {
    this.#waiting.clear();
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #hold(notice: Send): void {
    this.#waiting.set(notice.to, notice);
    this.#cancelTimer ??= this.#clock.setTimer(CLOSE_MS, () => {
      this.#appendsNeeded = PENALTY_APPENDS;
      for (const waiting of this.#waiting.values()) this.#transmit(waiting);
      this.clear();
    });
  }

  #noteAppend(to: NodeId): void {
    if (this.#waiting.delete(to) && this.#waiting.size === 0) this.clear();
    if (this.#noticeMs === undefined) return;
    const isClose = this.#clock.nowMs() - this.#noticeMs <= CLOSE_MS;
    this.#noticeMs = undefined;
    this.#appendsNeeded = Math.max(this.#appendsNeeded - 1, isClose ? 0 : CLOSE_APPENDS_MIN);
  }
}
