import type { LogIndex } from "@aspenjs/ports";
import type { AspenError, CancelTimer, Clock } from "@aspenjs/runtime";
import type { Proposal, Token } from "../../core/event.ts";
import { limits } from "../limits.ts";

/** A command that is encoded only when it gets its place in the log, so that it can carry the time of that moment. */
export interface UnsealedCommand {
  /** The approximate size of the final bytes. */
  readonly byteLength: number;
  /** Returns the command's final bytes. If it throws, `propose` rejects. */
  readonly seal: () => Uint8Array;
  /**
   * Whether the command is large enough for a write of its own, and its sender sends more without waiting for the
   * result. @internal
   */
  readonly isPipelined?: boolean;
}

/**
 * An unsealed command as the queue takes it. `seal` returns an error to refuse the command. It must not throw, and
 * nothing may change the bytes that it returns.
 */
export interface RefusableCommand extends Omit<UnsealedCommand, "seal"> {
  readonly seal: () => Uint8Array | AspenError;
}

interface WaitingCommand {
  readonly token: Token;
  readonly command: Uint8Array | RefusableCommand;
}

/** The callers of a write are prompt if their next commands arrive within this share of a slow sync. */
const PROMPT_SHARE = 3 / 4;
/** Commands wait for prompt callers after this many writes in a row have had them. */
const PROMPT_WRITES_MIN = 3;
/** On a slow disk, a pipelined command waits for its sender's next one for this share of a sync. */
const NEXT_PART_SHARE = 1 / 8;
/**
 * A client sends many concurrent writes in several parts, each of which is one "pipelined" command. This is an estimate
 * of the CPU time of one part, in the client and the node together.
 */
const PART_MS = 0.9;

/**
 * Implements group commit: it holds the commands that have no log entry yet, and decides when to propose them. Each
 * write of the log costs much more than another command in it: syncs, messages to the followers, and turns of the event
 * loop on all nodes. So commands wait while earlier ones are written and applied. Then they wait a moment for the
 * callers that have just got their answers: otherwise two groups of callers would wait for each other in turn.
 *
 * A node without other members pays only one sync for a write. There, two groups of callers are better than one if each
 * is large: the node works for one group while the disk, or the callers' thread, works for the other. So such a node
 * proposes at once while pipelined commands (see `UnsealedCommand`) arrive.
 *
 * On a slow disk, a command that misses a write loses a whole sync, so the waits grow with the duration of a sync. The
 * longer wait for callers applies only while they have been prompt, because independent requests, such as those of a
 * web server, would wait in vain. A lone node collects pipelined commands too, until they are more work than a sync.
 */
export class ProposalQueue {
  readonly #clock: Clock;
  readonly #onDue: () => void;
  readonly #slowSyncMs: () => number;
  #waiting: WaitingCommand[] = [];
  #waitingBytes = 0;
  /**
   * The arrival times of the first and the latest part of a client's concurrent writes. It is `undefined` unless the
   * newest waiting command is such a part, after which more may follow.
   */
  #parts: { readonly firstMs: number; readonly latestMs: number } | undefined;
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
  /** How many callers of the last applied write have not sent a command since, and until when they are prompt. */
  #absentCount = 0;
  #promptUntilMs = 0;
  /**
   * The number of consecutive log writes after which all callers sent their next command soon (see `PROMPT_SHARE`).
   * A high number shows that waiting for them is worthwhile.
   */
  #promptWrites = 0;
  #appliedIndex: LogIndex = 0;
  #timerMs = Number.POSITIVE_INFINITY;
  #cancelTimer: CancelTimer = () => {};

  /**
   * @param onDue called by a timer when the waiting commands are due, so that the node takes a step and calls `take`
   * @param slowSyncMs returns how long a sync takes if the disk is slow, and 0 if it is fast
   */
  constructor(clock: Clock, onDue: () => void, slowSyncMs: () => number) {
    this.#clock = clock;
    this.#onDue = onDue;
    this.#slowSyncMs = slowSyncMs;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /**
   * Whether a pipelined command waits, or was in one of the last two writes. Two writes count because the second one
   * often has the sender's last few commands, which are too few to be marked as pipelined. On a slow disk, a
   * pipelined command counts only if the unapplied ones are more work than a sync.
   */
  get isPipelining(): boolean {
    return this.#writesSincePipelined <= 2;
  }

  push(token: Token, command: Uint8Array | RefusableCommand): void {
    const nowMs = this.#clock.nowMs();
    const isPipelined = "seal" in command && command.isPipelined === true;
    const unappliedCount = Math.max(0, this.#lastIndex - this.#appliedIndex) + this.#waiting.length + 1;
    if (isPipelined && unappliedCount * PART_MS >= this.#slowSyncMs()) this.#writesSincePipelined = 0;
    this.#parts = isPipelined ? { firstMs: this.#parts?.firstMs ?? nowMs, latestMs: nowMs } : undefined;
    if (nowMs <= this.#promptUntilMs) this.#absentCount -= 1;
    this.#waiting.push({ token, command });
    this.#waitingBytes += command.byteLength;
  }

  /**
   * Returns the commands to propose in the core's next step, or none if they should wait for more.
   * @param isAlone whether the cluster has no other member
   * @param onRefused called for each command whose `seal` returns an error
   */
  take(applied: LogIndex, isAlone: boolean, onRefused: (token: Token, error: AspenError) => void): readonly Proposal[] {
    if (this.isEmpty) return [];
    const nowMs = this.#clock.nowMs();
    const dueMs = this.#dueMs(applied, isAlone);
    if (nowMs < dueMs) {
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
    const proposals: Proposal[] = [];
    for (const { token, command } of taken) {
      const sealed = "seal" in command ? command.seal() : command;
      if (ArrayBuffer.isView(sealed)) proposals.push({ token, payload: { kind: "command", command: sealed } });
      else onRefused(token, sealed);
    }
    return proposals;
  }

  notePlaced(index: LogIndex): void {
    this.#lastIndex = index;
  }

  noteApplied(index: LogIndex): void {
    this.#appliedIndex = index;
    if (index < this.#lastIndex || this.#appliedMs !== undefined) return;
    this.#appliedMs = this.#clock.nowMs();
    this.#expectedCount = this.#count + this.#waiting.length;
    this.#promptWrites = this.#absentCount > 0 ? 0 : this.#promptWrites + 1;
    this.#absentCount = this.#count;
    this.#promptUntilMs = this.#appliedMs + PROMPT_SHARE * this.#slowSyncMs();
  }

  /** Stops waiting for the commands that this node proposed as the leader. */
  noteLeadershipLost(): void {
    this.#lastIndex = 0;
    this.#expectedCount = 0;
  }

  clear(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#parts = undefined;
    this.#cancelTimer();
    this.#timerMs = Number.POSITIVE_INFINITY;
  }

  #dueMs(applied: LogIndex, isAlone: boolean): number {
    if (isAlone && this.isPipelining) return Number.NEGATIVE_INFINITY;
    const syncMs = this.#slowSyncMs();
    if (this.#waitingBytes >= limits.heldBytesMax * (1 + syncMs)) return Number.NEGATIVE_INFINITY;
    if (applied < this.#lastIndex) return this.#startMs + syncMs + limits.holdMsMax;
    const isComplete = this.#waiting.length >= this.#expectedCount;
    const shortMs = (this.#appliedMs ?? Number.NEGATIVE_INFINITY) + limits.gatherMsMax;
    if (this.#promptWrites >= PROMPT_WRITES_MIN && this.#clock.nowMs() < this.#promptUntilMs) {
      return isComplete ? Number.NEGATIVE_INFINITY : this.#promptUntilMs;
    }
    const dueMs = isComplete ? Number.NEGATIVE_INFINITY : shortMs;
    if (!isAlone || this.#parts === undefined) return dueMs;
    const { firstMs, latestMs } = this.#parts;
    return Math.max(dueMs, Math.min(latestMs + NEXT_PART_SHARE * syncMs, firstMs + syncMs));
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
