import type { CancelTimer, Clock, LogIndex } from "@aspenjs/api";
import type { Proposal, Token } from "../../core/event.ts";
import { limits } from "../limits.ts";

/** A command that is encoded only when it gets its place in the log, so that it can carry the time of that moment. */
export interface UnsealedCommand {
  /** The approximate size of the final bytes. */
  readonly byteLength: number;
  /** Returns the command's final bytes. It must not throw. */
  readonly seal: () => Uint8Array;
  /**
   * Whether the command is large enough for a write of its own, and its sender sends more without waiting for the
   * result. @internal
   */
  readonly isPipelined?: boolean;
}

interface WaitingCommand {
  readonly token: Token;
  readonly command: Uint8Array | UnsealedCommand;
}

/**
 * Implements group commit: it holds the commands that have no log entry yet, and decides when to propose them. Each
 * write of the log costs much more than another command in it: syncs, messages to the followers, and turns of the event
 * loop on all nodes. So commands wait while earlier ones are written and applied. Then they wait a moment for the
 * callers that have just got their answers: otherwise two groups of callers would wait for each other in turn.
 *
 * A node without other members pays only one sync for a write. There, two groups of callers are better than one if each
 * is large: the node works for one group while the disk, or the callers' thread, works for the other. So such a node
 * proposes at once while pipelined commands (see `UnsealedCommand`) arrive.
 */
export class ProposalQueue {
  readonly #clock: Clock;
  readonly #onDue: () => void;
  #waiting: WaitingCommand[] = [];
  #waitingBytes = 0;
  /** How many writes of the log have started since the last pipelined command has arrived. */
  #writesSincePipelined = Number.POSITIVE_INFINITY;
  /**
   * These four fields describe the newest write: its last entry, its number of commands, and when it started and was
   * applied.
   */
  #lastIndex: LogIndex = 0;
  #count = 0;
  #startMs = Number.NEGATIVE_INFINITY;
  #appliedMs: number | undefined;
  /** How many commands will be waiting once every caller of the newest write has sent its next one. */
  #expectedCount = 0;
  #timerMs = Number.POSITIVE_INFINITY;
  #cancelTimer: CancelTimer = () => {};

  /**
   * @param onDue called by a timer when the waiting commands are due, so that the node takes a step and calls `take`
   */
  constructor(clock: Clock, onDue: () => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /**
   * Whether a pipelined command waits, or was in one of the last two writes. Two writes count because the second one
   * often has the sender's last few commands, which are too few to be marked as pipelined.
   */
  get isPipelining(): boolean {
    return this.#writesSincePipelined <= 2;
  }

  push(token: Token, command: Uint8Array | UnsealedCommand): void {
    if ("seal" in command && command.isPipelined === true) this.#writesSincePipelined = 0;
    this.#waiting.push({ token, command });
    this.#waitingBytes += command.byteLength;
  }

  /**
   * Returns the commands to propose in the core's next step, or none if they should wait for more.
   * @param isAlone whether the cluster has no other member
   */
  take(applied: LogIndex, isAlone = false): readonly Proposal[] {
    if (this.isEmpty) return [];
    const nowMs = this.#clock.nowMs();
    const dueMs = this.#dueMs(applied);
    if (nowMs < dueMs && !(isAlone && this.isPipelining)) {
      this.#wakeAt(dueMs, nowMs);
      return [];
    }
    this.#writesSincePipelined += 1;
    this.#startMs = nowMs;
    this.#appliedMs = undefined;
    this.#count = this.#waiting.length;
    this.#expectedCount = 0;
    const taken = this.#waiting;
    this.clear();
    return taken.map(({ token, command }) => ({
      token,
      payload: { kind: "command", command: "seal" in command ? command.seal() : command },
    }));
  }

  notePlaced(index: LogIndex): void {
    this.#lastIndex = index;
  }

  noteApplied(index: LogIndex): void {
    if (index < this.#lastIndex || this.#appliedMs !== undefined) return;
    this.#appliedMs = this.#clock.nowMs();
    this.#expectedCount = this.#count + this.#waiting.length;
  }

  /** Stops waiting for the commands that this node proposed as the leader. */
  noteLeadershipLost(): void {
    this.#lastIndex = 0;
    this.#expectedCount = 0;
  }

  clear(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#cancelTimer();
    this.#timerMs = Number.POSITIVE_INFINITY;
  }

  #dueMs(applied: LogIndex): number {
    if (this.#waitingBytes >= limits.heldBytesMax) return Number.NEGATIVE_INFINITY;
    if (applied < this.#lastIndex) return this.#startMs + limits.holdMsMax;
    if (this.#appliedMs === undefined || this.#waiting.length >= this.#expectedCount) return Number.NEGATIVE_INFINITY;
    return this.#appliedMs + limits.gatherMsMax;
  }

  #wakeAt(dueMs: number, nowMs: number): void {
    if (this.#timerMs <= dueMs) return;
    this.#cancelTimer();
    this.#timerMs = dueMs;
    this.#cancelTimer = this.#clock.setTimer(dueMs - nowMs, () => {
      this.#timerMs = Number.POSITIVE_INFINITY;
      this.#onDue();
    });
  }
}
