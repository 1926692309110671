/**
 * Saves commit notices (see `NOTICE_SEQUENCE`) while writes follow each other closely. The next append then carries the
 * commit index a moment later, and a notice would only wake each follower once more. So the notice waits briefly, and
 * the append replaces it (RS8).
 *
 * Waiting must be earned, because the next write may depend on the notice, as when a lock passes between instances. Each
 * close append adds one to a credit. A longer pause takes one for each millisecond, and a wait in vain takes several.
 */
import type { NodeId } from "@aspenjs/ports";
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import type { Effect } from "../core/effect.ts";
import { isCommitNotice } from "../core/message.ts";

type Send = Extract<Effect, { readonly kind: "send" }>;

/** An append counts as close if it leaves this soon after a notice was due. A notice waits no longer than that. */
export const CLOSE_MS = 2;
/** Notices wait while there is this much credit, and a wait in vain costs as much. */
export const WAIT_CREDIT = 8;
const CREDIT_MAX = 4 * WAIT_CREDIT;

export class CommitNotices {
  readonly #clock: Clock;
  readonly #transmit: (send: Send) => void;
  readonly #waiting = new Map<NodeId, Send>();
  #cancelTimer: CancelTimer | undefined;
  /** When the latest notice was due, if no append has followed it yet. */
  #noticeMs: number | undefined;
  #credit = 0;

  constructor(clock: Clock, transmit: (send: Send) => void) {
    this.#clock = clock;
    this.#transmit = transmit;
  }

  /** Transmits any message of the core, unless it is a notice that should wait. */
  send(send: Send): void {
    if (isCommitNotice(send.message)) {
      this.#noticeMs = this.#clock.nowMs();
      if (this.#credit >= WAIT_CREDIT) return this.#hold(send);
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
      this.#credit -= WAIT_CREDIT;
      for (const waiting of this.#waiting.values()) this.#transmit(waiting);
      this.clear();
    });
  }

  #noteAppend(to: NodeId): void {
    if (this.#waiting.delete(to) && this.#waiting.size === 0) this.clear();
    if (this.#noticeMs === undefined) return;
    const pauseMs = this.#clock.nowMs() - this.#noticeMs;
    this.#noticeMs = undefined;
    this.#credit = pauseMs <= CLOSE_MS ? Math.min(CREDIT_MAX, this.#credit + 1) : Math.max(0, this.#credit - pauseMs);
  }
}
